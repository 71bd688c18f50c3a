import { isAscii } from "node:buffer";
import type { IncomingMessage } from "node:http";
import { OperationalError } from "../../base/errors.ts";
import { parseJson } from "../../base/json.ts";
import { ApiError, badRequest } from "../api-error.ts";
import type { BodyLimits } from "./body-limits.ts";

/**
 * Excess bytes to drain before rejecting, because many clients read the response only after sending
 * the whole body.
 */
const MAX_DISCARD_BYTES = 64 * 1024 * 1024;

export function readBody(message: IncomingMessage, maxBytes: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let size = 0;
    const refuse = (): void =>
      reject(new ApiError(400, `request body too large: it must be at most ${maxBytes} bytes`));
    message.on("data", (chunk: Buffer) => {
      size += chunk.length;
      if (size <= maxBytes) chunks.push(chunk);
      else chunks.length = 0;
      if (size > maxBytes + MAX_DISCARD_BYTES) refuse();
    });
    let ended = false;
    message.once("end", () => {
      ended = true;
      if (size > maxBytes) refuse();
      else resolve(Buffer.concat(chunks));
    });
    message.once("error", reject);
    const onClose = (): void => {
      // "close" fires for every request. Creating an error each time would cost the leader 3% of
      // its CPU time.
      if (!ended) reject(new OperationalError("cancelled", "The client disconnected"));
    };
    if (message.destroyed) onClose();
    else message.once("close", onClose);
  });
}

/** Parses the body as JSON. Rejects other content types. */
export async function readJson(request: IncomingMessage, limits: BodyLimits): Promise<unknown> {
  const body = await readBody(request, limits.bytes);
  if (body.length === 0) return {};
  checkContentType(request.headers["content-type"]);
  const text = textOf(body);
  if (text.trim() === "") return {};
  try {
    return parseJson(text, limits) ?? {};
  } catch (error) {
    const problem = error instanceof Error ? error.message : "";
    return badRequest(
      problem.includes("after JSON") ? "unexpected content after JSON" : `invalid JSON: ${problem}`,
    );
  }
}

/** Most bodies are ASCII, which is decoded ten times as fast as UTF-8. */
function textOf(body: Buffer): string {
  return isAscii(body) ? body.toString("latin1") : body.toString("utf8");
}

function checkContentType(header: string | undefined): void {
  const type = (header ?? "").split(";")[0]?.trim().toLowerCase();
  if (type === "application/json") return;
  badRequest(`unsupported Content-Type header (${header ?? ""}): must be 'application/json'`);
}
