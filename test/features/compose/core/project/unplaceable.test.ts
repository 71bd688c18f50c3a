import test from "ava";
import { placementProblem } from "../../../../../src/features/compose/core/up/unplaceable.ts";
import { node as nodeJson } from "../../../../../src/api/json/node-json.ts";
import { taskTemplate } from "../../../../../src/api/json/service-spec/task-spec-json.ts";
import { LABELS } from "../../../../../src/model/labels/table.ts";
import { node } from "../../../../cli/cluster.ts";

const GIB = 2 ** 30;
const described = (Hostname: string, MemoryBytes: number) => ({
  Description: {
    Hostname,
    Platform: { OS: "linux", Architecture: "x86_64" },
    Resources: { NanoCPUs: 2e9, MemoryBytes },
  },
});
const NODES = [
  node("small", described("small", 2 * GIB)),
  node("large", {
    ...described("large", 8 * GIB),
    Spec: { Role: "manager", Availability: "drain", Labels: { db: "true" } },
    Status: { State: "down", Addr: "10.0.0.2" },
  }),
].map((each) => nodeJson.read(each, ""));

const reserving = (gib: number) => ({ Resources: { Reservations: { MemoryBytes: gib * GIB } } });
const on = (constraint: string) => ({ Placement: { Constraints: [constraint] } });

for (const [title, template, count, hasHostPort, problem] of [
  [
    "a label that no node has",
    on("node.labels.gpu==true"),
    1,
    false,
    /^no node meets node.labels.gpu/,
  ],
  ["a manager", on("node.role==manager"), 1, false, undefined],
  ["a node's address", on("node.ip==10.0.0.2"), 1, false, undefined],
  ["the label of a node that is down", on("node.labels.db==true"), 1, false, undefined],
  [
    "another platform",
    { Placement: { Platforms: [{ Architecture: "arm64" }] } },
    1,
    false,
    /platform/,
  ],
  ["more memory than any node", reserving(9), 1, false, /^it reserves more/],
  ["more memory than its node", { ...reserving(3), ...on("node.id==small") }, 1, false, /reserves/],
  ["all memory of the cluster", reserving(2), 5, false, undefined],
  ["more memory than the cluster", reserving(2), 6, false, /only 5 can run on 2 nodes/],
  ["a host port on every node", {}, 2, true, undefined],
  ["more host ports than nodes", {}, 3, true, /3 replicas, but only 2/],
  ["too many replicas per node", { Placement: { MaxReplicas: 2 } }, 5, false, /only 4/],
] as const) {
  test(`placementProblem: a service that needs ${title} ${problem ? "never runs" : "may run"}`, (t) => {
    const task = taskTemplate.read({ ContainerSpec: { Image: "a" }, ...template }, "");
    const found = placementProblem({ task, count, hasHostPort }, NODES);

    if (problem) t.regex(found ?? "", problem);
    else t.is(found, undefined);
  });
}

test("placementProblem: a node whose engine is down may have the engine's label", (t) => {
  const Engine = { Labels: { [LABELS.engineMissing.key]: "it does not answer" } };
  const silent = nodeJson.read(node("silent", { Description: { Hostname: "silent", Engine } }), "");
  const task = taskTemplate.read({ ContainerSpec: {}, ...on("engine.labels.gpu==true") }, "");

  t.is(placementProblem({ task, count: 1, hasHostPort: false }, [...NODES, silent]), undefined);
});
