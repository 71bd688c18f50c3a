import { STATUS_CODES, type ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import type { Clock } from "../../system/clock.ts";

/** Time for a client to finish sending oversized headers, which are discarded. */
const LINGER_MS = 5_000;
/** Source: Node.js's default handler. Other parser errors yield 400. */
const STATUSES: Readonly<Record<string, number>> = {
  HPE_HEADER_OVERFLOW: 431,
  HPE_CHUNK_EXTENSIONS_OVERFLOW: 413,
  ERR_HTTP_REQUEST_TIMEOUT: 408,
};

/**
 * Returns a "clientError" listener. Unlike Node.js's default, it lingers after a 431: a client that
 * is still sending would get a broken pipe instead of the response.
 */
export function clientErrorListener(
  clock: Clock,
): (error: NodeJS.ErrnoException, socket: Duplex) => void {
  const lingering = new WeakSet<Duplex>();
  return ({ code = "" }, socket) => {
    if (lingering.has(socket)) return; // The parser repeats its error for every further chunk.
    const status = STATUSES[code] ?? (code.startsWith("HPE_") ? 400 : undefined);
    // Node.js has no public way to find a socket's current response.
    const { _httpMessage: response } = socket as { readonly _httpMessage?: ServerResponse | null };
    if (status !== undefined && socket.writable && response?.headersSent !== true) {
      socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ""}\r\nConnection: close\r\n\r\n`);
      if (status === 431 && !response) {
        lingering.add(socket);
        const cancel = clock.after(LINGER_MS, () => socket.destroy());
        socket.end().once("close", cancel);
        return;
      }
    }
    socket.destroy();
  };
}
