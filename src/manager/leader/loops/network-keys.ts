import {
  EncryptionKey_Algorithm,
  makeEncryptionKey,
  type Cluster,
  type EncryptionKey,
} from "../../../model/generated/types.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";

// Docker Engines encrypt their network gossip and encrypted overlay traffic with keys from the
// managers. Source of all values: swarmkit manager/keymanager.
const SUBSYSTEMS = ["networking:gossip", "networking:ipsec"];
const KEY_BYTES = 16;
/** The previous, current and next key. */
const KEYS_PER_SUBSYSTEM = 3;
const ROTATION_MS = 12 * 3_600_000;
/** A lower Lamport clock is the plain counter of an earlier release. */
const MIN_UNIX_S = 1e9;

/**
 * Creates the cluster's network keys and rotates them periodically. Each rotation advances the keys'
 * Lamport clock to the Unix time in seconds, for which Swarm's schema has no other field. So neither
 * a failed commit nor a new leader postpones the next one.
 */
export function networkKeys({ clock, entropy }: LoopDeps): Reconciler {
  let seen: { readonly stored: number; readonly atMs: number } | undefined;
  return {
    name: "network keys",

    allKeys: (tx) => tx.clusters.all().map(({ id }) => id),

    keysFor: (change) =>
      change.kind === "cluster" && change.action === "create" ? [change.object.id] : [],

    reconcile(tx, id) {
      const cluster = tx.clusters.get(id);
      if (!cluster) return undefined;
      const { networkBootstrapKeys: keys, encryptionKeyLamportClock: stored } = cluster;
      if (seen?.stored !== stored) seen = { stored, atMs: clock.monotonicMs() };
      const nowS = Math.floor(clock.wallMs() / 1000);
      const hasTime = stored >= MIN_UNIX_S;
      // The leader's own measurement covers a stored time that is in the future.
      const ageMs = Math.max(hasTime ? (nowS - stored) * 1000 : 0, clock.monotonicMs() - seen.atMs);
      const count = keys.length === 0 ? KEYS_PER_SUBSYSTEM : ageMs >= ROTATION_MS ? 1 : 0;
      if (count === 0 && (hasTime || nowS < MIN_UNIX_S)) return ROTATION_MS - ageMs;
      const timed = { ...cluster, encryptionKeyLamportClock: Math.max(stored, nowS) };
      tx.update(
        "cluster",
        withNewKeys(timed, count, () => entropy.bytes(KEY_BYTES)),
      );
      return ROTATION_MS;
    },
  };
}

/** Adds `count` keys per subsystem and drops the oldest ones. */
export function withNewKeys(
  cluster: Cluster,
  count: number,
  generateKey: () => Uint8Array,
): Cluster {
  let clock = cluster.encryptionKeyLamportClock;
  const keys = SUBSYSTEMS.flatMap((subsystem) => {
    const existing = cluster.networkBootstrapKeys.filter((key) => key.subsystem === subsystem);
    const fresh = Array.from({ length: count }, () =>
      makeEncryptionKey({
        subsystem,
        algorithm: EncryptionKey_Algorithm.AES_128_GCM,
        key: generateKey(),
        lamportTime: ++clock,
      }),
    );
    return [...existing.sort(byTime), ...fresh].slice(-KEYS_PER_SUBSYSTEM);
  });
  return { ...cluster, networkBootstrapKeys: keys, encryptionKeyLamportClock: clock };
}

function byTime(left: EncryptionKey, right: EncryptionKey): number {
  return left.lamportTime - right.lamportTime;
}
