import test from "ava";
import type { Message } from "../../../src/raft/core/messages.ts";
import { Lab } from "../support/lab.ts";

const role = (lab: Lab, id: number): string => lab.member(id).raft.view().role;
const types = (messages: readonly Message[]): string[] => messages.map(({ type }) => type);

test("check quorum: a leader steps down after an election timeout without a majority", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.isolate(1);
  for (let ticks = 0; ticks < 20; ticks++) {
    lab.tick(1, 1);
    lab.settle();
  }
  t.like(lab.member(1).raft.view(), { role: "follower", leader: undefined, term: 2 });
});

test("check quorum: one responsive follower out of two is enough", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.isolate(3);
  for (let ticks = 0; ticks < 50; ticks++) {
    lab.tick(1, 1);
    lab.settle();
  }
  t.is(role(lab, 1), "leader");
});

test("check quorum: a newly added member counts as active", (t) => {
  const lab = new Lab(1);
  lab.elect(1);
  lab.tick(1, 9);
  lab.change(1, { kind: "addVoter", raftId: 2n });
  lab.settle();
  lab.tick(1, 1);
  t.is(role(lab, 1), "leader");
});

test("check quorum: after missed ticks, only new responses count", (t) => {
  for (const partitioned of [false, true]) {
    const lab = new Lab(3);
    lab.elect(1); // Both followers are now recently active.
    if (partitioned) lab.isolate(1);
    lab.member(1).raft.ticksMissed();
    for (let ticks = 0; ticks < 5; ticks++) {
      t.is(role(lab, 1), "leader");
      lab.settle();
      lab.tick(1, 1);
    }
    t.is(role(lab, 1), partitioned ? "follower" : "leader");
  }
});

test("transfer: the successor is elected immediately, bypassing lease and pre-vote", (t) => {
  const lab = new Lab(3, { preVote: true });
  lab.elect(1);
  lab.member(1).raft.transferLeadership(2n);
  lab.settle();
  t.is(role(lab, 2), "leader");
  t.is(role(lab, 1), "follower");
  t.true(lab.member(2).raft.tookOver);
  const request = lab.log.filter(({ type }) => type === "voteRequest").at(-1);
  t.like(request, { from: 2n, transfer: true });
  t.false(types(lab.log.slice(-6)).includes("preVoteRequest"));
});

test("transfer: proposals are rejected while the successor catches up", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.isolate(2);
  lab.propose(1, "a");
  lab.settle();
  lab.member(1).raft.transferLeadership(2n);
  lab.settle();
  t.deepEqual(lab.propose(1, "b"), { ok: false, error: { code: "transferring" } });
  lab.heal();
  lab.tick(1, 1);
  lab.settle();
  t.is(role(lab, 2), "leader");
  t.deepEqual(lab.member(2).applied.slice(-2), ["a", ""]);
});

test("transfer: is aborted after an election timeout", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.isolate(2);
  lab.member(1).raft.transferLeadership(2n);
  for (let ticks = 0; ticks < 11; ticks++) {
    lab.tick(1, 1);
    lab.settle();
  }
  t.is(lab.member(1).raft.transferee, undefined);
  t.true(lab.propose(1, "b").ok);
});

test("transfer: is ignored if the target is unknown or already the leader", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  for (const id of [1n, 9n]) lab.member(1).raft.transferLeadership(id);
  t.is(lab.member(1).raft.transferee, undefined);
});

test("transfer: a follower forwards the request to the leader", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.member(2).raft.step({ type: "transferRequest", from: 3n, to: 2n, term: 2 });
  lab.settle();
  t.is(role(lab, 3), "leader");
});

test("transfer: timeoutNow is sent only after the successor has caught up", (t) => {
  const lab = new Lab(3);
  lab.tick(1, 20);
  lab.settle();
  const leader = lab.member(1);
  leader.raft.propose([new Uint8Array([1])]);
  leader.raft.transferLeadership(2n);
  lab.collect(1);
  t.false(types(lab.inFlight).includes("timeoutNow"));

  lab.settle();
  t.is(role(lab, 2), "leader");
});
