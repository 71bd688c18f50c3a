import { setTimeout } from "node:timers/promises";
import type { LargeCluster } from "./cluster.ts";

/** The largest cluster that Skein is meant for. */
const NODES = 50;
const [SERVICES, REPLICAS] = [5, 20];
const SCALED_REPLICAS = 1000;
const LOST_NODES = 17;
/** One process runs all agents, and cannot keep the default of a second. */
const HEARTBEAT_NS = 2e9;
const REST_MS = 15_000;

type Figures = Record<string, number>;

/** Deploys each number of projects on a new cluster, and lets the leader and a third of the nodes die. */
export async function benchProjectSizes(
  list: string,
  createCluster: () => LargeCluster,
  print: (text: string) => void,
): Promise<unknown> {
  const sizes = list.split(",").map(Number);
  if (!sizes.every((size) => Number.isInteger(size) && size > 0))
    throw new Error("--projects takes whole numbers, such as 10,100");
  const bySize: Record<string, Record<string, Figures>> = {};
  const cpuMsPerProject: number[] = [];
  for (const count of sizes) {
    await using cluster = createCluster();
    const steps = (bySize[count] = await measure(cluster, count, print));
    cpuMsPerProject.push(Math.round((steps["deploy"]?.["managersCpuMs"] ?? NaN) / count));
  }
  const growth = Number((cpuMsPerProject.at(-1)! / cpuMsPerProject[0]!).toFixed(2));
  return { ...bySize, cpuMsPerProject, growth };
}

async function measure(
  cluster: LargeCluster,
  count: number,
  print: (text: string) => void,
): Promise<Record<string, Figures>> {
  await cluster.form(NODES, NODES);
  await cluster.change("/swarm", (spec) => ({
    ...spec,
    Dispatcher: { HeartbeatPeriod: HEARTBEAT_NS },
  }));
  await cluster.agents.call("acknowledgeOverlays", undefined);
  await cluster.agents.call("start", NODES);
  await cluster.untilConnected(NODES);
  const steps: Record<string, Figures> = {};
  for (const [name, step] of Object.entries(stepsOf(cluster, count))) {
    await cluster.takeFigures();
    const counts = (): number[] =>
      ["leading", "node down"].map((each) => cluster.logged(each).length);
    const [startMs, before] = [performance.now(), counts()];
    await step();
    const [elections = 0, downNodes = 0] = counts().map((each, at) => each - before[at]!);
    const all = {
      ms: performance.now() - startMs,
      elections,
      downNodes,
      ...(await cluster.takeFigures()),
    };
    const rounded = Object.entries(all).map(([key, value]) => [key, Math.round(value)] as const);
    print(`${count} projects, ${name}: ${rounded.map((pair) => pair.join(" ")).join(", ")}`);
    steps[name] = Object.fromEntries(rounded);
  }
  return steps;
}

function stepsOf(cluster: LargeCluster, count: number): Record<string, () => Promise<void>> {
  const totals = () => cluster.agents.call("totals", undefined);
  const starting = async (change: () => Promise<number>): Promise<void> => {
    const { startedTasks } = await totals();
    await cluster.untilStarted(startedTasks + (await change()));
  };
  return {
    deploy: () =>
      starting(async () => {
        for (let at = 0; at < count; at++) await createProject(cluster, `p${at}`);
        return count * SERVICES * REPLICAS;
      }),
    rest: () => setTimeout(REST_MS),
    scale: () =>
      starting(async () => {
        const Mode = { Replicated: { Replicas: SCALED_REPLICAS } };
        await cluster.change("/services/p0_s0", (spec) => ({ ...spec, Mode }));
        return SCALED_REPLICAS - REPLICAS;
      }),
    async loseLeader() {
      const { openedSessions } = await totals();
      await cluster.killLeader();
      await cluster.untilConnected(NODES, openedSessions + NODES);
    },
    restAfterElection: () => setTimeout(REST_MS),
    loseNodes: () =>
      starting(async () => (await cluster.agents.call("stop", LOST_NODES)).taskCount),
  };
}

async function createProject(cluster: LargeCluster, name: string): Promise<void> {
  const Labels = { "com.docker.stack.namespace": name };
  const Target = `${name}_default`;
  await cluster.api("POST", "/networks/create", { Name: Target, Driver: "overlay", Labels });
  const createService = (service: string): Promise<unknown> =>
    cluster.api("POST", "/services/create", {
      Name: `${name}_${service}`,
      Labels,
      Mode: { Replicated: { Replicas: REPLICAS } },
      TaskTemplate: {
        ContainerSpec: { Image: "rig.invalid/app:1", Labels },
        Networks: [{ Target, Aliases: [service] }],
      },
    });
  await Promise.all(Array.from({ length: SERVICES }, (_, at) => createService(`s${at}`)));
}
