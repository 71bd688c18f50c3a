// A skeind process that also measures its own event loop.
import { openSync, readSync, writeFileSync } from "node:fs";
import { Session } from "node:inspector/promises";
import { PerformanceObserver } from "node:perf_hooks";
import { serveCommands } from "../raft/child.ts";
import { takeOwnCpuMs } from "../swarm/cpu-time.ts";

/** Resolution of the measurement: a turn is the gap between two runs of this timer. */
const PROBE_MS = 10;
const LONG_TURN_MS = 100;
const PROFILED_TURN_MS = 30;

const schedstat = openSync("/proc/thread-self/schedstat", "r");
const buffer = Buffer.alloc(64);

/** Returns the time, and how long this thread has run on a core and waited for one. */
function sample(): { atMs: number; cpuMs: number; waitMs: number } {
  const text = buffer.toString("latin1", 0, readSync(schedstat, buffer, 0, 64, 0));
  const [cpuMs = 0, waitMs = 0] = text.split(" ").map((ns) => Number(ns) / 1e6);
  return { atMs: Number(process.hrtime.bigint()) / 1e6, cpuMs, waitMs };
}

const noFigures = { cpuMs: 0, turnMs: 0, turnCpuMs: 0, turnWaitMs: 0, longTurns: 0, gcPauseMs: 0 };
let figures = { ...noFigures };
let last = sample();
let profiler: Session | undefined;
const turns: { fromMs: number; toMs: number; cpuMs: number }[] = [];

function probe(): void {
  const now = sample();
  const cpuMs = now.cpuMs - last.cpuMs;
  figures.cpuMs += cpuMs;
  figures.turnMs = Math.max(figures.turnMs, now.atMs - last.atMs);
  figures.turnCpuMs = Math.max(figures.turnCpuMs, cpuMs);
  figures.turnWaitMs = Math.max(figures.turnWaitMs, now.waitMs - last.waitMs);
  if (cpuMs > LONG_TURN_MS) figures.longTurns++;
  if (profiler && cpuMs > PROFILED_TURN_MS)
    turns.push({ fromMs: last.atMs, toMs: now.atMs, cpuMs });
  last = now;
}

setInterval(probe, PROBE_MS);
new PerformanceObserver((list) => {
  figures.gcPauseMs = Math.max(figures.gcPauseMs, ...list.getEntries().map((gc) => gc.duration));
}).observe({ type: "gc" });

const commands = {
  async start({ args, isProfiled }: { args: readonly string[]; isProfiled: boolean }) {
    if (isProfiled) {
      profiler = new Session();
      profiler.connect();
      await profiler.post("Profiler.enable");
      await profiler.post("Profiler.setSamplingInterval", { interval: 8000 });
      await profiler.post("Profiler.start");
    }
    process.argv.splice(2, Infinity, ...args);
    void import(new URL("../../bin/skeind.js", import.meta.url).href);
  },

  /** Returns the figures since the previous call. */
  async takeFigures(_: undefined) {
    probe();
    const residentMb = process.memoryUsage.rss() / 2 ** 20;
    const taken = { ...figures, residentMb, processCpuMs: takeOwnCpuMs() };
    figures = { ...noFigures };
    return taken;
  },

  async writeProfile(path: string) {
    const result = await profiler?.post("Profiler.stop");
    writeFileSync(path, JSON.stringify({ ...result?.profile, turns }));
  },
};

export type ManagerCommands = typeof commands;
serveCommands(commands);
