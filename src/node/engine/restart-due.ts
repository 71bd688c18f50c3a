import { readFile } from "node:fs/promises";
import { LABELS } from "../../model/labels/table.ts";

/** An executable mapping of a system file that no longer has its name. Source: proc_pid_maps(5). */
const REPLACED = /^\S+ ..x. \S+ \S+ \d+ +\/(?:usr|lib\d*)\/(?:.*\/)?([^/\n]+) \(deleted\)$/m;

/** The package exempts skeind from needrestart, so the daemon reports an outdated library itself. */
export async function restartLabels(): Promise<Readonly<Record<string, string>>> {
  const name = replacedFileIn(await readFile("/proc/self/maps", "utf8").catch(() => ""));
  return name === undefined ? {} : { [LABELS.restartDue.key]: name };
}

export function replacedFileIn(maps: string): string | undefined {
  return REPLACED.exec(maps)?.[1];
}
