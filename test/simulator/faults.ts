import { unreachable } from "../../src/base/assert.ts";
import type { Prng } from "../../src/base/prng.ts";
import type { SimRun } from "../random-runs/run.ts";
import { CALM_DISK } from "./disk.ts";
import { CALM_LINKS } from "./links.ts";
import type { SimMachine } from "./machine.ts";
import type { SimNetwork } from "./network.ts";
import { repairHost } from "./sickness.ts";
import type { Simulation } from "./simulation.ts";
import { between } from "../support/random.ts";

export const ALL_FAULTS = [
  "kill",
  "power",
  "powerWhileWriting",
  "wipeTasks",
  "diskFails",
  "diskFills",
  "pause",
  "split",
  "isolate",
  "oneWay",
  "flap",
  "reset",
  "slowDisk",
  "lossyLinks",
  "skew",
  "stepWall",
  "engineDown",
  "engineHangs",
  "containerEnds",
] as const;

export type FaultKind = (typeof ALL_FAULTS)[number];

const WRITE_WAIT_MS = 200;
const MAX_STEP_MS = 120_000;

/** Kinds and frequency of the faults in one run, drawn from the seed. */
export interface FaultMix {
  readonly kinds: readonly FaultKind[];
  /** Mean time between two faults. */
  readonly meanGapMs: number;
  /** Mean time until a fault is repaired. */
  readonly meanRepairMs: number;
}

export function drawClimate(prng: Prng, all: readonly FaultKind[]): FaultMix {
  const count = between(prng, 1, all.length);
  return {
    kinds: prng.shuffle(all).slice(0, count),
    meanGapMs: prng.pick([300, 1000, 3000]),
    meanRepairMs: prng.pick([200, 2000, 6000]),
  };
}

export interface FaultTarget {
  readonly sim: Simulation;
  readonly network: SimNetwork;
  readonly machines: readonly SimMachine[];
}

/**
 * Injects faults for `durationMs`. Call `settle` to repair those that remain. Each step has its own
 * PRNG, so omitting a step does not change the others.
 */
export async function runFaults(
  target: FaultTarget,
  mix: FaultMix,
  durationMs: number,
  run: SimRun,
): Promise<void> {
  const { sim } = target;
  const endMs = sim.nowMs + durationMs;
  /** Cancel functions for scheduled repairs and delayed faults. */
  const pending: (() => void)[] = [];
  while (sim.nowMs < endMs) {
    const step = run.nextStep();
    if (step === undefined) break;
    const prng = sim.fork(`fault ${step}`);
    await sim.advance(Math.min(exponential(prng, mix.meanGapMs), endMs - sim.nowMs));
    const kind = prng.pick(mix.kinds);
    if (!run.allows(step, kind)) continue;
    const machine = prng.pick(target.machines);
    run.happened(step, sim.nowMs, `${kind} ${machine.name}`);
    run.count(kind);
    const repair = injectFault({ ...target, machine, pending }, kind, prng);
    pending.push(sim.schedule(exponential(prng, mix.meanRepairMs), repair));
  }
  for (const cancel of pending) cancel();
}

/**
 * Ends all faults. Repairs the machines in `core` and their links. Every other machine is
 * permanently powered off, frozen or isolated.
 */
export function settle(target: FaultTarget, core: readonly SimMachine[], prng: Prng): void {
  const { network, machines } = target;
  network.links.options = CALM_LINKS;
  network.links.heal();
  for (const machine of machines) {
    for (const disk of machine.disks) disk.options = CALM_DISK;
    repairHost(machine);
    if (core.includes(machine)) repair(machine);
    else lose(target, machine, prng);
  }
}

function repair(machine: SimMachine): void {
  // A daemon whose disk failed is about to exit, so restart it.
  if (machine.disks.some((disk) => disk.hasFailed)) machine.kill();
  machine.resume();
  if (machine.process === undefined) machine.start();
  machine.process?.clock.skew(1);
}

function lose({ network, machines }: FaultTarget, machine: SimMachine, prng: Prng): void {
  switch (prng.pick(["power", "freeze", "cut"] as const)) {
    case "power":
      machine.losePower();
      return;
    case "freeze":
      if (machine.process === undefined) machine.losePower();
      else machine.pause();
      return;
    case "cut": {
      repair(machine);
      const others = machines.flatMap(({ name }) => (name === machine.name ? [] : [name]));
      network.links.partition([machine.name], others);
    }
  }
}

interface FaultContext extends FaultTarget {
  readonly machine: SimMachine;
  /** Cancel functions for the fault's scheduled actions. */
  readonly pending: (() => void)[];
}

/**
 * Injects a fault and returns its repair function, which is safe to call after other faults and
 * repairs.
 */
function injectFault(context: FaultContext, kind: FaultKind, prng: Prng): () => void {
  const { sim, network, machines, machine, pending } = context;
  const { links } = network;
  const restart = (): void => {
    if (machine.process === undefined) machine.start();
  };
  switch (kind) {
    case "kill":
      machine.kill();
      return restart;
    case "power":
      machine.losePower();
      return restart;
    case "powerWhileWriting":
      pending.push(whenWriting(sim, machine, () => machine.losePower()));
      return restart;
    case "wipeTasks":
      machine.kill();
      machine.disk("tasks").erase("task/");
      return restart;
    case "diskFails":
    case "diskFills": {
      const disk = prng.pick(machine.disks);
      if (kind === "diskFails") disk.fail();
      else disk.fill();
      return () => {
        disk.repair();
        restart();
      };
    }
    case "pause":
      machine.pause();
      return () => machine.resume();
    case "split": {
      const names = prng.shuffle(machines.map(({ name }) => name));
      const size = between(prng, 1, names.length - 1);
      links.partition(names.slice(0, size), names.slice(size));
      return () => links.heal();
    }
    case "isolate":
      links.partition(
        [machine.name],
        machines.flatMap(({ name }) => (name === machine.name ? [] : [name])),
      );
      return () => links.heal();
    case "oneWay":
      for (const { name } of machines) if (name !== machine.name) links.block(machine.name, name);
      return () => links.heal();
    case "flap":
      return flap(context, 20 + prng.below(500));
    case "reset":
      network.reset(machine.name);
      return () => undefined;
    case "slowDisk":
      for (const disk of machine.disks) {
        disk.options = { accessMs: 20, syncMs: 100, stallProbability: 0.05 };
      }
      return () => machine.disks.forEach((disk) => (disk.options = CALM_DISK));
    case "lossyLinks":
      links.options = { ...CALM_LINKS, maxLatencyMs: 50, lossProbability: prng.unit() * 0.3 };
      return () => {
        links.options = CALM_LINKS;
      };
    case "skew":
      machine.process?.clock.skew(0.5 + prng.unit());
      return () => machine.process?.clock.skew(1);
    case "stepWall":
      machine.process?.clock.stepWall((prng.unit() - 0.5) * 2 * MAX_STEP_MS);
      return () => undefined;
    case "engineDown":
      machine.engine.setDown(true);
      return () => machine.engine.setDown(false);
    case "engineHangs":
      machine.engine.setHung(true);
      return () => machine.engine.setHung(false);
    case "containerEnds": {
      const { running } = machine.engine;
      if (running.length > 0) {
        machine.engine.endContainer(prng.pick(running).task.id, prng.below(2));
      }
      return () => undefined;
    }
    default:
      return unreachable(kind);
  }
}

/** Alternately isolates and reconnects the machine. */
function flap(
  { sim, network, machines, machine, pending }: FaultContext,
  everyMs: number,
): () => void {
  const others = machines.flatMap(({ name }) => (name === machine.name ? [] : [name]));
  let cut = false;
  let cancel = (): void => undefined;
  const toggle = (): void => {
    cut = !cut;
    if (cut) network.links.partition([machine.name], others);
    else network.links.heal();
    cancel = sim.schedule(everyMs, toggle);
  };
  toggle();
  const stop = (): void => {
    cancel();
    network.links.heal();
  };
  pending.push(() => cancel());
  return stop;
}

/** Calls `inject` during the machine's next disk write, or after WRITE_WAIT_MS without one. */
function whenWriting(sim: Simulation, machine: SimMachine, inject: () => void): () => void {
  const deadlineMs = sim.nowMs + WRITE_WAIT_MS;
  const stop = sim.onTurn(() => {
    const writes = machine.disks.some((disk) => disk.isWriting);
    if (!writes && sim.nowMs < deadlineMs) return;
    stop();
    inject();
  });
  return stop;
}

function exponential(prng: Prng, meanMs: number): number {
  return -Math.log(1 - prng.unit()) * meanMs;
}
