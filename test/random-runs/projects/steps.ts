import { chance } from "../../support/random.ts";
import type { SimRun } from "../run.ts";
import { drawAction } from "../workloads.ts";
import { ACTIONS, type Turn } from "./actions.ts";
import { FAULTS } from "./faults.ts";
import type { Project, Scene } from "./scene.ts";

const STEPS = 5;
const KILL = "killedCommand";
const KILLED_SHARE = 0.25;
const FAULTY_SHARE = 0.5;
/** The longer ones outlast a lease. */
const OUTAGES_MS = [2000, 28_000, 40_000];

/** Runs one action per step, some under a fault. */
export async function runSteps(scene: Scene, run: SimRun): Promise<void> {
  const { sim } = scene.cluster;
  run.kinds = [KILL, ...[...FAULTS, ...ACTIONS].map(({ name }) => name)];
  for (const { name } of FAULTS) run.count(`faults: ${name}`, 0);
  for (const { name } of ACTIONS) run.count(`${name}: done`, 0);
  while (run.steps < STEPS) {
    const step = run.nextStep();
    if (step === undefined) return;
    const project = sim.fork(`project ${step}`).pick(scene.projects);
    const healedMs = scheduleFault(scene, project, run, step);
    await act(scene, project, run, step);
    await sim.advance(Math.max(0, healedMs - sim.nowMs) + sim.fork(`gap ${step}`).below(6000));
  }
}

async function act(scene: Scene, project: Project, run: SimRun, step: number): Promise<void> {
  const { sim } = scene.cluster;
  const prng = sim.fork(`action ${step}`);
  const action = drawAction(
    ACTIONS.filter(({ applies }) => applies?.(project) ?? true),
    prng,
  );
  if (!run.allows(step, action.name)) return;
  const skein: Turn["skein"] = (line, changes) => {
    const checkout = { ...project.main, ...changes };
    const limit = 1 + prng.below(prng.pick([2, 8, 16]));
    const isKilled = chance(prng, KILLED_SHARE) && run.allows(step, KILL);
    const suffix = isKilled ? `, to be killed at change ${limit}` : "";
    run.happened(step, sim.nowMs, `${action.name} in ${checkout.project}: skein ${line}${suffix}`);
    return scene.laptop.run(checkout, line, isKilled ? limit : Infinity);
  };
  const { status } = await action.run({ scene, project, prng, skein });
  const failure = status === "killed" ? status : "failed";
  run.count(`${action.name}: ${status === 0 ? "done" : failure}`);
}

/** Returns the time of the repair, or 0 for a step without a fault. Most faults hit the project's home. */
function scheduleFault({ cluster }: Scene, project: Project, run: SimRun, step: number): number {
  const { sim, machines } = cluster;
  const prng = sim.fork(`fault ${step}`);
  const { name, isInstant, inject } = drawAction(FAULTS, prng);
  if (!chance(prng, FAULTY_SHARE) || !run.allows(step, name)) return 0;
  const delayMs = prng.below(prng.pick([2000, 8000]));
  const outageMs = isInstant ? 0 : prng.pick(OUTAGES_MS);
  const homes = project.ledgers.flatMap(({ writers }) => writers.map(({ machine }) => machine));
  const machine = prng.pick([...machines, ...homes, ...homes]);
  sim.schedule(delayMs, () => {
    run.happened(step, sim.nowMs, `${name} ${machine.name} for ${outageMs} ms`);
    run.count(`faults: ${name}`);
    inject(machine, cluster);
  });
  sim.schedule(delayMs + outageMs, () => cluster.heal());
  return sim.nowMs + delayMs + outageMs;
}
