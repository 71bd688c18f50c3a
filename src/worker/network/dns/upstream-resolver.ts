import { OperationalError } from "../../../base/errors.ts";
import type { Clock } from "../../../system/clock.ts";
import {
  answerTo,
  queryKey,
  withinUdpLimit,
  withoutCookie,
  type Query,
} from "../../overlay/dns/dns-message.ts";
import { ResponseCache, cacheKey, type UpstreamView } from "../../overlay/dns/response-cache.ts";
import type { DnsForwarder } from "./dns-forwarder.ts";
import { FairSlots } from "./fair-slots.ts";

/** Limit of forwarded queries, each of which uses a socket. Further queries get SERVFAIL. */
const MAX_FORWARDED = 1_024;

export type Transport = "udp" | "tcp";

export interface CacheStats {
  readonly hits: number;
  readonly misses: number;
  readonly bytes: number;
}

/** Resolves names outside the cluster, from the cache or through the forwarder. */
export class UpstreamResolver {
  readonly #forwarder: DnsForwarder;
  readonly #clock: Clock;
  readonly #signal: AbortSignal;
  readonly #cache = new ResponseCache();
  readonly #slots = new FairSlots(MAX_FORWARDED);
  readonly #inFlight = new Map<string, Promise<Uint8Array>>();
  readonly #counts = { hits: 0, misses: 0 };

  /** `signal` cancels all queries. */
  constructor(forwarder: DnsForwarder, clock: Clock, signal: AbortSignal) {
    this.#forwarder = forwarder;
    this.#clock = clock;
    this.#signal = signal;
  }

  cacheStats(): CacheStats {
    this.#cache.expire(this.#clock.monotonicMs());
    return { ...this.#counts, bytes: this.#cache.bytes };
  }

  /** Throws if no nameserver responds, or if `client` has used up its share of forwarded queries. */
  async resolve(
    client: string,
    view: UpstreamView,
    query: Query,
    message: Uint8Array,
    transport: Transport,
  ): Promise<Uint8Array> {
    const request = withoutCookie(query, message);
    const id = `${transport} ${queryKey(query, request)}`;
    const key =
      view.container && cacheKey(view, await this.#forwarder.nameserversFor(view.nameservers), id);
    const cached = key && this.#cache.get(key, this.#clock.monotonicMs());
    if (key) this.#counts[cached ? "hits" : "misses"]++;
    const forward = async (): Promise<Uint8Array> => {
      const response = await this.#forward(client, view, request, transport);
      if (key) this.#cache.put(key, query, response, this.#clock.monotonicMs());
      return response;
    };
    const answer = answerTo(query, cached ?? (await this.#once(`${client} ${id}`, forward)));
    return transport === "udp" ? withinUdpLimit(query, answer) : answer;
  }

  /**
   * Lets a client's equal queries share one upstream query. This also ends a loop through a nameserver
   * that forwards to this server: the repeated query waits for the first one, which times out.
   */
  #once(key: string, forward: () => Promise<Uint8Array>): Promise<Uint8Array> {
    const response = this.#inFlight.get(key) ?? forward().finally(() => this.#inFlight.delete(key));
    this.#inFlight.set(key, response);
    return response;
  }

  async #forward(
    client: string,
    { nameservers, container, isInternal }: UpstreamView,
    message: Uint8Array,
    transport: Transport,
  ): Promise<Uint8Array> {
    if (!this.#slots.take(client)) {
      const text = "This container has too many forwarded DNS queries in flight";
      throw new OperationalError("resourceExhausted", text);
    }
    try {
      const origin = container && { ...container, isInternal };
      return await this.#forwarder.ask(message, nameservers, transport, this.#signal, origin);
    } finally {
      this.#slots.release(client);
    }
  }
}
