import test from "ava";
import { adoptingStore, copiedStore } from "../../../src/manager/restore/restored-store.ts";
import {
  TaskState,
  makeEndpoint,
  makeIPAMConfig,
  makeIPAMOptions,
  makeNetwork,
  makeNetworkAttachment,
  makeNetworkAttachmentConfig,
  makePlacement,
  makeService,
  makeServiceSpec,
  makeStoreSnapshot,
  makeTaskSpec,
  type Task,
} from "../../../src/model/generated/types.ts";
import { heldSpec } from "../../../src/model/node/hold.ts";
import { node, task } from "../../support/build.ts";
import { publishing } from "../../support/restricted.ts";

const [network, other] = [makeNetwork({ id: "net" }), makeNetwork({ id: "other" })];
const spec = makeTaskSpec({
  networks: [makeNetworkAttachmentConfig({ target: "net" })],
  placement: makePlacement({ constraints: ["node.id!=excluded"] }),
});

function running(id: string, slot: number, host: number, change: Partial<Task> = {}): Task {
  const networks = [makeNetworkAttachment({ network, addresses: [`10.0.0.${host}/24`] })];
  return {
    ...task(id, { slot, nodeId: "w", state: TaskState.RUNNING }),
    spec,
    networks,
    ...change,
  };
}

const kept = running("a", 1, 11);
const backup = makeStoreSnapshot({
  nodes: ["w", "lost", "excluded"].map((id) => node(id)),
  networks: [network, other],
  services: [
    makeService({
      id: "s",
      spec: makeServiceSpec({ task: spec, replicated: { replicas: 3 } }),
      endpoint: makeEndpoint({ virtualIps: [{ networkId: "net", addr: "10.0.0.2/24" }] }),
    }),
  ],
  tasks: [kept, running("b", 2, 12, { nodeId: "lost" }), running("c", 3, 13, { nodeId: "lost" })],
});

function adopt(later: Task, reporter = later.nodeId): { ids: string; reasons: string } {
  const surveys = new Map([[reporter, { tasks: [kept, later] }]]);
  const { store, rejected } = adoptingStore(backup, node("m"), surveys);
  return {
    ids: store.tasks.map(({ id }) => id).join(),
    reasons: rejected.map(({ reason }) => reason).join(),
  };
}

test("adoptingStore: a later task replaces the tasks that had its slot or its address", (t) => {
  t.deepEqual(adopt(running("x", 2, 20)), { ids: "a,c,x", reasons: "" });
  t.deepEqual(adopt(running("x", 2, 13)), { ids: "a,x", reasons: "" });
});

test("adoptingStore: ignores tasks that a worker reports for another node", (t) => {
  t.is(adopt(running("x", 2, 20), "excluded").ids, "a,b,c");
});

for (const [title, later, reason] of [
  ["of a later service", running("x", 2, 20, { serviceId: "new" }), /not in the backup/],
  [
    "with a later spec",
    running("x", 2, 20, { spec: { ...spec, forceUpdate: 1 } }),
    /another version/,
  ],
  ["in a later slot", running("x", 4, 20), /fewer replicas/],
  ["in the slot of a running task", running("x", 1, 20), /in use/],
  ["with a virtual IP as its address", running("x", 2, 2), /in use/],
  ["with the id of another node's task", running("b", 2, 20), /in use/],
  ["on an excluded node", running("x", 2, 20, { nodeId: "excluded" }), /constraints/],
  [
    "on another network",
    running("x", 2, 20, { networks: [makeNetworkAttachment({ network: other })] }),
    /other networks/,
  ],
] as const) {
  test(`adoptingStore: rejects a task ${title}`, (t) => {
    t.is(adopt(later).ids, "a,b,c");
    t.regex(adopt(later).reasons, reason);
  });
}

test("copiedStore: keeps finished slots, and drops active slots with their history", (t) => {
  const done = task("done", { slot: 2, state: TaskState.COMPLETE });
  const tasks = [kept, task("history", { slot: 1, state: TaskState.FAILED }), done];
  t.deepEqual(copiedStore({ ...backup, tasks }, node("m"), "new").store.tasks, [done]);
});

test("adoptingStore: a task that publishes a port on other addresses than the backup is stopped", (t) => {
  const restricted = publishing({ "skein.publish": "127.0.0.1" }, { publishedPort: 80 });
  const services = backup.services.map((each) => ({
    ...each,
    spec: { ...each.spec, ...restricted },
  }));
  const endpoint = makeEndpoint({ spec: restricted.endpoint });
  const tasks = [
    running("open", 2, 20, { endpoint }),
    running("closed", 3, 21, { endpoint, serviceAnnotations: restricted.annotations }),
  ];

  const { rejected } = adoptingStore(
    { ...backup, services },
    node("m"),
    new Map([["w", { tasks }]]),
  );

  t.deepEqual(
    rejected.map((each) => each.task.id),
    ["open"],
  );
});

test("adoptingStore: ends a hold from the time of the backup", (t) => {
  const { spec: before } = node("w");
  const nodes = [{ ...node("w"), spec: heldSpec(before) }];
  const { store } = adoptingStore({ ...backup, nodes }, node("m"), new Map());
  t.deepEqual(store.nodes[0]?.spec, before);
});

for (const [owner, host, expected] of [
  ["no object", 30, { w: "10.0.0.30/24", lost: "10.0.0.4/24", tasks: "a,b,c", virtualIps: 1 }],
  ["a task", 12, { w: "10.0.0.12/24", lost: "10.0.0.4/24", tasks: "a,c", virtualIps: 1 }],
  ["another node", 4, { w: "10.0.0.4/24", lost: "", tasks: "a,b,c", virtualIps: 1 }],
  ["a service", 2, { w: "10.0.0.2/24", lost: "10.0.0.4/24", tasks: "a,b,c", virtualIps: 0 }],
] as const) {
  test(`adoptingStore: a worker keeps a gateway that ${owner} has in the backup`, (t) => {
    const ipam = makeIPAMOptions({ configs: [makeIPAMConfig({ subnet: "10.0.0.0/24" })] });
    const nodes = ["w", "lost"].map((id, at) => ({
      ...node(id),
      attachments: running("", 0, 3 + at).networks,
    }));
    const bridges = [{ networkId: "net", gateways: ["fd00::1", `10.0.0.${host}`] }];

    const { store } = adoptingStore(
      { ...backup, nodes, networks: [{ ...network, ipam }] },
      node("m"),
      new Map([["w", { tasks: [kept], bridges }]]),
    );

    const [w, lost] = store.nodes.map((each) =>
      each.attachments.flatMap(({ addresses }) => addresses).join(),
    );
    const tasks = store.tasks.map(({ id }) => id).join();
    t.deepEqual(
      { w, lost, tasks, virtualIps: store.services[0]?.endpoint?.virtualIps.length },
      expected,
    );
  });
}

test("adoptingStore: ends a withdrawal from the time of the backup", (t) => {
  const nodes = [node("w", { labels: { "skein.entry.withdrawn": "true" } })];
  const { store } = adoptingStore({ ...backup, nodes }, node("m"), new Map());
  t.deepEqual(store.nodes[0]?.spec.annotations.labels, {});
});
