import test from "ava";
import { OperationalError } from "../../src/base/errors.ts";
import { Prng } from "../../src/base/prng.ts";
import { contextName } from "../../src/cli/client/connect.ts";
import { currentContext } from "../../src/cli/client/context.ts";
import {
  makeContainerSpec,
  makeNodeDescription,
  makeTask,
  makeTaskSpec,
} from "../../src/model/generated/types.ts";
import { isLogRestorable } from "../../src/node/membership/epochs.ts";
import { MembershipChanges } from "../../src/raft/membership-changes.ts";
import { FormerManagers } from "../../src/raft/peers/former-managers.ts";
import { KnownManagers } from "../../src/worker/agent/known-managers.ts";
import { expandTask } from "../../src/worker/task/expand-task.ts";
import { SILENT_LOG } from "../manager/support/test-store.ts";
import { callMethod, construct, released } from "./released.ts";
import { ALL, createScheduler, NOW, replicas } from "../scheduler/support.ts";
import { ApiScene } from "../api/support/api-scene.ts";
import { syncNetwork } from "../../src/worker/network/sync/network-sync.ts";
import { Repairs } from "../../src/worker/network/sync/repairs.ts";

const { signal } = new AbortController();

test("compat: an environment without exists has no Docker context", async (t) => {
  const cli = { env: { HOME: "/h" }, readTextFile: async () => '{"currentContext":"prod"}' };
  t.is(await released(contextName)({}, cli), "default");
  t.is(await released(currentContext)(cli), "default");
});

test("compat: FormerManagers needs no arguments", (t) => {
  const former = construct(FormerManagers);
  former.learn(["10.0.0.1:2377"]);
  t.deepEqual(former.addresses, ["10.0.0.1:2377"]);
});

test("compat: MembershipChanges without a clock removes a member without confirmation", async (t) => {
  const members = [1n, 2n, 3n].map((raftId) => ({ raftId, reachable: true, learner: false }));
  const proposed: unknown[] = [];
  const changes = construct(MembershipChanges, {
    proposals: { change: async (change: unknown) => proposed.push(change) },
    status: () => ({ commitIndex: 7, members }),
    checkLeader: () => undefined,
    wake: () => undefined,
  });
  await changes.removeMember(3n, signal);
  t.deepEqual(proposed, [{ kind: "remove", raftId: 3n }]);
});

test("compat: KnownManagers observes well and badly", (t) => {
  const orders = (good: string, bad: string): unknown => {
    const managers = new KnownManagers(["a", "b", "c"]);
    callMethod(managers, "observe", "a", bad);
    callMethod(managers, "observe", "b", good);
    const prng = new Prng(1);
    return Array.from({ length: 20 }, () => managers.order(prng, undefined));
  };
  t.deepEqual(orders("well", "badly"), orders("success", "failure"));
  t.notDeepEqual(orders("well", "badly"), orders("failure", "success"));
});

test("compat: expandTask needs no budget", (t) => {
  const container = makeContainerSpec({ env: ["A={{.Node.Hostname}}"] });
  const task = makeTask({ spec: makeTaskSpec({ container }) });
  const result = released(expandTask)(task, makeNodeDescription({ hostname: "h1" }));
  t.deepEqual(result.ok && result.value.spec.container?.env, ["A=h1"]);
});

test("compat: a caller's own directory is opened with the option begun", async (t) => {
  let begun: unknown;
  const openRaft = async (options: { readonly begun: unknown }): Promise<never> => {
    begun = options.begun;
    throw new OperationalError("dataLoss", "no log");
  };
  await released(isLogRestorable)({ directory: { openRaft }, log: SILENT_LOG });
  t.is(begun, true);
});

test("compat: Prng.between and Prng.chance draw the released sequence", (t) => {
  const [prng, twin] = [new Prng(1), new Prng(1)];
  t.is(callMethod(prng, "between", 10, 19), 10 + twin.below(10));
  t.is(callMethod(prng, "chance", 0.5), twin.unit() < 0.5);
});

test("compat: Scheduler.schedule returns misfits", (t) => {
  const scheduler = createScheduler([], replicas(1));
  t.like(callMethod(scheduler, "schedule", NOW, ALL), {
    placements: [],
    misfits: [{ explanation: "no suitable node" }],
  });
});

test("compat: a node without the later methods serves requests, and rejoin returns 501", async (t) => {
  const later = ["ready", "rejoin", "watchTasks", "assignedTasks", "attachments", "networkMembers"];
  await using scene = await ApiScene.open(undefined, undefined, (node) => {
    for (const name of later) Reflect.set(node, name, undefined);
  });
  t.is((await scene.request({ method: "GET", path: "/info" })).status, 200);
  t.is((await scene.request({ method: "POST", path: "/swarm/rejoin?addr=m1:2377" })).status, 501);
});

test("compat: a kernel without the later operations brings a network up", async (t) => {
  const calls: string[] = [];
  const record = (name: string) => async (): Promise<[]> => {
    calls.push(name);
    return [];
  };
  const kernel = Object.fromEntries(
    ["putTunnel", "configureBridge", "entries", "changeEntries"].map((name) => [
      name,
      record(name),
    ]),
  );
  const engine = { create: record("create") };
  const plan = {
    id: "n1",
    name: "n",
    bridge: "br",
    tunnel: "vx",
    vxlanId: 1,
    subnets: ["fd00::/64"],
    gateways: ["fd00::1"],
  };
  const host = { held: [], links: [], underlayMtu: 1500 };
  await released(syncNetwork)(
    { kernel, engine, nodeId: "w1", repairs: construct(Repairs) },
    plan,
    [],
    host,
    false,
    signal,
  );
  t.true(calls.includes("putTunnel"));
});
