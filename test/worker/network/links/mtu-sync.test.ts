import test from "ava";
import { Machine, container, network } from "../machine.ts";

test("MtuSync: a changed MTU reaches a bridge in use, and each old and new container once", async (t) => {
  const machine = new Machine();
  const { host, sim } = machine;
  const check = async (mtu: number, changes: readonly string[]): Promise<void> => {
    await sim.advance(40_000);
    t.deepEqual(machine.networks.applied?.failed, {});
    t.deepEqual([host.links.get("skb4098")?.mtu, host.links.get("skv4098")?.mtu], [mtu, mtu]);
    t.deepEqual(host.mtuChanges.splice(0), changes);
  };
  await machine.send({ complete: true, networks: [network(1)] });
  await sim.advance(500);
  host.startContainer(container("c1", 20, 1));
  await check(1450, []);

  host.underlayMtu = 1400;
  await check(1350, ["10.0.1.20: 1350"]);

  host.startContainer(container("c2", 21, 1));
  await check(1350, ["10.0.1.21: 1350"]);

  host.underlayMtu = 1500;
  await check(1450, ["10.0.1.20: 1450", "10.0.1.21: 1450"]);
  await machine.stop();
});
