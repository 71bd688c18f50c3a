/** `npm run bench -- many [--parts commands,idle,backups] [--projects 30] [--checkout DIRECTORY] [--profile DIRECTORY]` */
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { must } from "../src/base/assert.ts";
import { s3Storage } from "../test/e2e/backups/storage.ts";
import { useRestic } from "../test/e2e/rig/backup-programs.ts";
import { Cluster } from "../test/e2e/skein/cluster.ts";
import { builtIn, type Installation } from "../test/e2e/skein/daemon.ts";
import { NODE_VERSION } from "../tools/release/node-binary.ts";
import { cachedNode } from "../tools/test/cached-node.ts";
import { select } from "./select.ts";
import { costOf, mapCost, profile, type Cost } from "./many/cost.ts";
import { Projects } from "./many/projects.ts";
import { median } from "./swarm/statistics.ts";

const PARTS = ["commands", "idle", "backups"] as const;
const HOSTS = 3;
const FEW_PROJECTS = 3;
const COMMANDS = ["up -d", "volume ls", "proxy ls"];
/** /proc counts CPU time in steps of 10 ms. */
const COMMANDS_PER_ROUND = 2;
const SETTLE_MS = 10_000;
/** After this long without a change, the nodes wait for events instead of listing each container's rules. */
const QUIET_MS = 45_000;
/** A multiple of most resync intervals. */
const IDLE_MS = 30_000;

const OPTIONS = {
  rounds: { type: "string" },
  parts: { type: "string" },
  projects: { type: "string", default: "30" },
  checkout: { type: "string", default: "." },
  profile: { type: "string" },
} as const;

/** Records the cost of `work`, divided by `count`, as the median of `rounds`. */
type Measure = (
  row: string,
  work: () => Promise<unknown>,
  options: { readonly count: number; readonly rounds?: number },
) => Promise<void>;

/** Measures the same work beside 3 projects and then beside 30, on three managers. */
export async function benchMany(rounds: number, print: (text: string) => void): Promise<unknown> {
  const { values } = parseArgs({ options: OPTIONS, allowPositionals: true });
  const parts = select("--parts", PARTS, values.parts);
  const most = Number(values.projects);
  if (!Number.isInteger(most) || most <= FEW_PROJECTS)
    throw new Error(`--projects: give a number above ${FEW_PROJECTS}`);
  if (parts.includes("backups")) await useRestic();
  await using cluster = await Cluster.up(
    { hosts: [...Array.from({ length: HOSTS }, () => ({})), { engine: "none" }] },
    { managers: HOSTS, nodes: HOSTS, installation: installationOf(values) },
  );
  const projects = await Projects.on(cluster);
  const storage = parts.includes("backups") && (await s3Storage(cluster.rig.host(HOSTS + 1)));
  const rows: Record<string, Cost[]> = {};
  for (const size of [FEW_PROJECTS, most]) {
    const measure: Measure = async (row, work, { count, rounds: times = 1 }) => {
      const costs: Cost[] = [];
      while (costs.length < times) costs.push(await costOf(cluster.daemons, work));
      const cost = mapCost((key) => median(costs.map((each) => each[key] / count)));
      (rows[row] ??= []).push(cost);
      print(`${size} projects, ${row}: ${JSON.stringify(cost)}`);
      if (values.profile !== undefined && size === most)
        await profile(cluster.daemons, join(values.profile, row.replace(/\W+/g, "-")), work);
    };
    await projects.growTo(size);
    const quiet = sleep(QUIET_MS);
    await sleep(SETTLE_MS);
    const folder = must(projects.folders[0], "a project");
    for (const line of parts.includes("commands") ? COMMANDS : []) {
      const repeat = async (): Promise<void> => {
        for (let done = 0; done < COMMANDS_PER_ROUND; done++) await folder.run(`skein ${line}`);
      };
      await measure(line, repeat, { count: COMMANDS_PER_ROUND, rounds });
    }
    if (parts.includes("idle")) {
      await quiet;
      await measure("three idle hosts, 30 s", () => sleep(IDLE_MS), { count: 1 });
    }
    if (!storage) continue;
    const args = storage.args.slice(1);
    await cluster.daemon(1).must("backups", "enable", `${storage.location}/${size}`, ...args);
    for (const row of ["first backup, per repository", "next backup, per repository"])
      await measure(row, () => folder.run("skein backups run"), { count: size + 1 });
    await cluster.daemon(1).must("backups", "disable");
  }
  return Object.fromEntries(Object.entries(rows).map(([row, costs]) => [row, compare(costs)]));
}

function installationOf(values: {
  readonly checkout: string;
  readonly profile?: string | undefined;
}): Installation {
  const node = process.env["TEST_NODE"] ?? cachedNode(NODE_VERSION);
  const { skein, skeind } = builtIn(values.checkout);
  const profiler = new URL("many/profiler.js", import.meta.url);
  profiler.searchParams.set("directory", resolve(values.profile ?? ""));
  const preload = values.profile === undefined ? [] : ["--import", profiler.href];
  return { skein: [node, ...skein.slice(1)], skeind: [node, ...preload, ...skeind.slice(1)] };
}

function compare(costs: readonly Cost[]): unknown {
  const [few, many] = [must(costs[0], "a cost"), must(costs[1], "a cost")];
  const ratioOf = (...keys: readonly (keyof Cost)[]): number => {
    const sumOf = (cost: Cost): number => keys.reduce((sum, key) => sum + cost[key], 0);
    return Number((sumOf(many) / sumOf(few)).toFixed(2));
  };
  return {
    fewMs: few,
    manyMs: many,
    timeRatio: ratioOf("wall"),
    cpuRatio: ratioOf("cli", "skeind", "programs", "engine"),
    daemonsCpuRatio: ratioOf("skeind", "programs"),
  };
}
