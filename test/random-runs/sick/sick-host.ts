import type { Prng } from "../../../src/base/prng.ts";
import type { ReadTx } from "../../../src/manager/store/store.ts";
import { AWAITED_HOMES } from "../../../src/manager/volumes/volume-records.ts";
import { isConnected } from "../../../src/model/node/condition.ts";
import { isEvacuated } from "../../../src/model/node/findings.ts";
import { REBOOT_MS } from "../../../src/model/node/timers.ts";
import { SimCluster } from "../../simulator/cluster.ts";
import { CALM_LINKS } from "../../simulator/links.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { FLAP_MS, SICKNESSES, restart, sicken, type Sickness } from "../../simulator/sickness.ts";
import { chance } from "../../support/random.ts";
import type { SimRun } from "../run.ts";
import { Site } from "./site.ts";
import { drawSizes } from "../sizes.ts";

const NAMED_MS = 30_000;
const WHOLE_MS = 60_000;
const WHOLE_IF_FLAPPING_MS = 90_000;
/** A node waits this much longer for a stopped engine, whose package may be being upgraded. */
const UPGRADE_MS = 15_000;
const STEADY_MS = 5_000;
const RETURN_MS = 20 * 60_000;

/** Neither host of these pairs is at fault, so either may yield. */
const PAIRS: readonly Sickness[] = ["dataApart", "controlApart", "apart"];
/** Requests are unaffected, so the host may keep the tasks that run. */
const HARMLESS: readonly Sickness[] = ["startsFail", "controlApart"];
/** These spare a sole manager, because nothing heals without it. */
const STOP_A_MANAGER: readonly Sickness[] = [
  "diskHangs",
  "diskReadOnly",
  "controlCut",
  "controlOneWay",
  "oneWay",
  "flaps",
];

interface Case {
  readonly kind: Sickness;
  readonly machine: SimMachine;
  readonly peers: readonly SimMachine[];
  readonly where: string;
}

/** Makes one host of three sick. Consecutive seeds cover all kinds. */
export async function sickHost(run: SimRun): Promise<void> {
  // A run with three managers takes several times as long.
  const managers = run.seed % 3 === 0 ? 3 : 1;
  const size = { managers, workers: 3 - managers };
  const cluster = await SimCluster.boot(run.seed, { ...size, checksHosts: true });
  drawSizes(cluster.sim);
  const { sim } = cluster;
  const prng = sim.fork("sick host");
  const site = new Site(cluster, prng);
  await site.deploy();
  if (chance(prng, 0.25) && takesStep(run, site, "slowness")) slowDown(cluster);
  await sim.advance(prng.below(6_000));

  const drawn = drawCase(site, managers, prng);
  const { kind, machine, peers } = drawn;
  if (!takesStep(run, site, kind, drawn.where)) return;
  site.suspects = PAIRS.includes(kind) ? [machine, ...peers.slice(0, 1)] : [machine];
  const repair = sicken(cluster, machine, kind, peers);
  if ((chance(prng, 0.3) || kind === "startsFail") && takesStep(run, site, "crashes"))
    for (const { task } of machine.engine.running) machine.engine.endContainer(task.id, 1);
  await mayRestart(run, site, machine);
  // An early repair interrupts the healing at any step.
  if (chance(prng, 0.15) && takesStep(run, site, "earlyRepair"))
    await sim.advance(prng.below(45_000));
  else await checkHealing(run, site, drawn);

  repair();
  await site.until(WHOLE_MS, STEADY_MS, (tx) => site.outage(tx));
  if (managers === 1 && chance(prng, 0.3)) {
    await site.until(RETURN_MS, 0, (tx) => site.weakness(tx));
    await cluster.converge(WHOLE_MS);
    run.count("returns");
  }
  site.ledger.checkNothingOverwritten();
  run.count("failovers", site.ledger.failovers.length);
  run.count("virtual seconds", Math.round(sim.nowMs / 1000));
  run.fingerprint = sim.trace.fingerprint;
}

function takesStep(run: SimRun, { cluster }: Site, kind: string, where = ""): boolean {
  const step = run.nextStep();
  if (step === undefined || !run.allows(step, kind)) return false;
  run.kinds = [...run.kinds, kind];
  run.happened(step, cluster.sim.nowMs, `${kind} ${where}`);
  run.count(kind);
  return true;
}

/** The leader or the sick node forgets what it has observed so far. */
async function mayRestart(run: SimRun, site: Site, sick: SimMachine): Promise<void> {
  const { sim } = site.cluster;
  const prng = sim.fork("restart");
  if (!chance(prng, 0.2)) return;
  await sim.advance(prng.below(35_000));
  const machine = prng.pick([sick, site.cluster.leader ?? sick]);
  if (!takesStep(run, site, "restart", machine.name)) return;
  restart(machine);
  // After an outage of the managers, a home that is down gets the time to boot, unless it is known to be unfit.
  await site.until(REBOOT_MS + NAMED_MS, 2_000, (tx) => {
    const awaited = AWAITED_HOMES.keys(tx).map((id) => tx.nodes.get(id));
    return awaited.every((node) => isConnected(node) && isEvacuated(node))
      ? undefined
      : "the home is awaited";
  });
}

/** Slow is not broken: this must make no host unfit. */
function slowDown({ network, machines }: SimCluster): void {
  const slow = { minLatencyMs: 30, maxLatencyMs: 50, lossProbability: 0.01 };
  network.links.options = { ...CALM_LINKS, ...slow };
  for (const disk of machines.flatMap(({ disks }) => disks))
    disk.options = { accessMs: 5, syncMs: 20, stallProbability: 0.01 };
}

/** Prefers the database's home. */
function drawCase({ cluster, home }: Site, managers: number, prng: Prng): Case {
  const kind = SICKNESSES[cluster.sim.seed % SICKNESSES.length]!;
  const candidates = cluster.machines.slice(
    managers === 1 && STOP_A_MANAGER.includes(kind) ? 1 : 0,
  );
  const isHomeDrawn = home && candidates.includes(home) && chance(prng, 0.5);
  const machine = isHomeDrawn ? home : prng.pick(candidates);
  const peers = prng.shuffle(cluster.machines.filter((each) => each !== machine));
  const where = `${machine.name}, while ${cluster.leader?.name} leads and ${home?.name} is the home`;
  return { kind, machine, peers, where };
}

async function checkHealing(run: SimRun, site: Site, { kind, where }: Case): Promise<void> {
  const { sim } = site.cluster;
  const [startMs, isHarmless] = [sim.nowMs, HARMLESS.includes(kind)];
  const subject = `${kind} of ${where}`;
  const delayMs = kind === "engineDies" ? UPGRADE_MS : 0;
  let isNamed = isHarmless;
  const findProblem = (tx: ReadTx): string | undefined => {
    isNamed ||= site.suspects.some((each) => site.isNamed(tx, each));
    if (!isNamed && sim.nowMs - startMs > NAMED_MS + delayMs)
      sim.fail(new Error(`After ${NAMED_MS + delayMs} ms, no finding names the ${subject}`));
    const outages = (isHarmless ? [undefined] : site.suspects).map((each) => site.outage(tx, each));
    return outages.includes(undefined) ? undefined : `${outages[0]} (${subject})`;
  };
  const tookMs = await (kind === "flaps"
    ? site.until(WHOLE_IF_FLAPPING_MS, 2 * FLAP_MS, findProblem)
    : site.until(WHOLE_MS + delayMs, STEADY_MS, findProblem));
  run.count(`whole within ${Math.max(1, Math.ceil(tookMs / 15_000)) * 15} s`);
}
