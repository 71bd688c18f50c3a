import { atMostOneChaos } from "../scripted-runs/at-most-one/chaos.ts";
import { chaos } from "../scripted-runs/chaos.ts";
import { forcedBack } from "../scripted-runs/forced-back.ts";
import { forcedClusters } from "../scripted-runs/forced.ts";
import { standbyChaos } from "../scripted-runs/standby/chaos.ts";
import { shopChaos } from "../scripted-runs/standby/shop-chaos.ts";
import { CoreSim } from "../raft/support/core-sim.ts";
import { NodeSim } from "../raft/support/node-sim.ts";
import { TakeoverSim } from "../features/takeover/takeover-sim.ts";
import type { SimRun } from "./run.ts";
import { DATABASES } from "./databases-workload.ts";
import { HOMES, watchHomes } from "./homes-workload.ts";
import { JOBS } from "./jobs-workload.ts";
import { KeyRenewalSim } from "./key-renewal.ts";
import { mixed } from "./mixed/mixed.ts";
import { projects } from "./projects/projects.ts";
import { ROOTS, watchRoots } from "./roots-workload.ts";
import { SECRETS, watchSecrets } from "./secrets-workload.ts";
import { sickHost } from "./sick/sick-host.ts";
import { CHURN, DRAINS, ROLES, UPDATES } from "./workloads.ts";

/** A named combination of simulated system, faults and workload. */
export interface Profile {
  readonly name: string;
  readonly about: string;
  /** Throws on a violation. */
  readonly run: (run: SimRun) => Promise<void>;
}

export const PROFILES: readonly Profile[] = [
  {
    name: "default",
    about: "three managers and three workers, all faults, basic service commands",
    run: (run) => chaos(run),
  },
  {
    name: "mixed",
    about: "all features on the same services, under faults and through a restore",
    run: mixed,
  },
  {
    name: "network",
    about: "like default, with network faults only",
    run: (run) =>
      chaos(run, { faults: ["split", "isolate", "oneWay", "flap", "reset", "lossyLinks"] }),
  },
  {
    name: "machines",
    about: "like default, with machine, disk and clock faults only",
    run: (run) =>
      chaos(run, {
        faults: [
          ...(["kill", "power", "powerWhileWriting", "pause", "skew", "stepWall"] as const),
          ...(["diskFails", "diskFills", "slowDisk", "wipeTasks"] as const),
        ],
      }),
  },
  {
    name: "updates",
    about: "all faults, with overlapping rolling updates",
    run: (run) => chaos(run, { workload: UPDATES }),
  },
  {
    name: "drains",
    about: "all faults, while nodes are drained, paused and reactivated",
    run: (run) => chaos(run, { workload: DRAINS }),
  },
  {
    name: "databases",
    about:
      "all faults, with single replicas that hold a volume and stop slowly; all machines recover",
    run: (run) => chaos(run, { workload: DATABASES, losesMachines: false }),
  },
  {
    name: "homes",
    about:
      "all faults, with services whose volumes must keep them on one node; all machines recover",
    run: (run) => chaos(run, { workload: HOMES, watch: watchHomes, losesMachines: false }),
  },
  {
    name: "at-most-one",
    about: "long partitions, pauses and drifting clocks, with services that must never run twice",
    run: atMostOneChaos,
  },
  {
    name: "standby",
    about:
      "long outages and moves, with a database that may lose only the writes that a failover reports",
    run: standbyChaos,
  },
  {
    name: "confirm",
    about:
      "visitors write under faults, and no automatic failover may lose what they saw confirmed",
    run: shopChaos,
  },
  {
    name: "projects",
    about:
      "the real commands on projects with standbys, under faults and kills, while clients write",
    run: projects,
  },
  {
    name: "sick",
    about: "one host of three is half broken, and every service must serve again in time",
    run: sickHost,
  },
  {
    name: "jobs",
    about: "all faults, while jobs are created, rerun, changed and removed",
    run: (run) => chaos(run, { workload: JOBS }),
  },
  {
    name: "secrets",
    about: "all faults, while services add, replace and drop secrets and configs",
    run: (run) => chaos(run, { workload: SECRETS, watch: watchSecrets }),
  },
  {
    name: "roots",
    about: "all faults, with repeated root rotations; all machines recover",
    run: (run) => chaos(run, { workload: ROOTS, watch: watchRoots, losesMachines: false }),
  },
  {
    name: "roles",
    about: "all faults, while nodes are promoted, demoted and drained; all machines recover",
    run: (run) => chaos(run, { workload: ROLES, losesMachines: false, strandsNodes: true }),
  },
  {
    name: "churn",
    about: "all faults, while machines join, leave, are wiped, removed, promoted and demoted",
    run: (run) =>
      chaos(run, { workload: CHURN, losesMachines: false, strandsNodes: true, churns: true }),
  },
  {
    name: "forced",
    about: "new clusters forced on managers that are cut off, which then reconnect in any order",
    run: (run) => forcedClusters(run),
  },
  {
    name: "forced-back",
    about: "a forced cluster replaces the old one, then an old manager restores its archived log",
    run: (run) => forcedBack(run),
  },
  {
    name: "raft-only",
    about:
      "one to seven raft nodes under power cuts, torn writes, removals, transfers and forced clusters",
    run: (run) => new NodeSim(run.seed).run(run),
  },
  {
    name: "raft-core",
    about: "the core alone: messages lost, repeated, reordered; writes lost; joint membership",
    run: async (run): Promise<void> => new CoreSim(run.seed).play(run),
  },
  {
    name: "takeover",
    about: "Docker's managers become Skein's host by host and are handed back, under faults",
    run: (run) => new TakeoverSim(run).run(),
  },
  {
    name: "key-renewal",
    about:
      "one manager's encrypted log and journal: keys are renewed under losses of power and full disks",
    run: (run) => new KeyRenewalSim(run.seed).run(run),
  },
];

export function profileOf(name: string): Profile {
  const profile = PROFILES.find((one) => one.name === name);
  if (profile !== undefined) return profile;
  const names = PROFILES.map((one) => one.name).join(", ");
  throw new Error(`No profile "${name}". Available profiles: ${names}`);
}
