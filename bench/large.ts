import { get } from "node:http";
import { setTimeout } from "node:timers/promises";
import { parseArgs } from "node:util";
import { LargeCluster } from "./large/cluster.ts";
import { benchProjectSizes } from "./large/projects.ts";
import { measureReferenceTurnMs } from "./large/reference.ts";
import { RACK_SHARE, Scenario } from "./large/scenario.ts";

const STEPS = [
  "connect",
  "create",
  "scale",
  "update",
  "loseRack",
  "regainRack",
  "idle",
  "changeLeader",
  "snapshot",
  "addManager",
] as const;

/** These steps also carry the load of `idle`, because nearly all agents stay connected. */
const CONNECTED_STEPS = ["create", "scale", "update", "loseRack", "regainRack"] as const;

/** The list requests of `docker service ls`, `node ls` and `service ps`. */
const READS = {
  serviceLs: "/services?status=true",
  nodeLs: "/nodes",
  servicePs: '/tasks?filters={"service":["s0"]}',
};
const READ_PAUSE_MS = 1000;

/** Figures by step, then by name. */
type Figures = Record<string, Record<string, number>>;

/** docs/internals/performance.md describes the options. */
export async function benchLarge(print: (text: string) => void): Promise<unknown> {
  const { values } = parseArgs({
    allowPositionals: true,
    options: {
      nodes: { type: "string" },
      projects: { type: "string", default: "10,100" },
      direct: { type: "boolean" },
      "election-ticks": { type: "string" },
      profile: { type: "string" },
    },
  });
  const createCluster = (): LargeCluster =>
    new LargeCluster(values.profile, values["election-ticks"]);
  if (values.nodes === undefined) return benchProjectSizes(values.projects, createCluster, print);
  const sizes = values.nodes.split(",").map(Number);
  if (!sizes.every((size) => size > 0 && size % 20 === 0))
    throw new Error("--nodes takes multiples of 20, such as 1000,10000");
  const sideBySide: Record<string, Figures> = {};
  for (const nodes of sizes) {
    const report = (step: string, figures: Figures[string]): void => {
      const rounded = Object.entries(figures).map(
        ([name, value]) => [name, Math.round(value)] as const,
      );
      print(`${nodes} nodes, ${step}: ${rounded.map((pair) => pair.join(" ")).join(", ")}`);
      for (const [name, value] of rounded) ((sideBySide[step] ??= {})[name] ??= {})[nodes] = value;
    };
    report("reference", { turnMs: await measureReferenceTurnMs(nodes) });
    await using cluster = createCluster();
    await cluster.form(nodes, values.direct ? nodes : nodes * RACK_SHARE);
    await measure(cluster, nodes, report, print);
    report("netCpuMs", netCpuMsOf(sideBySide, nodes));
  }
  return sizes.length > 1 ? { ...sideBySide, growth: growthOf(sideBySide, sizes) } : sideBySide;
}

/** Returns the managers' CPU time by step, without the steady load for the step's duration. */
function netCpuMsOf(sideBySide: Record<string, Figures>, nodes: number): Figures[string] {
  const figureOf = (step: string, name: string): number => sideBySide[step]?.[name]?.[nodes] ?? NaN;
  const idleCores = figureOf("idle", "managersCpuMs") / figureOf("idle", "ms");
  const netMsOf = (step: string): number =>
    figureOf(step, "managersCpuMs") - idleCores * figureOf(step, "ms");
  return Object.fromEntries(CONNECTED_STEPS.map((step) => [step, netMsOf(step)]));
}

/** Divides the figures of the last size by those of the first. Linear growth equals `nodes`. */
function growthOf(sideBySide: Record<string, Figures>, sizes: readonly number[]): object {
  const [first = 1, last = 1] = [sizes[0], sizes.at(-1)];
  const ratioOf = (bySize: Figures[string] = {}): number =>
    Number(((bySize[last] ?? NaN) / (bySize[first] ?? NaN)).toFixed(1));
  const bySteps = (figure: string): object =>
    Object.fromEntries(STEPS.map((step) => [step, ratioOf(sideBySide[step]?.[figure])]));
  const reads = Object.keys(READS).map(
    (name) => [name, ratioOf(sideBySide[name]?.["medianMs"])] as const,
  );
  return {
    nodes: last / first,
    ...bySteps("ms"),
    ...Object.fromEntries(reads),
    managersCpu: bySteps("managersCpuMs"),
    netCpu: Object.fromEntries(
      CONNECTED_STEPS.map((step) => [step, ratioOf(sideBySide["netCpuMs"]?.[step])]),
    ),
  };
}

async function measure(
  cluster: LargeCluster,
  nodes: number,
  report: (step: string, figures: Figures[string]) => void,
  print: (text: string) => void,
): Promise<void> {
  await cluster.takeFigures();
  const scenario = new Scenario(cluster, nodes);
  const finished = new AbortController();
  let current: (typeof STEPS)[number] | undefined;
  const reads = keepReading(cluster, print, () => current === "idle", finished.signal);
  try {
    for (const step of STEPS) {
      current = step;
      const startMs = performance.now();
      let ownMs: unknown;
      try {
        ownMs = await scenario[step]();
      } finally {
        const ms = typeof ownMs === "number" ? ownMs : performance.now() - startMs;
        report(step, { ms, ...(await cluster.takeFigures()) });
      }
    }
  } finally {
    finished.abort();
    for (const [name, all] of await reads) {
      const times = all.filter((ms) => ms !== undefined).sort((left, right) => left - right);
      const failed = all.length - times.length;
      report(name, { medianMs: times[times.length >> 1]!, maxMs: times.at(-1)!, failed });
    }
    const isFalse = (line: string): boolean => !scenario.stoppedIds.some((id) => line.includes(id));
    report("cluster", {
      ...(await cluster.agents.call("totals", undefined)),
      falselyDown: cluster.logged("node down").filter(isFalse).length,
      leaders: cluster.logged("leading").length,
    });
  }
}

/** Lists on each manager in turn. Returns the durations, with undefined for a failed request. */
async function keepReading(
  cluster: LargeCluster,
  print: (text: string) => void,
  isIdle: () => boolean,
  signal: AbortSignal,
): Promise<Map<string, (number | undefined)[]>> {
  const times = new Map<string, (number | undefined)[]>();
  for (let round = 0; !signal.aborted; round++) {
    for (const [name, path] of Object.entries(READS)) {
      const manager = cluster.managers[round % cluster.managers.length];
      if (!manager || signal.aborted) break;
      const startMs = performance.now();
      const { status, error } = await read(manager.socket, path);
      const ms = status === 200 ? performance.now() - startMs : undefined;
      // The service does not exist during the first step. Lists while idle would dominate a small run.
      if (status !== 404 && !(isIdle() && status === 200)) {
        times.set(name, [...(times.get(name) ?? []), ms]);
        if (ms === undefined) print(`${name} failed on ${manager.name}: ${status} ${error}`);
      }
      await setTimeout(READ_PAUSE_MS);
    }
  }
  return times;
}

/** The status is 0 without a complete response. Ignores a successful body, whose parsing would take the managers' CPU time. */
function read(socketPath: string, path: string): Promise<{ status: number; error: string }> {
  return new Promise((resolve) => {
    get({ socketPath, path, agent: false }, (response) => {
      const { statusCode = 0 } = response;
      let error = "";
      if (statusCode !== 200) response.on("data", (chunk) => (error += String(chunk)));
      response
        .resume()
        .on("close", () => resolve({ status: response.complete ? statusCode : 0, error }));
    }).on("error", ({ message }) => resolve({ status: 0, error: message }));
  });
}
