import type { SimCluster } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";

export interface Fault {
  /** Also a value for `--omit`. */
  readonly name: string;
  readonly weight: number;
  /** It ends immediately, so the step need not wait. */
  readonly isInstant?: boolean;
  /** `SimCluster.heal` repairs it. */
  readonly inject: (machine: SimMachine, cluster: SimCluster) => void;
}

/** Leaves out a hung engine, which leases cannot stop, and clock faults, which shift the reported instant. */
export const FAULTS: readonly Fault[] = [
  { name: "power", weight: 4, inject: (machine) => machine.losePower() },
  { name: "kill", weight: 2, inject: (machine) => machine.kill() },
  { name: "pause", weight: 1, inject: (machine) => machine.pause() },
  { name: "engineDown", weight: 1, inject: ({ engine }) => engine.setDown(true) },
  {
    name: "reset",
    weight: 1,
    isInstant: true,
    inject: ({ name }, { network }) => network.reset(name),
  },
  {
    name: "isolate",
    weight: 3,
    inject({ name }, { network, machines }) {
      const others = machines.flatMap((other) => (other.name === name ? [] : other.name));
      network.links.partition([name], others);
    },
  },
  {
    name: "containersEnd",
    weight: 1,
    isInstant: true,
    inject({ engine }) {
      for (const { task } of engine.running) engine.endContainer(task.id, 1);
    },
  },
];
