import { existsSync, readdirSync, readFileSync, readlinkSync, realpathSync, rmSync } from "node:fs";
import { join } from "node:path";
import { HAS_PROC, isHeld } from "../../src/worker/engine/processes/process-pipes.ts";

export function removeWithProcesses(directory: string): void {
  killProcessesIn(directory);
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
}

/**
 * Kills the processes that work in a temporary directory or have it as their TMPDIR.
 * Tasks of the process engine are detached, so they outlive their daemon and Ctrl-C.
 */
export function killProcessesIn(directory: string): void {
  if (existsSync(directory)) (HAS_PROC ? killListed : killTasks)(directory);
}

function killListed(directory: string): void {
  const prefix = `${realpathSync(directory)}/`;
  const belongs = (pid: string): boolean =>
    `${readlinkSync(`/proc/${pid}/cwd`)}/`.startsWith(prefix) ||
    readFileSync(`/proc/${pid}/environ`, "utf8").split("\0").includes(`TMPDIR=${directory}`);
  // A process may fork while the list is read.
  const killed = new Set([String(process.pid)]);
  for (let count = 0; count < killed.size;) {
    count = killed.size;
    for (const pid of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
      try {
        if (killed.has(pid) || !belongs(pid)) continue;
        process.kill(Number(pid), "SIGKILL");
        killed.add(pid);
      } catch {
        // The process has exited or belongs to another user.
      }
    }
  }
}

/** Without /proc, only the tasks can be found. */
function killTasks(directory: string): void {
  try {
    for (const entry of readdirSync(directory, { withFileTypes: true })) {
      const path = join(directory, entry.name);
      if (entry.isDirectory()) killTasks(path);
      if (entry.name !== "group.pipe" || !isHeld(path)) continue;
      const group = Number(readFileSync(join(directory, "wrapper"), "utf8"));
      if (group > 1) process.kill(-group, "SIGKILL");
    }
  } catch {
    // The task has ended, or the directory is unreadable.
  }
}
