import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { buffer } from "node:stream/consumers";
import type { ExecutionContext } from "ava";
import { errnoOf } from "../../../src/base/errors.ts";
import { selfSigned } from "../../features/proxy/manager/issuance/openssl.ts";
import { temporaryFolder } from "../../node/state-backup/support.ts";
import { send, type Answer, type Target } from "../proxy/client.ts";
import type { CloudflareZone } from "./cloudflare-zone.ts";

export const OWN_PAGE = "Cloudflare's error page";

interface Server {
  readonly http: number;
  readonly https: number;
  /** The root that a client trusts for this server. */
  readonly ca: string;
}

/**
 * Imitates Cloudflare's proxy, after its documentation:
 *
 * - With "Always Use HTTPS" and Full (strict), a request reaches a host only if that has a valid certificate.
 * - Its own certificate covers the zone and one level below it.
 * - It replaces a host's 502 or 504 with its own page.
 */
export class CloudflareEdge {
  /** The hosts' ports and CA. */
  origin: Server;
  readonly #zone: CloudflareZone;
  readonly #own: Server & { readonly address: string };

  private constructor(zone: CloudflareZone, own: Server & { address: string }, origin: Server) {
    this.#zone = zone;
    this.#own = own;
    this.origin = origin;
  }

  static async start(
    t: ExecutionContext,
    zone: CloudflareZone,
    own: Omit<Server, "ca"> & { readonly address: string },
    origin: Server,
    name = "shop.test",
  ): Promise<CloudflareEdge> {
    const { chain, key } = await selfSigned(temporaryFolder(t), `DNS:${name},DNS:*.${name}`);
    const edge = new CloudflareEdge(zone, { ...own, ca: chain }, origin);
    const servers = [
      createServer(({ headers, url = "" }, response) =>
        response.writeHead(301, { location: `https://${headers.host ?? ""}${url}` }).end(),
      ).listen(own.http, own.address),
      createTlsServer({ cert: chain, key }, (request, response) => {
        edge.#forward(request, response).catch(() => response.destroy());
      }).listen(own.https, own.address),
    ];
    for (const server of servers) t.teardown(() => server.close().closeAllConnections());
    await Promise.all(servers.map((server) => once(server, "listening")));
    return edge;
  }

  isProxied(name: string): boolean {
    return this.#zone.serving(name).some(({ proxied }) => proxied);
  }

  /** Returns the address that DNS gives for the name. */
  addressOf(name: string): string {
    return this.isProxied(name) ? this.#own.address : this.#hostOf(name);
  }

  /** Sends a request to that address, and follows redirects, as a browser or a CA does. */
  async visit(url: string, more: Partial<Target> = {}): Promise<Answer> {
    const { protocol, hostname: host, pathname: path } = new URL(url);
    const { http, https, ca } = this.isProxied(host) ? this.#own : this.origin;
    const scheme = protocol === "https:" ? { port: https, ca } : { port: http };
    const answer = await send({ address: this.addressOf(host), host, path, ...scheme, ...more });
    const { location } = answer.headers;
    return location === undefined ? answer : this.visit(location, more);
  }

  #hostOf(name: string): string {
    const [record] = this.#zone.serving(name);
    if (!record) throw new Error(`${name} has no record`);
    return String(record["content"]);
  }

  async #forward(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = "GET", url: path = "/", socket } = request;
    const host = request.headers.host ?? "";
    const headers = {
      "cf-ray": "8a1b2c3d4e5f6a7b-FRA",
      "x-forwarded-for": socket.remoteAddress ?? "",
      "x-forwarded-proto": "https",
    };
    const { https: port, ca } = this.origin;
    const target = { address: this.#hostOf(host), port, ca, host, method, path, headers };
    const answer = await send({ ...target, body: await buffer(request) }).catch(
      (error: unknown) => ({ status: statusOf(errnoOf(error)), text: OWN_PAGE }),
    );
    response.writeHead(answer.status);
    response.end([502, 504].includes(answer.status) ? OWN_PAGE : answer.text);
  }
}

function statusOf(code: string): number {
  if (code === "ECONNREFUSED") return 521;
  return /CERT|SIGNATURE/.test(code) ? 526 : 525;
}
