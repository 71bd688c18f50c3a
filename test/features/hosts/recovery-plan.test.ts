import test from "ava";
import type { MemberJson } from "../../../src/api/json/members-json.ts";
import {
  formatMark,
  parseMark,
  parseMetrics,
  type NodeReport,
} from "../../../src/features/hosts/core/node-reports.ts";
import { planRecovery } from "../../../src/features/hosts/core/recovery-plan.ts";

/** Five managers and the worker w. */
const MEMBERS = ["a", "b", "c", "d", "e", "w"].map((ID): MemberJson => {
  const role = { Manager: ID !== "w", Voter: ID !== "w", Witness: false, Answers: false };
  return { ID, Hostname: ID, Address: "", Login: ID, ...role };
});

function silent(id: string, fields: Partial<NodeReport> = {}): NodeReport {
  const login = { login: id, expectedId: id, isTrusted: false, problem: "timeout" };
  return { ...parseMetrics(""), ...login, reach: "none", members: [], ...fields };
}

function worker(id: string, fields: Partial<NodeReport> = {}): NodeReport {
  return silent(id, { reach: "daemon", state: "active", nodeId: id, clusterId: "x", ...fields });
}

function manager(id: string, fields: Partial<NodeReport> = {}): NodeReport {
  return worker(id, { isManager: true, isTrusted: true, members: MEMBERS, ...fields });
}

function outcome(...reports: NodeReport[]): string {
  const plan = planRecovery(reports);
  if (!plan.ok) return plan.error;
  const { chosen, isForced, offIds } = plan.value;
  return `${isForced ? "continue" : "force"} ${chosen.nodeId} without ${offIds.join("")}`;
}

const changed = (id: string, fields: Partial<MemberJson>): Partial<NodeReport> => ({
  members: MEMBERS.map((each) => (each.ID === id ? { ...each, ...fields } : each)),
});

test("planRecovery: the newest log wins, even if its end is not known to be committed", (t) => {
  const first = manager("a", { last: [2, 9], commitIndex: 7 });
  t.is(outcome(first, manager("b", { last: [2, 10], commitIndex: 6 })), "force b without cde");
  t.is(outcome(first, manager("b", { last: [3, 8] })), "force b without cde");
  t.is(outcome(first, manager("b", { last: [1, 99] })), "force a without cde");
  t.is(outcome(first, manager("b", { commitIndex: 8 })), "force b without cde");
  t.is(outcome(manager("a", changed("a", { Witness: true })), manager("b")), "force b without cde");
});

test("planRecovery: refuses while a leader, a majority or a newer state may be within reach", (t) => {
  const beside = (...others: NodeReport[]): string => outcome(manager("a"), ...others);
  t.regex(beside(worker("w", { seesLeader: true })), /^w sees a leader/);
  t.regex(beside(manager("b"), manager("c")), /^A majority/);
  t.regex(beside(silent("b", { reach: "stopped" })), /^b is on/);
  t.regex(beside(silent("b", { reach: "daemon", state: "error" })), /^b is on/);
  t.regex(beside(silent("b", { reach: "daemon", state: "locked" })), /^b is locked/);
  t.regex(beside(manager("b", changed("c", { Answers: true }))), /^c answers another manager/);
  t.regex(beside(manager("w", { isTrusted: false })), /^w says that it is a manager/);
  t.regex(beside(manager("b", { clusterId: "y" })), /different clusters/);
  t.regex(outcome(silent("a"), worker("w")), /^a: timeout[^]*No manager answers/);
});

test("planRecovery: a host whose skeind is only disabled keeps its volumes", (t) => {
  t.is(outcome(manager("a"), silent("b", { reach: "disabled" })), "force a without cde");
});

test("planRecovery: continues only a recovery that has forced this cluster", (t) => {
  const mark = parseMark(
    formatMark({ nodeId: "a", epoch: 0, lostIds: ["b", "c"], managerIds: [] }),
  );
  const forced = manager("a", { mark, epoch: 5, seesLeader: true });
  t.is(outcome(forced, worker("b", { seesLeader: true })), "continue a without c");
  t.regex(outcome({ ...forced, epoch: 0 }), /sees a leader/);
  t.regex(outcome({ ...forced, mark: undefined }), /sees a leader/);
  t.regex(outcome(forced, manager("b", { seesLeader: true })), /^b sees a leader/);
});
