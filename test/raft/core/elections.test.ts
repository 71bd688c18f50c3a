import test from "ava";
import type { Message } from "../../../src/raft/core/messages.ts";
import { Lab } from "../support/lab.ts";

const role = (lab: Lab, id: number): string => lab.member(id).raft.view().role;
const term = (lab: Lab, id: number): number => lab.member(id).raft.view().term;
const NO_CONTEXT = new Uint8Array(0);

test("election: a follower without a leader campaigns after its timeout and wins", (t) => {
  const lab = new Lab(3);
  lab.tick(1, 20);
  lab.settle();
  t.is(role(lab, 1), "leader");
  t.deepEqual(
    [2, 3].map((id) => lab.member(id).raft.view().leader),
    [1n, 1n],
  );
});

test("election: `leading` becomes true only after entries of earlier terms are applied", (t) => {
  const lab = new Lab(3);
  const { raft } = lab.member(1);
  raft.campaign();
  lab.collect(1);
  lab.deliver();
  [2, 3].forEach((id) => lab.collect(id));
  lab.deliver();
  t.is(role(lab, 1), "leader");
  t.false(raft.leading, "its no-op entry is not applied yet");
  lab.settle();
  t.true(raft.leading);
});

test("election: the timeout is drawn from [electionTicks, 2 × electionTicks)", (t) => {
  const lengths = new Set<number>();
  for (let id = 1; id <= 7; id++) {
    const lab = new Lab(7);
    let ticks = 0;
    while (role(lab, id) === "follower") {
      lab.tick(id, 1);
      ticks++;
    }
    lengths.add(ticks);
    t.true(ticks >= 10 && ticks < 20, `${ticks}`);
  }
  t.true(lengths.size > 2);
});

test("election: a vote is synced even if the write has no entries", (t) => {
  const lab = new Lab(3);
  const last = { term: 1, index: 1 };
  // Persist the term first, so that only the vote changes.
  lab
    .member(3)
    .raft.step({ type: "heartbeatResponse", from: 2n, to: 3n, term: 2, context: NO_CONTEXT });
  lab.collect(3);
  const request = {
    type: "voteRequest",
    from: 1n,
    to: 3n,
    term: 2,
    last,
    transfer: false,
  } as const;
  lab.member(3).raft.step(request);
  lab.member(3).turn();
  t.like(lab.member(3).writes.at(-1), { mustSync: true, entries: [], hardState: { vote: 1n } });
});

test("election: a member votes for one candidate per term and repeats that vote on request", (t) => {
  const lab = new Lab(3);
  const last = { term: 1, index: 1 };
  const voteRequest = (from: bigint): Message => ({
    type: "voteRequest",
    from,
    to: 3n,
    term: 2,
    last,
    transfer: false,
  });
  for (const candidate of [1n, 2n, 1n]) lab.member(3).raft.step(voteRequest(candidate));
  lab.collect(3);
  const responses = lab.inFlight.map((message) =>
    message.type === "voteResponse" ? [message.to, message.granted] : message.type,
  );
  t.deepEqual(responses, [
    [1n, true],
    [2n, false],
    [1n, true],
  ]);
});

test("election: a granted vote postpones the voter's own campaign", (t) => {
  const twin = new Lab(3);
  let timeout = 0;
  for (; role(twin, 2) === "follower"; timeout++) twin.tick(2, 1);
  const lab = new Lab(3);
  lab.tick(2, timeout - 1);
  lab.member(2).raft.step({
    type: "voteRequest",
    from: 1n,
    to: 2n,
    term: 1,
    last: { term: 1, index: 1 },
    transfer: false,
  });
  lab.tick(2, timeout - 1);
  t.is(role(lab, 2), "follower");
  lab.tick(2, 1);
  t.is(role(lab, 2), "candidate");
});

test("election: a candidate with an older log is rejected", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.propose(1, "a");
  lab.settle();
  const voter = lab.member(3).raft;
  lab.tick(3, 30); // Expire the lease.
  voter.step({
    type: "voteRequest",
    from: 2n,
    to: 3n,
    term: 9,
    last: { term: 1, index: 50 },
    transfer: false,
  });
  lab.collect(3);
  const response = lab.inFlight.find(({ to, type }) => to === 2n && type === "voteResponse");
  t.like(response, { granted: false, term: 9 });
});

test("election: a follower that knows the leader of the term does not vote in it", (t) => {
  const lab = new Lab(3, { checkQuorum: false });
  const { raft } = lab.member(3);
  raft.step({
    type: "heartbeatRequest",
    from: 1n,
    to: 3n,
    term: 5,
    commitIndex: 1,
    context: new Uint8Array(0),
  });
  raft.step({
    type: "voteRequest",
    from: 2n,
    to: 3n,
    term: 5,
    last: { term: 4, index: 9 },
    transfer: false,
  });
  lab.collect(3);
  t.like(
    lab.inFlight.find(({ type }) => type === "voteResponse"),
    { granted: false },
  );
});

test("election: a candidate counts its own vote only once it is durable", (t) => {
  const lab = new Lab(1);
  const member = lab.member(1);
  member.raft.campaign();
  member.turn();
  t.is(member.raft.view().role, "candidate");
  member.completeWrite();
  t.is(member.raft.view().role, "leader");
});

test("election: only each voter's first response counts", (t) => {
  const lab = new Lab(5);
  const { raft } = lab.member(1);
  raft.campaign();
  lab.collect(1);
  const response = (from: bigint, granted: boolean): Message => ({
    type: "voteResponse",
    from,
    to: 1n,
    term: 2,
    granted,
  });
  raft.step(response(2n, false));
  raft.step(response(2n, true));
  raft.step(response(3n, true));
  t.is(raft.view().role, "candidate");
  raft.step(response(4n, true));
  t.is(raft.view().role, "leader");
});

test("election: a higher term deposes the leader, and only leader messages set the new leader", (t) => {
  const lab = new Lab(3);
  const { raft } = lab.elect(1);
  raft.step({ type: "appendResponse", from: 2n, to: 1n, term: 7, index: 0 });
  t.like(raft.view(), { role: "follower", term: 7, leader: undefined });
  raft.step({
    type: "heartbeatRequest",
    from: 3n,
    to: 1n,
    term: 8,
    commitIndex: 0,
    context: new Uint8Array(0),
  });
  t.like(raft.view(), { role: "follower", term: 8, leader: 3n });
});

test("election: a member outside the configuration does not campaign", (t) => {
  const lab = new Lab(3);
  const nonMember = lab.join(9n);
  lab.tick(9, 50);
  nonMember.raft.campaign();
  t.is(role(lab, 9), "follower");
});

test("election: a member votes before it knows that it is a voter", (t) => {
  const lab = new Lab(3);
  lab.join(9n);
  lab.member(9).raft.step({
    type: "voteRequest",
    from: 1n,
    to: 9n,
    term: 2,
    last: { term: 1, index: 1 },
    transfer: false,
  });
  lab.collect(9);
  t.like(lab.inFlight[0], { type: "voteResponse", granted: true });
});

test("election: an unapplied committed membership change prevents campaigning", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.change(1, { kind: "addVoter", raftId: 4n });
  const follower = lab.member(2);
  lab.collect(1);
  lab.deliver();
  lab.collect(2);
  lab.deliver();
  lab.collect(1); // Commits and sends the new commit index.
  lab.deliver();
  t.is(follower.raft.view().commitIndex, 3);
  follower.raft.campaign();
  t.is(role(lab, 2), "follower");
  follower.turn();
  follower.raft.campaign();
  t.is(role(lab, 2), "candidate");
});

test("pre-vote: a partitioned member does not disrupt the leader when it reconnects", (t) => {
  const lab = new Lab(3, { preVote: true });
  lab.elect(1);
  lab.isolate(3);
  lab.tick(3, 200);
  lab.settle();
  t.is(term(lab, 3), 2, "its term is unchanged");
  lab.heal();
  lab.tick(3, 20);
  lab.settle();
  t.is(role(lab, 1), "leader");
  t.is(term(lab, 1), 2);
});

test("pre-vote: granting leaves the term, the vote and the election timer unchanged", (t) => {
  const lab = new Lab(3, { preVote: true });
  const voter = lab.member(2).raft;
  lab.tick(2, 9);
  voter.step({ type: "preVoteRequest", from: 1n, to: 2n, term: 2, last: { term: 1, index: 1 } });
  lab.collect(2);
  t.like(lab.inFlight[0], { type: "preVoteResponse", granted: true, term: 2 });
  t.is(term(lab, 2), 1);
  t.deepEqual(lab.member(2).disk.hardState, { term: 1, vote: undefined, commitIndex: 1 });
  lab.tick(2, 10);
  t.is(role(lab, 2), "preCandidate");
});

test("pre-vote: a pre-candidate adopts the higher term of a rejection", (t) => {
  const lab = new Lab(3, { preVote: true, checkQuorum: false });
  lab.member(2).raft.step({
    type: "heartbeatRequest",
    from: 3n,
    to: 2n,
    term: 6,
    commitIndex: 0,
    context: new Uint8Array(0),
  });
  lab.member(1).raft.campaign();
  lab.settle();
  t.like(lab.member(1).raft.view(), { role: "follower", term: 6 });
});

test("pre-vote: a grant from an earlier campaign does not count", (t) => {
  const lab = new Lab(3, { preVote: true });
  const { raft } = lab.member(1);
  raft.step({
    type: "heartbeatRequest",
    from: 3n,
    to: 1n,
    term: 2,
    commitIndex: 0,
    context: new Uint8Array(0),
  });
  lab.tick(1, 20);
  lab.collect(1);
  t.is(raft.view().role, "preCandidate");
  raft.step({ type: "preVoteResponse", from: 2n, to: 1n, term: 2, granted: true });
  t.is(raft.view().role, "preCandidate");
  raft.step({ type: "preVoteResponse", from: 2n, to: 1n, term: 3, granted: true });
  t.is(raft.view().role, "candidate");
});

test("lease: a candidate and its term are ignored while the leader is alive", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.isolate(3);
  lab.tick(3, 60);
  lab.settle();
  t.true(term(lab, 3) > 3);
  lab.filter = ({ from, type }) => from !== 3n || type === "voteRequest";
  lab.member(3).raft.campaign();
  lab.settle();
  t.is(term(lab, 1), 2);
  t.is(term(lab, 2), 2);
});

test("lease: expires without heartbeats, even on a member that cannot campaign", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  const joiner = lab.join(9n).raft;
  joiner.step({
    type: "heartbeatRequest",
    from: 1n,
    to: 9n,
    term: 2,
    commitIndex: 0,
    context: new Uint8Array(0),
  });
  const voteRequest: Message = {
    type: "voteRequest",
    from: 2n,
    to: 9n,
    term: 3,
    last: { term: 2, index: 2 },
    transfer: false,
  };
  joiner.step(voteRequest);
  t.is(term(lab, 9), 2);
  for (let ticks = 0; ticks < 35; ticks++) joiner.tick();
  joiner.step(voteRequest);
  t.is(term(lab, 9), 3);
});

test("lease: a member with a higher term makes the leader adopt that term", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab.isolate(3);
  lab.tick(3, 60);
  lab.settle();
  lab.heal();
  const higherTerm = term(lab, 3);
  lab.tick(1, 1);
  lab.settle();
  t.true(term(lab, 1) >= higherTerm);
  lab.tick(1, 40);
  lab.settle();
  t.is([1, 2, 3].filter((id) => role(lab, id) === "leader").length, 1);
});

test("pre-vote: a stale request is rejected with the current term", (t) => {
  const lab = new Lab(3);
  lab.elect(1);
  lab
    .member(2)
    .raft.step({ type: "preVoteRequest", from: 3n, to: 2n, term: 1, last: { term: 1, index: 1 } });
  lab.collect(2);
  t.like(lab.inFlight[0], { type: "preVoteResponse", granted: false, term: 2 });
});
