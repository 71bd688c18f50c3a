import { errorCodeOf } from "../../base/errors.ts";
import { ApiError } from "../api-error.ts";
import { CURRENT_RELEASE } from "../../model/node/protocol-level.ts";

/** Returns a handler for `catch` that advises an upgrade if the leader does not have the method. */
export function adviseUpgrade(action: string): (cause: unknown) => never {
  return (cause) => {
    ignoreUnimplemented(cause);
    throw new ApiError(404, `the leader cannot ${action}: upgrade it to ${CURRENT_RELEASE}`, {
      reason: "unknownRoute",
      cause,
    });
  };
}

/** Handler for `catch` that rethrows unless the leader does not have the method. */
export function ignoreUnimplemented(cause: unknown): undefined {
  if (!(cause instanceof ApiError) || errorCodeOf(cause.cause) !== "unimplemented") throw cause;
  return undefined;
}
