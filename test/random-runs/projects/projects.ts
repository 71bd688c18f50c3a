import { SimCluster } from "../../simulator/cluster.ts";
import { chance } from "../../support/random.ts";
import type { SimRun } from "../run.ts";
import { UP } from "./actions.ts";
import { API_HOST, SimApi } from "./api.ts";
import type { Checkout } from "./checkout.ts";
import { COUNTERS } from "./counters.ts";
import { firstViolation, type Invariant } from "./invariants.ts";
import { Laptop } from "./laptop.ts";
import { Scene } from "./scene.ts";
import { runSteps } from "./steps.ts";
import { ALL_SIZES, drawSizes } from "../sizes.ts";

const DIRECTORY = "/srv/simulated/uploads";
const DIRECTORY_SHARE = 0.3;
const SITE_SHARE = 0.6;
const SETTLE_MS = 300_000;
const STEADY_MS = 3000;
const RETRY_MS = 15_000;
/** The largest volume may have to leave its pool, enter another and reach its standby, in 100 s each. */
const INSIST_MS = 400_000;

/** Runs the real commands on projects with standbys, under faults, while clients write. */
export async function projects(run: SimRun): Promise<void> {
  // A run with three managers takes several times as long.
  const size = run.seed % 10 === 0 ? { managers: 3, workers: 0 } : { managers: 1, workers: 2 };
  const cluster = await SimCluster.boot(run.seed, {
    ...size,
    engine: { networkDrivers: ["overlay"] },
  });
  drawSizes(cluster.sim, ALL_SIZES);
  const { sim } = cluster;
  await using api = new SimApi(cluster);
  await api.open();
  const scene = new Scene(cluster, new Laptop(sim, api));
  scene.onRead = () => {
    const violation = firstViolation(scene, "always");
    if (violation !== undefined) sim.fail(new Error(violation));
  };
  await setUp(scene);
  await runSteps(scene, run);
  await activateNodes(scene);
  await settle(scene, "unattended");
  // Ends what the user has ordered, such as a `down` or an old branch.
  for (const { main } of scene.projects) await insist(scene, main, UP);
  await settle(scene);
  for (const [name, count] of Object.entries(COUNTERS)) run.count(name, count(scene));
  run.fingerprint = sim.trace.fingerprint;
}

/** Deploys two releases, so that a rollback has a target. */
async function setUp(scene: Scene): Promise<void> {
  const { cluster } = scene;
  const shop = scene.project("shop");
  if (chance(cluster.sim.fork("site"), SITE_SHARE)) shop.main = { ...shop.main, cache: "redis" };
  if (chance(cluster.sim.prng, DIRECTORY_SHARE)) {
    shop.main = { ...shop.main, directory: DIRECTORY };
    cluster.machine(API_HOST).engine.volumes.setPath(DIRECTORY, "");
    await insist(scene, { ...shop.main, version: 0, hasLine: false }, UP);
  } else {
    // Nothing fails over from the only manager.
    await insist(scene, shop.main, `node update --availability pause ${API_HOST}`);
    await insist(scene, { ...shop.main, version: 0 }, UP);
    await activateNodes(scene);
  }
  await insist(scene, shop.main, UP);
  await settle(scene);
}

function activateNodes({ cluster: { sim, operator } }: Scene): Promise<void> {
  return sim.finish(operator.activateAll(new AbortController().signal));
}

/** Repeats a command, because the cluster may still be recovering. */
async function insist(
  { cluster: { sim }, laptop }: Scene,
  checkout: Checkout,
  line: string,
): Promise<void> {
  for (const endMs = sim.nowMs + INSIST_MS; ;) {
    const { status, output } = await laptop.run(checkout, line);
    if (status === 0) return;
    if (sim.nowMs > endMs)
      sim.fail(new Error(`"skein ${line}" keeps failing: ${output.replaceAll("\n", " ")}`));
    await sim.advance(RETRY_MS);
  }
}

async function settle(scene: Scene, when: Invariant["when"] = "settled"): Promise<void> {
  const { sim } = scene.cluster;
  const endMs = sim.nowMs + SETTLE_MS;
  let sinceMs = sim.nowMs;
  while (sim.nowMs - sinceMs < STEADY_MS) {
    await sim.advance(500);
    const violation = firstViolation(scene, when);
    if (violation === undefined) continue;
    sinceMs = sim.nowMs;
    if (sim.nowMs > endMs) sim.fail(new Error(violation));
  }
}
