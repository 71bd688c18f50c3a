import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import {
  NodeRole,
  makeHeartbeatRequest,
  makeHeartbeatResponse,
} from "../../../src/model/generated/types.ts";
import { LeaderLink } from "../../../src/node/manager/leader-link.ts";
import { localChannel } from "../../../src/node/manager/local-channel.ts";
import { serve } from "../../../src/system/rpc.ts";
import { DispatcherService } from "../../../src/wire/generated/services.ts";
import { RaftCluster, type RaftHost } from "../../raft/support/raft-cluster.ts";
import { Simulation } from "../../simulator/simulation.ts";

const SELF = { nodeId: "self", role: NodeRole.MANAGER, organization: "swarm" };
const LOCAL = localChannel([], SELF);

/** Three managers that answer a heartbeat after 700 ms with their number. */
async function cluster(): Promise<RaftCluster> {
  const managers = new RaftCluster(new Simulation(7), {}, undefined, (host, process) => [
    serve(DispatcherService.Heartbeat, async (_request, { signal }) => {
      await process.clock.sleep(700, signal);
      return makeHeartbeatResponse({ period: { seconds: Number(host.raftId), nanos: 0 } });
    }),
  ]);
  await managers.form(3);
  return managers;
}

function linkOf({ network }: RaftCluster, host: RaftHost): LeaderLink {
  const process = host.process!;
  return new LeaderLink(
    host.running,
    network.dialer(process, () => SELF),
    process.clock,
  );
}

/** Returns the raft id of the manager that responds. */
async function callLeader(link: LeaderLink): Promise<number | undefined> {
  const { signal } = new AbortController();
  const request = makeHeartbeatRequest();
  const channel = link.channel(LOCAL);
  return (await channel.unary(DispatcherService.Heartbeat, request, { signal })).period?.seconds;
}

test.serial(
  "LeaderLink: a call to a frozen leader fails soon, and the next one reaches the new leader",
  async (t) => {
    const managers = await cluster();
    const { sim } = managers;
    const [frozen, follower] = [managers.leader(), managers.followers()[0]!];
    const link = linkOf(managers, follower);
    t.is(await sim.finish(callLeader(link)), Number(frozen.raftId));

    frozen.process!.pause();
    const error = await sim.finish(
      t.throwsAsync(callLeader(link), { instanceOf: OperationalError }),
      3000,
    );

    t.is(error.code, "unavailable");
    t.regex(error.message, /^The leader at m\d:2377 was lost before it answered/);
    await sim.runUntil(
      () => ![undefined, frozen.raftId].includes(follower.running.leader?.raftId),
      3000,
      "another leader",
    );
    if (!follower.running.leading) t.not(await sim.finish(callLeader(link)), Number(frozen.raftId));
    link.close();
  },
);

test.serial("LeaderLink: a former leader still answers the calls it has received", async (t) => {
  const managers = await cluster();
  const { sim } = managers;
  const [leader, follower] = [managers.leader(), managers.followers()[0]!];
  const link = linkOf(managers, follower);
  const answer = callLeader(link);
  await sim.advance(100);

  await sim.finish(leader.running.transferLeadership(managers.signal), 500);

  t.is(await sim.finish(answer), Number(leader.raftId));
  link.close();
});

test.serial("LeaderLink: a follower that loses its leader briefly keeps its calls", async (t) => {
  const managers = await cluster();
  const { sim, network } = managers;
  const [leader, follower] = [managers.leader(), managers.followers()[0]!];
  const link = linkOf(managers, follower);
  const answer = callLeader(link);
  await sim.advance(10);

  managers.isolate(follower);
  await sim.runUntil(() => follower.running.leader === undefined, 1500, "no leader is known");
  network.links.heal();
  await sim.runUntil(() => follower.running.leader !== undefined, 900, "the leader is known again");

  t.is(await sim.finish(answer), Number(leader.raftId));
  link.close();
});

test.serial(
  "LeaderLink: a joining manager without state reaches the leader, but forwards nothing",
  async (t) => {
    const managers = await cluster();
    const { sim } = managers;
    const [leader, joining] = [managers.leader(), managers.add(4)];
    await sim.finish(managers.start(joining, "join"));
    joining.disk.hang(5000);
    await sim.finish(leader.running.addMember(joining.member, managers.signal));
    const link = linkOf(managers, joining);
    await sim.runUntil(() => joining.running.status().leaderId !== undefined, 1000, "a heartbeat");

    t.is(await sim.finish(callLeader(link)), Number(leader.raftId));
    t.is(joining.running.status().appliedIndex, 0);
    t.is(link.address(), undefined);
    await sim.runUntil(() => link.address() !== undefined, 10_000, "it has the state");
    link.close();
  },
);
