import test from "ava";
import {
  Mount_Type,
  NodeSpec_Availability,
  NodeStatus_State,
  TaskState,
  makeAnnotations,
  makeContainerSpec,
  makeDriver,
  makeEngineDescription,
  makeMount,
  makeMount_VolumeOptions,
  makeNetwork,
  makeNetworkAttachment,
  makePlacementPreference,
  makePluginDescription,
  makeSpreadOver,
  type Node,
  type Task,
  type TaskSpec,
} from "../../src/model/generated/types.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { Scheduler, type Round } from "../../src/scheduler/scheduler.ts";
import { node, task } from "../support/build.ts";

const NODES = [node("n1"), node("n2"), node("n3")];

function schedule(
  nodes: readonly Node[],
  tasks: readonly Task[],
  options: { readonly placement?: "spread" | "binpack" } = {},
): Round {
  const scheduler = new Scheduler();
  if (options.placement) scheduler.setDefaultPlacement(options.placement);
  for (const one of nodes) scheduler.putNode(one);
  for (const one of tasks) scheduler.putTask(one, 0);
  return scheduler.scheduleRound(0, Infinity);
}

function assignments(round: Round): string {
  return round.placements
    .map(({ taskId, nodeId }) => `${taskId}@${nodeId}`)
    .sort()
    .join(" ");
}

const labelled = (one: Task, placement: string): Task => ({
  ...one,
  serviceAnnotations: makeAnnotations({ labels: { "skein.placement": placement } }),
});
const tasks = (count: number, options: Parameters<typeof task>[1] = {}): readonly Task[] =>
  Array.from({ length: count }, (_, at) => task(`t${at + 1}`, { slot: at + 1, ...options }));

test("binpack: fills one node before using the next", (t) => {
  const five = tasks(5, { cpus: 2 }).map((one) => labelled(one, "binpack"));
  t.is(assignments(schedule(NODES, five)), "t1@n1 t2@n1 t3@n2 t4@n2 t5@n3");
});

test("binpack: picks the fullest node that fits, counting other services' tasks", (t) => {
  const other = task("x", { serviceId: "o", nodeId: "n2", state: TaskState.RUNNING, cpus: 1 });
  const two = tasks(2, { cpus: 2 }).map((one) => labelled(one, "binpack"));
  t.is(assignments(schedule(NODES, [other, ...two])), "t1@n2 t2@n1");
});

test("binpack: a service label overrides the cluster default", (t) => {
  const placement = "binpack" as const;
  t.is(assignments(schedule(NODES, tasks(2), { placement })), "t1@n1 t2@n1");
  const spread = tasks(2).map((one) => labelled(one, "spread"));
  t.is(assignments(schedule(NODES, spread, { placement })), "t1@n1 t2@n2");
});

test("binpack: spreads across preference labels and packs within each label", (t) => {
  const nodes = ["a1", "a2", "b1", "b2"].map((id) => node(id, { labels: { zone: id[0]! } }));
  const spread = makeSpreadOver({ spreadDescriptor: "node.labels.zone" });
  const placement = { preferences: [makePlacementPreference({ spread })] };
  const four = tasks(4, { cpus: 1, placement }).map((one) => labelled(one, "binpack"));
  t.is(assignments(schedule(nodes, four)), "t1@a1 t2@b1 t3@a1 t4@b1");
});

test("binpack: a node with repeated failures is still ranked last", (t) => {
  const failed = Array.from({ length: 5 }, (_, at) =>
    task(`f${at}`, { nodeId: "n1", state: TaskState.FAILED, desired: TaskState.SHUTDOWN }),
  );
  const [one] = tasks(1).map((each) => labelled(each, "binpack"));
  t.is(assignments(schedule(NODES, [...failed, one!])), "t1@n2");
});

const withPlugins = (id: string, ...plugins: readonly (readonly [string, string])[]): Node => {
  const one = node(id);
  const installed = plugins.map(([type, name]) => makePluginDescription({ type, name }));
  return {
    ...one,
    description: { ...one.description!, engine: makeEngineDescription({ plugins: installed }) },
  };
};
const taskWithSpec = (spec: Partial<TaskSpec>): Task => {
  const one = task("t1");
  return { ...one, spec: { ...one.spec, ...spec } };
};
const volume = (name: string): TaskSpec["container"] =>
  makeContainerSpec({
    mounts: [
      makeMount({
        type: Mount_Type.VOLUME,
        source: "data",
        target: "/data",
        volumeOptions: makeMount_VolumeOptions({ driverConfig: makeDriver({ name }) }),
      }),
    ],
  });

test("plugins: a volume driver must be on the node, with or without its tag", (t) => {
  const nodes = [
    withPlugins("n1", ["Volume", "local"]),
    withPlugins("n2", ["Volume", "nfs:latest"]),
  ];
  t.is(assignments(schedule(nodes, [taskWithSpec({ container: volume("nfs") })])), "t1@n2");
  t.is(
    assignments(schedule(nodes.slice(0, 1), [taskWithSpec({ container: volume("local") })])),
    "t1@n1",
  );
  t.deepEqual(
    schedule(nodes.slice(0, 1), [taskWithSpec({ container: volume("nfs") })]).unschedulable,
    [
      {
        taskId: "t1",
        reason: "plugin",
        explanation: "no suitable node (missing plugin on 1 node): volume nfs",
      },
    ],
  );
});

test("plugins: requires the log driver unless the node lists no log plugins", (t) => {
  const logDriver = makeDriver({ name: "fluentd" });
  const withDriver = withPlugins("n2", ["Log", "fluentd"]);
  const without = withPlugins("n1", ["Log", "json-file"]);
  t.is(assignments(schedule([without, withDriver], [taskWithSpec({ logDriver })])), "t1@n2");
  t.is(assignments(schedule([without], [taskWithSpec({ logDriver })])), "");
  t.is(assignments(schedule([withPlugins("n1")], [taskWithSpec({ logDriver })])), "t1@n1");
  t.is(
    assignments(schedule([without], [taskWithSpec({ logDriver: makeDriver({ name: "none" }) })])),
    "t1@n1",
  );
});

test("plugins: an encrypted network requires a WireGuard key or a Docker Engine node", (t) => {
  const labelled = (id: string, labels: Record<string, string>): Node => {
    const one = withPlugins(id, ["Network", "overlay"]);
    const engine = { ...one.description!.engine!, labels };
    return { ...one, description: { ...one.description!, engine } };
  };
  const onNetwork = (options: Record<string, string>): Task => {
    const driverState = makeDriver({ name: "overlay", options });
    return {
      ...task("t1"),
      networks: [makeNetworkAttachment({ network: makeNetwork({ driverState }) })],
    };
  };
  const skein = { [LABELS.version.key]: "1" };
  const without = labelled("n1", skein);
  const withInvalidKey = labelled("n2", { ...skein, [LABELS.wireGuardKey.key]: "no key" });
  const withKey = labelled("n3", { ...skein, [LABELS.wireGuardKey.key]: `${"k".repeat(42)}A=` });
  const encrypted = onNetwork({ encrypted: "" });
  t.is(assignments(schedule([without, withInvalidKey, withKey], [encrypted])), "t1@n3");
  t.is(assignments(schedule([labelled("n4", {})], [encrypted])), "t1@n4");
  t.is(assignments(schedule([without], [onNetwork({ encrypted: "false" })])), "t1@n1");
  t.deepEqual(schedule([without, withInvalidKey], [encrypted]).unschedulable, [
    {
      taskId: "t1",
      reason: "plugin",
      explanation: "no suitable node (missing plugin on 2 nodes): network encryption",
    },
  ]);
});

test("plugins: the explanation groups nodes by their reported reason and lists at most three", (t) => {
  const nodes = ["no nft", "no ip", "no nft", "no vxlan", "no veth"].map((reason, index): Node => {
    const one = withPlugins(`n${index}`);
    const engine = makeEngineDescription({ labels: { "io.skein.networks.missing": reason } });
    return { ...one, description: { ...one.description!, hostname: `h${index}`, engine } };
  });
  const network = makeNetwork({ driverState: makeDriver({ name: "overlay" }) });
  const pending = { ...task("t1"), networks: [makeNetworkAttachment({ network })] };
  t.is(
    schedule(nodes.toReversed(), [pending]).unschedulable[0]?.explanation,
    "no suitable node (missing plugin on 5 nodes): network overlay (h0 and 1 more: no nft; h1: no ip; h3: no vxlan)",
  );
});

test("plugins: a node without an engine description passes the filter", (t) => {
  t.is(assignments(schedule([node("n1")], [taskWithSpec({ container: volume("nfs") })])), "t1@n1");
});

test("explanations: node counts are correct after a partial placement", (t) => {
  const nodes = [node("n1", { labels: { a: "b" }, cpus: 1 }), node("n2"), node("n3")];
  const placement = { constraints: ["node.labels.a==b"] };
  const round = schedule(nodes, tasks(2, { cpus: 1, placement }));
  t.is(assignments(round), "t1@n1");
  t.regex(
    round.unschedulable[0]?.explanation ?? "",
    /^no suitable node \(scheduling constraints not satisfied on 2 nodes; insufficient resources on 1 node\)/,
  );
});

test("preferences: the replacements of a lost or drained node's tasks stay in its zone", (t) => {
  const spread = makeSpreadOver({ spreadDescriptor: "node.labels.zone" });
  const placement = { preferences: [makePlacementPreference({ spread })] };
  const running = ["a1", "a1", "a1", "b1", "b2", "b2"].map((nodeId, at) =>
    task(`r${at}`, { slot: 6 - at, nodeId, state: TaskState.RUNNING, placement }),
  );
  for (const fault of [
    { state: NodeStatus_State.DOWN },
    { availability: NodeSpec_Availability.DRAIN },
  ]) {
    const nodes = ["a1", "b1", "b2"].map((id) =>
      node(id, { labels: { zone: id[0]! }, ...(id === "b2" && fault) }),
    );
    t.is(assignments(schedule(nodes, [...running, ...tasks(2, { placement })])), "t1@b1 t2@b1");
  }
});

test("preferences: a stored task with 15,000 of them is scheduled", (t) => {
  const spread = makeSpreadOver({ spreadDescriptor: "node.labels.zone" });
  const preferences = Array.from({ length: 15_000 }, () => makePlacementPreference({ spread }));
  t.is(assignments(schedule(NODES, tasks(1, { placement: { preferences } }))), "t1@n1");
});
