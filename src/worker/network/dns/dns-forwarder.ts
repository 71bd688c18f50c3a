import { connect } from "node:net";
import { OperationalError } from "../../../base/errors.ts";
import type { Clock } from "../../../system/clock.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import type { Entropy } from "../../../system/entropy.ts";
import { readNameservers } from "./nameservers.ts";
import { exchangeByUdp } from "./udp-exchange.ts";

export interface ForwarderDeps {
  readonly clock: Clock;
  readonly entropy: Entropy;
  /** Path of the host's resolv.conf. */
  readonly resolvConf: string;
  /** Port of the upstream nameservers. Defaults to 53. */
  readonly port?: number;
}

const DNS_PORT = 53;
const QUERY_TIMEOUT_MS = 2_500;
const RESOLV_CONF_TTL_MS = 5_000;
const MAX_TCP_BYTES = 65_535;

/** Forwards queries to upstream nameservers, trying them in order. */
export class DnsForwarder {
  readonly #deps: ForwarderDeps;
  #cachedNameservers: readonly string[] = [];
  #readAtMs = -Infinity;

  constructor(deps: ForwarderDeps) {
    this.#deps = deps;
  }

  /** Returns the raw response with the query's id. Throws if no nameserver responds. */
  async ask(
    query: Uint8Array,
    nameservers: readonly string[],
    transport: "udp" | "tcp",
    signal: AbortSignal,
  ): Promise<Uint8Array> {
    const servers = nameservers.length > 0 ? nameservers : await this.#hostNameservers();
    return this.#queryInOrder(query, servers, transport, signal);
  }

  async #queryInOrder(
    query: Uint8Array,
    servers: readonly string[],
    transport: "udp" | "tcp",
    signal: AbortSignal,
  ): Promise<Uint8Array> {
    const { port = DNS_PORT } = this.#deps;
    let lastError: unknown = new OperationalError("unavailable", "No nameserver is known");
    for (const server of servers) {
      signal.throwIfAborted();
      try {
        return await withDeadline(this.#deps.clock, QUERY_TIMEOUT_MS, signal, (deadline) =>
          transport === "tcp"
            ? queryOverTcp(query, server, port, deadline)
            : this.#queryOverUdp(query, server, port, deadline),
        );
      } catch (error) {
        signal.throwIfAborted();
        lastError = error;
      }
    }
    throw lastError;
  }

  /**
   * Uses a random query id, so that knowing the client's id does not help to spoof the response.
   */
  async #queryOverUdp(
    query: Uint8Array,
    server: string,
    port: number,
    signal: AbortSignal,
  ): Promise<Uint8Array> {
    const [high = 0, low = 0] = this.#deps.entropy.bytes(2);
    const request = Uint8Array.from(query);
    request.set([high, low]);
    const isAnswer = (message: Uint8Array): boolean =>
      message.length >= 12 && message[0] === high && message[1] === low;
    const answer = Uint8Array.from(await exchangeByUdp(server, request, isAnswer, signal, port));
    answer.set(query.subarray(0, 2));
    return answer;
  }

  async #hostNameservers(): Promise<readonly string[]> {
    const { clock, resolvConf } = this.#deps;
    if (clock.monotonicMs() - this.#readAtMs < RESOLV_CONF_TTL_MS) return this.#cachedNameservers;
    this.#cachedNameservers = await readNameservers(resolvConf);
    this.#readAtMs = clock.monotonicMs();
    return this.#cachedNameservers;
  }
}

function queryOverTcp(
  query: Uint8Array,
  server: string,
  port: number,
  signal: AbortSignal,
): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: server, port, signal });
    let buffer = Buffer.alloc(0);
    socket.once("error", reject);
    socket.once("close", () =>
      reject(new OperationalError("unavailable", "The nameserver closed the connection")),
    );
    socket.on("data", (chunk) => {
      buffer = Buffer.concat([buffer, chunk]);
      const length = buffer.length < 2 ? MAX_TCP_BYTES : buffer.readUInt16BE(0);
      if (buffer.length < length + 2) return;
      resolve(Uint8Array.from(buffer.subarray(2, length + 2)));
      socket.destroy();
    });
    socket.write(Buffer.concat([Buffer.from([query.length >> 8, query.length & 0xff]), query]));
  });
}
