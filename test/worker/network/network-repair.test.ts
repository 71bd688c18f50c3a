import test from "ava";
import { NodeNetworks } from "../../../src/worker/network/sync/node-networks.ts";
import { EVENT_DELAY_MS } from "../../../src/worker/network/sync/resync.ts";
import { CONTAINER_TABLE } from "../../../src/worker/overlay/container-rules.ts";
import { meshTable } from "../../../src/worker/overlay/mesh-rules.ts";
import { wireGuardTable } from "../../../src/worker/overlay/wireguard-plan.ts";
import { SimEngineNetworks, SimHostNetworks, SimKernel } from "../../simulator/kernel.ts";
import { forSeeds } from "../../support/seeds.ts";
import {
  LOCAL_NODE,
  Machine,
  container,
  encrypted,
  endpoint,
  keyOf,
  network,
  peer,
  service,
} from "./machine.ts";
import { chance } from "../../support/random.ts";

test("NodeNetworks: a restart rewrites only the rules", async (t) => {
  const machine = new Machine();
  await machine.send({
    complete: true,
    networks: [network(1)],
    services: [service(1)],
    endpoints: [endpoint(1, 1)],
  });
  await machine.sim.advance(500);
  const links = [...machine.host.links.values()];
  const before = machine.host.changeCount;

  await machine.restart();
  await machine.sim.advance(500);

  t.deepEqual([...machine.host.links.values()], links);
  t.is(
    machine.host.changeCount - before,
    6,
    "the tables for the mesh, isolation, ingress, IPv6, timeouts and WireGuard",
  );
  t.deepEqual(machine.networks.repaired, {});
  await machine.stop();
});

test("NodeNetworks: restores deleted tunnels, entries and rules, and counts the repairs", async (t) => {
  const machine = new Machine();
  await machine.send({
    complete: true,
    networks: [network(1), network(2, true)],
    services: [service(1), service(2)],
    endpoints: [endpoint(1, 1), endpoint(2, 1)],
  });
  machine.host.startContainer(container("c1", 20, 1));
  await machine.sim.advance(500);

  machine.host.links.delete("skv4098");
  machine.host.entries.delete("skv4098");
  machine.host.entries.get("skv4099")?.clear();
  machine.host.host.drop(meshTable(LOCAL_NODE));
  machine.host.containers.get("c1")?.rules.drop(CONTAINER_TABLE);
  await machine.sim.advance(20_000);

  const { actual, expected } = machine.compare();
  t.deepEqual(actual, expected);
  t.deepEqual(machine.networks.repaired, { tunnels: 1, entries: 2, mesh: 1, containers: 1 });
  await machine.stop();
});

test("NodeNetworks: restores a modified bridge and counts the repair", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1)] });
  await machine.sim.advance(500);
  const intact = machine.host.links.get("skb4098")!;
  const changes: Partial<typeof intact>[] = [
    ...[{ up: false }, { mac: "02:00:00:00:00:01" }, { mtu: 576 }],
    ...[{ addresses: [] }, { admitsMesh: false }],
  ];
  for (const [at, change] of changes.entries()) {
    machine.host.links.set("skb4098", { ...intact, ...change });
    await machine.sim.advance(20_000);
    t.deepEqual(machine.host.links.get("skb4098"), intact, JSON.stringify(change));
    t.deepEqual(machine.networks.repaired, { bridges: at + 1 });
  }
  await machine.stop();
});

test("NodeNetworks: a kernel event brings the resync forward, and further events do not postpone it", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1)] });
  await machine.sim.advance(500);

  machine.host.removeLink("skv4098");
  for (let step = 0; step < 4; step++) {
    machine.host.onEvent?.();
    await machine.sim.advance(EVENT_DELAY_MS / 3);
  }

  t.deepEqual(machine.networks.repaired, { tunnels: 1 });
  await machine.stop();
});

test("NodeNetworks: incoming changes do not postpone the resync", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1)] });
  await machine.sim.advance(14_500);
  await machine.send({ endpoints: [endpoint(1, 1)] });
  await machine.sim.advance(100);

  machine.host.links.delete("skv4098");
  machine.host.entries.delete("skv4098");
  await machine.sim.advance(1_500);

  t.deepEqual(machine.networks.repaired, { tunnels: 1 });
  await machine.stop();
});

test("NodeNetworks: changes nothing before the first message from a manager", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1)] });
  await machine.sim.advance(500);
  await machine.stop();
  const otherHost = new SimHostNetworks(machine.sim.fork("other"));
  for (const [key, link] of machine.host.links) otherHost.links.set(key, link);
  const process = machine.sim.process("w2");
  const controller = new AbortController();
  const networks = new NodeNetworks({
    hasIpv6: () => false,
    kernel: new SimKernel(otherHost, process),
    engine: new SimEngineNetworks(otherHost, process),
    clock: process.clock,
    entropy: process.entropy,
    log: process.log,
    nodeId: LOCAL_NODE,
    nodeAddress: () => undefined,
    onNetworks: async () => new Map(),
  });
  const running = networks.run(controller.signal);
  await machine.sim.advance(60_000);

  t.is(otherHost.changeCount, 0);
  t.is(otherHost.links.size, 2);
  controller.abort();
  await machine.sim.advance(1_000);
  await running;
});

test("NodeNetworks: converges on the latest plan under random changes and faults", (t) =>
  forSeeds(t, 30, async (seed) => {
    const machine = new Machine(seed);
    const { prng } = machine.sim;
    machine.host.failureRate = 0.05;
    await machine.send({ complete: true, networks: [network(0, true)] });
    for (let step = 0; step < 40; step++) {
      const at = prng.below(3);
      const task = prng.below(6);
      const actions: readonly (() => Promise<void> | void)[] = [
        () => machine.send({ networks: [at === 2 ? encrypted(2) : network(at, at === 0)] }),
        () =>
          machine.send({
            peers: [peer(at, `n${2 + prng.below(2)}`, keyOf(prng.pick(["B", "C"])))],
          }),
        () => machine.send({ removedPeers: [`net${at}/n${2 + prng.below(2)}`] }),
        () => machine.host.removeLink("skwn1"),
        () => machine.host.host.drop(wireGuardTable(LOCAL_NODE)),
        () => machine.send({ removedNetworks: [`net${at}`] }),
        () =>
          machine.send({
            endpoints: [endpoint(at, task, `n${1 + prng.below(3)}`, chance(prng, 0.7))],
          }),
        () => machine.send({ removedEndpoints: [`net${at}/task${task}`] }),
        () => machine.send({ services: [service(at)] }),
        () => machine.send({ removedServices: [`net${at}/svc`] }),
        () => machine.host.startContainer(container(`c${task}`, 20 + task + 10 * at, at)),
        () => machine.host.stopContainer(`c${task}`),
        () => void machine.host.links.delete(`skv${4097 + at}`),
        () => machine.host.host.drop(meshTable(LOCAL_NODE)),
        () => machine.host.entries.get(`skv${4097 + at}`)?.clear(),
        () => machine.restart(),
      ];
      await prng.pick(actions)();
      await machine.sim.advance(prng.below(300));
    }
    machine.host.failureRate = 0;
    // Connected containers would block the removal of deleted networks.
    for (const id of [...machine.host.containers.keys()]) machine.host.stopContainer(id);
    await machine.sim.advance(40_000);

    const { actual, expected } = machine.compare();
    t.deepEqual(actual, expected);
    await machine.stop();
  }));

test("NodeNetworks: resyncs only while the node has a network", async (t) => {
  const machine = new Machine();
  const idleCalls = async (): Promise<number> => {
    await machine.sim.advance(20_000);
    const before = machine.host.callCount;
    await machine.sim.advance(60_000);
    return machine.host.callCount - before;
  };

  await machine.send({ complete: true });
  t.is(await idleCalls(), 0);
  await machine.send({ networks: [network(1)] });
  t.not(await idleCalls(), 0);
  await machine.send({ removedNetworks: ["net1"] });
  t.is(await idleCalls(), 0);
  await machine.stop();
});
