import { must } from "../../../base/assert.ts";
import { errorCodeOf } from "../../../base/errors.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { precondition, orPrecondition } from "../../../manager/validation/refuse.ts";
import {
  makeBackupOrder,
  type BackupRecord,
  type Node,
  makeBackupRecord,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { sourceOf } from "../../../manager/volumes/core/move-plan.ts";
import { BACKUP_RECORDS } from "../../../manager/volumes/backup-records.ts";
import { readOrder } from "../../volumes/manager/command-call.ts";
import { dataSinceMs, volumeView } from "../../../manager/volumes/volume-records.ts";
import type { Target } from "../core/coverage.ts";
import { sinceTag } from "../core/earlier-data.ts";
import { positionTags } from "../core/sequence.ts";
import { accessOf, listBackups, type BackupCall } from "./backup-call.ts";
import { changeRecord } from "./records.ts";
import { destinationOf } from "./settings.ts";
import { BackupRecordCodec } from "../../../wire/generated/codecs.ts";
import { innerDirectories } from "../core/restore-plan.ts";

/** What a node reports about a volume is stored. */
const MAX_REPLY_BYTES = 32 * 1024;

export interface Upload extends Pick<
  BackupRecord,
  "name" | "labels" | "path" | "method" | "nodeId" | "warning"
> {
  readonly last: NonNullable<BackupRecord["last"]>;
}

export interface Saved extends Upload {
  /** True if the record had no earlier backup. */
  readonly isFirst: boolean;
}

/** Has the home node copy a group of volumes at one instant, and upload the copies. */
export async function saveVolumes(
  call: BackupCall,
  group: readonly Target[],
): Promise<readonly Upload[]> {
  const { store, locks, relay, clock, signal, report } = call;
  const names = group.map(({ name }) => name);
  const sources = group.map(({ source }) => orPrecondition(source));
  for (const name of names) await prepareRepository(call, name);
  const unlock = await locks.lock(names, signal);
  try {
    const node = store.view((tx) => requireReadableHome(tx, names));
    const timeMs = Math.floor(clock.wallMs());
    const repositories = names.map((name) => accessOf(call, name));
    const identities = names.map((name) => readOrder(call, node, name).identity ?? "");
    const tags = names.map((name) => store.view((tx) => joinedTags(tx, name, timeMs)));
    const innerNames = store.view((tx) =>
      names.flatMap((name) => innerDirectories(volumeView(tx), name)),
    );
    const order = {
      action: "backup" as const,
      names,
      sources,
      backup: makeBackupOrder({ repositories, identities, timeMs, tags, innerNames }),
    };
    const saved = new Map<string, Pick<Upload, "last" | "labels">>();
    report({ name: names.join(", "), step: "copying" });
    for await (const { backup, facts } of relay.stream(node, order, signal)) {
      if (!backup || !names.includes(backup.name)) continue;
      // The upload of a copy need not block a move or a restore.
      if (sources.every(({ method }) => method !== "live")) unlock();
      const { name, snapshot, doneBytes, totalBytes } = backup;
      if (!snapshot) {
        report({ name, step: "uploading", doneBytes, totalBytes });
        continue;
      }
      const last = { ...snapshot, timeMs, tags: snapshot.tags.flatMap((tag) => tag.split(",")) };
      const upload = { last, labels: facts?.labels ?? {} };
      if (BackupRecordCodec.encode(makeBackupRecord(upload)).length > MAX_REPLY_BYTES)
        precondition(
          `the labels of ${name} and the description of its backup exceed ${MAX_REPLY_BYTES} bytes: create the volume with fewer labels`,
        );
      saved.set(name, upload);
    }
    return group.map(({ name, path, source }) => ({
      name,
      path,
      nodeId: node.id,
      warning: "",
      method: orPrecondition(source).method,
      ...(saved.get(name) ?? precondition(`${displayName(node)} did not save ${name}`)),
    }));
  } finally {
    unlock();
  }
}

/** An order has one text for each volume, which restic splits at commas. */
function joinedTags(tx: ReadTx, name: string, timeMs: number): string {
  const previous = BACKUP_RECORDS.get(tx, name)?.last;
  return [sinceTag(dataSinceMs(tx, name)), ...positionTags(previous, timeMs)].join();
}

function requireReadableHome(tx: ReadTx, names: readonly string[]): Node {
  if (LABELS.remoteContainers.read(tx.clusters.all()[0]?.spec.annotations.labels) === "off")
    precondition(
      'this swarm forbids reading volumes: "skein swarm update --remote-containers on" allows it',
    );
  const view = volumeView(tx);
  const nodes = names.map((name) => {
    const { hold, nodeId = "" } = view.homes.get(name) ?? {};
    if (hold) precondition(`volume ${name} is being ${hold.activity}`);
    const home = tx.nodes.get(nodeId);
    if (home && !hasFeature(home, FEATURES.backups))
      precondition(
        `${displayName(home)} cannot back up volumes: run ${FEATURES.backups.requirement} on it`,
      );
    return orPrecondition(sourceOf(view, name, []));
  });
  if (new Set(nodes).size > 1)
    precondition(`${names.join(", ")} are no longer on one node: try again`);
  return must(nodes[0], "a group has a volume");
}

/** The leader creates a repository, because only managers have the user's key. */
async function prepareRepository(call: BackupCall, name: string): Promise<void> {
  const { store, seams, signal } = call;
  const record = store.view((tx) => BACKUP_RECORDS.get(tx, name));
  if (record?.last && record.error === "") return;
  call.report({ name, step: "preparing" });
  const access = accessOf(call, name);
  try {
    await listBackups(call, access);
  } catch (error) {
    const repository = seams.open({ ...access, password: store.view(destinationOf).key });
    if (errorCodeOf(error) === "notFound") {
      await repository.create(signal);
      if (record?.last)
        await call.update((tx) => changeRecord(tx, name, () => ({ last: undefined })));
    } else if (errorCodeOf(error) !== "permissionDenied") throw error;
    await repository.addPassword(access.password, signal);
  }
}
