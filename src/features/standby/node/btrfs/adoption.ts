// An engine cannot change where a volume's files are: it must remove the volume and create it again. A journal
// in the pool lets the next daemon complete that after a crash, before any task can start.

import { rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { errorCodeOf } from "../../../../base/errors.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { POOL_MOUNTS, pooledPath } from "../../../../model/task/pools.ts";
import {
  readFileIfExists,
  syncDirectory,
  writeFileAtomically,
} from "../../../../system/real/files.ts";
import { exists, refusal } from "../../../../worker/engine/volumes/directories.ts";
import { syncFileSystem } from "../../../../worker/engine/volumes/disk.ts";
import { inspectData } from "../../../../worker/engine/volumes/identity.ts";
import { readMark, writeMark } from "../../../../worker/engine/volumes/marks.ts";
import {
  directoryOf,
  labelsOf,
  poolOf,
  stagingOf,
} from "../../../../worker/engine/volumes/volume-fields.ts";
import type { PooledVolumes } from "./pooled-volumes.ts";

const UNCANCELLED = new AbortController().signal;

export interface Journal {
  readonly name: string;
  /** The labels for the volume that binds the pool's files. */
  readonly labels: Labels;
  readonly mark?: string | undefined;
  /** Set for a move out of the pool: the volume with the copy. */
  readonly staging?: string;
}

export interface AdoptionDeps {
  readonly volumes: PooledVolumes;
  readonly unfinishedIds: Set<string>;
  readonly deleteFiles: (poolId: string, name: string, signal: AbortSignal) => Promise<void>;
}

/** See `Pools.adopt`. */
export async function adopt(
  deps: AdoptionDeps,
  id: string,
  name: string,
  staging: string,
): Promise<void> {
  const { volumes } = deps;
  const volume = await volumes.find(name, UNCANCELLED);
  const staged = await volumes.find(staging, UNCANCELLED);
  if (!volume || !staged) throw refusal(`volume ${name} was removed there`);
  const from = await directoryOf(staged);
  const { identity: former = "" } = (await volumes.engine.inspect(name, UNCANCELLED)) ?? {};
  const labelsAt = async (path: string): Promise<Labels> => {
    const { identity = "" } = await inspectData(path, "volume");
    return { ...labelsOf(volume), [LABELS.formerIdentity.key]: `${identity} ${former}` };
  };
  const mark = await readMark(volume.at("Mountpoint").text());
  const labels = await labelsAt(from);
  const poolId = id || poolOf(volume);
  const journal =
    id === ""
      ? { name, mark, staging, labels: await labelsAt(pooledPath(poolId, name)) }
      : { name, mark, labels };
  await withJournal(deps, poolId, journal, async () => {
    if (id !== "") return enterPool(from, id, name);
    await volumes.engine.removeFromEngine(name, UNCANCELLED);
    await volumes.engine.publish(staging, name, labels, UNCANCELLED);
  });
}

/** See `Pools.adoptNew`. */
export async function adoptNew(
  deps: AdoptionDeps,
  id: string,
  { name, labels }: Pick<Journal, "name" | "labels">,
  staging: string,
): Promise<void> {
  if (await deps.volumes.find(name, UNCANCELLED))
    throw refusal(`a volume ${name} was created there just now`);
  const from = await deps.volumes.engine.realPath(staging, UNCANCELLED);
  await withJournal(deps, id, { name, labels }, () => enterPool(from, id, name));
}

async function enterPool(from: string, id: string, name: string): Promise<void> {
  await rename(from, pooledPath(id, name));
  await syncFileSystem(pooledPath(id, name), UNCANCELLED);
}

async function withJournal(
  deps: AdoptionDeps,
  poolId: string,
  journal: Journal,
  change: () => Promise<void>,
): Promise<void> {
  // An unfinished journal may be the only record of another volume.
  const earlier = await readJournal(poolId);
  if (earlier) await completeAdoption(deps, poolId, earlier);
  await writeFileAtomically(journalPath(poolId), JSON.stringify(journal), "secret");
  try {
    await change();
  } finally {
    await completeAdoption(deps, poolId, journal).catch((error: unknown) => {
      deps.unfinishedIds.add(poolId);
      throw error;
    });
  }
}

export async function readJournal(poolId: string): Promise<Journal | undefined> {
  const text = await readFileIfExists(journalPath(poolId));
  return text === undefined ? undefined : (JSON.parse(text) as Journal); // Only this node writes it.
}

/** Leaves the volume complete, in its old place or its new one. The journal stays if the engine fails. */
export async function completeAdoption(
  deps: AdoptionDeps,
  poolId: string,
  journal: Journal,
): Promise<void> {
  const { volumes, deleteFiles } = deps;
  const { name, labels, mark, staging } = journal;
  const volume = await volumes.find(name, UNCANCELLED);
  const isPublished =
    !!volume && stagingOf(volume) === staging && !(await volumes.find(staging, UNCANCELLED));
  const endJournal = async (): Promise<void> => {
    await rm(journalPath(poolId));
    await syncDirectory(join(POOL_MOUNTS, poolId));
  };
  if (!isPublished && (await exists(pooledPath(poolId, name)))) {
    try {
      if (volume && poolOf(volume) !== poolId) await volumes.engine.remove(name, UNCANCELLED);
    } catch (error) {
      // A container uses the volume, so that is intact and may be newer.
      if (
        staging === undefined &&
        ["failedPrecondition", "alreadyExists"].includes(errorCodeOf(error))
      ) {
        await endJournal();
        await deleteFiles(poolId, name, UNCANCELLED);
      }
      throw error;
    }
    await volumes.bind(poolId, name, labels, UNCANCELLED);
  }
  const result = mark === undefined ? undefined : await volumes.find(name, UNCANCELLED);
  if (result) await writeMark(result.at("Mountpoint").text(), mark);
  await endJournal();
  if (isPublished) await deleteFiles(poolId, name, UNCANCELLED);
}

function journalPath(poolId: string): string {
  return join(POOL_MOUNTS, poolId, "adoption.json");
}
