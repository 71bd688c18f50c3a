import { createSocket, type RemoteInfo, type Socket as UdpSocket } from "node:dgram";
import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import { OperationalError, errnoOf, messageOf } from "../../../base/errors.ts";
import { Prng } from "../../../base/prng.ts";
import type { Context } from "../../../system/context.ts";
import type { Log } from "../../../system/log.ts";
import { isIpv6 } from "../../overlay/addresses.ts";
import { addressRecords, isOverlayPointer } from "../../overlay/dns/dns-answers.ts";
import {
  ResponseCode,
  answerLimit,
  parseQuery,
  writeAnswer,
  writeRefusal,
  type Query,
} from "../../overlay/dns/dns-message.ts";
import { DNS_PORT, type DnsListener, type ServedNetwork } from "../../overlay/dns/dns-redirect.ts";
import type { OverlayNames } from "../../overlay/dns/overlay-names.ts";
import {
  PreparedAnswers,
  type NameScope,
  type PreparedAnswer,
} from "../../overlay/dns/prepared-answers.ts";
import type { UpstreamView } from "../../overlay/dns/response-cache.ts";
import type { DnsForwarder } from "./dns-forwarder.ts";
import { FairSlots } from "./fair-slots.ts";
import { UpstreamResolver, type CacheStats, type Transport } from "./upstream-resolver.ts";

/** The container that sent a query. */
export interface DnsClient extends NameScope, UpstreamView {}

export interface NameServerDeps extends Pick<Context, "clock" | "log"> {
  readonly names: () => OverlayNames;
  /** Returns the client if its rules are applied. */
  readonly knownClient: (networkId: string, address: string) => DnsClient | undefined;
  /** True if `mayTell` would not wait. */
  readonly canAnswer: (addresses: readonly string[]) => boolean;
  /** Identifies the client by its address, waiting until its rules are applied. */
  readonly asker: (networkId: string, address: string, signal: AbortSignal) => Promise<DnsClient>;
  /** Waits until it is safe to answer with `addresses`. Undefined stands for an unknown name. */
  readonly mayTell: (
    addresses: readonly string[] | undefined,
    signal: AbortSignal,
  ) => Promise<void>;
  /** Second attempt for a name that has no address on the client's overlays. Throws for SERVFAIL. */
  readonly fallback?: (
    networkId: string,
    address: string,
    name: string,
    signal: AbortSignal,
  ) => Promise<readonly string[] | undefined>;
  /** Sees each datagram first. Returns the reply if it is another node's probe. */
  readonly answerPeer?: (
    networkId: string,
    address: string,
    message: Uint8Array,
  ) => Uint8Array | undefined;
  readonly forwarder: DnsForwarder;
  readonly port?: number;
  /** Alternatives to `port`. Each address uses the first that is free. */
  readonly ports?: readonly number[];
}

const TCP_LIMIT = 65_535;
const TCP_IDLE_MS = 10_000;
/**
 * Limit of TCP connections per listening address. Like the limit below, it is shared fairly among
 * clients.
 */
const MAX_TCP = 256;
/**
 * Limit of UDP queries in flight, which may be waiting for rules or upstream servers. Further
 * queries are dropped.
 */
const MAX_OPEN = 4_096;

interface Listener extends DnsListener {
  readonly networkId: string;
  readonly udp: UdpSocket;
  readonly tcp: Server;
}

interface Request {
  readonly networkId: string;
  /** The client's address. */
  readonly address: string;
  readonly message: Uint8Array;
  readonly transport: Transport;
  readonly query: Query;
  /** Maximum size of the response, in bytes. */
  readonly limit: number;
}

/** DNS server for containers. Listens on this node's address in each overlay network. */
export class NameServer {
  readonly #deps: NameServerDeps;
  readonly #log: Log;
  readonly #listeners = new Map<string, Listener>();
  readonly #lifetime = new AbortController();
  readonly #querySlots = new FairSlots(MAX_OPEN);
  readonly #prepared = new PreparedAnswers();
  readonly #upstream: UpstreamResolver;
  readonly #prng = new Prng(0);

  constructor(deps: NameServerDeps) {
    this.#deps = deps;
    this.#log = deps.log.child("names");
    this.#upstream = new UpstreamResolver(deps.forwarder, deps.clock, this.#lifetime.signal);
  }

  cacheStats(): CacheStats {
    return this.#upstream.cacheStats();
  }

  get listeners(): readonly DnsListener[] {
    return [...this.#listeners.values()].map(({ bridge, address, port }) => ({
      bridge,
      address,
      port,
    }));
  }

  /** Listens on exactly these networks. Returns error messages by network id. */
  async serve(networks: readonly ServedNetwork[]): Promise<ReadonlyMap<string, string>> {
    const networkByAddress = new Map(
      networks.flatMap((network) => network.gateways.map((each) => [each, network])),
    );
    for (const [address, each] of this.#listeners) {
      if (networkByAddress.get(address)?.id === each.networkId) continue;
      this.#listeners.delete(address);
      each.udp.close();
      each.tcp.close();
    }
    const failed = new Map<string, string>();
    for (const [address, network] of networkByAddress) {
      if (this.#listeners.has(address)) continue;
      try {
        this.#listeners.set(address, await this.#listenOnFreePort(network, address));
      } catch (error) {
        // A new IPv6 address cannot be bound immediately.
        failed.set(network.id, `cannot start the DNS server: ${messageOf(error)}`);
      }
    }
    return failed;
  }

  async close(): Promise<void> {
    this.#lifetime.abort();
    this.#deps.forwarder.close();
    await this.serve([]);
  }

  async #listenOnFreePort(network: ServedNetwork, address: string): Promise<Listener> {
    const { port = DNS_PORT, ports = [port] } = this.#deps;
    let lastError: unknown;
    for (const each of ports) {
      try {
        return await this.#listen(network, address, each);
      } catch (error) {
        lastError = error;
        if (errnoOf(error) !== "EADDRINUSE") break;
      }
    }
    throw lastError;
  }

  async #listen(
    { id: networkId, bridge }: ServedNetwork,
    address: string,
    port: number,
  ): Promise<Listener> {
    const family = isIpv6(address) ? 6 : 4;
    // All addresses are numeric. The default lookup would parse each one, and defer the response.
    const udp = createSocket({
      type: `udp${family}`,
      lookup: (ip, _, done) => done(null, ip, family),
    });
    try {
      const listening = once(udp, "listening");
      udp.bind({ address, port });
      await listening;
    } catch (error) {
      udp.close();
      throw error;
    }
    const logError = (error: Error): void =>
      this.#log.warn("DNS socket failed", { address, reason: error.message });
    udp.on("error", logError);
    const connections = new FairSlots(MAX_TCP);
    const tcp = createServer({ allowHalfOpen: true }, (socket) => {
      const { remoteAddress: client = "" } = socket;
      if (!connections.take(client)) {
        socket.destroy();
        return;
      }
      socket.once("close", () => connections.release(client));
      this.#serveTcp(networkId, socket);
    });
    tcp.listen({ host: address, port: udp.address().port });
    try {
      await once(tcp, "listening");
    } catch (error) {
      udp.close();
      throw error;
    }
    tcp.on("error", logError);
    const listener = { networkId, bridge, address, port: udp.address().port, udp, tcp };
    udp.on("message", (message, from) => this.#serveUdp(listener, message, from));
    return listener;
  }

  #serveUdp(listener: Listener, message: Uint8Array, { address, port }: RemoteInfo): void {
    if (port === 0) return; // Nothing can be sent there, and send() throws.
    const { networkId, udp } = listener;
    const logError = (error: unknown): void =>
      this.#log.warn("cannot answer a DNS query", { address, error });
    try {
      const answer =
        this.#deps.answerPeer?.(networkId, address, message) ??
        this.#answer(networkId, address, message, "udp");
      if (answer === undefined) return;
      // A copy in Node.js's pool is cheaper than moving a small array out of V8's heap.
      if (typeof answer !== "function") return udp.send(Buffer.from(answer), port, address);
      const client = clientKey(networkId, address);
      if (!this.#querySlots.take(client)) return; // Resolvers retry.
      answer()
        .then((response) => {
          // The network may have been removed since.
          if (this.#listeners.get(listener.address) === listener) udp.send(response, port, address);
        })
        .catch(logError)
        .finally(() => this.#querySlots.release(client));
    } catch (error) {
      logError(error);
    }
  }

  #serveTcp(networkId: string, socket: Socket): void {
    socket.on("error", () => undefined); // "close" follows.
    socket.setTimeout(TCP_IDLE_MS, () => void socket.destroy());
    this.#answerSequentially(networkId, socket).then(
      () => socket.end(),
      () => socket.destroy(),
    );
  }

  /** Applies backpressure: stops reading queries from a client that does not read the responses. */
  async #answerSequentially(networkId: string, socket: Socket): Promise<void> {
    const { signal } = this.#lifetime;
    let buffer = Buffer.alloc(0);
    // The last response may still be unsent when the client has closed its side.
    for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
      buffer = Buffer.concat([buffer, chunk as Buffer]); // Without an encoding, chunks are buffers.
      for (;;) {
        const length = buffer.length < 2 ? TCP_LIMIT : buffer.readUInt16BE(0);
        if (buffer.length < length + 2) break;
        const message = buffer.subarray(2, length + 2);
        buffer = buffer.subarray(length + 2);
        const result = this.#answer(networkId, socket.remoteAddress ?? "", message, "tcp");
        const answer = typeof result === "function" ? await result() : result;
        if (answer === undefined)
          throw new OperationalError("invalidArgument", "Invalid DNS query");
        const framed = Buffer.concat([
          Buffer.from([answer.length >> 8, answer.length & 0xff]),
          answer,
        ]);
        if (!socket.write(framed)) await once(socket, "drain", { signal });
      }
    }
  }

  /**
   * Returns the response if it needs no wait, and otherwise a function that resolves with it.
   * Returns undefined if the message should be ignored.
   */
  #answer(
    networkId: string,
    address: string,
    message: Uint8Array,
    transport: Transport,
  ): Uint8Array | (() => Promise<Uint8Array>) | undefined {
    const query = parseQuery(message);
    if (query === undefined) return writeRefusal(message);
    const limit = transport === "tcp" ? TCP_LIMIT : answerLimit(query);
    if (query.operation !== 0) return writeAnswer(query, ResponseCode.UNSUPPORTED, [], limit);
    const client = this.#deps.knownClient(networkId, address);
    const prepared = client && this.#prepared.find(this.#deps.names(), client, query);
    if (prepared && !prepared.isVacant && this.#deps.canAnswer(prepared.addresses))
      return prepared.respond(query, limit);
    return () =>
      this.#resolve({ networkId, address, message, transport, query, limit }).catch(
        (error: unknown) => {
          this.#log.debug("no answer", { address, reason: messageOf(error) });
          return writeAnswer(query, ResponseCode.FAILED, [], limit);
        },
      );
  }

  async #resolve(request: Request): Promise<Uint8Array> {
    const { networkId, address, message, transport, query, limit } = request;
    const { signal } = this.#lifetime;
    const client = await this.#deps.asker(networkId, address, signal);
    const find = (): PreparedAnswer | undefined =>
      this.#prepared.find(this.#deps.names(), client, query);
    await this.#deps.mayTell(find()?.addresses, signal);
    const prepared = find();
    if (query.recordClass === 1 && prepared?.isVacant !== false) {
      const addresses = await this.#deps.fallback?.(networkId, address, query.name, signal);
      const records = addresses && addressRecords(addresses, query, this.#prng.uint32());
      if (records) return writeAnswer(query, ResponseCode.OK, records, limit);
    }
    if (prepared) return prepared.respond(query, limit);
    if (isOverlayPointer(this.#deps.names(), client.networkIds, query))
      return writeAnswer(query, ResponseCode.UNKNOWN, [], limit);
    // The host's nameservers would be a way out of an internal network.
    if (client.isInternal === true && client.nameservers.length === 0)
      return writeAnswer(query, ResponseCode.FAILED, [], limit);
    const id = client.container?.containerId ?? clientKey(networkId, address);
    return this.#upstream.resolve(id, client, query, message, transport);
  }
}

/** Includes the network id, because subnets may overlap. */
function clientKey(networkId: string, address: string): string {
  return `${networkId} ${address}`;
}
