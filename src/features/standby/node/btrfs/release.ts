// Only skeind mounts a pool, so a host that leaves Skein turns the volumes in its pools into plain ones.
// It uses the move of a standby that is turned off, whose journal survives any interruption.
// A standby's copy stays in its pool: as a volume, it would pass for current data.

import { Readable } from "node:stream";
import { messageOf } from "../../../../base/errors.ts";
import { bytesText } from "../../../../model/board/text.ts";
import {
  makePoolOrder,
  makeVolumeChunk,
  makeVolumeOrder,
} from "../../../../model/generated/types.ts";
import { NO_RELEASE, type LocalCopy, type Release } from "../../../../model/task/local-copy.ts";
import { STAGING_PREFIX } from "../../../../model/task/named-volumes.ts";
import { runConcurrently } from "../../../../system/async/run-concurrently.ts";
import type { Context } from "../../../../system/context.ts";
import { newId } from "../../../../system/entropy.ts";
import { readFileIfExists } from "../../../../system/real/files.ts";
import { refusal } from "../../../../worker/engine/volumes/directories.ts";
import type { DockerVolumes } from "../../../../worker/engine/volumes/docker-volumes.ts";
import type { VolumeMounts } from "../../../../worker/engine/volumes/volume-mounts.ts";
import { isInFstab, unreleasedText } from "../../core/fstab.ts";
import type { HostPools } from "./host-pools.ts";

const PROGRESS_MS = 1_000;

export interface ReleaseDeps extends Pick<Context, "clock" | "entropy"> {
  readonly pools: HostPools;
  readonly volumes: DockerVolumes;
  readonly mounts: VolumeMounts;
  readonly onProgress: (release: Release) => void;
}

/** No agent may run on this host. A pool that fails does not keep the others from being released. */
export async function releaseVolumes(deps: ReleaseDeps, signal: AbortSignal): Promise<Release> {
  const released: string[] = [];
  await deps.volumes.discardStaging(new Set(), signal);
  for (;;) {
    const count = released.length;
    const problems = await forEachPool(deps, signal, async (copy) => {
      const sizes = await measureUnused(deps, copy, signal);
      await checkRoom(deps, sizes, signal);
      for (const [name, bytes] of sizes) {
        await moveOut(deps, name, bytes, signal);
        released.push(name);
      }
    });
    // A deleted pool may have made room for another's volumes.
    if (problems.length === 0 || released.length === count)
      return { ...NO_RELEASE, released, problems };
  }
}

/** Returns the problems that `releaseVolumes` is certain to have. An agent may be running. */
export async function checkRelease(deps: ReleaseDeps, signal: AbortSignal): Promise<Release> {
  const sizes = new Map<string, ReadonlyMap<string, number>>();
  const problems = await forEachPool(deps, signal, async (copy) => {
    sizes.set(copy.poolId, await measureUnused(deps, copy, signal));
  });
  if (problems.length > 0) return { ...NO_RELEASE, problems };
  const tooLarge = await forEachPool(deps, signal, ({ poolId }) =>
    checkRoom(deps, sizes.get(poolId) ?? new Map(), signal),
  );
  return { ...NO_RELEASE, problems: tooLarge.length === sizes.size ? tooLarge : [] };
}

/** Runs `work` for each pool that has volumes and needs skeind. Returns the failures. */
async function forEachPool(
  { pools }: ReleaseDeps,
  signal: AbortSignal,
  work: (copy: LocalCopy) => Promise<void>,
): Promise<readonly string[]> {
  const fstab = (await readFileIfExists("/etc/fstab")) ?? "";
  const problems: string[] = [];
  for (const copy of await pools.local.list(signal)) {
    if (copy.bound.length === 0 || isInFstab(fstab, copy)) continue;
    await work(copy).catch((error: unknown) => {
      signal.throwIfAborted();
      problems.push(unreleasedText(copy, copy.role === "" ? copy.problem : messageOf(error)));
    });
  }
  return problems;
}

async function measureUnused(
  { volumes, mounts }: ReleaseDeps,
  { bound }: LocalCopy,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, number>> {
  const sizes = new Map<string, number>();
  for (const name of bound) {
    const tasks = await mounts.checkOnlyTasks(name, signal);
    if (tasks.some((each) => each.at("State").text() === "running"))
      throw refusal(
        `a task uses volume ${name}: remove its service, replace its standby by "history: off", or run "skein leave"`,
      );
    sizes.set(name, (await volumes.measure(name, signal)).bytes);
  }
  return sizes;
}

/** A pool frees its space only with its last volume. */
async function checkRoom(
  { volumes }: ReleaseDeps,
  sizes: ReadonlyMap<string, number>,
  signal: AbortSignal,
): Promise<void> {
  const bytes = [...sizes.values()].reduce((sum, each) => sum + each, 0);
  if ((await volumes.freeBytes(signal)) > bytes) return;
  throw refusal(
    `it has no room for ${bytesText(bytes)}: free some space in ${await volumes.root(signal)}, or save them on another disk with "skein volume copies export"`,
  );
}

async function moveOut(
  deps: ReleaseDeps,
  name: string,
  totalBytes: number,
  signal: AbortSignal,
): Promise<void> {
  const { pools, volumes, clock, entropy, onProgress } = deps;
  const id = newId(entropy);
  const freeBefore = await volumes.freeBytes(signal);
  const move = async (): Promise<void> => {
    const replies = pools.carryOut({
      order: makeVolumeOrder({ id, action: "pool-relocate", names: [name], pool: makePoolOrder() }),
      staging: STAGING_PREFIX + id,
      // No service has to stop first.
      input: () => Readable.from([makeVolumeChunk({ isEnd: true })]),
      engine: {},
      mayRead: true,
      volumes,
      signal,
    });
    for await (const _reply of replies) continue;
  };
  const showProgress = async (inner: AbortSignal): Promise<void> => {
    while (!inner.aborted) {
      const usedBytes = freeBefore - (await volumes.freeBytes(inner).catch(() => freeBefore));
      const doneBytes = Math.min(totalBytes, Math.max(0, usedBytes));
      onProgress({ ...NO_RELEASE, volume: name, doneBytes, totalBytes });
      await clock.sleep(PROGRESS_MS, inner);
    }
  };
  await runConcurrently(signal, [move, showProgress], { untilFirst: true }).finally(() =>
    volumes.discardStaging(new Set(), new AbortController().signal),
  );
}
