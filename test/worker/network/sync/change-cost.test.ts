import test from "ava";
import type { OverlayChange } from "../../../../src/model/generated/types.ts";
import { CONTAINER_TABLE } from "../../../../src/worker/overlay/container-rules.ts";
import { Machine, container, endpoint, network, peer, service } from "../machine.ts";

const CONTAINERS = 20;
const [OLD, NEW] = [endpoint(1, 1), endpoint(1, 2, "n2", false)];

/** Returns the number of kernel calls until the change is acknowledged. */
async function callsFor(machine: Machine, change: Partial<OverlayChange>): Promise<number> {
  const { host, networks } = machine;
  const [before, version] = [host.callCount, networks.applied?.version];
  await machine.send(change);
  while (networks.applied?.version === version) await machine.sim.advance(1);
  return host.callCount - before;
}

/** A node whose containers share a network with a one-address service. Its task is being replaced. */
async function replacing(): Promise<Machine> {
  const machine = new Machine();
  const services = [{ ...service(1), hasOneAddress: true }];
  const endpoints = [{ ...OLD, serving: false }, NEW];
  await machine.send({ complete: true, networks: [network(1)], services, endpoints });
  for (let at = 0; at < CONTAINERS; at++)
    machine.host.startContainer(container(`c${at}`, 100 + at, 1));
  await machine.sim.advance(5_000);
  machine.host.containerCallCount = 0;
  return machine;
}

function translatesOldTask({ host }: Machine): boolean {
  return [...host.containers.values()].some(({ rules }) =>
    JSON.stringify(rules.listing(CONTAINER_TABLE)).includes("10.0.1.11"),
  );
}

test("replacement: no container is entered between the old task's end and the new one's start", async (t) => {
  const machine = await replacing();

  await callsFor(machine, { removedEndpoints: ["net1/task1"] });
  await machine.sim.advance(5_000);
  t.is(machine.host.containerCallCount, 0);
  await callsFor(machine, { endpoints: [{ ...NEW, starting: true }] });
  await callsFor(machine, { endpoints: [{ ...NEW, serving: true }] });

  t.is(machine.host.containerCallCount, CONTAINERS);
  const { actual, expected } = machine.compare();
  t.deepEqual(actual, expected);
  await machine.stop();
});

for (const [reason, change] of Object.entries({
  "another task gets its address": { endpoints: [{ ...OLD, taskId: "other", serviceId: "other" }] },
  "a node gets its address": { peers: [{ ...peer(1, "n3"), gateways: OLD.addresses }] },
  "the replacement ends": { removedEndpoints: ["net1/task2"] },
})) {
  test(`replacement: the old task's source translation ends when ${reason}`, async (t) => {
    const machine = await replacing();
    await callsFor(machine, { removedEndpoints: ["net1/task1"] });

    await callsFor(machine, change);

    t.false(translatesOldTask(machine));
    await machine.stop();
  });
}

test("replacement: a task that is given up loses its source translation immediately", async (t) => {
  const machine = await replacing();

  await callsFor(machine, { endpoints: [{ ...OLD, serving: false, givenUp: true }] });

  t.false(translatesOldTask(machine));
  await machine.stop();
});

const joined = (at: number): Partial<OverlayChange> => ({
  networks: [network(at, at === 0)],
  peers: [peer(at, "n2")],
  endpoints: [endpoint(at, 1)],
  services: [service(at)],
});

const left = (at: number): Partial<OverlayChange> => ({
  removedNetworks: [`net${at}`],
  removedPeers: [`net${at}/n2`],
  removedEndpoints: [`net${at}/task1`],
  removedServices: [`net${at}/svc`],
});

test("one network: joining, changing and leaving it takes as many calls beside 50 others as beside 5", async (t) => {
  const callsBeside = async (count: number): Promise<readonly number[]> => {
    const machine = new Machine();
    await machine.send({ complete: true });
    for (let at = 1; at <= count; at++) await machine.send(joined(at));
    await machine.sim.advance(2_000);
    for (let at = 1; at <= count; at++)
      machine.host.startContainer(container(`c${at}`, 100 + at, at));
    await machine.sim.advance(5_000);
    const calls: number[] = [];
    const ingress = [joined(0), left(0)];
    for (const change of [joined(99), { endpoints: [endpoint(99, 2)] }, left(99), ...ingress]) {
      calls.push(await callsFor(machine, change));
      await machine.sim.advance(200);
      const { actual, expected } = machine.compare();
      t.deepEqual(actual, expected);
    }
    await machine.stop();
    return calls;
  };

  t.deepEqual(await callsBeside(50), await callsBeside(5));
});

test("one network: leaving and joining it again in one pass keeps only the new members", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, ...joined(0) });
  await machine.sim.advance(500);

  await Promise.all(
    [left(0), { ...joined(0), endpoints: [endpoint(0, 2)] }].map((each) => machine.send(each)),
  );
  await machine.sim.advance(500);

  const { actual, expected } = machine.compare();
  t.deepEqual(actual, expected);
  t.deepEqual(machine.networks.repaired, {});
  await machine.stop();
});
