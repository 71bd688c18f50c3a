import { createSocket, type Socket as UdpSocket } from "node:dgram";
import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import { OperationalError, errnoOf, messageOf } from "../../../base/errors.ts";
import type { Clock } from "../../../system/clock.ts";
import type { Log } from "../../../system/log.ts";
import { isIpv6 } from "../../overlay/addresses.ts";
import { addressRecords, answerFrom } from "../../overlay/dns/dns-answers.ts";
import {
  ResponseCode,
  answerLimit,
  answerTo,
  parseQuery,
  queryKey,
  withinUdpLimit,
  withoutCookie,
  writeAnswer,
  writeRefusal,
  type DnsRecord,
  type Query,
} from "../../overlay/dns/dns-message.ts";
import { DNS_PORT, type DnsListener } from "../../overlay/dns/dns-redirect.ts";
import type { NetworkPlan } from "../../overlay/network-plan.ts";
import type { OverlayNames } from "../../overlay/dns/overlay-names.ts";
import type { ContainerProcess } from "./container-sockets.ts";
import type { DnsForwarder } from "./dns-forwarder.ts";
import { FairSlots } from "./fair-slots.ts";

/** The container that sent a query. */
export interface DnsClient {
  readonly networkIds: readonly string[];
  /** Upstream nameservers. If empty, the host's are used. */
  readonly nameservers: readonly string[];
  /** Absent if no local container has the client's address. */
  readonly container?: ContainerProcess | undefined;
  readonly stack?: string | undefined;
  /** True if all of the client's networks are internal. */
  readonly isInternal?: boolean;
}

export interface NameServerDeps {
  readonly names: () => OverlayNames;
  /** Identifies the client by its address, waiting until its rules are applied. */
  readonly asker: (networkId: string, address: string, signal: AbortSignal) => Promise<DnsClient>;
  /** Waits until it is safe to answer with `addresses`. Undefined stands for an unknown name. */
  readonly mayTell: (
    addresses: readonly string[] | undefined,
    signal: AbortSignal,
  ) => Promise<void>;
  /** Second attempt for a name that has no address on the client's overlays. */
  readonly fallback?: (
    networkId: string,
    address: string,
    name: string,
    signal: AbortSignal,
  ) => Promise<readonly string[] | undefined>;
  readonly forwarder: DnsForwarder;
  readonly clock: Clock;
  readonly log: Log;
  readonly port?: number;
  /** Alternatives to `port`. Each address uses the first that is free. */
  readonly ports?: readonly number[];
}

const TCP_LIMIT = 65_535;
const TCP_IDLE_MS = 10_000;
/**
 * Limit of TCP connections per listening address. Like the limits below, it is shared fairly among
 * clients.
 */
const MAX_TCP = 256;
/**
 * Limit of UDP queries in flight, which may be waiting for rules or upstream servers. Further
 * queries are dropped.
 */
const MAX_OPEN = 4_096;
/** Limit of forwarded queries, each of which uses a socket. Further queries get SERVFAIL. */
const MAX_FORWARDED = 1_024;

interface Listener extends DnsListener {
  readonly networkId: string;
  readonly udp: UdpSocket;
  readonly tcp: Server;
}

/** DNS server for containers. Listens on this node's address in each overlay network. */
export class NameServer {
  readonly #deps: NameServerDeps;
  readonly #log: Log;
  readonly #listeners = new Map<string, Listener>();
  readonly #lifetime = new AbortController();
  readonly #querySlots = new FairSlots(MAX_OPEN);
  readonly #forwardSlots = new FairSlots(MAX_FORWARDED);
  readonly #forwarded = new Map<string, Promise<Uint8Array>>();
  #rotation = 0;

  constructor(deps: NameServerDeps) {
    this.#deps = deps;
    this.#log = deps.log.child("names");
  }

  get listeners(): readonly DnsListener[] {
    return [...this.#listeners.values()].map(({ bridge, address, port }) => ({
      bridge,
      address,
      port,
    }));
  }

  /** Listens on exactly these networks. Returns error messages by network id. */
  async serve(networks: readonly NetworkPlan[]): Promise<ReadonlyMap<string, string>> {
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

  async #listenOnFreePort(network: NetworkPlan, address: string): Promise<Listener> {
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
    { id: networkId, bridge }: NetworkPlan,
    address: string,
    port: number,
  ): Promise<Listener> {
    const udp = createSocket(isIpv6(address) ? "udp6" : "udp4");
    udp.bind({ address, port });
    try {
      await once(udp, "listening");
    } catch (error) {
      udp.close();
      throw error;
    }
    const logError = (error: Error): void =>
      this.#log.warn("DNS socket failed", { address, reason: error.message });
    udp.on("error", logError);
    const connections = new FairSlots(MAX_TCP);
    const tcp = createServer((socket) => {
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
    udp.on("message", (message, from) => {
      const client = clientKey(networkId, from.address);
      // Nothing can be sent to port 0, and send() throws.
      if (from.port === 0 || !this.#querySlots.take(client)) return; // Resolvers retry.
      this.#answer(networkId, message, from.address, "udp")
        .then((answer) => {
          // The network may have been removed since.
          if (answer && this.#listeners.get(address)?.udp === udp)
            udp.send(answer, from.port, from.address);
        })
        .catch((error: unknown) =>
          this.#log.warn("cannot answer a DNS query", { address: from.address, error }),
        )
        .finally(() => this.#querySlots.release(client));
    });
    return { networkId, bridge, address, port: udp.address().port, udp, tcp };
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
    for await (const chunk of socket) {
      buffer = Buffer.concat([buffer, chunk as Buffer]); // Without an encoding, chunks are buffers.
      for (;;) {
        const length = buffer.length < 2 ? TCP_LIMIT : buffer.readUInt16BE(0);
        if (buffer.length < length + 2) break;
        const message = buffer.subarray(2, length + 2);
        buffer = buffer.subarray(length + 2);
        const answer = await this.#answer(networkId, message, socket.remoteAddress ?? "", "tcp");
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

  /** Returns undefined if the message should be ignored. */
  async #answer(
    networkId: string,
    message: Uint8Array,
    from: string,
    transport: "udp" | "tcp",
  ): Promise<Uint8Array | undefined> {
    const query = parseQuery(message);
    if (query === undefined) return writeRefusal(message);
    const limit = transport === "tcp" ? TCP_LIMIT : answerLimit(query);
    if (query.operation !== 0) return writeAnswer(query, ResponseCode.UNSUPPORTED, [], limit);
    try {
      const dnsClient = await this.#deps.asker(networkId, from, this.#lifetime.signal);
      await this.#deps.mayTell(
        addressesIn(this.#recordsFor(query, dnsClient)),
        this.#lifetime.signal,
      );
      let records = this.#recordsFor(query, dnsClient);
      const addresses =
        records?.length || query.recordClass !== 1
          ? undefined
          : await this.#deps.fallback?.(networkId, from, query.name, this.#lifetime.signal);
      if (addresses) records = addressRecords(addresses, query, this.#rotation);
      if (records) return writeAnswer(query, ResponseCode.OK, records, limit);
      // The host's nameservers would be a way out of an internal network.
      if (dnsClient.isInternal === true && dnsClient.nameservers.length === 0)
        return writeAnswer(query, ResponseCode.FAILED, [], limit);
      const client = dnsClient.container?.containerId ?? clientKey(networkId, from);
      const request = withoutCookie(query, message);
      const key = `${client} ${transport} ${queryKey(query, request)}`;
      const forward = (): Promise<Uint8Array> =>
        this.#forward(client, request, dnsClient, transport);
      const answer = answerTo(query, await this.#forwardOnce(key, forward));
      return transport === "udp" ? withinUdpLimit(query, answer) : answer;
    } catch (error) {
      this.#log.debug("no answer", { address: from, reason: messageOf(error) });
      return writeAnswer(query, ResponseCode.FAILED, [], limit);
    }
  }

  /**
   * Lets a client's equal queries share one upstream query. This also ends a loop through a nameserver
   * that forwards to this server: the repeated query waits for the first one, which times out.
   */
  #forwardOnce(key: string, forward: () => Promise<Uint8Array>): Promise<Uint8Array> {
    const response =
      this.#forwarded.get(key) ?? forward().finally(() => this.#forwarded.delete(key));
    this.#forwarded.set(key, response);
    return response;
  }

  /** Throws if the client has used up its share of forwarded queries. */
  async #forward(
    client: string,
    message: Uint8Array,
    { nameservers, container, isInternal }: DnsClient,
    transport: "udp" | "tcp",
  ): Promise<Uint8Array> {
    if (!this.#forwardSlots.take(client)) {
      const text = "This container has too many forwarded DNS queries in flight";
      throw new OperationalError("resourceExhausted", text);
    }
    try {
      const { signal } = this.#lifetime;
      const origin = container && { ...container, isInternal };
      return await this.#deps.forwarder.ask(message, nameservers, transport, signal, origin);
    } finally {
      this.#forwardSlots.release(client);
    }
  }

  #recordsFor(query: Query, { networkIds, stack }: DnsClient): readonly DnsRecord[] | undefined {
    if (query.recordClass !== 1) return undefined;
    this.#rotation = (this.#rotation + 1) % 0x10000;
    return answerFrom(this.#deps.names(), networkIds, query, this.#rotation, stack);
  }
}

/** Includes the network id, because subnets may overlap. */
function clientKey(networkId: string, address: string): string {
  return `${networkId} ${address}`;
}

function addressesIn(records: readonly DnsRecord[] | undefined): readonly string[] | undefined {
  return records?.flatMap((record) => (record.type === "address" ? [record.address] : []));
}
