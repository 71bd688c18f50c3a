import { existsSync, readdirSync, readFileSync, readlinkSync, realpathSync, rmSync } from "node:fs";

/**
 * Removes a temporary directory, and kills the processes that work in it or have it as their TMPDIR.
 * Tasks of the process engine are detached, so they outlive their daemon and Ctrl-C.
 */
export function removeWithProcesses(directory: string): void {
  if (existsSync(directory) && existsSync("/proc/self")) {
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
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
}
