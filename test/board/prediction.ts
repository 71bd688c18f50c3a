// Fails each node of a random cluster in turn, and compares the outcome on the engines with the report.

import type { ExecutionContext } from "ava";
import type { Prng } from "../../src/base/prng.ts";
import type { NodeFailure } from "../../src/model/board/risks.ts";
import { makeEnableBackupsRequest } from "../../src/model/generated/types.ts";
import { isAnchor } from "../../src/model/task/named-volumes.ts";
import { BackupsService } from "../../src/wire/generated/services.ts";
import { SimCluster } from "../simulator/cluster.ts";
import type { SimMachine } from "../simulator/machine.ts";
import { SimRepositories } from "../simulator/repositories.ts";
import { boardOf } from "./cluster-board.ts";
import { randomProject } from "./random-project.ts";
import { never } from "./scene.ts";

/** Longer than a lease with the default patience and grace period. */
const SETTLE_MS = 70_000;
/** The predicted time excludes the start of the container, and an election. */
const START_MS = 10_000;
const BACKUPS = { location: "/store", key: "0123456789abcdef", schedule: "off", keep: "last=9" };

export async function checkPredictions(t: ExecutionContext, seed: number): Promise<void> {
  const managers = seed % 3 === 0 ? 1 : 3;
  const cluster = await SimCluster.boot(seed, {
    managers,
    workers: (seed % 2) + (managers === 1 ? 2 : 0),
  });
  const prng = cluster.sim.fork("prediction");
  await deploy(cluster, prng);
  for (const machine of cluster.machines) {
    const report = await cluster.sim.finish(boardOf(cluster).risks(never));
    const failure = report.nodes.find(({ name }) => name === machine.name)!;
    await checkFailure(t, cluster, machine, failure);
    machine.start();
    await cluster.sim.advance(SETTLE_MS);
  }
}

async function deploy({ sim, operator, machines }: SimCluster, prng: Prng): Promise<void> {
  for (const id of await sim.finish(operator.nodeIds())) {
    const labels = prng.unit() < 0.4 ? { db: "true" } : {};
    await sim.finish(
      operator.alterNode(id, (spec) => ({ ...spec, annotations: { ...spec.annotations, labels } })),
    );
  }
  const hosts = machines.map(({ name }) => name);
  for (const spec of randomProject(prng, hosts)) {
    await sim.finish(operator.declare(spec));
    await sim.advance(1000);
  }
  await sim.advance(30_000);
  if (prng.unit() < 0.5) return;
  await sim.finish(operator.call(BackupsService.Enable, makeEnableBackupsRequest(BACKUPS)));
  await sim.finish(operator.read(BackupsService.Run, { names: [] }, 60_000));
}

async function checkFailure(
  t: ExecutionContext,
  cluster: SimCluster,
  machine: SimMachine,
  failure: NodeFailure,
): Promise<void> {
  const before = runningTasks(cluster.machines);
  const others = cluster.machines.filter((each) => each !== machine);
  const message = `seed ${cluster.sim.seed}: ${JSON.stringify(failure)}`;
  t.deepEqual(
    failure.data.map(({ name, copy }) => `${name} ${copy}`).sort(),
    dataOn(cluster, machine),
    message,
  );
  const wasGlobal = machine.engine.running.some(({ task }) => task.slot === 0);

  machine.losePower();
  const awaySeconds = new Map<string, number>();
  for (let ms = 0; ms < SETTLE_MS; ms += 1000) {
    await cluster.sim.advance(1000);
    const now = runningTasks(others);
    for (const name of before.keys())
      if (!now.has(name)) awaySeconds.set(name, (awaySeconds.get(name) ?? 0) + 1);
  }

  const after = runningTasks(others);
  t.is(cluster.leader !== undefined, failure.keepsQuorum, message);
  for (const [name, count] of before) {
    const loss = failure.services.find((each) => each.name === name);
    const expected = loss?.running ?? count - Number(name === "agent" && wasGlobal);
    t.is(after.get(name) ?? 0, expected, `${name}, ${message}`);
    const awayMs = (awaySeconds.get(name) ?? 0) * 1000;
    if (loss?.effect === "away") continue;
    t.is(awayMs > 0, loss?.awayMs !== undefined, `${name} was away for ${awayMs} ms, ${message}`);
    t.true(
      Math.abs(awayMs - (loss?.awayMs ?? 0)) <= START_MS,
      `${name} was away for ${awayMs} ms, ${message}`,
    );
  }
}

/** Counts the running containers by service name. */
function runningTasks(machines: readonly SimMachine[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { task } of machines.flatMap(({ engine }) => engine.answering)) {
    const { name } = task.serviceAnnotations;
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return counts;
}

/** Lists the current volumes on the machine's disk, each with the best copy that another disk has. */
function dataOn({ network, machines }: SimCluster, machine: SimMachine): readonly string[] {
  const { byUrl } = SimRepositories.on(network);
  const pools = machines.flatMap((each) =>
    each === machine ? [] : [...each.engine.pools.byId.values()],
  );
  const copied = pools.flatMap(({ hasVolumes, snapshots }) =>
    hasVolumes ? [] : [...snapshots.values()],
  );
  const copyOf = (name: string): string => {
    if (copied.some((files) => name in files)) return "standby";
    return byUrl.get(`/store/volumes/${name}`)?.snapshots.length ? "backup" : "none";
  };
  const { volumes } = machine.engine;
  return volumes.names
    .filter(
      (name) => !isAnchor(name) && name !== "cache" && volumes.get(name)?.isSuperseded !== true,
    )
    .map((name) => `${name} ${copyOf(name)}`)
    .sort();
}
