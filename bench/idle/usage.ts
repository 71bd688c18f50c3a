import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { WATCHDOG_TITLE } from "../../src/worker/watchdog/host-watchdog.ts";
import { childrenCpuMsOf, childrenOf, cpuMsOf } from "../swarm/cpu-time.ts";

const SAMPLE_MS = 1000;

export interface Usage {
  /** Mean over the period, with the shared pages of Node.js. */
  readonly residentMib: number;
  /** The part of it that no file backs. */
  readonly anonymousMib: number;
  /** Since the start of the process. */
  readonly peakMib: number;
  /** Share of one core, with the programs that the process starts. */
  readonly cpuPercent: number;
  readonly programsCpuPercent: number;
}

export function mapUsage(valueOf: (key: keyof Usage) => number): Usage {
  const rounded = (key: keyof Usage): number => Number(valueOf(key).toFixed(2));
  return {
    residentMib: rounded("residentMib"),
    anonymousMib: rounded("anonymousMib"),
    peakMib: rounded("peakMib"),
    cpuPercent: rounded("cpuPercent"),
    programsCpuPercent: rounded("programsCpuPercent"),
  };
}

export function sumOf(usages: readonly Usage[]): Usage {
  return mapUsage((key) => usages.reduce((sum, usage) => sum + usage[key], 0));
}

export async function usageOf(pid: number, periodMs: number): Promise<Usage> {
  const startMs = performance.now();
  const cpuMs = cpuMsOf(pid) + monitorsCpuMs(pid);
  const programsMs = childrenCpuMsOf(pid) + monitorsCpuMs(pid);
  const statuses: string[] = [];
  while (performance.now() < startMs + periodMs) {
    await sleep(SAMPLE_MS);
    statuses.push(statusOf(pid));
  }
  const percentOf = (ms: number): number => (100 * ms) / (performance.now() - startMs);
  const meanOf = (field: string): number =>
    statuses.reduce((sum, status) => sum + mibOf(status, field), 0) / statuses.length;
  const usage: Usage = {
    residentMib: meanOf("VmRSS"),
    anonymousMib: meanOf("RssAnon"),
    peakMib: mibOf(statusOf(pid), "VmHWM"),
    cpuPercent: percentOf(cpuMsOf(pid) + monitorsCpuMs(pid) - cpuMs),
    programsCpuPercent: percentOf(childrenCpuMsOf(pid) + monitorsCpuMs(pid) - programsMs),
  };
  return mapUsage((key) => usage[key]);
}

export function watchdogsOf(daemonPid: number): readonly number[] {
  return childrenOf(daemonPid, WATCHDOG_TITLE);
}

/** A running monitor is not among the exited children yet. */
function monitorsCpuMs(pid: number): number {
  const monitors = ["ip", "nft"].flatMap((name) => childrenOf(pid, name));
  return monitors.reduce((ms, monitor) => ms + cpuMsIfRunning(monitor), 0);
}

function cpuMsIfRunning(pid: number): number {
  try {
    return cpuMsOf(pid);
  } catch {
    return 0;
  }
}

function statusOf(pid: number): string {
  return readFileSync(`/proc/${pid}/status`, "utf8");
}

function mibOf(status: string, field: string): number {
  return Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)?.[1]) / 1024;
}
