import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { parseJson, stringifyJson } from "../../base/json.ts";
import { ApiError } from "../api-error.ts";
import { pathForEngine, unreachable } from "./pass-through.ts";
import type { EngineTransport } from "./engine-transport.ts";

/** A question that the engine answers with all it has to say at once. */
export interface EngineRequest {
  readonly method: string;
  /** The path and query, as clients write them; put into a version that the engine speaks. */
  readonly url: string;
  readonly body?: unknown;
  readonly signal: AbortSignal;
}

export interface EngineResponse {
  readonly status: number;
  /** Its JSON; undefined where it says nothing. */
  readonly value: unknown;
}

/** Asks the engine. Throws what it refuses as it refuses it, and 503 where it does not answer. */
export async function callEngine(
  engine: EngineTransport,
  { method, url, body, signal }: EngineRequest,
): Promise<EngineResponse> {
  const text = body === undefined ? "" : stringifyJson(body);
  const call = engine.request({
    ...{ method, path: await pathForEngine(engine, url), signal },
    headers: {
      "Content-Length": String(Buffer.byteLength(text)),
      ...(text !== "" && { "Content-Type": "application/json" }),
    },
  });
  const pending = once(call, "response") as Promise<[IncomingMessage]>; // Its one argument.
  call.end(text);
  const [response] = await pending.catch((error: unknown) => {
    throw unreachable(engine, error);
  });
  let responseText = "";
  for await (const part of response.setEncoding("utf8")) responseText += String(part);
  const status = response.statusCode ?? 500;
  const value = valueOf(responseText);
  if (status >= 400) throw new ApiError(status, messageIn(value) ?? responseText.trim());
  return { status, value };
}

function valueOf(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    return undefined; // Nothing, or the plain text of an old engine's error.
  }
}

function messageIn(value: unknown): string | undefined {
  if (typeof value !== "object" || value === null || !("message" in value)) return undefined;
  return String(value.message);
}
