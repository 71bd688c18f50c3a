import { findingOf } from "../../../src/model/node/findings.ts";
import { SICKNESSES, sicken, startChecks } from "../../simulator/sickness.ts";
import type { Feature } from "./feature.ts";

/** Around a finding, during the moves that follow, and after them. */
const DURATIONS_MS = [15_000, 25_000, 50_000];

/** The checks and probes also meet all other faults. The profile `sick` has the time limits. */
export const SICK_HOSTS: Feature = {
  name: "sick hosts",
  share: 0.2,
  async midway({ cluster, run }, prng) {
    const [{ sim, members }, step] = [cluster, run.nextStep()];
    if (step === undefined || !run.allows(step, "sickness")) return;
    startChecks(members);
    await sim.advance(5_000);
    const [machine, ...peers] = prng.shuffle(members);
    const kind = prng.pick(SICKNESSES);
    run.happened(step, sim.nowMs, `${kind} ${machine!.name}`);
    const repair = sicken(cluster, machine!, kind, peers);
    await sim.advance(prng.pick(DURATIONS_MS));
    repair();
  },
  effects: {
    "unfit nodes": (change) =>
      change.kind === "node" &&
      change.action === "update" &&
      findingOf(change.object)?.verdict === "unfit" &&
      findingOf(change.previous)?.verdict !== "unfit",
  },
  pending: (tx) => (tx.nodes.all().some(findingOf) ? "a node has a finding" : undefined),
};
