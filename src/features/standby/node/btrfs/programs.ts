import { OperationalError } from "../../../../base/errors.ts";
import { runFrequent } from "../../../../worker/engine/volumes/frequent-programs.ts";
import type { ProgramEnd } from "../../../../worker/engine/volumes/programs.ts";

/** The status of `env` for a program that does not exist. */
const NOT_FOUND = 127;

export const CANNOT_RESERVE =
  "the file system of its volumes cannot reserve space: use ext4 or XFS there";

/** Runs a program that prints little, and returns its output. */
export async function run(
  program: string,
  args: readonly string[],
  signal: AbortSignal,
): Promise<string> {
  const end = await runFrequent(program, args, signal);
  checkEnd(program, end);
  return end.printed;
}

export function checkEnd(program: string, { status, message }: ProgramEnd): void {
  if (status === 0) return;
  throw new OperationalError(
    "failedPrecondition",
    adviceFor(program, status, message) ?? `${program}: ${message}`,
  );
}

function adviceFor(program: string, status: number | null, message: string): string | undefined {
  if (status === NOT_FOUND)
    return `it lacks the program ${program}: install ${program.includes("btrfs") ? "btrfs-progs" : "util-linux"}`;
  if (message.includes("unknown filesystem type"))
    return "its kernel lacks Btrfs: install the kernel's modules, or use another host";
  if (program === "losetup")
    return `it cannot use a loop device (${message}): run skeind as root on the host, not in a container`;
  if (program === "fallocate" && message.includes("not supported")) return CANNOT_RESERVE;
  return undefined;
}
