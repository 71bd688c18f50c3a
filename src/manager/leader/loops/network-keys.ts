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

/** Creates the cluster's network keys and rotates them periodically. */
export function networkKeys({ clock, entropy }: LoopDeps): Reconciler {
  let rotateAtMs = clock.monotonicMs() + ROTATION_MS;
  return {
    name: "network keys",

    allKeys: (tx) => tx.clusters.all().map(({ id }) => id),

    keysFor: (change) =>
      change.kind === "cluster" && change.action === "create" ? [change.object.id] : [],

    reconcile(tx, id) {
      const cluster = tx.clusters.get(id);
      if (!cluster) return undefined;
      const isDue = clock.monotonicMs() >= rotateAtMs;
      const count = cluster.networkBootstrapKeys.length === 0 ? KEYS_PER_SUBSYSTEM : isDue ? 1 : 0;
      if (count > 0) {
        rotateAtMs = clock.monotonicMs() + ROTATION_MS;
        tx.update(
          "cluster",
          withNewKeys(cluster, count, () => entropy.bytes(KEY_BYTES)),
        );
      }
      return rotateAtMs - clock.monotonicMs();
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
