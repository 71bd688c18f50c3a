import { bytesText, figure } from "../board/text.ts";
import { makeDisk, type Disk, type Node, type UsageReport } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";
import { withEngineLabel } from "../node/engine-labels.ts";

/** Limits a node's report and its metrics. */
export const MAX_DISKS = 32;
export const MAX_POOLS_PER_DISK = 128;

/** A disk is below a level if its free space is less than both figures. */
interface Level {
  readonly share: number;
  readonly bytes: number;
}

const GIB = 2 ** 30;
/** ext4's default ratio, which converts a level's bytes to inodes. */
const BYTES_PER_INODE = 16_384;

export const LEVELS = {
  removeImages: { share: 0.15, bytes: 10 * GIB },
  warn: { share: 0.1, bytes: Infinity },
  avoid: { share: 0.1, bytes: 2 * GIB },
  /** Higher than `avoid`, so that a disk at the limit causes no stream of writes to the store. */
  keepAvoiding: { share: 0.12, bytes: 2.4 * GIB },
} as const satisfies Record<string, Level>;

export function shortageOf(disk: Disk, { share, bytes }: Level): "space" | "inodes" | undefined {
  if (disk.free < Math.min(disk.total * share, bytes)) return "space";
  const inodes = Math.min(disk.totalInodes * share, bytes / BYTES_PER_INODE);
  return disk.freeInodes < inodes ? "inodes" : undefined;
}

/** An older node reports only the bytes of its state directory. */
export function disksOf({ disk, disks }: Pick<UsageReport, "disk" | "disks">): readonly Disk[] {
  return disks?.items ?? (disk ? [makeDisk({ ...disk, use: "state" })] : []);
}

export function diskName({ path }: Disk): string {
  return path === "" ? "its state directory" : path;
}

/** Returns the used share of the bytes or of the inodes, whichever is larger. */
export function percentFull({ free, total, freeInodes, totalInodes }: Disk): number {
  const inodes = totalInodes > 0 ? (100 * freeInodes) / totalInodes : 100;
  return Math.floor(100 - Math.min((100 * free) / total, inodes));
}

export function freeText(disk: Disk, shortage: "space" | "inodes"): string {
  const amount =
    shortage === "space"
      ? `${bytesText(disk.free)} of ${bytesText(disk.total)}`
      : `${figure(disk.freeInodes)} of ${figure(disk.totalInodes)} inodes`;
  return `${amount} are free for ${diskName(disk)}`;
}

/** Returns why the scheduler avoids the node, if it does. */
export function fullDiskOf(node: Node | undefined): string | undefined {
  return node?.description?.engine?.labels[LABELS.fullDisk.key];
}

/** The text has no figures, because each change is a write. A single volume's disk affects no other task. */
export function judgeDisks(node: Node, disks: readonly Disk[]): string | undefined {
  const level = fullDiskOf(node) === undefined ? LEVELS.avoid : LEVELS.keepAvoiding;
  for (const disk of disks) {
    const shortage = shortageOf(disk, level);
    if (shortage && disk.use !== "data") return `${diskName(disk)} is short of ${shortage}`;
  }
  return undefined;
}

/** Returns the same node if nothing changes. */
export function withFullDisk(node: Node, reason: string | undefined): Node {
  return withEngineLabel(node, LABELS.fullDisk, reason);
}
