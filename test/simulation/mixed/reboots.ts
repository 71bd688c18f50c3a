import { assert } from "../../../src/base/assert.ts";
import { hasStopped } from "../../../src/model/status/stored-texts.ts";
import { shutDown } from "../../sim/shut-down.ts";
import type { Feature } from "./feature.ts";

/** A host reboots without a drain, while the other features' commands continue. */
export const REBOOTS: Feature = {
  name: "reboots",
  share: 0.5,
  async midway({ cluster }, prng) {
    await cluster.sim.advance(prng.pick([500, 5000]));
    const machines = cluster.members.filter((each) => cluster.memberOf(each)?.shutDown);
    if (machines.length === 0) return;
    const machine = prng.pick(machines);
    const killed = await shutDown(cluster, machine);
    assert(killed.length === 0, `${machine.name} did not stop ${killed.join(", ")}`);
    await cluster.sim.advance(prng.pick([500, 8000]));
    machine.start();
  },
  effects: {
    "stopped tasks": (change) => change.kind === "task" && hasStopped(change.object.status),
  },
};
