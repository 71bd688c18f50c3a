import { setTimeout as sleep } from "node:timers/promises";
import { upgradeSource } from "../../test/e2e/release/builds.ts";
import { summaryOf, type Sample } from "../swarm/paired.ts";
import { exactMedian } from "../swarm/statistics.ts";
import { Database } from "./database.ts";

export const DATABASE_EVENTS = ["database-idle", "database", "database-loaded"];

const POWER_CUTS = 5;
const LOAD_SECONDS = 600;
/** Outlasts the copies of the image, and the garbage collections that follow a deployment. */
const SETTLE_MS = 100_000;
const [IDLE_WINDOWS, IDLE_WINDOW_MS] = [6, 20_000];
/** The cuts are spread over this time, so that they do not all fall just after a lease's renewal. */
const SPREAD_MS = 5000;

type Pair = readonly [released: Database, current: Database];

/** Compares this checkout with the last release, because Docker has no standby. Returns a line for each event. */
export async function compareFailovers(
  names: readonly string[],
  node: string,
  print: (text: string) => void,
): Promise<readonly string[]> {
  if (!DATABASE_EVENTS.some((name) => names.includes(name))) return [];
  const source = await upgradeSource();
  await using released = await Database.up(await source.build(), node);
  await using current = await Database.up(".", node);
  const pair = [released, current] as const;
  await onBoth(pair, (each) => each.deploy());
  const lines: string[] = [];
  const report = (title: string, result: string): void => {
    lines.push(`${title}, beside ${source.name}: ${result}`);
    print(lines.at(-1)!);
  };
  if (names.includes("database-idle")) report("idle CPU time", summaryOf(await idleTimes(pair)));
  if (names.includes("database"))
    report("power cut of Postgres's host", await cutPower(pair, POWER_CUTS));
  if (names.includes("database-loaded")) {
    await onBoth(pair, (each) => each.runLoad(LOAD_SECONDS));
    report(`power cut after ${LOAD_SECONDS} s of load`, await cutPower(pair, 1));
  }
  return lines;
}

function onBoth<T>(pair: Pair, work: (each: Database) => Promise<T>): Promise<[T, T]> {
  return Promise.all([work(pair[0]), work(pair[1])]);
}

async function idleTimes(pair: Pair): Promise<readonly Sample[]> {
  await sleep(SETTLE_MS);
  const samples: Sample[] = [];
  while (samples.length < IDLE_WINDOWS) {
    const before = await onBoth(pair, (each) => each.cpuMs());
    await sleep(IDLE_WINDOW_MS);
    const after = await onBoth(pair, (each) => each.cpuMs());
    samples.push([after[0] - before[0], after[1] - before[1]]);
  }
  return samples;
}

async function cutPower(pair: Pair, count: number): Promise<string> {
  const runs: [number, number][] = [];
  while (runs.length < count) {
    await onBoth(pair, (each) => each.untilCopied());
    await sleep((SPREAD_MS * runs.length) / count);
    runs.push(await onBoth(pair, (each) => each.cutPower()));
    await onBoth(pair, (each) => each.restorePower());
  }
  const [released, current] = [runs.map(([each]) => each), runs.map(([, each]) => each)];
  const text = (seconds: readonly number[]): string =>
    `${exactMedian(seconds)} s (${seconds.join(", ")})`;
  const ratio = (exactMedian(current) / exactMedian(released)).toFixed(2);
  return `${text(current)} against ${text(released)}, ratio ${ratio}`;
}
