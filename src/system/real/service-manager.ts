import { execFile } from "node:child_process";
import { fstatSync, readFileSync } from "node:fs";
import { promisify } from "node:util";
import { OperationalError, messageOf } from "../../base/errors.ts";
import type { Log } from "../log.ts";

const QUERY_MS = 5_000;
/** Time for the daemon's own stop, as in its unit. */
const STOP_MS = 30_000;
const FIRST_INHERITED_FD = 3;
/** A listening stream socket with a path. The groups are its inode and the path. Source: proc_net(5). */
const UNIX_LISTENER = /^\S+ \S+ \S+ 00010000 0001 \S+ +(\d+) (\/.*)$/gm;

/**
 * Returns the file descriptors that a socket unit has passed, by path. Refuses other kinds of
 * socket, which no file mode protects. Source: sd_listen_fds(3).
 */
export function inheritSockets(): ReadonlyMap<string, number> {
  const { LISTEN_PID: pid, LISTEN_FDS: count = "0" } = process.env;
  const sockets = new Map<string, number>();
  if (Number(pid) !== process.pid) return sockets;
  const listeners = [...readFileSync("/proc/net/unix", "utf8").matchAll(UNIX_LISTENER)];
  for (let fd = FIRST_INHERITED_FD; fd < FIRST_INHERITED_FD + Number(count); fd++) {
    const { ino } = fstatSync(fd);
    const path = listeners.find(([, inode]) => Number(inode) === ino)?.[2];
    if (path === undefined) {
      const text = `Inherited file descriptor ${fd} is not a listening Unix socket: use ListenStream=/PATH in the socket unit, and --host for TCP`;
      throw new OperationalError("invalidArgument", text);
    }
    sockets.set(path, fd);
  }
  return sockets;
}

/** Reports readiness to systemd if the unit has `Type=notify`. */
export function notifyReady(log: Log): Promise<void> {
  return notify("--ready", log);
}

/** Keeps systemd from killing the stopping daemon during `ms` of other work. Source: sd_notify(3). */
export function extendStopTimeout(ms: number, log: Log): Promise<void> {
  return notify(`EXTEND_TIMEOUT_USEC=${Math.ceil(ms + STOP_MS)}000`, log);
}

/** True if systemd runs this daemon and is shutting the host down. Its signal is the same as for a restart. */
export async function isHostStopping(): Promise<boolean> {
  if (process.env["INVOCATION_ID"] === undefined) return false;
  return new Promise((resolve) => {
    // The command fails in every state but "running".
    execFile("systemctl", ["is-system-running"], { timeout: QUERY_MS }, (_error, state) =>
      resolve(state.trim() === "stopping"),
    );
  });
}

/** True if the host's shutdown will not end in a reboot. */
export async function isPoweringOff(): Promise<boolean> {
  const jobs = await listJobs();
  return ["poweroff.target", "halt.target"].some((unit) => jobs.get(unit) === "start");
}

/** True if systemd stops this daemon's unit, and does not restart it. */
export async function isUnitStopping(): Promise<boolean> {
  if (process.env["INVOCATION_ID"] === undefined) return false;
  const unit = /[^/]+\.service$/m.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[0];
  return unit !== undefined && (await listJobs()).get(unit) === "stop";
}

/** Returns the type of each unit's job. */
function listJobs(): Promise<ReadonlyMap<string, string>> {
  const args = ["list-jobs", "--no-legend", "--full"];
  return new Promise((resolve) => {
    execFile("systemctl", args, { timeout: QUERY_MS }, (_error, lines) => {
      const jobs = [...lines.matchAll(/^ *\d+ +(\S+) +(\S+)/gm)];
      resolve(new Map(jobs.map(([, unit = "", type = ""]) => [unit, type])));
    });
  });
}

async function notify(argument: string, log: Log): Promise<void> {
  if (process.env["NOTIFY_SOCKET"] === undefined) return;
  try {
    // Node.js does not support Unix datagram sockets.
    await promisify(execFile)("systemd-notify", [argument]);
  } catch (error) {
    log.warn("systemd notification failed", { reason: messageOf(error) });
  }
}
