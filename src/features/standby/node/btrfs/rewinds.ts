// A rewind clones a point's files to live/NAME/rewind, and exchanges them with the entries of live/NAME/data.
// That directory stays, because its birth time is the volume's identity. The pool's other volumes stay in use.

import { chmod, chown, lstat, mkdir, readdir, rename, rm, rmdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { messageOf } from "../../../../base/errors.ts";
import { POOL_MOUNTS, pooledPath } from "../../../../model/task/pools.ts";
import { SerialQueue } from "../../../../system/async/serial-queue.ts";
import { readFileIfExists, writeFileAtomically } from "../../../../system/real/files.ts";
import { isTemporary } from "../../../../worker/engine/engine.ts";
import { pack } from "../../../../worker/engine/volumes/archives.ts";
import { exists } from "../../../../worker/engine/volumes/directories.ts";
import { diskUsage, syncFileSystem } from "../../../../worker/engine/volumes/disk.ts";
import type { Exchange, PointSource, PoolRewinds } from "../pool-rewinds.ts";
import type { PooledVolumes } from "./pooled-volumes.ts";
import { cloneFiles, filesIn, type Preparations } from "./preparations.ts";
import { run } from "./programs.ts";
import type { PoolPoints } from "../pool-points.ts";
import { childController, unlessAborted } from "../../../../system/async/deadline.ts";

const UNCANCELLED = new AbortController().signal;
/** Twice the orders that a node can have. Only a pool that hangs reaches it. */
const MAX_WAITING = 64;

interface Journal {
  /** After a crash, "clone" is undone, and the others are completed. */
  readonly phase: "clone" | "empty" | "fill";
  readonly exchanges: readonly Exchange[];
}

interface RewindDeps {
  readonly volumes: PooledVolumes;
  readonly points: Pick<PoolPoints, "use">;
  readonly preparations: Preparations;
  markVolume(poolId: string, name: string, isSuperseded: boolean): Promise<void>;
}

export class BtrfsRewinds implements PoolRewinds {
  readonly #deps: RewindDeps;
  /** By pool ID. */
  readonly #queues = new Map<string, SerialQueue>();

  constructor(deps: RewindDeps) {
    this.#deps = deps;
  }

  measure({ poolId, pointId }: PointSource, name: string, signal: AbortSignal): Promise<number> {
    return this.#deps.points.use(
      poolId,
      pointId,
      async (directory) => diskUsage(await filesIn(directory, name), signal),
      signal,
    );
  }

  async *read(
    { poolId, pointId }: PointSource,
    name: string,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    const { promise: released, resolve: release }: PromiseWithResolvers<void> =
      Promise.withResolvers();
    const directory = await new Promise<string>((resolve, reject) => {
      const hold = (path: string): Promise<void> => {
        resolve(path);
        return released;
      };
      this.#deps.points.use(poolId, pointId, hold, signal).catch(reject);
    });
    try {
      yield* pack(await filesIn(directory, name), false, signal);
    } finally {
      release();
    }
  }

  prepare(source: PointSource, names: readonly string[], signal: AbortSignal): Promise<void> {
    return this.#deps.preparations.prepare(source, names, signal);
  }

  settle(poolId: string, signal: AbortSignal): Promise<void> {
    return this.whileSettled(poolId, () => Promise.resolve(), signal);
  }

  /** Does not wait for a rewind of other volumes. */
  async settleVolume(poolId: string, name: string, signal: AbortSignal): Promise<void> {
    const journal = await readJournal(poolId);
    if (journal?.exchanges.some((each) => each.name === name) === true)
      await this.settle(poolId, signal);
  }

  /** Runs work that must not see a half-done rewind, such as a snapshot. `signal` ends only the wait for its turn. */
  whileSettled<T>(poolId: string, work: () => Promise<T>, signal: AbortSignal): Promise<T> {
    const queue = this.#queues.get(poolId) ?? new SerialQueue(MAX_WAITING);
    this.#queues.set(poolId, queue);
    const { controller, release } = childController(signal);
    const start = async (): Promise<T> => {
      release();
      await this.#complete(poolId);
      return work();
    };
    return unlessAborted(queue.run(start, signal), controller.signal).finally(release);
  }

  async rewind(
    { poolId, pointId }: PointSource,
    exchanges: readonly Exchange[],
    signal: AbortSignal,
  ): Promise<string> {
    const exchange = async (directory: string): Promise<string> => {
      try {
        await this.#clone({ poolId, pointId }, directory, exchanges, signal);
        await writeJournal(poolId, { phase: "empty", exchanges });
      } finally {
        void this.#deps.preparations.discard(poolId);
        await this.#complete(poolId);
      }
      return "";
    };
    const inTurn = (directory: string): Promise<string> =>
      this.whileSettled(poolId, () => exchange(directory), signal);
    try {
      return await this.#deps.points.use(poolId, pointId, inTurn, signal);
    } catch (error) {
      await this.settle(poolId, signal);
      for (const { kept } of exchanges) if (await exists(pooledPath(poolId, kept))) return "";
      if (signal.aborted || isTemporary(error)) throw error;
      return messageOf(error);
    }
  }

  async #clone(
    source: PointSource,
    directory: string,
    exchanges: readonly Exchange[],
    signal: AbortSignal,
  ): Promise<void> {
    const { poolId } = source;
    await writeJournal(poolId, { phase: "clone", exchanges });
    for (const { name } of exchanges) {
      const to = clonePath(poolId, name);
      await run("rm", ["-rf", to], signal);
      if (!(await this.#deps.preparations.take(source, name, to, signal)))
        await cloneFiles(directory, name, to, signal);
    }
    for (const { name } of exchanges) await this.#deps.volumes.engine.checkUnused(name, signal);
  }

  async #complete(poolId: string): Promise<void> {
    const journal = await readJournal(poolId);
    if (!journal) return;
    const open: Exchange[] = [];
    // The others are done, or the user has removed or restored them since.
    for (const each of journal.exchanges)
      if (await exists(clonePath(poolId, each.name))) open.push(each);
    if (journal.phase === "empty") {
      for (const each of open) await this.#empty(poolId, each);
      await writeJournal(poolId, { ...journal, phase: "fill" });
    }
    for (const { name } of open) {
      if (journal.phase === "clone") await run("rm", ["-rf", clonePath(poolId, name)], UNCANCELLED);
      else await fill(poolId, name);
    }
    await writeJournal(poolId, undefined);
  }

  async #empty(poolId: string, { name, kept }: Exchange): Promise<void> {
    const from = pooledPath(poolId, name);
    const to = pooledPath(poolId, kept);
    const { uid, gid, mode } = await lstat(from);
    await mkdir(to, { recursive: true });
    await chown(to, uid, gid);
    await chmod(to, mode);
    await writeFileAtomically(join(dirname(to), "labels"), "{}", "open");
    await this.#deps.markVolume(poolId, kept, true);
    await this.#deps.volumes.bind(poolId, kept, {}, UNCANCELLED);
    await moveEntries(from, to);
  }
}

async function fill(poolId: string, name: string): Promise<void> {
  const from = clonePath(poolId, name);
  const to = pooledPath(poolId, name);
  await moveEntries(from, to);
  // The clone is empty by now, so this copies only its owner, mode and extended attributes.
  await run("cp", ["-aT", from, to], UNCANCELLED);
  await rmdir(from);
}

/** A file's name need not be UTF-8. */
async function moveEntries(from: string, to: string): Promise<void> {
  for (const entry of await readdir(from, "buffer")) {
    const pathIn = (directory: string): Buffer =>
      Buffer.concat([Buffer.from(`${directory}/`), entry]);
    await rename(pathIn(from), pathIn(to));
  }
}

async function readJournal(poolId: string): Promise<Journal | undefined> {
  const text = await readFileIfExists(journalPath(poolId));
  return text === undefined ? undefined : (JSON.parse(text) as Journal); // Only this node writes it.
}

/** The work of the previous phase reaches the disk first. */
async function writeJournal(poolId: string, journal: Journal | undefined): Promise<void> {
  await syncFileSystem(join(POOL_MOUNTS, poolId), UNCANCELLED);
  if (journal) await writeFileAtomically(journalPath(poolId), JSON.stringify(journal), "secret");
  else await rm(journalPath(poolId));
}

function journalPath(poolId: string): string {
  return join(POOL_MOUNTS, poolId, "rewind.json");
}

function clonePath(poolId: string, name: string): string {
  return join(dirname(pooledPath(poolId, name)), "rewind");
}
