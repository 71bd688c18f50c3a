import test from "ava";
import { keepBook } from "../../compat/manager/control/kept-book.ts";
import { reaping } from "../../compat/manager/control/reaping.ts";
import { runReconciler } from "../../compat/manager/control/reconciler.ts";
import { replication } from "../../compat/manager/control/replication.ts";
import { createTask } from "../../compat/manager/control/task-writes.ts";
import { decideDrain } from "../../compat/manager/orchestrator/drain.ts";
import {
  makeNetwork,
  makeNetworkAttachment,
  makeNodeStatus,
  makeStoreSnapshot,
  makeTask,
  NodeSpec_Availability,
  TaskState,
  UpdateConfig_UpdateOrder,
  makeUpdateConfig,
} from "../../src/model/generated/types.ts";
import { nextDrainStep } from "../../src/manager/orchestrator/moves/drain.ts";
import { task } from "../manager/orchestrator/tasks.ts";
import { TestCluster, webService, withReplicas } from "../manager/support/cluster.ts";
import { node } from "../support/build.ts";
import { callMethod, released } from "./released.ts";
import { NetworkUsage } from "../../src/manager/assignment/network-usage.ts";
import { StoreState } from "../../src/manager/store/store-state.ts";
import { Watcher } from "../../src/manager/overlays/watcher.ts";
import { createOverlays } from "../../src/manager/overlays/overlays.ts";
import { waitingTask } from "../../src/manager/allocator/allocate.ts";
import { timestampOf } from "../../src/model/time.ts";
import { encodeReason } from "../../src/model/status/reasons.ts";

test.serial("compat: leader loops and createTask accept the released interfaces", async (t) => {
  const cluster = new TestCluster(1, []);
  await cluster.depose();
  await cluster.createService(webService(2));
  const { store, sim } = cluster;
  const { clock, entropy, log } = cluster.process;
  const { book, letGo } = keepBook(store);
  const deps = { store, clock, entropy, log, book };
  const controller = new AbortController();

  const loop = runReconciler(replication(deps), deps, controller.signal);
  await sim.advance(100);
  t.is(cluster.tasks("web").length, 2);
  await cluster.updateService("web", withReplicas(3));
  await sim.advance(100);
  t.is(cluster.tasks("web").length, 3);
  controller.abort();
  await sim.finish(loop);

  const target = { slot: 4, nodeId: "" };
  const { status } = await sim.finish(
    store.update((tx) => createTask(tx, deps, cluster.service("web"), target, TaskState.RUNNING)),
  );
  t.is(status?.state, TaskState.PENDING);
  t.is(reaping().gatherMs, 250);
  letGo();
});

test("compat: decideDrain returns the released step name", (t) => {
  const update = makeUpdateConfig({ order: UpdateConfig_UpdateOrder.START_FIRST });
  const step = decideDrain({
    service: webService(1, { spec: { update } }),
    task: task("a"),
    slotTasks: [task("a")],
    node: node("n1", { availability: NodeSpec_Availability.DRAIN }),
    nowMs: 0,
  });
  t.deepEqual(step, { kind: "relieve" });
});

test("compat: nextDrainStep measures the drain limit against a view's nowMs", (t) => {
  const update = makeUpdateConfig({ order: UpdateConfig_UpdateOrder.START_FIRST });
  const old = task("a", { createdS: 1 });
  const view = {
    service: webService(1, { spec: { update } }),
    task: old,
    slotTasks: [old, task("b", { createdS: 2, state: TaskState.PENDING })],
    node: node("n1", { availability: NodeSpec_Availability.DRAIN }),
  };
  t.like(released(nextDrainStep)({ ...view, nowMs: 3000 }), { kind: "wait" });
  t.like(released(nextDrainStep)({ ...view, nowMs: 1e9 }), { kind: "stop" });
});

test.serial("compat: a Watcher takes its changes without the leader's descriptions", (t) => {
  const network = makeNetwork({ id: "net" });
  const attached = (id: string) => ({
    ...node(id),
    status: makeNodeStatus({ addr: "192.0.2.1" }),
    attachments: [makeNetworkAttachment({ network, addresses: ["10.0.0.2/24"] })],
  });
  const state = new StoreState();
  state.restore(
    makeStoreSnapshot({ networks: [network], nodes: [attached("n1"), attached("n2")] }),
  );

  const change = callMethod(new Watcher("n1"), "take", state.view, new NetworkUsage(state.view), 1);

  t.like(change, { complete: true, peers: [{ nodeId: "n2" }] });
});

test.serial("compat: overlays still offer stops.isHeld, and waitingTask needs no reason", (t) => {
  const { store, process } = new TestCluster(1, []);
  t.false(callMethod(createOverlays({ store, clock: process.clock }).stops, "isHeld", "t1"));

  const { status } = released(waitingTask)(makeTask(), "no address", timestampOf(0));
  t.deepEqual(status.unknownFields, encodeReason("network", "no address"));
});
