// Pools are files beside the engine's volumes, so "docker system df" does not show them.

import { listNames } from "../../../base/text.ts";
import { bytesText } from "../../../model/board/text.ts";
import type { Disk } from "../../../model/generated/types.ts";
import { leftoversOf } from "../../volumes/core/leftovers.ts";
import type { VolumeView } from "../../volumes/core/volume-view.ts";
import type { Remedy, Situation } from "../situation.ts";
import { previewOfVolume } from "./preview-problems.ts";

/** Pools are named if they have this share of a disk's used space. */
const MIN_SHARE = 0.25;
const MAX_NAMED = 3;

interface Pool {
  readonly id: string;
  readonly bytes: number;
  readonly names: readonly string[];
  /** False if it has only a copy. */
  readonly isHome: boolean;
}

/** Returns undefined unless pools take much of the disk. */
export function poolAdvice(
  situation: Situation,
  nodeId: string,
  disk: Disk,
): (Remedy & { readonly detail: string }) | undefined {
  if (totalOf(disk.pools) <= MIN_SHARE * (disk.total - disk.free)) return undefined;
  const view = situation.facts.volumes(situation.tx);
  const pools = disk.pools
    .map(({ id, bytes }) => ({ id, bytes, ...contentsOf(view, nodeId, id) }))
    .sort((left, right) => right.bytes - left.bytes || (left.id < right.id ? -1 : 1));
  return {
    detail: `Pools reserve ${bytesText(totalOf(pools))}: ${listNames(pools.map(poolText), MAX_NAMED)}.`,
    ...(previewRemedy(situation, pools) ?? leftoverRemedy(view, nodeId, pools) ?? ENLARGE),
  };
}

const ENLARGE: Remedy = {
  advice:
    'Enlarge the disk, or move a volume. A pool also shrinks with its data, its "history" and its "pool_size". To see the volumes:',
  command: "skein volume ls",
};

function contentsOf(view: VolumeView, nodeId: string, id: string): Omit<Pool, "id" | "bytes"> {
  const { pools = {}, poolCopies = [] } = view.inventoryOf(nodeId) ?? {};
  const live = Object.keys(pools).filter((name) => pools[name] === id);
  const copied = [
    ...poolCopies,
    ...(view.standbys?.() ?? []).filter((each) => each.nodeId === nodeId),
  ].flatMap(({ poolId, names }) => (poolId === id ? names : []));
  const names = [...new Set(live.length > 0 ? live : copied)].sort();
  return { names, isHome: names.some((name) => view.homes.get(name)?.nodeId === nodeId) };
}

function poolText({ id, bytes, names: [first, ...others], isHome }: Pool): string {
  if (first === undefined) return `${bytesText(bytes)} for pool ${id}`;
  const rest = others.length > 0 ? ` (+${others.length})` : "";
  return `${bytesText(bytes)} for ${isHome ? "" : "a copy of "}${first}${rest}`;
}

function previewRemedy(situation: Situation, pools: readonly Pool[]): Remedy | undefined {
  const previews = [
    ...Map.groupBy(pools, ({ names }) => previewOfVolume(situation, names[0] ?? "")),
  ]
    .flatMap(([stack, own]) => (stack === undefined ? [] : { stack, bytes: totalOf(own) }))
    .sort((left, right) => right.bytes - left.bytes);
  const [largest] = previews;
  if (!largest) return undefined;
  return {
    advice:
      `Previews have ${bytesText(totalOf(previews))} of that (${listNames(previews.map(({ stack }) => stack))}), ` +
      "and get no pool when they are deployed again. To delete one with its data:",
    command: `skein down -v -p ${largest.stack}`,
  };
}

function leftoverRemedy(
  view: VolumeView,
  nodeId: string,
  pools: readonly Pool[],
): Remedy | undefined {
  const old = leftoversOf(view).flatMap((each) => (each.nodeId === nodeId ? each.name : []));
  const hasOldData = pools.some(({ id, names }) =>
    [id, ...names].some((each) => old.includes(each)),
  );
  if (!hasOldData) return undefined;
  return {
    advice: "Some of that is old data. To list it, and then decide whether to delete it:",
    command: "skein volume rm --leftovers",
  };
}

function totalOf(all: readonly { readonly bytes: number }[]): number {
  return all.reduce((sum, { bytes }) => sum + bytes, 0);
}
