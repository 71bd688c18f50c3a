import type { Prng } from "../../src/base/prng.ts";
import {
  Mount_Type,
  makeAnnotations,
  makeContainerSpec,
  makeMount,
  makePlacement,
  makeReplicatedService,
  makeServiceSpec,
  makeTaskSpec,
} from "../../src/model/generated/types.ts";
import { durationOf } from "../../src/model/time.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { EXCLUSIVE_VOLUME } from "../simulator/checkers/containers.ts";
import type { Operator } from "../simulator/operator.ts";
import {
  forceUpdate,
  onRandomService,
  remove,
  setAvailability,
  type Workload,
} from "./workloads.ts";
import { between } from "../support/random.ts";

/** One replica that ignores the stop signal. Few nodes qualify, so that successors meet their predecessors. */
async function createDatabase(operator: Operator, prng: Prng): Promise<void> {
  const name = prng.pick(["db-1", "db-2", "db-3"]);
  const nodeIds = (await operator.nodeIds()).toSorted();
  const excluded = nodeIds.slice(between(prng, 1, 2));
  await operator.declare(
    makeServiceSpec({
      annotations: makeAnnotations({
        name,
        // Without a home, successors also start on other nodes.
        labels: {
          [LABELS.patience.key]: prng.pick(["0s", "1s", "30s"]),
          [LABELS.volumes.key]: "any",
        },
      }),
      task: makeTaskSpec({
        container: makeContainerSpec({
          image: "busybox",
          command: ["stubborn"],
          stopGracePeriod: durationOf(prng.pick([3_000, 10_000])),
          mounts: [
            makeMount({
              type: Mount_Type.VOLUME,
              source: EXCLUSIVE_VOLUME + name,
              target: "/data",
            }),
          ],
        }),
        placement: makePlacement({ constraints: excluded.map((id) => `node.id!=${id}`) }),
      }),
      replicated: makeReplicatedService({ replicas: 1 }),
    }),
  );
}

/** Databases that stop slowly are updated, switched off and on, removed and created again. */
export const DATABASES: Workload = [
  { name: "create", weight: 6, act: createDatabase },
  { name: "renew", weight: 2, act: forceUpdate },
  {
    name: "scale",
    weight: 2,
    act: onRandomService((operator, name, prng) => operator.scale(name, prng.pick([0, 1, 1]))),
  },
  { name: "remove", weight: 1, act: remove },
  { name: "remove a task", weight: 1, act: (operator, prng) => operator.removeSomeTask(prng) },
  { name: "availability", weight: 1, act: setAvailability },
];
