import { assert } from "../../src/base/assert.ts";
import type { Prng } from "../../src/base/prng.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { namedVolumesOf } from "../../src/model/task/named-volumes.ts";
import { VolumesService } from "../../src/wire/generated/services.ts";
import type { SimCluster } from "../simulator/cluster.ts";
import type { Operator } from "../simulator/operator.ts";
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

/** Half of the moves are interrupted by their client, at any step. */
async function move(operator: Operator, prng: Prng): Promise<void> {
  const name = prng.pick(["db", "files", "shard-1", "shard-2"]);
  const limitMs = prng.pick([prng.below(4000), 20_000]);
  const nodeId = prng.pick(["", ...(await operator.nodeIds())]);
  await operator.read(
    VolumesService.Move,
    { name, nodeId, replace: true, join: false, stopAtWarning: false },
    limitMs,
  );
}

async function removeSuperseded(operator: Operator, prng: Prng): Promise<void> {
  const name = prng.pick(["db", "files"]);
  await operator.call(VolumesService.Remove, {
    name,
    nodeId: "",
    onlySuperseded: true,
    keepsData: false,
  });
}

/** Impatient services with volumes and no constraints are updated, moved, drained, removed and created again. */
export const HOMES: Workload = [
  { name: "create", weight: 6, act: create },
  { name: "move", weight: 6, act: move },
  { name: "remove old copies", weight: 1, act: removeSuperseded },
  { name: "renew", weight: 2, act: forceUpdate },
  { name: "scale", weight: 2, act: onRandomService(scale) },
  { name: "remove", weight: 1, act: remove },
  { name: "remove a task", weight: 1, act: (operator, prng) => operator.removeSomeTask(prng) },
  { name: "availability", weight: 2, act: setAvailability },
];

/** Checks on the engines that each container finds everything that earlier ones wrote. */
export function watchHomes(
  { machines }: Pick<SimCluster, "machines">,
  ignored: readonly string[] = [],
): () => void {
  const latest = new Map<string, string>();
  for (const { engine } of machines) {
    const { onStart } = engine;
    engine.onStart = (task) => {
      onStart(task);
      for (const { name, path } of namedVolumesOf(task)) {
        if (ignored.includes(name)) continue;
        // A volume with options has no home, and its storage is not modelled.
        if (engine.volumes.get(name)?.isPlain === false) continue;
        const found = path ? engine.volumes.paths.get(path) : engine.volumes.get(name)?.data;
        const expected = latest.get(name) ?? "";
        assert(
          found === expected,
          `${task.id} starts on ${engine.name} with "${found}" in volume ${name}, not "${expected}"`,
        );
        latest.set(name, `${expected}${engine.name};`);
        if (path) engine.volumes.setPath(path, `${expected}${engine.name};`);
        else engine.volumes.write(name, `${expected}${engine.name};`);
      }
    };
  }
  return () => undefined;
}
