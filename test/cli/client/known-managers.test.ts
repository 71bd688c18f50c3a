import test from "ava";
import { chooseManager, type Attempt } from "../../../src/cli/client/remote/choose-manager.ts";
import { headStartMs, loginOrder } from "../../../src/cli/client/remote/failover-rules.ts";
import { withView } from "../../../src/cli/client/remote/known-managers.ts";
import type { Node } from "../../../src/cli/engine-api/node.ts";
import { refusalOf } from "../../../src/model/access/rules/permissions.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { node } from "../cluster.ts";

const HOST = "ssh://anna@a:2222/run/view.sock";

function manager(id: string, login?: string, Addr = "192.0.2.9:2377"): Node {
  const Labels = login === undefined ? {} : { "skein.ssh": login };
  return node(id, { Spec: { Role: "manager", Labels }, ManagerStatus: { Addr } });
}

function hostsOf(...nodes: readonly Node[]): readonly string[] {
  const { Managers } = withView(undefined, HOST, HOST, { clusterId: "c", nodeId: "a", nodes });
  return Managers.map(({ Host }) => Host);
}

test("withView: uses the recorded login or the Raft address, with the context's socket", (t) => {
  t.deepEqual(
    hostsOf(
      manager("b", "ops@b"),
      manager("a", "root@a"),
      manager("c", undefined, "[fd00::1]:2377"),
    ),
    [HOST, "ssh://ops@b/run/view.sock", "ssh://anna@[fd00::1]/run/view.sock"],
  );
});

test("withView: ignores workers, and the address that a node reports before it is a manager", (t) => {
  const Status = { State: "ready", Addr: "192.0.2.7" };
  const worker = node("w", { Spec: { Role: "worker", Labels: { "skein.ssh": "root@w" } } });

  t.deepEqual(hostsOf(worker, node("p", { Spec: { Role: "manager" }, Status })), []);
});

test("withView: ignores a login that looks like an option, a path or shell syntax", (t) => {
  for (const login of ["-oProxyCommand=x", "-v@b", "a@-b", "b/x.sock", "b c", "$(x)@b", "b\n", ""])
    t.deepEqual(hostsOf(manager("b", login)), [], login);
});

test("logins: only an admin can change the labels of a node", (t) => {
  const attempt = { method: "POST", path: "/nodes/a/update", access: "update node" };

  for (const role of ["viewer", "deployer"] as const)
    t.truthy(refusalOf(role, { ...attempt, isUpgrade: false }));
});

const KNOWN = {
  Host: "a",
  Cluster: "c",
  Managers: ["a", "b", "c"].map((Host) => ({ ID: Host, Host })),
  Substitute: { Host: "c", SinceMs: 0 },
};

test("loginOrder: the last substitute follows the context's host, and a lost host is last", (t) => {
  t.deepEqual(loginOrder(KNOWN, "a", undefined), ["a", "c", "b"]);
  t.deepEqual(loginOrder(KNOWN, "a", "a"), ["c", "b", "a"]);
});

test("headStartMs: is short only for a while after a failure", (t) => {
  t.true(headStartMs(KNOWN, 1000) < headStartMs(KNOWN, 3_600_000));
});

const STATES = {
  silent: { identity: undefined, view: undefined, isFinished: false },
  failed: { identity: undefined, view: undefined, isFinished: true },
  leaderless: { identity: {}, view: undefined, isFinished: false },
  healthy: { identity: {}, view: {}, isFinished: true },
} satisfies Record<string, Attempt>;

for (const [states, chosen, started] of [
  [["healthy", "healthy"], 0, 1],
  [["silent", "failed", "healthy", "healthy"], 2, 3],
  [["leaderless", "healthy"], 1, 2],
  [["leaderless", "silent", "leaderless"], 0, 3],
  [["silent", "leaderless"], 1, 2],
  [["failed", "silent"], undefined, 2],
] as const) {
  test(`chooseManager: of ${states.join(", ")}, returns ${chosen ?? "none"}`, async (t) => {
    let [count, nowMs] = [0, 0];
    const after = (ms: number, wake: () => void): (() => void) => {
      nowMs += ms;
      return realClock.after(0, wake);
    };
    const result = await chooseManager({
      clock: { ...realClock, after, monotonicMs: () => nowMs },
      signal: new AbortController().signal,
      hosts: states,
      headStartMs: 1,
      start: () => ({ ...STATES[states[count]!], index: count++ }),
    });

    t.deepEqual([result?.index, count], [chosen, started]);
  });
}

test("loginOrder: a witness follows the other managers, even if it was the last substitute", (t) => {
  const Labels = { "skein.ssh": "b", "skein.witness": "true" };
  const nodes = [manager("a"), node("b", { Spec: { Role: "manager", Labels } }), manager("c", "c")];
  const known = withView(undefined, "ssh://a", "ssh://a", { clusterId: "c", nodeId: "a", nodes });
  const Substitute = { Host: "ssh://b", SinceMs: 0 };

  t.is(
    loginOrder({ ...known, Substitute }, "ssh://a", undefined).join(),
    "ssh://a,ssh://c,ssh://b",
  );
});
