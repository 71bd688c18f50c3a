import test from "ava";
import type { JointChange } from "../../../src/raft/core/reconfiguration.ts";
import { LEAVE_JOINT } from "../../../src/raft/core/reconfiguration.ts";
import { Lab } from "../support/lab.ts";

const role = (lab: Lab, id: number): string => lab.member(id).raft.view().role;
const conf = (lab: Lab, id: number): unknown => lab.member(id).raft.conf;

/** Changes {1, 2, 3} to {3, 4, 5}, whose majorities can be disjoint. */
const SWAP = (transition: JointChange["transition"]): JointChange => ({
  transition,
  changes: [
    { kind: "addVoter", raftId: 4n },
    { kind: "addVoter", raftId: 5n },
    { kind: "remove", raftId: 1n },
    { kind: "remove", raftId: 2n },
  ],
});

function startSwap(transition: JointChange["transition"]): Lab {
  const lab = new Lab(3);
  lab.elect(1);
  lab.join(4n);
  lab.join(5n);
  lab.change(1, SWAP(transition));
  lab.settle();
  return lab;
}

test("joint: a commit needs a majority of both voter sets", (t) => {
  for (const missing of [
    [2, 3],
    [4, 5],
  ] as const) {
    const lab = startSwap("explicit");
    lab.isolate(...missing);
    lab.propose(1, "one majority is not enough");
    lab.settle();
    t.not(lab.member(1).applied.at(-1), "one majority is not enough");
    lab.heal();
    lab.tick(1, 1);
    lab.settle();
    t.is(lab.member(1).applied.at(-1), "one majority is not enough");
  }
});

test("joint: an election needs a majority of both voter sets", (t) => {
  const lab = startSwap("explicit");
  lab.isolate(1, 2);
  const { term } = lab.member(3).raft.view();
  lab.member(3).raft.step({ type: "timeoutNow", from: 1n, to: 3n, term });
  lab.settle();
  t.is(role(lab, 3), "candidate", "three of the new set, and only one of the old");
  lab.isolate(1);
  lab.tick(2, 10); // Expire the lease.
  lab.member(3).raft.campaign();
  lab.settle();
  t.is(role(lab, 3), "leader");
});

test("joint: a leader that reaches a majority of only one set steps down", (t) => {
  const lab = startSwap("explicit");
  lab.isolate(4, 5);
  for (let at = 0; at < 20; at++) {
    lab.tick(1, 1);
    lab.settle();
  }
  t.is(role(lab, 1), "follower");
});

test("joint: auto-leave ends the joint state, and the removed leader steps down", (t) => {
  for (const transition of ["auto", "implicit"] as const) {
    const lab = startSwap(transition);
    for (const id of [3, 4, 5]) t.deepEqual(conf(lab, id), { voters: [3n, 4n, 5n] });
    t.not(role(lab, 1), "leader");
    t.is([3, 4, 5].filter((id) => role(lab, id) === "leader").length, 1);
  }
});

test("joint: an explicit transition waits for LEAVE_JOINT", (t) => {
  const lab = startSwap("explicit");
  lab.propose(1, "meanwhile");
  lab.settle();
  t.like(conf(lab, 5), { outgoing: [1n, 2n, 3n] });
  t.like(lab.change(1, { kind: "addVoter", raftId: 6n }), { ok: false });
  t.true(lab.change(1, LEAVE_JOINT).ok);
  lab.settle();
  t.deepEqual(conf(lab, 5), { voters: [3n, 4n, 5n] });
});

test("joint: auto-leave resumes after a failed leadership transfer", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.join(4n);
  lab.join(5n);
  lab.change(1, SWAP("auto"));
  lab.filter = ({ type }) => type !== "timeoutNow";
  lab.collect(1);
  lab.member(1).raft.transferLeadership(3n);
  lab.settle();
  t.like(conf(lab, 1), { outgoing: [1n, 2n, 3n] });
  for (let tick = 0; tick < 10; tick++) {
    lab.tick(1, 1);
    lab.settle();
  }
  t.deepEqual(conf(lab, 3), { voters: [3n, 4n, 5n] });
});

test("joint: a new leader completes the auto-leave", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.join(4n);
  lab.join(5n);
  lab.change(1, SWAP("auto"));
  // Replicate the change, then isolate the leader before followers learn of the commit.
  lab.collect(1);
  lab.deliver();
  lab.isolate(1);
  lab.inFlight = [];
  for (const id of [2, 3]) lab.tick(id, 10);
  lab.member(3).raft.campaign();
  lab.settle();
  t.is(role(lab, 3), "leader");
  t.deepEqual(conf(lab, 3), { voters: [3n, 4n, 5n] });
});

test("joint: the joint configuration survives a restart", (t) => {
  const lab = startSwap("explicit");
  for (const id of [1, 2, 3, 4, 5]) {
    lab.member(id).compact(0);
    lab.member(id).crash(0);
  }
  t.like(conf(lab, 4), { voters: [3n, 4n, 5n], outgoing: [1n, 2n, 3n] });
  lab.elect(4);
  t.true(lab.change(4, LEAVE_JOINT).ok);
  lab.settle();
  t.deepEqual(conf(lab, 4), { voters: [3n, 4n, 5n] });
});

test("joint: applying an invalid change has no effect", (t) => {
  const lab = new Lab(1);
  lab.elect(1);
  t.false(lab.member(1).raft.applyMembershipChange(99, LEAVE_JOINT));
  t.deepEqual(conf(lab, 1), { voters: [1n] });
});
