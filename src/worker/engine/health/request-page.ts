import type { Socket } from "node:net";
import { LOOP_STATUS } from "../../../model/proxy/page.ts";
import {
  MAX_PAGE_HEADER_BYTES,
  PROBE_AGENT,
  type PageRequest,
  isInScope,
} from "../../../model/proxy/probes.ts";
import { type HttpRequest, send, transportTo } from "../../../rpc/engine-api/http-client.ts";

/** One more counts as a loop, whose URLs need not repeat: `/login?next=/login?next=…`. */
const MAX_REDIRECTS = 5;
const REDIRECTS = [301, 302, 303, 307, 308];
/** Matches `name=value` if a request header may contain it, and captures the name. */
const COOKIE = /^([!-:<>-~]+)=[\t -:<-~\x80-\xff]*(?=;|$)/;
const EXPIRED = /; *(?:max-age=(?:0|-\d+) *(?:;|$)|expires=[^;]*1970)/i;

export interface PageSockets {
  readonly first: Socket;
  /** Connects to the same address. A redirect chooses only the path. */
  readonly next: () => Socket;
}

/** Returns the status after the redirects within the route. Rejects if a request gets no response. */
export async function requestPage(
  { host, path: firstPath, scope, stripped = "" }: PageRequest,
  sockets: PageSockets,
  options: Omit<HttpRequest, "path" | "headers"> & { readonly headers: Record<string, string> },
): Promise<number> {
  const cookies = new Map<string, string>();
  let path = firstPath;
  for (let count = 0; count <= MAX_REDIRECTS; count++) {
    const headers = {
      Host: host,
      "User-Agent": PROBE_AGENT,
      Accept: "*/*",
      ...options.headers,
      ...(cookies.size > 0 && { Cookie: [...cookies.values()].join("; ") }),
    };
    const transport = transportTo({
      createConnection: count === 0 ? () => sockets.first : sockets.next,
      maxHeaderSize: MAX_PAGE_HEADER_BYTES,
      insecureHTTPParser: true,
    });
    const response = (await send(transport, { ...options, path, headers })).destroy();
    const { statusCode: status = 0, headers: received } = response;
    if (!scope || !REDIRECTS.includes(status) || received.location === undefined) return status;
    // Node.js reads headers as Latin-1, and browsers read this one as UTF-8.
    const location = Buffer.from(received.location, "latin1").toString();
    const url = URL.parse(location, `${scope.origins[0]}${stripped}${path}`);
    if (!url || !isInScope(scope, url)) return status;
    path = (url.pathname.slice(stripped.length) || "/") + url.search;
    for (const line of received["set-cookie"] ?? []) {
      const [pair, name = ""] = COOKIE.exec(line) ?? [];
      if (pair === undefined || EXPIRED.test(line)) cookies.delete(name);
      else cookies.set(name, pair);
    }
  }
  return LOOP_STATUS;
}
