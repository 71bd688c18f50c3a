import { assert } from "../../src/base/assert.ts";
import type { Prng } from "../../src/base/prng.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { namedVolumesOf } from "../../src/model/task/named-volumes.ts";
import type { SimCluster } from "../sim/cluster.ts";
import type { Operator } from "../sim/operator.ts";
import { mounting } from "../support/volumes.ts";
import {
  forceUpdate,
  onRandomService,
  remove,
  setAvailability,
  type Workload,
} from "./workloads.ts";

/** `files-1` and `files-2` share a volume, and `shards` has one for each slot. */
const VOLUMES = {
  db: "db",
  "files-1": "files",
  "files-2": "files",
  shards: "shard-{{.Task.Slot}}",
};

async function create(operator: Operator, prng: Prng): Promise<void> {
  const [name, source] = prng.pick(Object.entries(VOLUMES));
  const labels = { [LABELS.patience.key]: prng.pick(["0s", "1s"]) };
  await operator.declare(mounting(name, [source], { labels, replicas: name === "shards" ? 3 : 1 }));
}

function scale(operator: Operator, name: string, prng: Prng): Promise<void> {
  return operator.scale(name, prng.below(name === "shards" ? 5 : 2));
}

/** Impatient services with volumes and no constraints are updated, drained, removed and created again. */
export const HOMES: Workload = [
  { name: "create", weight: 6, act: create },
  { name: "renew", weight: 2, act: forceUpdate },
  { name: "scale", weight: 2, act: onRandomService(scale) },
  { name: "remove", weight: 1, act: remove },
  { name: "remove a task", weight: 1, act: (operator, prng) => operator.removeSomeTask(prng) },
  { name: "availability", weight: 2, act: setAvailability },
];

/** Checks on the engines that all containers of a volume start on one host. */
export function watchHomes({ machines }: SimCluster): () => void {
  const hosts = new Map<string, string>();
  for (const { engine } of machines) {
    const { onStart } = engine;
    engine.onStart = (task) => {
      onStart(task);
      for (const { name } of namedVolumesOf(task)) {
        const first = hosts.get(name) ?? engine.name;
        assert(
          first === engine.name,
          `${task.id} starts on ${engine.name}, but volume ${name} is on ${first}`,
        );
        hosts.set(name, first);
      }
    };
  }
  return () => undefined;
}
