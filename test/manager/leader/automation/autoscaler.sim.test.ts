import test from "ava";
import { eventOf } from "../../../../src/api/events/swarm-event.ts";
import { assert } from "../../../../src/base/assert.ts";
import { explainBalancing } from "../../../../src/manager/control-api/services/explanations.ts";
import { reachedAtMs } from "../../../../src/manager/orchestrator/task-order.ts";
import { SCALING_RECORDS } from "../../../../src/manager/replicated-store/records/balancing-records.ts";
import * as model from "../../../../src/model/generated/types.ts";
import { timestampOf } from "../../../../src/model/time.ts";
import { ChangeFeed } from "../../../../src/node/manager/change-feed.ts";
import { forSeeds } from "../../../support/seeds.ts";
import { NODE_IDS, ScalingCluster, scaledService } from "../../support/autoscaling.ts";
import { withImage, withReplicas } from "../../support/cluster.ts";

const MINUTE = 60_000;

async function started(labels: Record<string, string> = {}, seed = 1): Promise<ScalingCluster> {
  const cluster = new ScalingCluster(seed);
  await cluster.createService(scaledService(labels));
  await cluster.sim.advance(30_000);
  return cluster;
}

async function atSix(): Promise<ScalingCluster> {
  const cluster = await started();
  cluster.load = 2.9;
  await cluster.untilCount(6, 2 * MINUTE);
  await cluster.waitForRunning("web", 6);
  return cluster;
}

function explanation({ store, process }: ScalingCluster): string {
  return store.view((tx) => explainBalancing(tx, "web", process.clock.wallMs())).join(" ");
}

test.serial("autoscaler: steps up within 30 s, and down by halves after the window", async (t) => {
  const cluster = await started();
  const reasons: (string | undefined)[] = [];
  const feed = new ChangeFeed();
  feed.follow({ store: cluster.store, status: () => ({ leaderId: 1n, commitIndex: 0 }) });
  feed.listen((change) => reasons.push(eventOf(change, timestampOf(0)).attributes["reason"]));

  cluster.load = 2.9;
  await cluster.untilCount(4, 15_000);
  await cluster.untilCount(6, MINUTE);
  cluster.load = 0.1;
  await cluster.sim.advance(4.9 * MINUTE);
  t.deepEqual(cluster.counts, [2, 4, 6]);
  await cluster.untilCount(2, 7 * MINUTE);

  t.deepEqual(cluster.counts, [2, 4, 6, 3, 2]);
  t.is(reasons[0], "autoscaled, because 2 tasks used 1 CPUs on average, with a target of 0.5 CPUs");
  t.regex(explanation(cluster), /from 3 to 2 replicas .* ago, because at the peak of the last 5/);
  t.is(cluster.service("web").previousSpec, undefined);
});

test.serial("autoscaler: one spike and a busy start add no replica", async (t) => {
  const cluster = new ScalingCluster(1);
  const { clock } = cluster.process;
  cluster.distort = (cpus, task) => (clock.wallMs() - reachedAtMs(task) < 15_000 ? 1 : cpus);
  await cluster.createService(scaledService());
  await cluster.sim.advance(MINUTE);
  cluster.load = 2;
  await cluster.sim.advance(3000);
  cluster.load = 0;
  await cluster.sim.advance(MINUTE);

  t.deepEqual(cluster.counts, [2]);
});

test.serial("autoscaler: missing samples prevent a step down, and are explained", async (t) => {
  const cluster = await atSix();
  cluster.silent.add("n2");
  cluster.load = 0;
  await cluster.sim.advance(20 * MINUTE);
  t.is(cluster.counts.at(-1), 6);
  t.regex(explanation(cluster), /No samples arrive from host-n2/);

  cluster.silent.clear();
  await cluster.sim.advance(4 * MINUTE);
  t.is(cluster.counts.at(-1), 6);
  t.notRegex(explanation(cluster), /No samples/);
  await cluster.untilCount(3, 2 * MINUTE);
});

test.serial("autoscaler: replicas that never start cause no further steps", async (t) => {
  const cluster = await started();
  cluster.agents.shouldReject = () => true;
  cluster.load = 100;
  await cluster.sim.advance(5 * MINUTE);

  t.deepEqual(cluster.counts, [2, 4]);
});

test.serial(
  "autoscaler: an overload at the maximum is recorded until the label goes",
  async (t) => {
    const cluster = await started({ "skein.scale": "2..3" });
    cluster.load = 100;
    await cluster.sim.advance(3 * MINUTE);
    t.regex(explanation(cluster), /needs more than the maximum of 3 replicas/);

    const { spec } = cluster.service("web");
    await cluster.request({ ...spec, annotations: { ...spec.annotations, labels: {} } });
    await cluster.sim.advance(5000);
    t.deepEqual(
      cluster.store.view((tx) => SCALING_RECORDS.keys(tx)),
      [],
    );
    t.deepEqual(cluster.counts, [2, 3]);
  },
);

test.serial("autoscaler: redeployments, manual scaling and rollbacks keep the count", async (t) => {
  const cluster = await atSix();
  const { spec } = scaledService();
  const image = (): string | undefined => cluster.service("web").spec.task.container?.image;

  await cluster.request(withImage("app:2")(spec));
  await cluster.sim.advance(MINUTE);
  await cluster.request(withReplicas(9)(cluster.service("web").spec));
  await cluster.request(spec, model.UpdateServiceRequest_Rollback.PREVIOUS);
  await cluster.sim.advance(MINUTE);
  t.is(image(), "app:1");

  cluster.agents.shouldReject = (task) => task.spec.container?.image === "broken";
  const failureAction = model.UpdateConfig_FailureAction.ROLLBACK;
  const update = model.makeUpdateConfig({ parallelism: 1, failureAction });
  await cluster.request({ ...withImage("broken")(spec), update });
  await cluster.sim.runUntil(() => image() === "app:1", MINUTE, "the rollback");
  t.deepEqual(cluster.counts, [2, 4, 6]);
});

test.serial("autoscaler: a service at 0 stays stopped, and resumes within its range", async (t) => {
  const cluster = await atSix();
  await cluster.request(withReplicas(0)(cluster.service("web").spec));
  await cluster.sim.advance(MINUTE);
  t.regex(explanation(cluster), /rests while the service has 0 replicas/);
  await cluster.request(withReplicas(1)(cluster.service("web").spec));
  await cluster.untilCount(6, 2 * MINUTE);

  t.deepEqual(cluster.counts, [2, 4, 6, 0, 2, 4, 6]);
});

test.serial("autoscaler: no manual count replaces the spec that a rollback restores", async (t) => {
  const cluster = await started();
  const scale = (count: number) =>
    cluster.request(withReplicas(count)(cluster.service("web").spec));
  await scale(0);
  await cluster.request(withImage("app:2")(cluster.service("web").spec));
  for (const count of [2, 0, 2, 2]) await scale(count);
  await cluster.request(scaledService().spec, model.UpdateServiceRequest_Rollback.PREVIOUS);
  await cluster.sim.advance(MINUTE);
  t.deepEqual(
    cluster.running("web").map(({ spec }) => spec.container?.image),
    ["app:1", "app:1"],
  );

  await scale(9);
  t.is(cluster.service("web").updateStatus, undefined);
});

test.serial("autoscaler: replicas without a node stay under load, and go with it", async (t) => {
  const cluster = await started({ "skein.scale.cpu": "80%", "skein.scale.down-after": "30s" });
  const { spec } = cluster.service("web");
  const placement = model.makePlacement({ maxReplicas: 1 });
  await cluster.request({ ...spec, task: { ...spec.task, placement } });
  cluster.load = 100;
  await cluster.sim.advance(4 * MINUTE);
  t.deepEqual(cluster.counts, [2, 4, 6]);
  cluster.load = 0;
  await cluster.untilCount(2, 3 * MINUTE);
});

test.serial("autoscaler: steps both ways beside a canary that waits for its time", async (t) => {
  const canary = { "skein.update.canary": "1", "skein.update.promote-after": "24h" };
  const cluster = await started({ ...canary, "skein.scale.down-after": "30s" });
  await cluster.request(withImage("app:2")(cluster.service("web").spec));
  for (const [load, count] of [
    [2.9, 6],
    [0, 2],
  ] as const) {
    cluster.load = load;
    await cluster.untilCount(count, 3 * MINUTE);
    await cluster.waitForRunning("web", count);
    t.is(cluster.running("web").filter(({ spec }) => spec.container?.image === "app:2").length, 1);
  }
});

/** One fault, which ends before this returns. */
async function disturb(cluster: ScalingCluster): Promise<void> {
  const { prng } = cluster.sim;
  const [choice, nodeId] = [prng.below(4), prng.pick(NODE_IDS)];
  if (choice === 0) await cluster.changeLeader(prng.below(20_000));
  if (choice === 1 || choice === 2) cluster.silent.add(nodeId);
  if (choice === 2) await cluster.killNode(nodeId);
  if (choice === 3) cluster.process.clock.stepWall(prng.pick([-60_000, 3_600_000]));
  await cluster.sim.advance(prng.below(MINUTE));
  cluster.silent.clear();
  if (choice === 2) await cluster.reviveNode(nodeId);
  await cluster.sim.advance(prng.below(2 * MINUTE));
}

test.serial(
  "autoscaler: under faults and noise, a steady load causes no oscillation",
  async (t) => {
    await forSeeds(t, 8, async (seed) => {
      const cluster = await started({ "skein.scale.down-after": "1m" }, seed);
      const noise = cluster.sim.fork("noise");
      cluster.distort = (cpus) => cpus * (0.96 + noise.below(9) / 100);
      for (let phase = 0; phase < 3; phase++) {
        cluster.load = cluster.sim.prng.below(800) / 100;
        const first = cluster.counts.length - 1;
        for (let fault = 0; fault < 5; fault++) await disturb(cluster);
        await cluster.sim.advance(6 * MINUTE);

        // Doubling at the CPU limit may overshoot once. Nothing may rise after a step down.
        const counts = cluster.counts.slice(first);
        const steps = counts.slice(1).map((count, at) => (count > counts[at]! ? "up" : "down"));
        assert(!steps.join().includes("down,up"), `load ${cluster.load}: ${counts.join()}`);
        const [last = 0, needed] = [counts.at(-1), cluster.load / 0.5];
        const isRight = last >= needed / 1.15 && last <= Math.max(2, Math.ceil(needed * 1.04));
        assert(isRight, `load ${cluster.load} ended with ${last} replicas`);
      }
      assert(cluster.violations.length === 0, cluster.violations.join());
    });
  },
);
