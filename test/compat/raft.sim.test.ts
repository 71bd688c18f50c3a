import test from "ava";
import { forceNewCluster } from "../../compat/raft/force-new-cluster.ts";
import { Lane } from "../../compat/raft/lane.ts";
import { Link } from "../../compat/raft/link.ts";
import { Peer } from "../../compat/raft/peer.ts";
import { Peers } from "../../compat/raft/peers.ts";
import { raftRoutes } from "../../compat/raft/raft-service.ts";
import { CARRY } from "../../src/raft/wire/transport-codec.ts";
import { WaitGroup } from "../../src/system/async/wait-group.ts";
import {
  hardState,
  LogStoreFixture,
  snapshotAt,
  write,
} from "../raft/support/log-store-fixture.ts";
import { heartbeat, identityOf, member, PeersFixture } from "../raft/support/peers-fixture.ts";

test.serial("compat: the raft transport works with the released options and mailbox", async (t) => {
  const { sim, network } = new PeersFixture();
  const fail = (): never => t.fail("unexpected callback");
  let received = 0;
  const routes = raftRoutes({
    raftId: 2n,
    step: () => received++,
    stage: fail,
    isRemoved: () => false,
    memberOf: () => undefined,
  });
  network.listen(sim.process("m2"), "m2:2377", { routes, identity: () => identityOf(2n) });
  const process = sim.process("sender");
  const dialer = network.dialer(process, () => identityOf(1n));
  const options = {
    self: 1n,
    dialer,
    clock: process.clock,
    log: process.log,
    prng: process.entropy.prng(),
    jobs: new WaitGroup(fail),
    maxMessageBytes: 1000,
    reports: { unreachable: fail, snapshot: fail, removed: fail },
    onFailure: fail,
  };
  const channel = dialer.certified("m2:2377");
  const peers = new Peers(options);
  peers.setMembers([member(2n)]);
  const link = new Link({ ...options, channel, onAnswer: () => undefined });
  for (const sender of [peers, new Peer(2n, "m2:2377", options), link]) {
    // The second message triggers the probe, and the third uses a stream.
    for (let count = 0; count < 3; count++) {
      sender.send(heartbeat(2n));
      await sim.advance(50);
    }
  }
  t.is(received, 9);

  const { signal } = new AbortController();
  const queue = [heartbeat(2n)];
  const stream = channel.clientStream(CARRY, { signal });
  new Lane({ ...options, stream, signal, next: () => queue.splice(0) }).wake();
  await sim.advance(50);
  t.is(received, 10);
});

test.serial("compat: forceNewCluster works without an epoch or a generator", async (t) => {
  const fixture = await LogStoreFixture.fresh();
  await fixture.write(write({ snapshot: snapshotAt(3, 1), hardState: hardState(1, 3) }));
  await fixture.run(forceNewCluster(fixture.store, member(1n)));
  t.like(fixture.store.hardState, { vote: 1n, commitIndex: 5 });
  t.true(fixture.store.hardState.term > 1);
});
