import test from "ava";
import type { Message } from "../../../src/raft/core/messages.ts";
import { MEMBER_REMOVED } from "../../../src/raft/peers/removal-inquiry.ts";
import { CHUNK_BYTES } from "../../../src/raft/disk/snapshot-store.ts";
import {
  member,
  heartbeat,
  vote,
  append,
  snapshot,
  dataOf,
  PeersFixture,
} from "../support/peers-fixture.ts";

test.serial("Peers: messages arrive unchanged", async (t) => {
  const fixture = new PeersFixture();
  fixture.listen(2n);
  fixture.peers.setMembers([member(1n), member(2n)]);
  const sent = [heartbeat(2n), vote(2n), append(2n, 4)];
  for (const message of sent) fixture.peers.send(message);
  await fixture.sim.advance(100);
  t.is(fixture.messages.length, 3);
  for (const message of sent) t.true(fixture.messages.some((one) => one.type === message.type));
  t.deepEqual(
    fixture.messages.find(({ type }) => type === "appendRequest"),
    append(2n, 4),
  );
});

test.serial("Peers: heartbeats overtake appends, and queued appends are merged", async (t) => {
  const fixture = new PeersFixture();
  fixture.listen(2n);
  fixture.peers.setMembers([member(2n)]);
  fixture.network.links.options = {
    minLatencyMs: 100,
    maxLatencyMs: 100,
    lossProbability: 0,
    retransmitMs: 0,
  };
  for (let index = 0; index < 5; index++) fixture.peers.send(append(2n, index));
  fixture.peers.send(heartbeat(2n));
  await fixture.sim.advance(2000);
  t.deepEqual(fixture.types(), ["appendRequest", "heartbeatRequest", "appendRequest"]);
  const last = fixture.messages.at(-1);
  t.is(last?.type === "appendRequest" ? last.entries.length : 0, 4);
});

test.serial(
  "Peers: a connection to a Skein member upgrades to streams after the first call",
  async (t) => {
    const fixture = new PeersFixture();
    fixture.listen(2n);
    await fixture.upgradeToStreams(2n);
    for (let index = 0; index < 20; index++) {
      fixture.peers.send(heartbeat(2n));
      fixture.peers.send(append(2n, index));
      await fixture.sim.advance(10);
    }
    t.is(fixture.messages.length, 40);
    t.false(fixture.calls.includes("ProcessRaftMessage"));
  },
);

test.serial("Peers: messages of one turn share a frame", async (t) => {
  const fixture = new PeersFixture();
  fixture.listen(2n);
  await fixture.upgradeToStreams(2n);
  fixture.network.links.options = { ...fixture.network.links.options, minLatencyMs: 5 };
  fixture.peers.send(heartbeat(2n));
  fixture.peers.send(vote(2n));
  for (let index = 0; index < 5; index++) fixture.peers.send(append(2n, index));
  await fixture.sim.advance(100);
  t.deepEqual(fixture.types(), ["heartbeatRequest", "voteRequest", "appendRequest"]);
  const last = fixture.messages.at(-1);
  t.is(last?.type === "appendRequest" ? last.entries.length : 0, 5);
});

test.serial("Peers: a Docker manager is probed once and receives only unary calls", async (t) => {
  const fixture = new PeersFixture();
  fixture.listen(2n, { kind: "docker" });
  fixture.peers.setMembers([member(2n)]);
  for (let index = 0; index < 200; index++) {
    fixture.peers.send(heartbeat(2n));
    fixture.peers.send(append(2n, index));
    await fixture.sim.advance(50);
  }
  t.is(fixture.messages.length, 400);
  t.is(fixture.dials, 1);
  t.is(fixture.calls.filter((name) => name === "Probe").length, 1);
  t.false(fixture.calls.includes("Carry"));
});

test.serial("Peers: a dead connection is detected and replaced", async (t) => {
  const fixture = new PeersFixture();
  fixture.listen(2n);
  await fixture.upgradeToStreams(2n);
  const { links } = fixture.network;
  links.block("m1", "m2");
  for (let count = 0; count < 110; count++) {
    fixture.peers.send(heartbeat(2n));
    await fixture.sim.advance(50);
  }
  t.true(fixture.reports.includes("unreachable 2"));
  t.false(fixture.peers.isReachable(2n));
  links.heal();
  fixture.messages.length = 0;
  for (let count = 0; count < 60; count++) {
    fixture.peers.send(heartbeat(2n));
    await fixture.sim.advance(50);
  }
  t.true(fixture.messages.length > 0);
  t.true(fixture.peers.isReachable(2n));
});

test.serial("Peers: a vote request is resent immediately if the stream was broken", async (t) => {
  const fixture = new PeersFixture();
  const before = fixture.listen(2n);
  await fixture.upgradeToStreams(2n);
  before.kill();
  await fixture.sim.advance(10);
  fixture.listen(2n);
  fixture.peers.send(vote(2n));
  await fixture.sim.advance(20);
  t.deepEqual(fixture.types(), ["voteRequest"]);
});

test.serial("Peers: a slow stream drops messages instead of growing its queue", async (t) => {
  const fixture = new PeersFixture();
  const slow = fixture.listen(2n);
  await fixture.upgradeToStreams(2n);
  slow.pause();
  for (let count = 0; count < 100; count++) {
    fixture.peers.send(heartbeat(2n));
    await fixture.sim.advance(1);
  }
  slow.resume();
  await fixture.sim.advance(100);
  t.true(fixture.messages.length < 40, `${fixture.messages.length}`);
  t.true(fixture.peers.isReachable(2n));
});

test.serial("Peers: a large backlog for one follower yields to the event loop", async (t) => {
  const fixture = new PeersFixture();
  fixture.listen(2n);
  await fixture.upgradeToStreams(2n);
  fixture.frames = 0;
  const data = new Uint8Array(100_000);
  for (let index = 0; index < 10; index++) {
    const entries = [{ term: 2, index: 10 * index + 1, type: "normal" as const, data }];
    fixture.peers.send({ ...append(2n, 10 * index), entries } as Message);
  }
  let atFirstTurn = 0;
  fixture.clock.after(0, () => (atFirstTurn = fixture.frames));
  await fixture.sim.advance(100);
  t.is(atFirstTurn, 3);
  t.is(fixture.frames, 10);
});

test.serial("Peers: catch-up traffic is throttled for the first ten seconds", async (t) => {
  const fixture = new PeersFixture();
  fixture.listen(2n);
  await fixture.upgradeToStreams(2n);
  const data = new Uint8Array(256 << 10);
  let index = 0;
  /** Queues a backlog and returns the number of frames sent in 100 ms. */
  const framesIn100Ms = async (isCommitted: boolean): Promise<number> => {
    fixture.frames = 0;
    for (let count = 0; count < 100; count++) {
      index += 10;
      const entries = [{ term: 2, index: index + 1, type: "normal" as const, data }];
      const commitIndex = isCommitted ? index + 1 : 0;
      fixture.peers.send({ ...append(2n, index), entries, commitIndex } as Message);
    }
    await fixture.sim.advance(100);
    return fixture.frames;
  };
  for (let tenth = 0; tenth < 99; tenth++) {
    const frames = await framesIn100Ms(true);
    t.true(frames >= 5 && frames <= 8, `${frames} in tenth ${tenth}`);
  }
  await framesIn100Ms(true);
  t.true((await framesIn100Ms(true)) > 20);
  t.true((await framesIn100Ms(false)) > 20);
});

test.serial(
  "Peers: an unreachable member is reported, and messages are dropped during the backoff",
  async (t) => {
    const fixture = new PeersFixture();
    fixture.peers.setMembers([member(2n)]);
    // Calls that fail together count as one failure.
    for (let count = 0; count < 5; count++) fixture.peers.send(heartbeat(2n));
    await fixture.sim.advance(10);
    t.true(fixture.reports.includes("unreachable 2"));
    t.false(fixture.peers.isReachable(2n));

    fixture.listen(2n);
    fixture.peers.send(heartbeat(2n));
    await fixture.sim.advance(1);
    t.is(fixture.messages.length, 0);
    await fixture.sim.advance(30);
    fixture.peers.send(heartbeat(2n));
    await fixture.sim.advance(10);
    t.is(fixture.messages.length, 1);
    t.true(fixture.peers.isReachable(2n));
  },
);

test.serial("Peers: vote requests bypass the backoff", async (t) => {
  const fixture = new PeersFixture();
  fixture.peers.setMembers([member(2n)]);
  for (let count = 0; count < 5; count++) {
    fixture.peers.send(vote(2n));
    await fixture.sim.advance(10);
  }
  fixture.listen(2n);
  fixture.peers.send(heartbeat(2n));
  fixture.peers.send(vote(2n));
  await fixture.sim.advance(10);
  t.deepEqual(fixture.types(), ["voteRequest"]);
});

test.serial("Peers: at most 16 calls to an unresponsive member are in flight", async (t) => {
  const fixture = new PeersFixture();
  const silent = fixture.listen(2n);
  fixture.peers.setMembers([member(2n)]);
  fixture.peers.send(heartbeat(2n));
  await fixture.sim.advance(100);
  silent.pause();
  for (let count = 0; count < 100; count++) fixture.peers.send(heartbeat(2n));
  await fixture.sim.advance(1500);
  silent.resume();
  await fixture.sim.advance(1500);
  t.is(fixture.messages.length, 1 + 16);
});

test.serial(
  "Peers: a large snapshot arrives intact, and a concurrent one is reported as failed",
  async (t) => {
    const fixture = new PeersFixture();
    fixture.listen(2n);
    fixture.peers.setMembers([member(2n)]);
    const message = snapshot(2n);
    const first = fixture.peers.sendSnapshot(message, dataOf(12));
    const second = fixture.peers.sendSnapshot(message, dataOf(1)); // Overlaps with the first.
    await fixture.sim.advance(2000);
    t.deepEqual(fixture.reports, ["snapshot 2 failed", "snapshot 2 sent"]);
    const stored = { place: 12, count: 12, bytes: 12 * CHUNK_BYTES };
    t.deepEqual(fixture.messages, [{ ...message, snapshot: { ...message.snapshot, stored } }]);
    await fixture.sim.finish(Promise.all([first, second]));
  },
);

test.serial("Peers: an undelivered snapshot is reported as failed", async (t) => {
  const fixture = new PeersFixture();
  const receiver = fixture.listen(2n);
  fixture.peers.setMembers([member(2n)]);
  const sent = fixture.peers.sendSnapshot(snapshot(2n), dataOf(12));
  await fixture.sim.advance(1);
  receiver.kill();
  await fixture.sim.advance(30_000);
  t.deepEqual(fixture.reports, ["snapshot 2 failed"]);
  await fixture.sim.finish(sent);
  await fixture.sim.finish(fixture.peers.sendSnapshot(snapshot(7n), dataOf(1)));
  t.deepEqual(fixture.reports, ["snapshot 2 failed", "snapshot 7 failed"]);
});

test.serial("Peers: a member-removed error from a peer is reported", async (t) => {
  const fixture = new PeersFixture();
  fixture.listen(2n, { isRemoved: (raftId) => raftId === 1n });
  fixture.peers.setMembers([member(2n)]);
  fixture.peers.send(heartbeat(2n));
  await fixture.sim.advance(10);
  t.true(fixture.reports.includes("removed"));
  t.is(MEMBER_REMOVED, "raft: member was removed from the cluster"); // Docker matches this text.
});

test.serial("Peers: askIfRemoved reports a removal only on explicit confirmation", async (t) => {
  const fixture = new PeersFixture();
  fixture.listen(2n); // Does not report the removal.
  fixture.listen(3n).pause();
  fixture.listen(5n, { isRemoved: (raftId) => raftId === 1n }, "elsewhere");
  fixture.peers.setMembers([member(2n), member(3n), member(4n)]);

  await fixture.sim.finish(fixture.peers.askIfRemoved([]));
  t.deepEqual(fixture.reports, []);

  await fixture.sim.finish(fixture.peers.askIfRemoved(["elsewhere:2377", "m2:2377"]));
  t.deepEqual(fixture.reports, ["removed"]);
  t.deepEqual(fixture.messages, []); // The query is never delivered as a raft message.
  t.is(fixture.dials, 3 + 4);
});

test.serial("Peers: a connection is reused until the member's address changes", async (t) => {
  const fixture = new PeersFixture();
  fixture.listen(2n);
  fixture.listen(2n, {}, "elsewhere");
  for (let count = 0; count < 3; count++) {
    fixture.peers.setMembers([member(2n)]);
    fixture.peers.send(heartbeat(2n));
    await fixture.sim.advance(10);
  }
  t.is(fixture.dials, 1);
  fixture.peers.setMembers([member(2n, "elsewhere:2377")]);
  fixture.peers.send(heartbeat(2n));
  await fixture.sim.advance(10);
  t.is(fixture.dials, 2);
  t.is(fixture.messages.length, 4);
});

test.serial(
  "Peers: a removed member receives messages only during the linger period",
  async (t) => {
    const fixture = new PeersFixture();
    fixture.listen(2n);
    fixture.peers.setMembers([member(2n)]);
    fixture.peers.setMembers([]);
    fixture.peers.send(heartbeat(2n));
    await fixture.sim.advance(10_000);
    fixture.peers.send(heartbeat(2n));
    await fixture.sim.advance(10);
    t.is(fixture.messages.length, 1);
  },
);

test.serial("Peers: an unknown member's address is resolved through other peers", async (t) => {
  const fixture = new PeersFixture();
  fixture.listen(2n); // Cannot resolve member 4.
  fixture.listen(3n, { memberOf: (raftId) => (raftId === 4n ? member(4n) : undefined) });
  fixture.listen(4n);
  fixture.peers.setMembers([member(2n), member(3n)]);
  fixture.peers.send(heartbeat(4n));
  await fixture.sim.advance(100);
  fixture.peers.send(heartbeat(4n));
  await fixture.sim.advance(100);
  t.is(fixture.messages.length, 1);
});

test.serial("Peers: close aborts calls in flight", async (t) => {
  const fixture = new PeersFixture();
  fixture.listen(2n).pause();
  fixture.peers.setMembers([member(2n)]);
  for (const message of [heartbeat(2n), append(2n, 1), heartbeat(9n)]) fixture.peers.send(message);
  const sending = fixture.peers.sendSnapshot(snapshot(2n), dataOf(3));
  await fixture.sim.advance(10);
  await fixture.sim.finish(fixture.peers.close(), 10);
  await fixture.sim.finish(sending, 10);
  t.pass();
});
