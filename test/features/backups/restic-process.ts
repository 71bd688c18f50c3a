import { readFileSync, readdirSync } from "node:fs";

/** Returns "" once the process has ended. */
export function commandOf(pid: number): string {
  return readProcess(pid, "cmdline");
}

/** Returns the child of this process that runs `restic backup`. */
export function resticOf(parentPid: number): number | undefined {
  return readdirSync("/proc")
    .map(Number)
    .find(
      (pid) =>
        readProcess(pid, "status").includes(`\nPPid:\t${parentPid}\n`) &&
        commandOf(pid).includes("\0backup\0"),
    );
}

function readProcess(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return "";
  }
}
