import test from "ava";
import type { Service, ServiceSpec } from "../../../src/cli/engine-api/service.ts";
import type { Task } from "../../../src/cli/engine-api/task.ts";
import { parseFacts } from "../../../src/features/hosts/core/host-facts.ts";
import { pathProblems } from "../../../src/features/hosts/core/nodes.ts";
import { packageToUpgrade } from "../../../src/features/hosts/core/packages.ts";
import {
  bootRefusal,
  hasRebooted,
  holdRefusal,
  planReboot,
  rebootReport,
  servicesEmptied,
  servicesToKeep,
  withHold,
  withoutHold,
  withoutRebootLabel,
  jobsOn,
} from "../../../src/features/hosts/core/reboot.ts";
import {
  expectedCounts,
  isHostOf,
  losesQuorum,
  quorumWarning,
  rollingOrder,
  servicesWait,
} from "../../../src/features/hosts/core/rolling.ts";
import { META, NEW, OLD, PACKAGES, facts, node } from "./support.ts";
import { makeTaskChange } from "../../../src/model/generated/types.ts";

const WEEK_MS = 7 * 86_400_000;
const NODES = [node("w", "worker"), node("a", "leader"), node("b", "follower"), node("c", "lost")];

function service(Name: string, Replicas: number, spec: Partial<ServiceSpec> = {}): Service {
  return {
    ...META,
    ID: Name,
    Spec: { Name, TaskTemplate: {}, Mode: { Replicated: { Replicas } }, ...spec },
  };
}

function task(ServiceID: string, Slot: number, NodeID = "a", State = "running"): Task {
  return {
    ...META,
    ID: "",
    Spec: {},
    ServiceID,
    Slot,
    NodeID,
    DesiredState: "running",
    Status: { State },
  };
}

test("rollingOrder: unfinished nodes, followers, the leader, then workers", (t) => {
  t.is(
    rollingOrder(NODES)
      .map(({ ID }) => ID)
      .join(""),
    "cbaw",
  );
});

test("losesQuorum: true for a manager whose vote the majority needs", (t) => {
  t.deepEqual(
    NODES.map(({ ID }) => losesQuorum(NODES, ID)),
    [false, true, true, false],
  );
  t.true(losesQuorum(NODES.slice(0, 2), "a"));
  t.true(losesQuorum(NODES.slice(0, 3), "b"));
  t.false(losesQuorum(NODES.with(3, node("c", "follower")), "a"));
});

test("isHostOf: a host name counts only while the daemon cannot report its ID", (t) => {
  const matches = (name: string, swarm: object) =>
    isHostOf(facts(name, { swarm, hasState: true }), NODES[1]!);

  t.true(matches("x", { NodeID: "a" }));
  t.false(matches("a", { NodeID: "x" }));
  t.true(matches("a", { LocalNodeState: "locked" }));
  t.false(matches("x", { LocalNodeState: "locked" }));
});

test("packageToUpgrade: a host is done once its daemon runs the package's commit", (t) => {
  const next = (packageVersion: string, commit: string): string => {
    const found = packageToUpgrade(
      facts("a", { packageVersion, commit, isPackageComplete: true }),
      PACKAGES,
    );
    return found.ok ? (found.value?.version ?? "done") : found.error;
  };

  t.is(next(OLD, "ffffffff"), NEW);
  t.is(next(NEW, "ffffffff"), NEW);
  t.is(next(NEW, "0123abcd-dirty"), "done");
  t.is(next("", "0123abcd-dirty"), "done");
  t.regex(next("", "ffffffff"), /by hand/);
  t.regex(next("1.0.0+20270101000000.a", "a"), /is older/);
});

test("servicesWait: awaits held tasks, but not broken or scaled-down services", (t) => {
  const held = { ...task("db", 1, "a", "pending"), Labels: { "skein.held": "x" } };
  const tasks = [held, task("broken", 1, "", "pending"), task("web", 1), task("web", 2)];
  const services = [service("db", 1), service("broken", 1), service("web", 1)];
  const expected = expectedCounts({ nodes: [], services, tasks });

  t.is(servicesWait({ nodes: [], services, tasks }, expected), "db runs 0 of 1 tasks");
  t.is(
    servicesWait({ nodes: [], services, tasks: [task("db", 1), task("web", 1)] }, expected),
    undefined,
  );
});

type RebootOptions = Partial<Parameters<typeof planReboot>[0]>;

/** Plans the reboot of a host that runs db, web and a replica of spread. */
function rebootPlan(more: RebootOptions): ReturnType<typeof planReboot> {
  const services = [service("db", 1), service("web", 2), service("spread", 2)];
  const own = services.map(({ ID }) => ({ ...task(ID, 1), ID: `${ID}1` }));
  const tasks = [...own, task("spread", 2, "b")];
  return planReboot({
    node: NODES[1]!,
    facts: facts("a", { bootId: "boot1" }),
    ownBootId: "",
    workload: { nodes: NODES, services, tasks },
    changes: [
      makeTaskChange({ name: "db.1", from: "a" }),
      makeTaskChange({ name: "db.2", to: "b" }),
      makeTaskChange({ name: "web.1", from: "a", to: "b" }),
    ],
    jobs: [],
    ...more,
  });
}

function rebootLine(more: RebootOptions): string {
  const plan = rebootPlan(more);
  return plan.ok ? plan.value.summary : `refused: ${plan.error}`;
}

test("planReboot: lists the jobs, and the services that neither move nor run elsewhere", (t) => {
  t.is(rebootLine({}), "reboot; down meanwhile: db");
  t.is(rebootLine({ jobs: ["dump"] }), "reboot; first waits for job dump; down meanwhile: db");
  t.regex(rebootLine({ jobs: ["dump"], force: true }), /; interrupts job dump;/);
  t.is(rebootLine({ node: NODES[0]! }), "reboot; no service is down");
});

test("planReboot: promises no move if the leader cannot plan a hold", (t) => {
  t.is(rebootLine({ changes: [] }), "reboot; possibly down meanwhile: db, web");
});

test("planReboot: accepts only the outages that the leader has planned", (t) => {
  t.like(rebootPlan({}), { value: { down: ["db"] } });
  t.deepEqual(rebootPlan({ changes: [] }), {
    ok: true,
    value: { summary: rebootLine({ changes: [] }), down: [] },
  });
});

test("planReboot: refuses the command's own host, and one without systemd", (t) => {
  t.regex(rebootLine({ ownBootId: "boot1" }), /^refused: its reboot would end this command/);
  t.regex(rebootLine({ facts: facts("a", { hasSystemd: false }) }), /^refused: it has no systemd/);
});

test("planReboot: anonymous volumes need --renew-anon-volumes", (t) => {
  const host = facts("a", { bootId: "boot1", anonymousVolumeUsers: ["db.1.db1"] });

  t.regex(rebootLine({ facts: host }), /^refused: db would restart on empty anonymous volumes/);
  t.regex(rebootLine({ facts: host, renewAnonVolumes: true }), /^reboot; .*start empty: db$/);
});

test("jobsOn: names the jobs whose tasks have not ended on the node", (t) => {
  const job = (name: string): Service => service(name, 1, { Mode: { ReplicatedJob: {} } });
  const services = [service("web", 1), job("dump"), job("done"), job("elsewhere")];
  const tasks = [
    ...[task("web", 1), task("dump", 1)],
    ...[task("done", 1, "a", "complete"), task("elsewhere", 1, "b")],
  ];

  t.deepEqual(jobsOn({ services, tasks }, "a"), ["dump"]);
});

test("withHold: a repeated hold and its release restore each availability", (t) => {
  for (const Availability of ["active", "pause", "drain"]) {
    const spec = { Availability, Labels: { disk: "ssd" } };
    const held = withHold(withHold(spec, "boot1", 0), "boot1", 5);

    t.deepEqual(withoutRebootLabel(withoutHold(held) ?? held), spec);
  }
});

test("hasRebooted: an abandoned run expires, unless it still holds the node", (t) => {
  const held = node("a", "leader", withHold({}, "boot1", 0));
  const released = { ...held, Spec: withoutHold(held.Spec)! };

  t.false(hasRebooted(held, "boot1", 1));
  t.true(hasRebooted(held, "boot2", WEEK_MS));
  t.true(hasRebooted(released, "boot2", 1));
  t.false(hasRebooted(released, "boot2", WEEK_MS));
});

test("holdRefusal: only a reboot that names the node continues its hold", (t) => {
  const held = node("a", "leader", withHold({}, "boot1", 0));
  const switching = node("a", "leader", { Labels: { "skein.hold": "active" } });

  t.is(holdRefusal(held, [held]), undefined);
  t.regex(holdRefusal(held, [])!, /reboot is unfinished/);
  t.regex(holdRefusal(switching, [switching])!, /takeover/);
});

test("pathProblems: ignores lost nodes and the paths between other nodes", (t) => {
  const Findings = ["b", "c", "w"].map((Subject) => ({
    Kind: "path",
    Subject,
    OK: false,
    Detail: "closed",
  }));

  t.deepEqual(pathProblems([{ NodeID: "a", Findings }], NODES, ["c", "w"]), ["a to w: closed"]);
});

test("servicesEmptied: names a service whose anonymous volume only the engine knows", (t) => {
  const services = [service("pg", 1), service("db", 1)];
  const tasks = services.map(({ ID }) => ({ ...task(ID, 1), ID: `${ID}1` }));
  const lines = [`pg.1.pg1 /etc/pg,${"a".repeat(64)}`, "db.1.db1 data", `db ${"b".repeat(64)}`];
  const host = parseFacts(lines.map((line) => `\nskein.container=${line}`).join(""));

  t.deepEqual(servicesEmptied({ nodes: [], services, tasks }, host), ["pg"]);
});

test("quorumWarning: names the at-most-one services of all hosts", (t) => {
  const Labels = { "skein.at-most-one": "true" };
  const services = [service("db", 1, { Labels }), service("off", 0, { Labels }), service("web", 1)];
  const tasks = [task("db", 1, "w"), task("web", 1)];

  t.regex(quorumWarning({ nodes: NODES, services, tasks }), /patience: db$/);
});

test("bootRefusal: names the units that were started by hand", (t) => {
  const refusal = (...units: string[]) => {
    const host = parseFacts(units.map((line) => `\nskein.unit.${line}`).join(""));
    return bootRefusal({ ...host, hasSystemd: true }, NODES[0]!);
  };

  t.regex(refusal("docker=disabled", "skeind=disabled")!, /systemctl enable docker skeind/);
  t.is(refusal("docker=disabled", "docker.socket=enabled", "skeind=enabled"), undefined);
});

test("rebootReport: does not count the hosts of an earlier run", (t) => {
  t.is(rebootReport(2, []), "Rebooted 2 hosts.");
  t.regex(rebootReport(1, ["a"]), /^Rebooted 0 hosts. Skipped a.*'skein node reboot a'/);
});

test("servicesToKeep: omits services that the plan lists as down, or that also run elsewhere", (t) => {
  const services = ["db", "web", "spread"].map((name) => service(name, 2));
  const tasks = [...services.map(({ ID }) => task(ID, 1)), task("spread", 2, "b")];

  t.deepEqual(servicesToKeep({ nodes: [], services, tasks }, "a", ["db"]), ["web"]);
});
