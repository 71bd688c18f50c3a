import test from "ava";
import type { LabMember } from "../support/lab-member.ts";
import { text } from "../support/lab-member.ts";
import { Lab } from "../support/lab.ts";

/** Starts a read. `answers` returns the result once it is confirmed. */
const read = (member: LabMember, name: string): boolean => member.raft.readIndex(text(name)).ok;
const answers = (member: LabMember): string[] =>
  member.reads
    .splice(0)
    .map(({ context, index }) => `${new TextDecoder().decode(context)}@${index}`);

test("read: returns the commit index once a majority acknowledges a heartbeat", (t) => {
  const lab = new Lab(3);
  const leader = lab.elect(1);
  lab.propose(1, "x");
  lab.settle();
  t.true(read(leader, "r"));
  lab.collect(1);
  t.deepEqual(answers(leader), [], "no heartbeat response yet");
  lab.settle();
  t.deepEqual(answers(leader), ["r@3"]);
});

test("read: a deposed, partitioned leader serves no reads", (t) => {
  const lab = new Lab(3, { checkQuorum: false });
  const old = lab.elect(1);
  lab.isolate(1);
  lab.elect(2);
  lab.propose(2, "unseen");
  lab.settle();
  t.true(read(old, "stale"));
  lab.settle();
  t.deepEqual(answers(old), []);
});

test("read: responses to earlier heartbeats do not confirm a read", (t) => {
  const lab = new Lab(3);
  const leader = lab.elect(1);
  lab.tick(1, 1);
  lab.collect(1);
  lab.deliver(); // Deliver the heartbeats but not their responses.
  for (const id of [2, 3]) lab.collect(id);
  const early = lab.inFlight.filter(({ type }) => type === "heartbeatResponse");
  t.is(early.length, 2);
  read(leader, "r");
  lab.inFlight = [];
  lab.collect(1);
  lab.inFlight = early;
  lab.deliver();
  lab.collect(1);
  t.deepEqual(answers(leader), []);
});

test("read: reads of one turn share a round, and duplicate responses confirm no later read", (t) => {
  const lab = new Lab(3);
  const leader = lab.elect(1);
  lab.log.length = 0;
  for (const name of ["a", "b", "c"]) read(leader, name);
  lab.settle();
  t.deepEqual(answers(leader), ["a@2", "b@2", "c@2"]);
  t.is(lab.log.filter(({ type }) => type === "heartbeatRequest").length, 2);

  const repeated = lab.log.filter(({ type }) => type === "heartbeatResponse");
  read(leader, "d");
  lab.collect(1);
  lab.inFlight = repeated;
  lab.deliver();
  lab.collect(1);
  t.deepEqual(answers(leader), []);
});

test("read: waits for the first commit of the term, even with a single voter", (t) => {
  const lab = new Lab(3);
  const leader = lab.member(1);
  leader.raft.campaign();
  lab.filter = ({ type }) => type !== "appendRequest";
  lab.settle();
  t.is(leader.raft.view().role, "leader");
  t.true(read(leader, "early"));
  lab.settle();
  t.deepEqual(answers(leader), []);
  lab.heal();
  lab.tick(1, 1);
  lab.settle();
  t.deepEqual(answers(leader), ["early@2"]);

  const single = new Lab(1);
  const onlyVoter = single.member(1);
  onlyVoter.raft.campaign();
  single.inFlight.push(...onlyVoter.turn());
  while (onlyVoter.writes.length > 0) onlyVoter.completeWrite();
  t.is(onlyVoter.raft.view().role, "leader");
  t.true(read(onlyVoter, "r"));
  onlyVoter.turn(); // The first entry is not durable yet.
  t.deepEqual(answers(onlyVoter), []);
  single.settle();
  t.deepEqual(answers(onlyVoter), ["r@2"]);
});

test("read: a follower forwards to the leader, and fails without a leader", (t) => {
  const lab = new Lab(3);
  t.false(read(lab.member(2), "no leader"));
  lab.elect(1);
  t.true(read(lab.member(2), "r"));
  lab.settle();
  t.deepEqual(answers(lab.member(2)), ["r@2"]);
  t.deepEqual(answers(lab.member(1)), []);
});

test("read: learners can request reads but cannot confirm them", (t) => {
  const lab = new Lab(2);
  const leader = lab.elect(1);
  lab.join(3n);
  lab.change(1, { kind: "addLearner", raftId: 3n });
  lab.settle();
  read(lab.member(3), "from a learner");
  lab.settle();
  t.deepEqual(answers(lab.member(3)), ["from a learner@3"]);
  lab.isolate(2);
  read(leader, "r");
  lab.settle();
  t.deepEqual(answers(leader), []);
});

test("read: in a joint state both sets must confirm", (t) => {
  const lab = new Lab(3);
  const leader = lab.elect(1);
  for (const id of [4n, 5n]) lab.join(id);
  lab.change(1, {
    transition: "explicit",
    changes: [
      { kind: "addVoter", raftId: 4n },
      { kind: "addVoter", raftId: 5n },
      { kind: "remove", raftId: 2n },
    ],
  });
  lab.settle();
  lab.isolate(4, 5);
  read(leader, "r");
  lab.settle();
  t.deepEqual(answers(leader), []);
  lab.heal();
  lab.tick(1, 1);
  lab.settle();
  t.deepEqual(answers(leader), ["r@3"]);
});

/** Elects member 1 after expiring the lease that members honour at startup. */
function electRestarted(lab: Lab): LabMember {
  for (const id of [2, 3]) lab.tick(id, 10);
  lab.inFlight = [];
  return lab.elect(1);
}

test("lease reads: need a heartbeat round even directly after a confirmed one", (t) => {
  const lab = new Lab(3, { leaseReads: true });
  const leader = electRestarted(lab);
  lab.tick(1, 1);
  lab.settle();
  read(leader, "r");
  lab.collect(1);
  t.deepEqual(answers(leader), []);
  lab.settle();
  t.deepEqual(answers(leader), ["r@2"]);

  lab.isolate(1);
  lab.tick(1, 5); // Half an election timeout.
  read(leader, "late");
  lab.settle();
  t.deepEqual(answers(leader), []);
});

test("lease reads: need a heartbeat round after missed ticks and during a transfer", (t) => {
  const lab = new Lab(3, { leaseReads: true });
  const leader = electRestarted(lab);
  lab.tick(1, 1);
  lab.settle();
  leader.raft.ticksMissed();
  read(leader, "r");
  lab.collect(1);
  t.deepEqual(answers(leader), []);
  lab.settle();
  t.deepEqual(answers(leader), ["r@2"]);

  lab.filter = ({ type }) => type !== "timeoutNow";
  leader.raft.transferLeadership(2n);
  lab.settle();
  lab.tick(1, 1);
  lab.settle();
  read(leader, "s");
  lab.collect(1);
  t.deepEqual(answers(leader), []);
});

test("lease reads: a restarted member honours a lease that it may have granted", (t) => {
  for (const leaseReads of [true, false]) {
    const lab = new Lab(3, { leaseReads });
    electRestarted(lab);
    lab.tick(1, 1);
    lab.settle();
    lab.member(2).crash(0);
    lab.isolate(1);
    lab.tick(3, 10);
    lab.member(3).raft.campaign();
    lab.settle();
    t.is(lab.member(3).raft.view().role, leaseReads ? "candidate" : "leader");
  }
});

test("lease reads: require checkQuorum", (t) => {
  t.throws(() => new Lab(1, { leaseReads: true, checkQuorum: false }), {
    message: /Lease reads need check quorum/,
  });
});

test("lease reads: a leader that was replaced during an unreported pause serves none", (t) => {
  const lab = new Lab(3, { leaseReads: true });
  const leader = electRestarted(lab);
  lab.tick(1, 1);
  lab.settle();
  lab.isolate(1);
  lab.tick(3, 10);
  lab.inFlight = [];
  lab.elect(2);

  read(leader, "stale");
  lab.settle();

  t.is(lab.member(2).raft.view().commitIndex, 3);
  t.deepEqual(answers(leader), []);
});
