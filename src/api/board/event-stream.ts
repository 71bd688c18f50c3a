import type { ApiResponse } from "../http/request.ts";

/** Formats one server-sent event. JSON never contains a raw line break. */
export function encodeEvent(value: object): Uint8Array {
  return Buffer.from(`data: ${JSON.stringify(value)}\n\n`);
}

export async function* encodeEvents(values: AsyncIterable<object>): AsyncGenerator<Uint8Array> {
  for await (const value of values) yield encodeEvent(value);
}

export function eventStream(chunks: AsyncIterable<Uint8Array>): ApiResponse {
  return { kind: "bytes", contentType: "text/event-stream", chunks };
}
