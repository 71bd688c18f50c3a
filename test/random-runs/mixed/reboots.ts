import { assert } from "../../../src/base/assert.ts";
import type { Prng } from "../../../src/base/prng.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import {
  hasHoldLabel,
  heldSpec,
  isHeld,
  isWaitingSuccessor,
  releasedSpec,
} from "../../../src/model/node/hold.ts";
import { hasStopped } from "../../../src/model/status/stored-texts.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { shutDown } from "../../simulator/shut-down.ts";
import { excuse } from "./excuses.ts";
import type { Feature } from "./feature.ts";
import { labelled, type Scene } from "./scene.ts";

/** A host reboots without a drain, while the other features' commands continue. */
export const REBOOTS: Feature = {
  name: "reboots",
  share: 0.5,
  async midway({ cluster, run }, prng) {
    await cluster.sim.advance(prng.pick([500, 5000]));
    const machines = cluster.members.filter((each) => cluster.memberOf(each)?.shutDown);
    if (machines.length === 0) return;
    const machine = prng.pick(machines);
    const forgotten = forgottenServices(machine);
    const killed = [...(await shutDown(cluster, machine))];
    // Each forgotten container excuses one, not all of its service.
    for (const name of forgotten)
      if (excuse(run, "forgottenTask", killed.includes(name)))
        killed.splice(killed.indexOf(name), 1);
    assert(killed.length === 0, `${machine.name} did not stop ${killed.join(", ")}`);
    await cluster.sim.advance(prng.pick([500, 8000]));
    machine.start();
  },
  effects: {
    "stopped tasks": (change) => change.kind === "task" && hasStopped(change.object.status),
  },
};

/** The hold of `node reboot`. The faults provide the outage, and an interrupted command leaves the hold. */
export const REBOOT_HOLDS: Feature = {
  name: "reboot holds",
  share: 0.3,
  commands: [
    {
      name: "hold",
      weight: 1.5,
      run: async (scene: Scene, prng: Prng): Promise<void> => {
        await releaseAll(scene);
        await scene.operator.alterNode(prng.pick(await scene.operator.nodeIds()), (spec) =>
          labelled({ [LABELS.reboot.key]: "boot 0" })(heldSpec(spec)),
        );
      },
      mayFailHalfway: true,
    },
    { name: "release", weight: 1, run: releaseAll },
  ],
  effects: { successors: (change) => change.kind === "task" && isWaitingSuccessor(change.object) },
  cause: (_service, tx) =>
    tx.nodes.all().some(isHeld) || tx.tasks.all().some(isWaitingSuccessor) ? /held/ : undefined,
  repair: releaseAll,
};

/** After the loss of its journal, a node knows its containers only once a leader has assigned them again. */
function forgottenServices(machine: SimMachine): readonly string[] {
  const { contents } = machine.disk("tasks");
  return machine.engine.running
    .filter(({ task }) => !contents.has(`task/${task.id}`))
    .map(({ task }) => task.serviceAnnotations.name);
}

async function releaseAll(scene: Scene): Promise<void> {
  for (const { id } of scene.view((tx) => tx.nodes.all().filter(hasHoldLabel)))
    await scene.operator.alterNode(id, releasedSpec);
}
