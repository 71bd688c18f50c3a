// Faults that leave a host half working. Only a daemon with `checksHost` looks for them.

import type { FaultTarget } from "./faults.ts";
import { READ_ONLY } from "./host-state.ts";
import type { Traffic } from "./links.ts";
import type { SimMachine } from "./machine.ts";

/** A flapping host is cut off this long, and then connected this long. */
export const FLAP_MS = 15_000;

interface Target extends FaultTarget {
  readonly machine: SimMachine;
  readonly peers: readonly string[];
}

/** Returns the repair, unless `repairHost` is enough. */
type Inject = (target: Target) => (() => void) | undefined;

const INJECTIONS = {
  diskHangs({ machine }): undefined {
    for (const disk of machine.disks) disk.stall.set(true);
    machine.engine.state.disk.set(true);
  },
  diskReadOnly({ machine }): undefined {
    for (const disk of machine.disks) disk.fill(READ_ONLY);
    machine.engine.state.isReadOnly = true;
  },
  // These two spare the state directory.
  dataDiskHangs({ machine }): undefined {
    machine.engine.state.disk.set(true);
  },
  dataDiskReadOnly: ({ machine }) => void (machine.engine.state.isReadOnly = true),
  engineHangs({ machine }): undefined {
    machine.engine.setHung(true);
  },
  engineDies({ machine }): undefined {
    machine.engine.setDown(true);
  },
  runtimeHangs({ machine }): undefined {
    machine.engine.state.runtime.set(true);
  },
  startsFail: ({ machine }) => void (machine.engine.state.startError = "OCI runtime create failed"),
  noForwarding: ({ machine }) => void (machine.engine.state.forwards = false),
  dataCut: (target) => cut(target, ["data"], "both"),
  dataOneWay: (target) => cut(target, ["data"], "in"),
  dataApart: (target) => cut(withOnePeer(target), ["data"], "both"),
  mtuHole: (target) => cut(target, ["fullSize"], "both"),
  controlCut: (target) => cut(target, ["control"], "both"),
  controlOneWay: (target) => cut(target, ["control"], "in"),
  controlApart: (target) => cut(withOnePeer(target), ["control"], "both"),
  oneWay: (target) => cut(target, ["control", "data"], "in"),
  apart: (target) => cut(withOnePeer(target), ["control", "data"], "both"),
  flaps: flap,
} satisfies Record<string, Inject>;

export type Sickness = keyof typeof INJECTIONS;

export const SICKNESSES = Object.keys(INJECTIONS) as readonly Sickness[];

/** Returns the repair. `peers` are the other ends of a cut. The kinds "apart" use only the first. */
export function sicken(
  { sim, network, machines }: FaultTarget,
  machine: SimMachine,
  kind: Sickness,
  peers: readonly SimMachine[] = machines.filter((each) => each !== machine),
): () => void {
  sim.note(`sickness of ${machine.name}: ${kind}`);
  const inject: Inject = INJECTIONS[kind];
  const repair = inject({ sim, network, machines, machine, peers: peers.map(({ name }) => name) });
  return () => {
    sim.note(`repair of ${machine.name}: ${kind}`);
    if (repair) return repair();
    repairHost(machine);
    // The real daemon reopens its state directory.
    if (kind === "diskReadOnly" && machine.hasPower) restart(machine);
  };
}

/** Repairs the disks and the engine. */
export function repairHost({ disks, engine }: SimMachine): void {
  for (const disk of disks) disk.repair();
  engine.state.repair();
  engine.setDown(false);
  engine.setHung(false);
}

/** Restarts the daemons with their checks, in a cluster that was booted without `checksHosts`. */
export function startChecks(machines: readonly SimMachine[]): void {
  for (const machine of machines) {
    machine.checksHost = true;
    if (machine.process) restart(machine);
  }
}

export function restart(machine: SimMachine): void {
  machine.kill();
  machine.start();
}

function withOnePeer(target: Target): Target {
  return { ...target, peers: target.peers.slice(0, 1) };
}

function cut(target: Target, kinds: readonly Traffic[], direction: "in" | "both"): () => void {
  const { links } = target.network;
  const { name } = target.machine;
  const repairs = kinds.flatMap((traffic) =>
    target.peers.flatMap((peer) => [
      links.filter(traffic, peer, name),
      ...(direction === "both" ? [links.filter(traffic, name, peer)] : []),
    ]),
  );
  return () => repairs.forEach((repair) => repair());
}

function flap(target: Target): () => void {
  let reconnect: (() => void) | undefined;
  let cancel: () => void;
  const toggle = (): void => {
    reconnect?.();
    reconnect = reconnect ? undefined : cut(target, ["control", "data"], "both");
    cancel = target.sim.schedule(FLAP_MS, toggle);
  };
  toggle();
  return () => {
    cancel();
    reconnect?.();
  };
}
