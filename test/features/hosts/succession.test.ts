import test from "ava";
import type { Node } from "../../../src/cli/engine-api/node.ts";
import {
  afterLeaving,
  isFailingOver,
  standbyRefusal,
  unnamedNodes,
  withPredecessors,
} from "../../../src/features/backups/core/recovery.ts";
import {
  addPlanLines,
  planAdd,
  type ProbedHost,
} from "../../../src/features/hosts/core/add-plan.ts";
import {
  demotedSpec,
  findLostNode,
  joinOptionsOf,
  successorSpec,
} from "../../../src/features/hosts/core/succession.ts";
import { makeStandbyStatus, makeVolumeSummary } from "../../../src/model/generated/types.ts";
import { META, PACKAGES, facts, node } from "./support.ts";

const LABELS = { db: "true", "skein.ssh": "root@old", "skein.path.uploads": "/srv/uploads" };
const LOST: Node = { ...node("c", "lost", { Labels: LABELS }), ID: "old" };
const OTHERS = [node("a", "leader"), node("b", "follower")];

function lostWorker(name: string, Labels = {}, State = "down"): Node {
  return { ...node(name, "worker", { Labels }), ID: `old-${name}`, Status: { State } };
}

function host(name: string, NodeID?: string): ProbedHost {
  const swarm = NodeID === undefined ? undefined : { NodeID, LocalNodeState: "active" };
  return { login: name, facts: facts(name, { swarm, hasState: !!swarm }), isEntry: !!swarm };
}

function plan(hosts: readonly ProbedHost[], nodes: readonly Node[]): string {
  const cluster = nodes.length > 0 ? { ...META, ID: "c", Spec: {} } : undefined;
  const result = planAdd({ hosts, cluster, nodes, networks: [], packages: PACKAGES });
  return (result.ok ? addPlanLines(result.value) : result.error).join("\n");
}

test("findLostNode: takes the node that is down, also beside its successor", (t) => {
  const find = (reference: string, ...more: readonly Node[]): string => {
    const found = findLostNode([...OTHERS, LOST, node("c", "worker"), ...more], reference);
    return found.ok ? found.value.ID : found.error;
  };

  t.deepEqual([find("c"), find("old"), find("ol")], ["old", "old", "old"]);
  t.regex(find("b"), /^b is not down/);
  t.regex(find(""), /^No such node/);
  t.regex(find("c", lostWorker("c")), /use old or old-c$/);
  t.regex(find("d", lostWorker("d", {}, "unknown")), /^d is not down/);
});

for (const [fault, refusal] of [
  ["disk failure: Input/output error", /^d is connected, not lost.*Repair the disk, then reboot/],
  ["disk failure: full", /^d is connected, not lost.*Free space on d.*switch it off first$/],
  [
    "Docker Engine does not answer",
    /^d is connected, not lost.*"skein doctor".*\nOnly skeind 0.5.0/,
  ],
  ["the host is shutting down or rebooting", /^d is rebooting, not lost/],
] as const) {
  test(`findLostNode: a node that reports "${fault}" is lost only once it is silent`, (t) => {
    const Description = { Hostname: "d", Engine: { Labels: { "io.skein.engine.missing": fault } } };
    const find = (Message: string): string => {
      const found = findLostNode(
        [{ ...lostWorker("d"), Description, Status: { State: "down", Message } }],
        "d",
      );
      return found.ok ? found.value.ID : found.error;
    };

    t.regex(find(fault), refusal);
    t.is(find("heartbeat failure"), "old-d");
  });
}

test("findLostNode: a held node is refused, with the command that ends the hold", (t) => {
  const Spec = { Availability: "pause", Labels: { "skein.hold": "active" } };
  const found = findLostNode([{ ...lostWorker("d"), Spec }], "d");

  t.regex(found.ok ? "" : found.error, /^d is held.*--availability active old-d"$/);
});

test("joinOptionsOf: keeps a drain, also after the demotion, and confines a worker that joined by hand", (t) => {
  const drained = { ...LOST.Spec, Availability: "drain" };

  for (const Spec of [drained, demotedSpec(drained, 3)!])
    t.deepEqual(joinOptionsOf({ ...LOST, Spec }), { worker: false, availability: "drain" });
  t.true(joinOptionsOf(lostWorker("d")).worker);
  t.false(joinOptionsOf(lostWorker("d", { "skein.may-manage": "true" })).worker);
});

test("planAdd: a demoted node whose seat was filled since adds no fourth manager", (t) => {
  const replaces = { ...LOST, Spec: demotedSpec(LOST.Spec, 3)! };

  t.notRegex(
    plan([{ ...host("c"), replaces }], [...OTHERS, node("d", "follower"), replaces]),
    /Promote/,
  );
});

test("isFailingOver: only a current, automatic standby on a node that is up is waited for", (t) => {
  const waits = (fields: object): boolean => {
    const standby = makeStandbyStatus({ mode: "auto", state: "current", nodeId: "b", ...fields });
    return isFailingOver(makeVolumeSummary({ standby }), [...OTHERS, LOST]);
  };

  t.true(waits({}));
  for (const fields of [
    { mode: "manual" },
    { state: "behind" },
    { problem: "x" },
    { nodeId: "old" },
  ])
    t.false(waits(fields));
});

test("successorSpec: inherits the user's labels and --worker, but no login or directory", (t) => {
  const confined = lostWorker("c", { "skein.may-manage": "false", zone: "old" });
  const entryOf = (value: string): unknown =>
    successorSpec({}, lostWorker("c", { "skein.entry": value })).Labels?.["skein.entry"];

  t.deepEqual(successorSpec({ Role: "worker" }, LOST).Labels, { db: "true" });
  t.deepEqual([entryOf("off"), entryOf("203.0.113.1")], ["off", undefined]);
  t.deepEqual(successorSpec({ Role: "worker", Labels: { zone: "new" } }, confined).Labels, {
    zone: "new",
    "skein.may-manage": "false",
  });
});

test("planAdd: a manager's successor is promoted, also after its demotion and among five", (t) => {
  const demoted = { ...LOST, Spec: demotedSpec(LOST.Spec, 3)! };
  const five = [...OTHERS, node("d", "follower"), node("e", "follower")];
  const expected = /place of the lost c and its labels db=true\nPromote to manager: c$/;

  for (const [replaces, nodes] of [
    [LOST, OTHERS],
    [demoted, OTHERS],
    [LOST, five],
    [{ ...LOST, Spec: demotedSpec(LOST.Spec, 5)! }, five],
  ] as const)
    t.regex(plan([{ ...host("c"), replaces }], [...nodes, replaces]), expected);
});

test("withPredecessors: hosts take the places of their namesakes, but not in a cluster that is complete", (t) => {
  const nodes = [
    node("a", "leader"),
    lostWorker("a"),
    lostWorker("b", {}, "unknown"),
    lostWorker("c"),
  ];
  const hosts = [host("a", "a"), host("b"), host("c"), host("new")];
  const replaced = (isRestoring: boolean): readonly unknown[] =>
    withPredecessors(hosts, nodes, isRestoring).map(({ replaces }) => replaces?.ID);

  t.deepEqual(replaced(true), ["old-a", "old-b", "old-c", undefined]);
  t.deepEqual(replaced(false), ["old-a", undefined, undefined, undefined]);
  t.regex(plan(withPredecessors(hosts, nodes, true), nodes), /Promote to manager: b, c$/);
});

test("planAdd: the successor of a node that was added with --worker is not promoted", (t) => {
  const nodes = [node("a", "leader"), lostWorker("b", { "skein.may-manage": "false" })];
  const hosts = [host("a", "a"), host("b"), host("c"), host("d")];

  t.regex(plan(withPredecessors(hosts, nodes, true), nodes), /Promote to manager: c, d$/);
});

test("afterLeaving: frees only the hosts of the empty cluster", (t) => {
  const hosts = [host("a", "a"), host("x", "foreign")];

  t.regex(plan(afterLeaving(hosts, OTHERS), []), /^x: it belongs to another cluster[^\n]*$/);
  t.deepEqual(unnamedNodes(hosts, [...OTHERS, LOST]), ["b"]);
});

test("standbyRefusal: a complete standby copy is not replaced by a backup", (t) => {
  const refusalWith = (copiedMs: number): string | undefined =>
    standbyRefusal([
      makeVolumeSummary({ name: "plain" }),
      makeVolumeSummary({ name: "db", standby: makeStandbyStatus({ hostname: "b", copiedMs }) }),
    ]);

  t.regex(refusalWith(1) ?? "", /^b has a standby of db.*skein volume failover db/);
  t.is(refusalWith(0), undefined);
});
