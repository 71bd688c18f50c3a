import test from "ava";
import { must } from "../../src/base/assert.ts";
import { makeInviteRequest } from "../../src/model/generated/types.ts";
import { AdoptionService } from "../../src/wire/generated/services.ts";
import { SimCluster } from "../simulator/cluster.ts";
import type { SimMachine } from "../simulator/machine.ts";
import { addressOf } from "../simulator/node.ts";
import { forSeeds } from "../support/seeds.ts";

const LIMIT_MS = 30_000;

async function force(cluster: SimCluster, machine: SimMachine): Promise<void> {
  await cluster.force(machine);
  const leads = (): boolean => cluster.managerOf(machine)?.isNewClusterReady() === true;
  await cluster.sim.runUntil(leads, LIMIT_MS, `${machine.name} to lead a new cluster`);
}

/** Makes the call of `runAdoption`, which needs real sockets. */
async function invite(cluster: SimCluster, leader: SimMachine, node: SimMachine): Promise<void> {
  const channel = must(cluster.memberOf(leader), "no leader").dialer.certified(addressOf(node));
  const request = makeInviteRequest({ address: addressOf(leader) });
  const options = { signal: new AbortController().signal };
  await cluster.sim.finish(channel.unary(AdoptionService.Invite, request, options));
  channel.close();
}

test.serial(
  "forced cluster: a replaced manager without a worker certificate accepts the next leader's invitation",
  async (t) => {
    await forSeeds(t, 3, async (seed) => {
      const cluster = await SimCluster.boot(seed, { managers: 3, workers: 0 });
      const { sim, network, operator } = cluster;
      const [lost, leader, stranded] = cluster.machines as [SimMachine, SimMachine, SimMachine];
      const older = [leader, stranded];
      await sim.finish(operator.create("web", 3));
      await cluster.converge(LIMIT_MS);
      network.links.partition([lost.name], [leader.name, stranded.name]);
      await sim.advance(5_000);
      await force(cluster, lost);
      network.links.heal();
      const isReplaced = (machine: SimMachine): boolean =>
        cluster.managerOf(machine)?.newerCluster !== undefined;
      await sim.runUntil(() => older.every(isReplaced), LIMIT_MS, "replaced managers");
      // The forced cluster is lost after the agents got its address, but before they reach it.
      await sim.advance(1_500);
      lost.losePower();
      await sim.advance(15_000);
      await force(cluster, leader);
      await sim.advance(LIMIT_MS);
      const member = must(cluster.memberOf(stranded), "no member");
      t.deepEqual([member.hasManagerRole, member.hasSession], [true, false]);

      await invite(cluster, leader, stranded);

      await sim.runUntil(() => !member.hasManagerRole, LIMIT_MS, "a worker certificate");
      const count = (): number => older.flatMap(({ engine }) => engine.running).length;
      await sim.runUntil(() => count() === 3, LIMIT_MS, "no duplicate task");
    });
  },
);
