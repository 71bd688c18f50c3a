import { stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { OperationalError, errorCodeOf } from "../../../base/errors.ts";
import type { CopySource } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isInside } from "../../../model/task/directories.ts";
import { POOL_MOUNTS } from "../../../model/task/pools.ts";
import type { SerialQueue } from "../../../system/async/serial-queue.ts";
import type { Clock } from "../../../system/clock.ts";
import type { DockerHttp } from "../docker/docker-http.ts";
import type { BackupCopies } from "../engine.ts";
import type { JsonView } from "../json-view.ts";
import { checkClean, checkTar } from "../volumes/archives.ts";
import { refusal } from "../volumes/directories.ts";
import { diskUsage, freeBytes } from "../volumes/disk.ts";
import { runToEnd } from "../volumes/programs.ts";
import { directoryOf } from "../volumes/volume-fields.ts";
import type { InstantCopy } from "../volumes/volume-pools.ts";
import { copyByCommand } from "./command-copy.ts";
import { LocalCopy } from "./local-copy.ts";
import { whilePaused } from "./pause.ts";

const SERVICE_LABEL = "com.docker.swarm.service.id";
const LIVE = `${LABELS.backupMethod.key}=live if the files are no database`;

export interface BackupCopyDeps {
  readonly http: DockerHttp;
  readonly clock: Clock;
  /** One pause at a time: the end of one would resume a container that another shares. */
  readonly pauses: SerialQueue;
  pathOf(name: string): Promise<string>;
  /** Returns the running and paused containers that can write the volume. */
  writersOf(name: string): Promise<readonly JsonView[]>;
  /** Returns undefined unless the volume is in a pool, and a snapshot would have all its files. */
  snapshotOf(index: number, name: string): Promise<InstantCopy | undefined>;
  /** Creates a staging volume, if possible on the file system of `path`. */
  createScratch(index: number, path: string): Promise<JsonView>;
}

interface PausedCopy {
  readonly source: CopySource;
  readonly staging: JsonView;
  readonly copy: InstantCopy;
}

export async function makeBackupCopies(
  deps: BackupCopyDeps,
  sources: readonly CopySource[],
  signal: AbortSignal,
): Promise<BackupCopies> {
  await checkTar(signal);
  const paths = [] as string[];
  const paused = [] as PausedCopy[];
  const commands: (() => Promise<void>)[] = [];
  const reserve = spaceChecker();
  try {
    for (const [index, source] of sources.entries()) {
      const from = await deps.pathOf(source.name);
      if (source.method === "live") {
        paths.push(from);
        continue;
      }
      const staging = await deps.createScratch(index, from);
      const scratch = await directoryOf(staging);
      const containerId = await commandContainer(deps, source);
      if (containerId === undefined) {
        const snapshot = await deps.snapshotOf(index, source.name);
        const copy = snapshot ?? new LocalCopy(from, scratch, deps.clock);
        if (copy instanceof LocalCopy) await reserve(scratch, await copy.plan(signal));
        paused.push({ source, staging, copy });
        paths.push(copy.path);
      } else {
        const to = join(scratch, "_data");
        await reserve(scratch, await diskUsage(from, signal));
        commands.push(() => copyByCommand({ ...deps, containerId, source, from, to }, signal));
        paths.push(to);
      }
    }
    // Databases first, so that the files that their rows name exist in the other copies.
    for (const run of commands) await run();
    for (const { copy } of paused) await copy.prepare?.(signal);
    const pausedMs = await deps.pauses.run(() => capture(deps, paused, signal), signal);
    for (const { copy } of paused) await copy.finish?.(signal);
    return { paths, pausedMs };
  } catch (error) {
    if (errorCodeOf(error) !== "resourceExhausted") throw error;
    const names = sources.flatMap(({ name, method }) => (method === "live" ? [] : name));
    const message = `it has no room for a copy of ${names.join(", ")}, which needs up to twice their size: free some space, or set ${LIVE}`;
    throw new OperationalError("resourceExhausted", message, { cause: error });
  }
}

/**
 * Returns the path beside which the copy of `path` goes. The copy is never a plain volume: a prune would
 * delete that during the upload. Nor is it in a pool, whose standby would get it too.
 */
export async function scratchNeighbour(
  path: string,
  volumesRoot: string,
  staging: string,
): Promise<string> {
  const [own, parent, engine] = await Promise.all([
    stat(path),
    stat(dirname(path)),
    stat(volumesRoot),
  ]);
  return own.dev !== engine.dev && own.dev === parent.dev && !isInside(path, POOL_MOUNTS)
    ? path
    : join(volumesRoot, staging, "_data");
}

/** The files of a service that is not running are copied as they are. */
async function commandContainer(
  deps: BackupCopyDeps,
  { name, method, serviceId }: CopySource,
): Promise<string | undefined> {
  const writers = method === "command" ? await deps.writersOf(name) : [];
  const own = writers.find((each) => each.at("Labels", SERVICE_LABEL).text() === serviceId);
  return own && idOf(own);
}

/** Adds up the copies on each file system. */
function spaceChecker(): (directory: string, bytes: number) => Promise<void> {
  const totals = new Map<number, number>();
  return async (directory, bytes) => {
    const { dev } = await stat(directory);
    const total = (totals.get(dev) ?? 0) + bytes;
    totals.set(dev, total);
    if (total >= (await freeBytes(directory)))
      throw new OperationalError("resourceExhausted", `no room for ${total} bytes`);
  };
}

/** Returns the length of the pause. A container that the user has paused stays paused. */
async function capture(
  deps: BackupCopyDeps,
  copies: readonly PausedCopy[],
  signal: AbortSignal,
): Promise<number> {
  const names = copies.map(({ source }) => source.name);
  const running = async (): Promise<readonly string[]> => {
    const writers = (await Promise.all(names.map((name) => deps.writersOf(name)))).flat();
    return [...new Set(writers.filter((each) => each.at("State").text() === "running").map(idOf))];
  };
  const work = async (inner: AbortSignal): Promise<void> => {
    const sinceMs = deps.clock.wallMs() + 1;
    for (const copy of new Set(copies.map((each) => each.copy))) await copy.capture(inner);
    for (const each of copies) await checkUnchanged(each, sinceMs, deps.clock, inner);
    if ((await running()).length > 0)
      throw new OperationalError("aborted", "a container started during the copy: try again");
  };
  const containerIds = await running();
  const staging = copies[0]?.staging;
  if (!staging || containerIds.length === 0) return work(signal).then(() => 0);
  const limitMs = Math.min(...copies.map(({ source }) => source.pauseLimitMs));
  try {
    return await whilePaused({ ...deps, containerIds, limitMs, staging }, signal, work);
  } catch (error) {
    if (signal.aborted || errorCodeOf(error) !== "deadlineExceeded") throw error;
    throw refusal(
      `copying ${names.join(", ")} needs a pause of more than ${limitMs / 1000} s: on their services, raise ${LABELS.backupPauseLimit.key}, set ${LABELS.backupCommand.key}, or set ${LIVE}`,
    );
  }
}

/** Detects writers that were not paused, such as a program of the host. */
async function checkUnchanged(
  { source, copy }: PausedCopy,
  sinceMs: number,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  // A snapshot is atomic.
  if (!(copy instanceof LocalCopy)) return;
  const after = (ms: number): readonly string[] => ["-newerct", `@${(ms / 1000).toFixed(3)}`];
  // Times far in the future are from a clock that has been corrected since.
  const isChanged = [...after(sinceMs), "!", ...after(clock.wallMs() + 60_000)];
  const found = await runToEnd("find", [copy.source, ...isChanged, "-print", "-quit"], signal);
  if (found.printed !== "")
    throw new OperationalError(
      "aborted",
      `volume ${source.name} changed while its containers were paused: stop whatever else writes to it, or set ${LIVE}`,
    );
  checkClean(found);
}

function idOf(container: JsonView): string {
  return container.at("Id").text();
}
