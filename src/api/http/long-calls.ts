/** Helpers for calls to the leader that bypass `request.control`, because they have no deadline. */
import { callerMetadata } from "../../model/access/caller.ts";
import { OperationalError, errorCodeOf, messageOf, reasonOf } from "../../base/errors.ts";
import type { CallOptions } from "../../system/rpc.ts";
import { ApiError } from "../api-error.ts";
import type { ApiRequest } from "./request.ts";
import { CURRENT_RELEASE } from "../../model/node/protocol-level.ts";

export function optionsOf({ signal, caller }: ApiRequest): CallOptions {
  return { signal, metadata: callerMetadata(caller) };
}

/** Waits for the first message, so that a refusal gets its own HTTP status. */
export async function started<T>(messages: AsyncIterable<T>): Promise<AsyncIterable<T>> {
  const iterator = messages[Symbol.asyncIterator]();
  const first = await iterator.next().catch(rethrow);
  return (async function* (): AsyncGenerator<T> {
    try {
      for (let next = first; next.done !== true; next = await iterator.next()) yield next.value;
    } finally {
      await iterator.return?.();
    }
  })();
}

export function errorLine(error: unknown, advice?: string): { readonly Error: string } {
  if (!(error instanceof OperationalError || error instanceof ApiError)) throw error;
  const message = messageOf(translate(error));
  return { Error: advice === undefined ? message : `${message.replace(/\.$/, "")}. ${advice}` };
}

export function rethrow(error: unknown): never {
  throw translate(error);
}

function translate(error: unknown): unknown {
  if (errorCodeOf(error) === "unimplemented")
    return new ApiError(404, `the leader cannot reach volumes: upgrade it to ${CURRENT_RELEASE}`, {
      reason: "unknownRoute",
    });
  if (reasonOf(error) === "notLeader")
    return new ApiError(503, "the leader has changed: try again");
  return error;
}
