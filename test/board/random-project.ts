import type { Prng } from "../../src/base/prng.ts";
import {
  RestartPolicy_RestartCondition,
  makeGlobalService,
  makePlacement,
  makeResourceRequirements,
  makeResources,
  makeRestartPolicy,
  type ServiceSpec,
  type TaskSpec,
} from "../../src/model/generated/types.ts";
import { ANCHOR_SUFFIX } from "../../src/model/task/named-volumes.ts";
import { grouped, mounting } from "../support/volumes.ts";
import { GIB } from "./scene.ts";

type Kind = (prng: Prng, hosts: readonly string[]) => readonly ServiceSpec[];

const withTask = (spec: ServiceSpec, fields: Partial<TaskSpec>): ServiceSpec => ({
  ...spec,
  task: { ...spec.task, ...fields },
});
const some = (prng: Prng): number => prng.pick([1, 1, 2, 3, 4]);

/** Each kind meets another rule of the leader. A node has 8 GiB. */
const KINDS: readonly Kind[] = [
  (prng) => [mounting("web", [], { replicas: some(prng) })],
  () => [mounting("db", ["db"])],
  (prng) => {
    const labels = {
      ...grouped(["ledger"]),
      "skein.standby": prng.pick(["auto", "auto", "manual"]),
    };
    const reader = mounting("report", ["ledger"], {
      labels: grouped(["ledger"]),
      mount: { readonly: true },
    });
    const reservations = makeResources({ memoryBytes: prng.pick([0, 2, 3]) * GIB });
    const resources = makeResourceRequirements({ reservations });
    const ledger = withTask(mounting("ledger", ["ledger"], { labels }), { resources });
    return [ledger, ...prng.pick([[], [reader]])];
  },
  (prng) => [mounting("shards", ["shard-{{.Task.Slot}}"], { replicas: some(prng) })],
  () => [mounting("cache", ["cache"], { labels: { "skein.volumes": "any" } })],
  (prng) => [
    mounting("labelled", prng.pick([[], ["labelled"]]), { constraints: ["node.labels.db==true"] }),
  ],
  (prng, hosts) => [
    mounting("pinned", [], { constraints: [`node.hostname==${prng.pick(hosts)}`] }),
  ],
  () => [mounting("single", [], { labels: { "skein.at-most-one": "true" } })],
  () => [{ ...mounting("agent", []), replicated: undefined, global: makeGlobalService() }],
  () => [
    mounting("writer", ["files"], { labels: grouped(["files"]) }),
    mounting("reader", ["files"], {
      labels: grouped(["files"]),
      mount: { readonly: true },
      replicas: 2,
    }),
  ],
  () => {
    const anchor = `pair${ANCHOR_SUFFIX}`;
    return ["left", "right"].map((name) => mounting(name, [anchor], { labels: grouped([anchor]) }));
  },
  (prng) => {
    const restart = makeRestartPolicy({ condition: RestartPolicy_RestartCondition.NONE });
    return [withTask(mounting("once", [], { replicas: prng.pick([1, 2]) }), { restart })];
  },
  (prng, hosts) => {
    const spec = mounting("spread", [], { replicas: hosts.length - prng.pick([0, 1]) });
    return [withTask(spec, { placement: makePlacement({ maxReplicas: 1 }) })];
  },
  (prng, hosts) => {
    const reservations = makeResources({ memoryBytes: prng.pick([3, 5]) * GIB });
    const spec = mounting("large", [], { replicas: hosts.length });
    return [withTask(spec, { resources: makeResourceRequirements({ reservations }) })];
  },
  (prng) => {
    const reservations = makeResources({ memoryBytes: prng.pick([1, 2, 3]) * GIB });
    return [
      withTask(mounting("medium", []), { resources: makeResourceRequirements({ reservations }) }),
    ];
  },
];

export function randomProject(prng: Prng, hosts: readonly string[]): readonly ServiceSpec[] {
  return KINDS.flatMap((kind) => (prng.unit() < 0.6 ? kind(prng, hosts) : []));
}
