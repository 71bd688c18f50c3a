import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { must } from "../../src/base/assert.ts";
import { upgradeSource } from "../../test/e2e/release/builds.ts";
import { useRestic } from "../../test/e2e/rig/backup-programs.ts";
import type { Cluster, NodeJson } from "../../test/e2e/skein/cluster.ts";
import { builtIn, type Installation } from "../../test/e2e/skein/daemon.ts";
import { NODE_VERSION } from "../../tools/release/node-binary.ts";
import { cachedNode } from "../../tools/test/cached-node.ts";
import { exactMedian } from "../swarm/statistics.ts";
import { turnEverythingOn, upManagers } from "./full-cluster.ts";
import { mapUsage, sumOf, usageOf, watchdogsOf, type Usage } from "./usage.ts";

/** Outlasts the copies of the images, and the garbage collections that follow a deployment. */
const SETTLE_MS = 100_000;
/** The history takes a point each minute. */
const PERIOD_MS = 60_000;

const ROWS = ["leader", "followers", "watchdog", "all"] as const;
type Rows = Readonly<Record<(typeof ROWS)[number], Usage>>;

/** Compares this checkout with the last release, or with the built checkout in BASE, at the same time. */
export async function compareEverything(
  rounds: number,
  print: (text: string) => void,
): Promise<unknown> {
  const checkout = process.env["BASE"] ?? (await (await upgradeSource()).build());
  await useRestic();
  await using base = await upManagers(installationOf(checkout));
  await using current = await upManagers(installationOf("."));
  await Promise.all([base, current].map(turnEverythingOn));
  print("everything is on");
  await sleep(SETTLE_MS);
  const periods: { readonly base: Rows; readonly current: Rows }[] = [];
  while (periods.length < rounds) {
    const [before, now] = await Promise.all([measure(base), measure(current)]);
    periods.push({ base: before, current: now });
    print(JSON.stringify(periods.at(-1)));
  }
  const compare = (row: keyof Rows): unknown => {
    const medianOf = (side: "base" | "current"): Usage =>
      mapUsage((key) => exactMedian(periods.map((period) => period[side][row][key])));
    const ratio = mapUsage((key) => medianOf("current")[key] / medianOf("base")[key]);
    return { base: medianOf("base"), current: medianOf("current"), ratio };
  };
  return Object.fromEntries(ROWS.map((row) => [row, compare(row)]));
}

/** With the variables of that checkout's unit, on the packages' Node.js unless TEST_NODE names another. */
function installationOf(checkout: string): Installation {
  const node = process.env["TEST_NODE"] ?? cachedNode(NODE_VERSION);
  const { skein, skeind } = builtIn(checkout);
  const unit = readFileSync(join(checkout, "deploy/skeind.service"), "utf8");
  const variables = unit.match(/(?<=^Environment=).*/gm) ?? [];
  return { skein, skeind: ["env", ...variables, ...skeind.with(0, node)] };
}

async function measure(cluster: Cluster): Promise<Rows> {
  const nodes = await cluster.daemon(1).read<readonly NodeJson[]>("/nodes");
  const leaderName = nodes.find((node) => node.ManagerStatus?.Leader)?.Description.Hostname;
  const pids = cluster.daemons.map(({ pid }) => pid);
  const leaderPid = must(cluster.daemons.find(({ name }) => name === leaderName)?.pid, "a leader");
  const together = async (some: readonly number[]): Promise<Usage> =>
    sumOf(await Promise.all(some.map((pid) => usageOf(pid, PERIOD_MS))));
  const [leader, followers, watchdog] = await Promise.all([
    together([leaderPid]),
    together(pids.filter((pid) => pid !== leaderPid)),
    together(pids.flatMap(watchdogsOf)),
  ]);
  return { leader, followers, watchdog, all: sumOf([leader, followers, watchdog]) };
}
