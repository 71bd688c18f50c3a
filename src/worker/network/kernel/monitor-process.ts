import type { ChildProcess } from "node:child_process";
import { readFile } from "node:fs/promises";
import type { Socket } from "node:net";
import { startProgram } from "../../engine/start-program.ts";
import { PATH } from "./programs.ts";

/** A program that prints the kernel's events, with one netlink group that it joins. */
export interface EventSource {
  readonly argv: readonly string[];
  readonly protocol: number;
  readonly groupMask: number;
}

/** Source: Linux include/uapi/linux/netlink.h, rtnetlink.h and netfilter/nfnetlink.h. */
export const NFT_MONITOR: EventSource = { argv: ["nft", "monitor"], protocol: 12, groupMask: 64 };
export const IP_MONITOR: EventSource = {
  argv: ["ip", "-oneline", "monitor", "label"],
  protocol: 0,
  groupMask: 1,
};

/** Resolves with undefined if it cannot start. It ends with this process, and does not keep it alive. */
export async function startMonitor(
  { argv }: EventSource,
  prefix: readonly string[],
): Promise<ChildProcess | undefined> {
  const monitor = await startProgram("setpriv", ["--pdeathsig", "KILL", ...prefix, ...argv], {
    env: { PATH, LC_ALL: "C" },
    cwd: "/",
    stdio: ["ignore", "pipe", "ignore"],
  }).catch(() => undefined);
  monitor?.unref();
  (monitor?.stdout as Socket | undefined)?.unref();
  return monitor;
}

export function isRunning(monitor: ChildProcess | undefined): boolean {
  return monitor?.exitCode === null && monitor.signalCode === null;
}

/** True if the monitor has joined its group, and has no unread or lost events. */
export async function isUpToDate(
  source: EventSource,
  monitor: ChildProcess | undefined,
): Promise<boolean> {
  if (!isRunning(monitor)) return false;
  const sockets = await readFile(`/proc/${monitor?.pid ?? 0}/net/netlink`, "utf8").catch(() => "");
  return sockets.split("\n").some((row) => {
    const [, protocol, port, groups = "", unreadBytes, , , , drops] = row.split(/\s+/);
    // The first netlink socket of a process has its ID as the port.
    const isOwn = Number(protocol) === source.protocol && Number(port) === monitor?.pid;
    const isJoined = (Number.parseInt(groups, 16) & source.groupMask) !== 0;
    return isOwn && isJoined && unreadBytes === "0" && drops === "0";
  });
}
