import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { parseJson, stringifyJson } from "../../base/json.ts";
import { ApiError } from "../api-error.ts";
import { pathForEngine, unreachable } from "./pass-through.ts";
import type { EngineTransport } from "./engine-transport.ts";

export interface EngineRequest {
  readonly method: string;
  /** Path and query. The API version is clamped to the engine's range. */
  readonly url: string;
  readonly body?: unknown;
  readonly signal: AbortSignal;
}

export interface EngineResponse {
  readonly status: number;
  /** Parsed body; undefined if it is empty. */
  readonly value: unknown;
}

/**
 * Sends a request and buffers the response. Throws the engine's errors as `ApiError`, or 503 if the
 * engine is unreachable, or 502 if its response is not JSON.
 */
export async function callEngine(
  engine: EngineTransport,
  { method, url, body, signal }: EngineRequest,
): Promise<EngineResponse> {
  const text = body === undefined ? "" : stringifyJson(body);
  const call = engine.request({
    method,
    path: await pathForEngine(engine, url),
    signal,
    headers: {
      "Content-Length": String(Buffer.byteLength(text)),
      ...(text !== "" && { "Content-Type": "application/json" }),
    },
  });
  const pending = once(call, "response") as Promise<[IncomingMessage]>;
  call.end(text);
  const [response] = await pending.catch((error: unknown) => {
    throw unreachable(engine, error);
  });
  let responseText = "";
  for await (const part of response.setEncoding("utf8")) responseText += String(part);
  const status = response.statusCode ?? 500;
  const value = valueOf(responseText);
  if (status >= 400) throw new ApiError(status, messageIn(value) ?? responseText.trim());
  if (value === undefined && responseText.trim() !== "")
    throw new ApiError(
      502,
      `Cannot understand the Docker Engine of ${engine.owner}: its response is not valid JSON`,
    );
  return { status, value };
}

function valueOf(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    return undefined; // Empty body, or a plain-text error from an old engine.
  }
}

function messageIn(value: unknown): string | undefined {
  if (typeof value !== "object" || value === null || !("message" in value)) return undefined;
  return String(value.message);
}
