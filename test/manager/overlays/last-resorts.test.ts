import test from "ava";
import {
  describeEndpoint,
  describePeer,
} from "../../../src/manager/assignment/describe-networks.ts";
import { NetworkUsage } from "../../../src/manager/assignment/network-usage.ts";
import {
  LastResorts,
  withCondition,
  withLastResort,
} from "../../../src/manager/overlays/last-resorts.ts";
import {
  putLease,
  removeLease,
} from "../../../src/manager/replicated-store/records/lease-records.ts";
import type { ReadTx, WriteTx } from "../../../src/manager/store/store.ts";
import { VOLUME_HOMES } from "../../../src/manager/volumes/volume-records.ts";
import * as model from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { withEngineLabel } from "../../../src/model/node/engine-labels.ts";
import { withFinding } from "../../../src/model/node/findings.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { NOT_HEALTHY_YET } from "../../../src/model/status/stored-texts.ts";
import { ANSWERS, readinessText } from "../../../src/model/task/readiness.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { LocalStore } from "../../support/local-store.ts";

const { READY, DOWN, UNKNOWN } = model.NodeStatus_State;
const { STARTING, RUNNING, SHUTDOWN } = model.TaskState;
const attachments = [
  model.makeNetworkAttachment({
    network: model.makeNetwork({ id: "net" }),
    addresses: ["10.0.1.5/24"],
  }),
];
const LEASE = model.makeTaskLease({ taskId: "task", nodeId: "node", serviceName: "db" });
const AT_MOST_ONE = { [LABELS.atMostOne.key]: "true" };
const NO_ENGINE = "no engine";

function setState(tx: WriteTx, state: model.NodeStatus_State, message = ""): void {
  const node = withEngineLabel(tx.nodes.get("node")!, LABELS.engineMissing, NO_ENGINE);
  tx.update("node", { ...node, status: { ...node.status, state, message } });
}

function setStarting(tx: WriteTx, err: string): void {
  const probes = [{ name: "shop.internal", port: 80, needs: ANSWERS.works }];
  const labels = { [LABELS.readiness.key]: readinessText({ probes })! };
  const container = model.makeContainerStatus({ pid: 7 });
  tx.update("task", {
    ...tx.tasks.get("task")!,
    annotations: model.makeAnnotations({ labels }),
    status: model.makeTaskStatus({ state: STARTING, container, err }),
  });
}

const STEPS = {
  unchecked: (tx) => setStarting(tx, NOT_HEALTHY_YET),
  unready: (tx) => setStarting(tx, "waiting for it to listen on port 80"),
  addReplica: (tx) => {
    const status = model.makeTaskStatus({ state: RUNNING });
    const networks = attachments.map((each) => ({ ...each, addresses: ["10.0.1.6/24"] }));
    tx.create("task", { ...tx.tasks.get("task")!, id: "replica", networks, status });
  },
  removeReplica: (tx) => tx.remove("task", "replica"),
  ready: (tx) => setState(tx, READY),
  election: (tx) => setState(tx, UNKNOWN),
  silent: (tx) => setState(tx, DOWN),
  faulty: (tx) => setState(tx, DOWN, NO_ENGINE),
  unfit: (tx) => {
    const symptoms = [{ kind: "engineHangs", subject: "", detail: "" }] as const;
    tx.update(
      "node",
      withFinding(tx.nodes.get("node")!, { verdict: "unfit", sinceMs: 0, symptoms }),
    );
  },
  stop: (tx) => tx.update("task", { ...tx.tasks.get("task")!, desiredState: SHUTDOWN }),
  supersede: (tx) =>
    VOLUME_HOMES.put(
      tx,
      "data",
      model.makeVolumeHome({ name: "data", nodeId: "other", supersededNodeIds: ["node"] }),
    ),
  expire: (tx) => removeLease(tx, LEASE),
  onlyReport: (tx) => {
    const annotations = model.makeAnnotations({
      name: "default",
      labels: { [LABELS.sickHosts.key]: "report" },
    });
    tx.create(
      "cluster",
      model.makeCluster({ id: "c", spec: model.makeClusterSpec({ annotations }) }),
    );
  },
} satisfies Record<string, (tx: WriteTx) => unknown>;

function createObjects(tx: WriteTx, labels: Record<string, string>): void {
  const status = model.makeNodeStatus({ state: READY, addr: "192.0.2.2" });
  const description = model.makeNodeDescription({ engine: model.makeEngineDescription() });
  const mounts = [model.makeMount({ type: model.Mount_Type.VOLUME, source: "data", target: "/d" })];
  tx.create("node", model.makeNode({ id: "node", status, description, attachments }));
  tx.create(
    "task",
    model.makeTask({
      id: "task",
      serviceId: "service",
      nodeId: "node",
      desiredState: RUNNING,
      networks: attachments,
      spec: model.makeTaskSpec({ container: model.makeContainerSpec({ mounts }) }),
      serviceAnnotations: model.makeAnnotations({ labels }),
      status: model.makeTaskStatus({ state: RUNNING }),
    }),
  );
  putLease(tx, LEASE);
}

/** Returns the flags of a task's endpoint and of its node, as other nodes know them after each step. */
async function flagsAfter(steps: readonly (keyof typeof STEPS)[], labels = {}): Promise<string[]> {
  const store = new LocalStore(new Simulation(1).process("m1"));
  await store.write((tx) => createObjects(tx, labels));
  const [usage, lastResorts] = store.view(
    (tx) => [new NetworkUsage(tx), new LastResorts(tx)] as const,
  );
  const sent = {};
  const send = (tx: ReadTx, kind: string): unknown =>
    Object.assign(
      sent,
      kind === "peer"
        ? withCondition(tx, describePeer(tx, "net", "node"))
        : withLastResort(tx, describeEndpoint(tx, "net", "task")),
    );
  store.view((tx) => send(tx, "endpoint"));
  store.onCommit(({ changes }) =>
    store.view((tx) => {
      const keys = changes.flatMap((change) => usage.applyChange(change, tx));
      for (const { kind, id } of [...keys, ...lastResorts.applyChanges(changes, tx)])
        if (id !== "replica") send(tx, kind);
    }),
  );
  const flags = [];
  for (const step of steps) {
    await store.write(STEPS[step]);
    flags.push(
      Object.entries(sent)
        .flatMap(([key, value]) => (value === true ? key : []))
        .join(" "),
    );
  }
  return flags;
}

test.serial(
  "last resorts: a healthy task that is not ready is one while no other serves",
  async (t) => {
    const labels = { [STACK_LABEL]: "shop", [LABELS.composeService.key]: "web" };

    t.deepEqual(
      await flagsAfter(["unchecked", "unready", "addReplica", "removeReplica", "stop"], labels),
      ["starting", "starting isLastResort", "starting", "starting isLastResort", ""],
    );
  },
);

test.serial("last resorts: a task on a down node is one until it must stop", async (t) => {
  t.deepEqual(await flagsAfter(["silent", "ready", "faulty", "stop"]), [
    "isLastResort isDown",
    "serving",
    "isLastResort isDown",
    "givenUp isDown",
  ]);
});

test.serial(
  "last resorts: a task on superseded data gets no traffic, and its clients are reset",
  async (t) => {
    t.deepEqual(await flagsAfter(["silent", "supersede"]), ["isLastResort isDown", "isDown"]);
    t.deepEqual(await flagsAfter(["unfit", "supersede", "stop"]), [
      "serving isLastResort",
      "",
      "givenUp",
    ]);
  },
);

test.serial("last resorts: a leased task is one only while its node can renew", async (t) => {
  t.deepEqual(await flagsAfter(["faulty", "silent", "faulty", "expire"], AT_MOST_ONE), [
    "isLastResort isDown",
    "isDown",
    "isLastResort isDown",
    "isDown",
  ]);
});

test.serial(
  "last resorts: a stopping task keeps its connections until its lease ends",
  async (t) => {
    t.deepEqual(await flagsAfter(["unfit", "election", "stop", "expire"], AT_MOST_ONE), [
      "serving isLastResort",
      "serving isLastResort",
      "",
      "givenUp",
    ]);
  },
);

test.serial(
  "last resorts: a cluster that only reports has its nodes trust all peers",
  async (t) => {
    t.deepEqual(await flagsAfter(["onlyReport"]), ["serving isTrusted"]);
  },
);
