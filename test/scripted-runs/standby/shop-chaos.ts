import { assert } from "../../../src/base/assert.ts";
import { standbyRecordOf } from "../../../src/manager/volumes/core/standby.ts";
import { volumeView } from "../../../src/manager/volumes/volume-records.ts";
import { VolumesService } from "../../../src/wire/generated/services.ts";
import type { SimRun } from "../../random-runs/run.ts";
import { drawSizes } from "../../random-runs/sizes.ts";
import type { Workload } from "../../random-runs/workloads.ts";
import { runFaults, type FaultKind } from "../../simulator/faults.ts";
import { Shop } from "./shop.ts";
import { type Prng } from "../../../src/base/prng.ts";

const FAULTS: readonly FaultKind[] = [
  ...(["split", "isolate", "isolate", "oneWay", "reset", "lossyLinks", "slowDisk"] as const),
  ...(["pause", "pause", "kill", "power", "power", "power", "engineDown", "stepWall"] as const),
];
const SIZES = [
  { managers: 3, workers: 0 },
  { managers: 1, workers: 2 },
  { managers: 1, workers: 3 },
] as const;
const FAULT_PHASE_MS = 80_000;
const FAILOVER_MS = 90_000;
const CONVERGE_MS = 400_000;

function workloadOf(names: readonly string[]): Workload {
  return [
    {
      name: "move",
      weight: 3,
      act: (operator, prng) => {
        const request = { name: prng.pick(names), nodeId: "", replace: false };
        return operator.read(VolumesService.Move, request, prng.pick([prng.below(8_000), 40_000]));
      },
    },
    {
      name: "failover",
      weight: 1,
      act: async (operator, prng) => {
        await operator.call(VolumesService.FailOver, { name: prng.pick(names) });
      },
    },
    { name: "renew", weight: 1, act: (operator, prng) => operator.renew(prng.pick(names)) },
  ];
}

/** Sends writing visitors through every node, under faults. `Orders` checks the writes that they saw confirmed. */
export async function shopChaos(run: SimRun): Promise<void> {
  const names = run.seed % 2 === 0 ? ["db"] : ["db", "files"];
  const shop = await Shop.up(SIZES[run.seed % SIZES.length]!, run.seed, names);
  const { cluster, orders, visits } = shop;
  const { sim, operator, machines } = cluster;
  drawSizes(sim);
  const prng = sim.fork("shop");
  const close = shop.open(prng.pick([300, 1_500]), (each) => ({
    proxy: each.pick(machines),
    workMs: each.below(each.below(8) === 0 ? 45_000 : 200),
    staleMs: each.below(each.below(8) === 0 ? 20_000 : 50),
  }));

  const faultPhase = new AbortController();
  const client = operator.work(workloadOf(names), sim.fork("client"), 40_000, faultPhase.signal);
  const kinds = prng.shuffle(FAULTS).slice(0, 5);
  run.kinds = kinds;
  const meanGapMs = prng.pick([10_000, 25_000]);
  const meanRepairMs = prng.pick([5_000, 60_000, 60_000]);
  await runFaults(cluster, { kinds, meanGapMs, meanRepairMs }, FAULT_PHASE_MS, run);

  cluster.heal();
  faultPhase.abort();
  await sim.finish(client);
  await cluster.converge(CONVERGE_MS);
  // The visitors must not keep the protection from returning. A copy from before the faults may be about to get too old.
  const copiedMsOf = (name: string): number | undefined =>
    cluster.view((tx) => standbyRecordOf(volumeView(tx), name)?.copiedMs);
  const earlier = names.map(copiedMsOf);
  const isProtected = (): boolean =>
    shop.isProtected && names.every((name, at) => copiedMsOf(name) !== earlier[at]);
  await sim.runUntil(isProtected, CONVERGE_MS, "the protection to return");
  await loseHome(shop, prng);
  close();
  cluster.heal();
  await cluster.converge(CONVERGE_MS);
  const last = await shop.outcomeOf(shop.visit());
  assert(last === "confirmed", `a visit to the repaired cluster ends as ${last}`);
  orders.check();
  for (const { outcome } of visits) run.count(`replies: ${outcome ?? "open"}`);
  run.count("failovers", orders.counts.failovers);
  run.count("times unprotected", orders.counts.unprotected);
  run.count("virtual seconds", Math.round(sim.nowMs / 1000));
  run.fingerprint = sim.trace.fingerprint;
}

/** Random faults often hit the standby first, and then nothing may fail over. */
async function loseHome(shop: Shop, prng: Prng): Promise<void> {
  const { sim } = shop.cluster;
  await sim.advance(prng.below(5_000));
  const { home } = shop;
  prng.pick([() => home.losePower(), () => home.pause(), () => shop.isolate(home)])();
  await sim.runUntil(() => shop.home !== home, FAILOVER_MS, "the failover");
  await sim.advance(10_000);
}
