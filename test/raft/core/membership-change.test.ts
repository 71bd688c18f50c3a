import test from "ava";
import { Lab } from "../support/lab.ts";

const voters = (lab: Lab, id: number): number[] =>
  [...lab.member(id).raft.view().configuration.voters].map(Number);
const role = (lab: Lab, id: number): string => lab.member(id).raft.view().role;

test("membership: a new voter catches up by log or snapshot and counts towards the quorum", (t) => {
  for (const compactFirst of [false, true]) {
    const lab = new Lab(1);
    lab.elect(1);
    lab.propose(1, "before");
    lab.settle();
    if (compactFirst) lab.member(1).compact(0);
    lab.join(2n);
    lab.change(1, { kind: "addVoter", raftId: 2n });
    lab.settle();
    t.deepEqual(voters(lab, 2), [1, 2]);
    t.deepEqual(lab.member(2).applied, lab.member(1).applied);
    lab.isolate(2);
    lab.propose(1, "needs both");
    lab.settle();
    t.not(lab.member(1).applied.at(-1), "needs both");
  }
});

test("membership: takes effect when applied, not when appended", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.change(1, { kind: "addVoter", raftId: 4n });
  t.deepEqual(voters(lab, 1), [1, 2, 3]);
  lab.settle();
  t.deepEqual(voters(lab, 1), [1, 2, 3, 4]);
});

test("membership: a second change is rejected until the first is applied", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  t.true(lab.change(1, { kind: "addVoter", raftId: 4n }).ok);
  t.deepEqual(lab.change(1, { kind: "remove", raftId: 2n }), {
    ok: false,
    error: { code: "changePending" },
  });
  t.is(lab.member(1).raft.view().lastIndex, 3, "nothing was appended for the second");
  lab.settle();
  t.true(lab.change(1, { kind: "remove", raftId: 4n }).ok);
});

test("membership: a new leader rejects changes until earlier entries are applied", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.propose(1, "unapplied entry");
  lab.collect(1);
  lab.deliver();
  const next = lab.member(2).raft;
  lab.isolate(1);
  lab.inFlight = [];
  lab.tick(3, 10); // Expire the lease.
  next.campaign();
  lab.collect(2);
  lab.deliver();
  lab.collect(3);
  lab.deliver();
  t.is(role(lab, 2), "leader");
  const change = { kind: "addVoter", raftId: 9n } as const;
  t.deepEqual(lab.change(2, change), { ok: false, error: { code: "changePending" } });
  lab.settle();
  t.true(lab.change(2, change).ok);
});

test("membership: a change that cannot be applied is not proposed", (t) => {
  const lab = new Lab(1);
  lab.elect(1);
  t.like(lab.change(1, { kind: "remove", raftId: 1n }), {
    ok: false,
    error: { code: "invalidChange", reason: "it would remove the last voter" },
  });
});

test("membership: removing a voter can immediately commit pending entries", (t) => {
  const lab = new Lab(4);
  const leader = lab.elect(1);
  const change = { kind: "remove", raftId: 4n } as const;
  lab.change(1, change);
  lab.propose(1, "waits");
  lab.filter = ({ from, to }) => (from === 1n && to === 2n ? true : from === 2n);
  // Three of four members have the removal. Only 1 and 2 have the next entry.
  const { term } = leader.raft.view();
  lab.collect(1);
  leader.raft.step({ type: "appendResponse", from: 2n, to: 1n, term, index: 4 });
  leader.raft.step({ type: "appendResponse", from: 3n, to: 1n, term, index: 3 });
  t.is(leader.raft.view().commitIndex, 3);
  leader.turn();
  t.is(leader.raft.view().commitIndex, 4);
});

test("membership: a transfer to a removed member is aborted", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.isolate(3);
  lab.change(1, { kind: "remove", raftId: 3n });
  lab.member(1).raft.transferLeadership(3n);
  lab.settle();
  t.is(lab.member(1).raft.transferee, undefined);
});

test("membership: if the leader of two members removes itself, the other takes over", (t) => {
  const lab = new Lab(2);
  lab.elect(1);
  lab.change(1, { kind: "remove", raftId: 1n });
  lab.settle();
  t.is(role(lab, 1), "follower");
  t.is(role(lab, 2), "leader");
  t.deepEqual(voters(lab, 2), [2]);
});

test("membership: a removed leader rejects proposals and stays until a majority acknowledges", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  // The followers receive the removal but not its commit.
  lab.filter = (message) =>
    !(message.type === "heartbeatRequest") &&
    !(message.type === "appendRequest" && message.commitIndex > 2);
  lab.change(1, { kind: "remove", raftId: 1n });
  lab.settle();
  t.deepEqual(voters(lab, 1), [2, 3]);
  t.deepEqual(voters(lab, 2), [1, 2, 3]);
  t.is(role(lab, 1), "leader");
  t.deepEqual(lab.propose(1, "x"), { ok: false, error: { code: "notMember" } });

  lab.heal();
  lab.tick(1, 1);
  lab.settle();
  t.is(role(lab, 1), "follower");
  t.is([2, 3].filter((id) => role(lab, id) === "leader").length, 1);
});

test("membership: a follower without the removal entry does not count as acknowledging it", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.filter = ({ type, to }) => type !== "appendRequest" || to !== 3n;
  lab.change(1, { kind: "remove", raftId: 1n });
  lab.settle();
  for (let ticks = 0; ticks < 5; ticks++) {
    lab.tick(1, 1);
    lab.settle();
  }
  t.is(role(lab, 1), "leader", "member 3 responds but lacks the removal entry");
  lab.heal();
  for (let ticks = 0; ticks < 3; ticks++) {
    lab.tick(1, 1);
    lab.settle();
  }
  t.is(role(lab, 1), "follower");
});

test("membership: a removed member no longer campaigns", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.change(1, { kind: "remove", raftId: 3n });
  lab.settle();
  t.deepEqual(voters(lab, 3), [1, 2], "it still learns that its removal is committed");
  lab.tick(3, 50);
  t.is(role(lab, 3), "follower");
});

test("membership: the commit of a change is synced", (t) => {
  const lab = new Lab(1);
  lab.elect(1);
  lab.change(1, { kind: "addVoter", raftId: 2n });
  const leader = lab.member(1);
  leader.turn();
  leader.completeWrite();
  leader.turn();
  t.like(leader.writes.at(-1), { mustSync: true, entries: [] });
});

test("votes: a member with an unapplied promotion rejects a shorter log of the only voter", (t) => {
  const lab = new Lab(1);
  lab.elect(1);
  const learner = lab.join(2n);
  lab.change(1, { kind: "addLearner", raftId: 2n });
  lab.settle();
  lab.tick(1, 1);
  lab.settle();
  const { term, lastIndex: index } = learner.raft.view();
  const last = { term, index };
  const data = new TextEncoder().encode("addVoter 2");
  const entries = [{ term, index: index + 1, type: "confChange" as const, data }];
  const envelope = { from: 1n, to: 2n, term };
  learner.raft.step({
    ...envelope,
    type: "appendRequest",
    previous: last,
    entries,
    commitIndex: 0,
  });

  learner.raft.step({ ...envelope, term: term + 1, type: "voteRequest", last, transfer: true });
  lab.collect(2);

  t.like(lab.inFlight.at(-1), { type: "voteResponse", granted: false });
});
