import { agedResponse, cacheableResponse, type CachedResponse } from "./cached-response.ts";
import type { Query } from "./dns-message.ts";

export const MAX_CACHE_BYTES = 16 << 20;
export const MAX_CONTAINER_BYTES = 256 << 10;
/** Approximate memory of an entry besides its key and response. It also limits their number. */
const ENTRY_BYTES = 1_024;
/** Shortest time between two scans for expired entries. */
const SWEEP_INTERVAL_MS = 5_000;

/** The properties of a client that decide what nameservers answer to it. */
export interface UpstreamView {
  /** Absent if no local container has the client's address. */
  readonly container?: { readonly containerId: string; readonly pid: number } | undefined;
  readonly networkIds: readonly string[];
  /** The container's own nameservers, queried from its network namespace. If empty, the host's are used. */
  readonly nameservers: readonly string[];
  /** True if all of the client's networks are internal. */
  readonly isInternal?: boolean;
}

export interface CacheKey {
  readonly containerId: string;
  readonly entry: string;
}

/**
 * Returns undefined for a client that must bypass the cache: one with only internal networks, or an
 * unidentified one, whose address may pass to another. `servers` are the nameservers that would be
 * queried, and `query` identifies the transport and the message.
 */
export function cacheKey(
  { container, networkIds, nameservers, isInternal }: UpstreamView,
  servers: readonly string[],
  query: string,
): CacheKey | undefined {
  if (container === undefined || isInternal === true) return undefined;
  const origin = nameservers.length > 0 ? `${container.pid} ${networkIds.join()}` : "host";
  return { containerId: container.containerId, entry: `${origin} ${servers.join()} ${query}` };
}

interface Entry {
  readonly response: CachedResponse;
  readonly storedMs: number;
  readonly bytes: number;
  hits: number;
}

interface Partition {
  /** Least recently used first. */
  readonly entries: Map<string, Entry>;
  bytes: number;
}

/**
 * Caches the responses of upstream nameservers. Each container has its own partition, so it can
 * neither read, replace nor evict the entries of another. As in `FairSlots`, a partition grows only
 * while it is smaller than the free space, which leaves room for other containers.
 */
export class ResponseCache {
  readonly #partitions = new Map<string, Partition>();
  #bytes = 0;
  #sweepAtMs = -Infinity;

  get bytes(): number {
    return this.#bytes;
  }

  /** Returns the response with its remaining TTLs. The caller sets the id and the name's case. */
  get({ containerId, entry: key }: CacheKey, nowMs: number): Uint8Array | undefined {
    const entries = this.#partitions.get(containerId)?.entries;
    const entry = entries?.get(key);
    if (entries === undefined || entry === undefined || isExpired(entry, nowMs)) return undefined;
    entries.delete(key);
    entries.set(key, entry);
    return agedResponse(entry.response, Math.floor((nowMs - entry.storedMs) / 1000), ++entry.hits);
  }

  /** Ignores a response that is not cacheable or does not fit. */
  put(key: CacheKey, query: Query, message: Uint8Array, nowMs: number): void {
    const response = cacheableResponse(query, message);
    if (response === undefined) return;
    this.expire(nowMs);
    const partition = this.#partitions.get(key.containerId) ?? { entries: new Map(), bytes: 0 };
    const bytes = ENTRY_BYTES + key.entry.length + message.length;
    if (!this.#makeRoom(partition, key.entry, bytes)) return;
    partition.entries.set(key.entry, { response, storedMs: nowMs, bytes, hits: 0 });
    partition.bytes += bytes;
    this.#bytes += bytes;
    this.#partitions.set(key.containerId, partition);
  }

  /** Frees expired entries, including those of containers that have exited. */
  expire(nowMs: number): void {
    if (nowMs < this.#sweepAtMs) return;
    this.#sweepAtMs = nowMs + SWEEP_INTERVAL_MS;
    for (const [containerId, partition] of this.#partitions) {
      for (const [key, entry] of partition.entries)
        if (isExpired(entry, nowMs)) this.#remove(partition, key);
      if (partition.bytes === 0) this.#partitions.delete(containerId);
    }
  }

  #makeRoom(partition: Partition, replaced: string, bytes: number): boolean {
    const fits = (): boolean =>
      partition.bytes + bytes <= Math.min(MAX_CONTAINER_BYTES, MAX_CACHE_BYTES - this.#bytes);
    this.#remove(partition, replaced);
    for (const key of partition.entries.keys()) {
      if (fits()) break;
      this.#remove(partition, key);
    }
    return fits();
  }

  #remove(partition: Partition, key: string): void {
    const bytes = partition.entries.get(key)?.bytes ?? 0;
    partition.entries.delete(key);
    partition.bytes -= bytes;
    this.#bytes -= bytes;
  }
}

function isExpired({ response, storedMs }: Entry, nowMs: number): boolean {
  return nowMs - storedMs >= response.lifetimeS * 1000;
}
