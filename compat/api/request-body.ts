import type { IncomingMessage } from "node:http";
import { JSON_LIMITS } from "../../src/api/http/body-limits.ts";
import { readJson as read } from "../../src/api/http/request-body.ts";

export function readJson(request: IncomingMessage, maxBytes: number): Promise<unknown> {
  return read(request, { ...JSON_LIMITS, bytes: maxBytes });
}
