import { setTimeout as sleep } from "node:timers/promises";
import { ProjectFolder } from "../../test/e2e/projects/project-folder.ts";
import { upgradeSource } from "../../test/e2e/release/builds.ts";
import { IMAGE } from "../../test/e2e/rig/engine-image.ts";
import { Cluster } from "../../test/e2e/skein/cluster.ts";
import { builtIn } from "../../test/e2e/skein/daemon.ts";
import { StandbyScene } from "../../test/e2e/standby/scene.ts";
import { timeUntil } from "../swarm/api.ts";
import { exactMedian } from "../swarm/statistics.ts";

export const REPLICA_EVENT = "replica";

const POWER_CUTS = 5;
const POLL_MS = 50;
/** The cuts are spread over a heartbeat's period. */
const SPREAD_MS = 1000;

const SERVICE = { image: IMAGE, pull_policy: "never", restart: "always", init: true };
const ON_WORKERS = { placement: { constraints: ["node.role == worker"] } };
const PROJECT = {
  services: {
    web: { ...SERVICE, deploy: ON_WORKERS },
    // Keeps every host on the project's network.
    client: { ...SERVICE, deploy: { mode: "global" } },
  },
};

/** Returns the seconds from a worker's power cut until its replica runs on the other, beside the last release. */
export async function compareLostReplicas(node: string): Promise<object> {
  const source = await upgradeSource();
  await using released = await deploy(await source.build(), node);
  await using current = await deploy(".", node);
  const sides = [released, current].map((cluster) => ({ cluster, seconds: new Array<number>() }));
  for (let cut = 0; cut < POWER_CUTS; cut++) {
    for (const { cluster, seconds } of sides) {
      await sleep((SPREAD_MS * cut) / POWER_CUTS);
      seconds.push(await cutPower(cluster));
    }
  }
  const [before, now] = sides.map(({ seconds }) => ({ median: exactMedian(seconds), seconds }));
  return { [source.name]: before, current: now };
}

async function deploy(checkout: string, node: string): Promise<Cluster> {
  const { skein, skeind } = builtIn(checkout);
  const installation = { skein, skeind: skeind.with(0, node) };
  const cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3, installation });
  const folder = await ProjectFolder.create(cluster.daemon(1), "shop");
  await folder.write("compose.yaml", JSON.stringify(PROJECT));
  await folder.run("skein up");
  return cluster;
}

async function cutPower(cluster: Cluster): Promise<number> {
  const [scene, manager] = [new StandbyScene(cluster), cluster.daemon(1)];
  const runningNodeId = async (): Promise<string | undefined> =>
    (await cluster.wanted(manager, "shop_web"))?.find(({ Status }) => Status.State === "running")
      ?.NodeID;
  const nodeId = await runningNodeId();
  const node = (await cluster.nodes(manager)).find(({ ID }) => ID === nodeId);
  const victim = cluster.daemons.find(({ name }) => name === node?.Description.Hostname)!;
  const isReplaced = async (): Promise<boolean> => ((await runningNodeId()) ?? nodeId) !== nodeId;
  const [ms] = await Promise.all([timeUntil(isReplaced, 60_000, POLL_MS), scene.switchOff(victim)]);
  await scene.switchOn(victim);
  await cluster.untilReady(3);
  await cluster.untilRunning(manager, "shop_client", 3);
  return Math.round(ms / 100) / 10;
}
