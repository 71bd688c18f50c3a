import test from "ava";
import { controlOf, withElectionRetry } from "../../src/api/control-client.ts";
import { messageOf } from "../../src/base/errors.ts";
import { makeAnnotations, makeConfigSpec } from "../../src/model/generated/types.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { SimCluster } from "../simulator/cluster.ts";
import type { SimMachine } from "../simulator/machine.ts";
import { forSeeds } from "../support/seeds.ts";

const CREATED = "created";

/** Returns a function that creates a config as the machine's HTTP API does, and names the outcome. */
function clientOf(cluster: SimCluster, machine: SimMachine): (name: string) => Promise<string> {
  const { clock } = cluster.sim.process("client");
  const call = withElectionRetry(controlOf(cluster.managerOf(machine)!, clock), clock);
  const { signal } = new AbortController();
  return (name) => {
    const spec = makeConfigSpec({ annotations: makeAnnotations({ name }), data: Uint8Array.of(1) });
    return call(ControlService.CreateConfig, { spec }, signal).then(() => CREATED, messageOf);
  };
}

test.serial("interrupted writes: none fails while a stall costs the leadership", async (t) => {
  await forSeeds(t, 6, async (seed) => {
    const cluster = await SimCluster.boot(seed, { managers: 2, workers: 0 });
    const { sim, machines } = cluster;
    const leader = cluster.leader!;
    const follower = machines.find((machine) => machine !== leader)!;
    const create = clientOf(cluster, leader);
    const writes: Promise<string>[] = [];

    follower.pause();
    while (writes.length < 40) {
      writes.push(create(`c${writes.length}`));
      await sim.advance(50);
    }
    t.is(cluster.leader, undefined);
    follower.resume();

    t.deepEqual(new Set(await sim.finish(Promise.all(writes))), new Set([CREATED]));
    t.is(
      cluster.view((tx) => tx.configs.size),
      writes.length,
    );
  });
});

test.serial(
  "interrupted writes: one that another leader overwrites is not confirmed",
  async (t) => {
    await forSeeds(t, 3, async (seed) => {
      const cluster = await SimCluster.boot(seed, { managers: 3, workers: 0 });
      const { sim, network } = cluster;
      const deposed = cluster.leader!;

      await sim.advance(5000); // The write must not queue behind one of the leader's.
      network.links.setUp(deposed.name, false);
      const write = clientOf(cluster, deposed)("lost");
      await sim.advance(1500);
      network.links.setUp(deposed.name, true);

      t.regex(await sim.finish(write), /outcome of this proposal is unknown/);
      t.is(
        cluster.view((tx) => tx.configs.size),
        0,
      );
    });
  },
);
