import { readFile, writeFile } from "node:fs/promises";
import { runToEnd, startPiped } from "../../../../worker/engine/volumes/programs.ts";
import { deviceFile } from "./devices.ts";
import type { PoolFile } from "./pool-file.ts";
import { checkEnd } from "./programs.ts";
import { readCopy } from "./read-copy.ts";
import { Subvolumes } from "./subvolumes.ts";

/** Most I/O schedulers ignore priorities. At a lower rate, a commit would wait longer for the scrub to pause. */
export const BYTES_PER_SECOND = 64 << 20;
/** The status of `btrfs scrub` after errors that it could not correct. */
const UNCORRECTABLE = 3;
const UNCANCELLED = new AbortController().signal;

type Mounted = Pick<PoolFile, "path" | "mountPoint">;

/** Compares every block with its checksum. Returns what is damaged, or "". */
export async function findDamage(
  file: Mounted,
  isUrgent: boolean,
  signal: AbortSignal,
): Promise<string> {
  const errorCount = await errorCountOf(file);
  const isIntact = await scrub(file, isUrgent, signal).catch(async (error: unknown) => {
    // Damaged metadata can abort a scrub.
    if (signal.aborted || (await errorCountOf(file)) === errorCount) throw error;
    return false;
  });
  if (isIntact) return "";
  const subvolumes = new Subvolumes(file.mountPoint);
  // Damaged metadata can fail any of these steps.
  const paths = await readCopy(file)
    .then(({ directory }) => subvolumes.takeForCheck(directory, signal))
    .then((directory) => unreadableFiles(directory, signal))
    .catch(() => []);
  await subvolumes.deleteChecks(UNCANCELLED).catch(() => undefined);
  signal.throwIfAborted();
  return paths.join(", ") || "a block of its pool";
}

/** Returns the number of failed reads since the pool was created. */
export async function errorCountOf({ mountPoint }: Mounted): Promise<number> {
  const path = await deviceFile(mountPoint, "error_stats");
  const text = path === undefined ? "" : await readFile(path, "utf8");
  const counters = [...text.matchAll(/^(?:read|corruption|generation)_errs (\d+)/gm)];
  return counters.reduce((sum, [, count]) => sum + Number(count), 0);
}

/** Returns true if the pool is intact. */
async function scrub(
  { mountPoint }: Mounted,
  isUrgent: boolean,
  signal: AbortSignal,
): Promise<boolean> {
  // Older kernels continue a scrub whose program was killed.
  const cancel = (): Promise<unknown> =>
    runToEnd("btrfs", ["scrub", "cancel", mountPoint], UNCANCELLED).catch(() => undefined);
  await cancel();
  const flags = await limitRate(mountPoint, isUrgent ? 0 : BYTES_PER_SECOND, signal);
  // Without -f, the status file of a killed scrub can block the next.
  const args = ["scrub", "start", "-B", "-f", ...flags, mountPoint];
  const program = await startPiped("btrfs", args, signal, { isBackground: !isUrgent });
  let cancelled: Promise<unknown> | undefined;
  const onAbort = (): void => void (cancelled = cancel());
  signal.addEventListener("abort", onAbort);
  const [end] = await Promise.all([program.ended, program.printed()]);
  signal.removeEventListener("abort", onAbort);
  await cancelled;
  signal.throwIfAborted();
  if (end.status !== UNCORRECTABLE) checkEnd("btrfs", end);
  return end.status === 0;
}

/** Sets the kernel's limit, and returns the flags that keep it: from 6.13, `scrub start` overwrites it. */
async function limitRate(
  mountPoint: string,
  bytesPerSecond: number,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const path = await deviceFile(mountPoint, "scrub_speed_max");
  if (path === undefined) return [];
  await writeFile(path, String(bytesPerSecond));
  const { printed } = await runToEnd("btrfs", ["scrub", "start", "--help"], signal);
  return printed.includes("--limit") ? ["--limit", String(bytesPerSecond)] : [];
}

/** Returns the first few, as `VOLUME/PATH`. A scrub names them only in the kernel's log, with a rate limit. */
async function unreadableFiles(directory: string, signal: AbortSignal): Promise<readonly string[]> {
  // With /dev/null as its archive, tar would not read the files.
  const args = ["-C", directory, "--sparse", "--warning=none", "-cf", "/dev/zero", "."];
  const program = await startPiped("tar", args, signal, { isBackground: true });
  const [{ message }] = await Promise.all([program.ended, program.printed()]);
  const found = message.matchAll(/tar: \.\/(.+?): (?:Read error|Cannot|File shrank)/g);
  return [...new Set([...found].map(([, path = ""]) => path.replace(/^([^/]+)\/data\//, "$1/")))];
}
