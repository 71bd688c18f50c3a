import type { BackupRequest } from "../../api/node-control.ts";
import { OperationalError } from "../../base/errors.ts";
import { SKEIN_VERSION } from "../../base/version.ts";
import { epochOf } from "../../raft/core/epoch.ts";
import type { Manifest } from "../../security/backup/manifest.ts";
import { checkNewPassphrase } from "../../security/backup/passphrase.ts";
import { SALT_BYTES, sealRecords } from "../../security/backup/records.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";
import type { Manager } from "../manager/manager.ts";

/** Long enough for an election. */
const BARRIER_MS = 10_000;
/** Every record waits for a turn of the event loop, so small chunks are joined. */
const MIN_RECORD_BYTES = 256 << 10;
const COUNTED = ["nodes", "services", "tasks", "networks", "secrets", "configs"] as const;

/**
 * Captures the store at one index and returns it as a backup file. Stored objects are immutable, so
 * writes continue while the caller reads the file.
 */
export async function takeBackup(
  manager: Manager,
  { passphrase, allowStale }: BackupRequest,
  { clock, entropy, log }: Context,
  signal: AbortSignal,
): Promise<AsyncIterable<Uint8Array>> {
  checkNewPassphrase(passphrase);
  try {
    if (!allowStale)
      await withDeadline(clock, BARRIER_MS, signal, (inner) => manager.readIndex(inner));
  } catch (cause) {
    throw new OperationalError(
      "unavailable",
      "This manager cannot reach a leader, so its state may be out of date. " +
        'Use another manager, or accept that with "skein swarm export --stale"',
      { cause },
    );
  }
  const { store } = manager;
  const { term, members } = manager.status();
  const clusterId = store.view((tx) => tx.clusters.all()[0]?.id);
  if (clusterId === undefined) {
    throw new OperationalError(
      "unavailable",
      "This manager has not received the swarm's state yet",
    );
  }
  const manifest: Manifest = {
    clusterId,
    createdAt: new Date(clock.wallMs()).toISOString(),
    skeinVersion: SKEIN_VERSION,
    index: store.appliedIndex,
    epoch: epochOf(term),
    counts: store.view((tx) => Object.fromEntries(COUNTED.map((kind) => [kind, tx[kind].size]))),
  };
  const snapshot = store.snapshot({ members, removed: [] });
  log.info("backup started", { index: manifest.index });
  return sealRecords(contentsOf(manifest, snapshot), passphrase, entropy.bytes(SALT_BYTES));
}

function* contentsOf(manifest: Manifest, snapshot: Iterable<Uint8Array>): Generator<Uint8Array> {
  yield Buffer.from(JSON.stringify(manifest));
  let record = Buffer.alloc(0);
  for (const chunk of snapshot) {
    record = Buffer.concat([record, chunk]);
    if (record.length < MIN_RECORD_BYTES) continue;
    yield record;
    record = Buffer.alloc(0);
  }
  yield record;
}
