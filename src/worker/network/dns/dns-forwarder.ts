import type { Socket as UdpSocket } from "node:dgram";
import { connect, type Socket } from "node:net";
import { addAbortSignal } from "node:stream";
import { OperationalError } from "../../../base/errors.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import type { Context } from "../../../system/context.ts";
import { isServerFailure } from "../../overlay/dns/dns-message.ts";
import { DNS_PORT } from "../../overlay/dns/dns-redirect.ts";
import { upstreamOrigin, upstreamTimeoutMs } from "../../overlay/dns/upstreams.ts";
import { ContainerSockets, type ContainerProcess, type SocketPool } from "./container-sockets.ts";
import { readNameservers } from "./nameservers.ts";
import { exchangeOn, withHostUdp } from "./udp-exchange.ts";

export interface ForwarderDeps extends Pick<Context, "clock" | "entropy"> {
  /** Path of the host's resolv.conf. */
  readonly resolvConf: string;
  /** Port of the upstream nameservers. Defaults to 53. */
  readonly port?: number;
}

interface Upstream {
  readonly server: string;
  /** Sockets in the container. Undefined for a query from the host. */
  readonly pool: SocketPool | undefined;
  readonly timeoutMs: number;
}

const RESOLV_CONF_TTL_MS = 5_000;
const MAX_TCP_BYTES = 65_535;

/** Forwards queries to upstream nameservers, in order until one gives a usable answer. */
export class DnsForwarder {
  readonly #deps: ForwarderDeps;
  readonly #sockets: ContainerSockets;
  #cachedNameservers: readonly string[] = [];
  #readAtMs = -Infinity;

  constructor(deps: ForwarderDeps) {
    this.#deps = deps;
    this.#sockets = new ContainerSockets(deps.clock);
  }

  /**
   * Returns the raw response with the query's id. Throws if no nameserver responds. `nameservers` are
   * queried from the network namespace of `container`. Without any, the host's are queried from the host.
   */
  async ask(
    query: Uint8Array,
    nameservers: readonly string[],
    transport: "udp" | "tcp",
    signal: AbortSignal,
    container?: ContainerProcess & { readonly isInternal?: boolean | undefined },
  ): Promise<Uint8Array> {
    const hasOwn = nameservers.length > 0;
    const own = hasOwn && container ? this.#sockets.of(container) : undefined;
    let lastError: unknown = new OperationalError("unavailable", "No nameserver is known");
    let lastAnswer: Uint8Array | undefined;
    const servers = await this.nameserversFor(nameservers);
    for (const [index, server] of servers.entries()) {
      signal.throwIfAborted();
      try {
        const origin = upstreamOrigin(server, container?.isInternal === true);
        const isInside =
          origin === "routed" ? await own?.hasRoute(server, DNS_PORT, signal) : origin !== "host";
        const timeoutMs = upstreamTimeoutMs(index, servers.length);
        const upstream = { server, pool: isInside ? own : undefined, timeoutMs };
        lastAnswer = await (transport === "tcp"
          ? this.#queryOverTcp(query, upstream, signal)
          : this.#queryOverUdp(query, upstream, signal));
        if (!isServerFailure(lastAnswer)) break;
      } catch (error) {
        signal.throwIfAborted();
        lastError = error;
      }
    }
    if (lastAnswer === undefined) throw lastError;
    return lastAnswer;
  }

  /** Returns a container's own nameservers, or the host's if it has none. */
  async nameserversFor(own: readonly string[]): Promise<readonly string[]> {
    if (own.length > 0) return own;
    const { clock, resolvConf } = this.#deps;
    if (clock.monotonicMs() - this.#readAtMs < RESOLV_CONF_TTL_MS) return this.#cachedNameservers;
    this.#cachedNameservers = await readNameservers(resolvConf);
    this.#readAtMs = clock.monotonicMs();
    return this.#cachedNameservers;
  }

  /** Closes the sockets in containers. */
  close(): void {
    this.#sockets.close();
  }

  /**
   * Uses a random query id, so that knowing the client's id does not help to spoof the response.
   */
  async #queryOverUdp(
    query: Uint8Array,
    { server, pool, timeoutMs }: Upstream,
    signal: AbortSignal,
  ): Promise<Uint8Array> {
    const { clock, entropy, port = DNS_PORT } = this.#deps;
    const [high = 0, low = 0] = entropy.bytes(2);
    const request = Uint8Array.from(query);
    request.set([high, low]);
    const isAnswer = (message: Uint8Array): boolean =>
      message.length >= 12 && message[0] === high && message[1] === low;
    const exchange = (socket: UdpSocket): Promise<Uint8Array> =>
      withDeadline(clock, timeoutMs, signal, (deadline) =>
        exchangeOn(socket, request, isAnswer, deadline),
      );
    const answer = Uint8Array.from(
      await (pool?.withUdp(server, port, signal, exchange) ?? withHostUdp(server, port, exchange)),
    );
    answer.set(query.subarray(0, 2));
    return answer;
  }

  #queryOverTcp(
    query: Uint8Array,
    { server: host, pool, timeoutMs }: Upstream,
    signal: AbortSignal,
  ): Promise<Uint8Array> {
    const { clock, port = DNS_PORT } = this.#deps;
    const exchange = (open: () => Socket | Promise<Socket>): Promise<Uint8Array> =>
      withDeadline(clock, timeoutMs, signal, async (deadline) =>
        exchangeOverTcp(addAbortSignal(deadline, await open()), query),
      );
    if (pool === undefined) return exchange(() => connect({ host, port }));
    return pool.withTcp((open) => exchange(() => open(host, port, timeoutMs)));
  }
}

function exchangeOverTcp(socket: Socket, query: Uint8Array): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    let buffer = Buffer.alloc(0);
    socket.on("error", reject);
    socket.once("close", () =>
      reject(new OperationalError("unavailable", "The nameserver closed the connection")),
    );
    socket.on("data", (chunk: Buffer) => {
      buffer = Buffer.concat([buffer, chunk]);
      const length = buffer.length < 2 ? MAX_TCP_BYTES : buffer.readUInt16BE(0);
      if (buffer.length < length + 2) return;
      resolve(Uint8Array.from(buffer.subarray(2, length + 2)));
      socket.destroy();
    });
    socket.write(Buffer.concat([Buffer.from([query.length >> 8, query.length & 0xff]), query]));
  });
}
