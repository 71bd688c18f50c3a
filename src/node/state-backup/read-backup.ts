import {
  checkFeaturesKnown,
  featuresInUse,
} from "../../manager/replicated-store/features-in-use.ts";
import { decodeSnapshot } from "../../manager/replicated-store/snapshot-reader.ts";
import type { Cluster, StoreSnapshot } from "../../model/generated/types.ts";
import { readManifest, type Manifest } from "../../security/backup/manifest.ts";
import { damagedBackup, openRecords } from "../../security/backup/records.ts";

export interface Backup {
  readonly manifest: Manifest;
  readonly store: StoreSnapshot;
  readonly cluster: Cluster;
  /** Managers at the time of the backup, as `host:port`. */
  readonly managers: readonly string[];
}

/** Decrypts and decodes a whole backup in memory. */
export async function readBackup(
  file: AsyncIterable<Uint8Array>,
  passphrase: Uint8Array,
): Promise<Backup> {
  const records = openRecords(file, passphrase);
  const manifest = await readManifest(records);
  const { store, membership } = await decodeSnapshot(records);
  const [cluster] = store.clusters;
  if (cluster?.id !== manifest.clusterId || (cluster.rootCa?.caCert.length ?? 0) === 0) {
    throw damagedBackup("it does not contain the cluster and its root certificate");
  }
  const resources = new Map(store.resources.map((each) => [each.id, each]));
  checkFeaturesKnown(featuresInUse({ resources }));
  return { manifest, store, cluster, managers: membership?.members.map(({ addr }) => addr) ?? [] };
}
