import { statfs } from "node:fs/promises";
import { resolve } from "node:path";
import { OperationalError } from "../../../base/errors.ts";
import { runFrequent } from "./frequent-programs.ts";
import { runToEnd } from "./programs.ts";

/** A copy leaves this much free, because the Raft log and other volumes may share the disk. */
const RESERVE_MIB = 256;

export async function freeBytes(path: string): Promise<number> {
  const { bavail, bsize } = await statfs(path);
  return Math.max(0, bavail * bsize - (RESERVE_MIB << 20));
}

export function diskFullError(): OperationalError {
  const message = `its disk is full, apart from a reserve of ${RESERVE_MIB} MiB: free some space, or choose another node`;
  return new OperationalError("resourceExhausted", message);
}

/** Ignores the exit status: `du` fails if a running task deletes a file, but prints the total. */
export async function diskUsage(directory: string, signal: AbortSignal): Promise<number> {
  const { printed, message } = await runToEnd("du", ["-skH", directory], signal);
  const kibibytes = Number.parseInt(printed, 10);
  if (Number.isNaN(kibibytes)) throw new OperationalError("failedPrecondition", message);
  return kibibytes * 1024;
}

/** Writes all files of the directory's file system to disk. */
export async function syncFileSystem(directory: string, signal: AbortSignal): Promise<void> {
  const { status, message } = await runFrequent("sync", ["-f", resolve(directory)], signal);
  if (status !== 0) throw new OperationalError("failedPrecondition", message);
}
