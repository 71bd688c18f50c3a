import test from "ava";
import { Machine, container, endpoint, network, service } from "./machine.ts";

const STATE = {
  complete: true,
  networks: [network(1), network(2, true), network(3)],
  services: [service(1), service(2)],
  endpoints: [endpoint(1, 1), endpoint(1, 2), endpoint(2, 1), endpoint(2, 2)],
};
const WITHDRAWN = [endpoint(1, 1, "n2", false), endpoint(2, 1, "n2", false)];
const GIVEN_UP = WITHDRAWN.map((each) => ({ ...each, givenUp: true }));
const RESETS = ["container 20: 10.0.1.11", "host: 10.0.2.11"];

async function newMachine(): Promise<Machine> {
  const machine = new Machine();
  await machine.send(STATE);
  machine.host.startContainer(container("c1", 20, 1));
  machine.host.startContainer(container("c3", 21, 3));
  await machine.sim.advance(500);
  return machine;
}

async function resetsAfter(
  machine: Machine,
  change: Parameters<Machine["send"]>[0],
): Promise<readonly string[]> {
  await machine.send(change);
  await machine.sim.advance(20_000);
  return machine.host.resets.splice(0);
}

test("ConnectionResetter: resets a task's connections when it is given up, and not before", async (t) => {
  const machine = await newMachine();

  t.deepEqual(await resetsAfter(machine, { endpoints: WITHDRAWN }), []);
  t.deepEqual(await resetsAfter(machine, STATE), []);
  t.deepEqual(await resetsAfter(machine, { endpoints: GIVEN_UP }), RESETS);
  t.deepEqual(machine.proxyLog, ["reset 10.0.2.11"]);
  await machine.stop();
});

test("ConnectionResetter: resets the connections that outlive their task", async (t) => {
  const machine = await newMachine();

  const removedEndpoints = ["net1/task1", "net2/task1"];
  t.deepEqual(await resetsAfter(machine, { removedEndpoints }), RESETS);
  await machine.stop();
});

test("ConnectionResetter: resets a task that was given up while the daemon was stopped", async (t) => {
  const machine = await newMachine();
  await machine.stop();
  machine.start();

  t.deepEqual(await resetsAfter(machine, { ...STATE, endpoints: GIVEN_UP }), RESETS);
  await machine.stop();
});

test("ConnectionResetter: spares reused addresses, standalone containers and left networks", async (t) => {
  const machine = await newMachine();
  const successor = { ...endpoint(1, 1), taskId: "successor" };
  const standalone = { ...endpoint(1, 3), serviceId: "" };

  const reuse = { removedEndpoints: ["net1/task1"], endpoints: [successor, standalone] };
  t.deepEqual(await resetsAfter(machine, reuse), []);
  t.deepEqual(await resetsAfter(machine, { removedEndpoints: ["net1/task3"] }), []);
  t.deepEqual(await resetsAfter(machine, { complete: true, networks: [network(3)] }), []);
  await machine.stop();
});

test("ConnectionResetter: retries after a failure", async (t) => {
  const machine = await newMachine();
  await machine.send({ endpoints: WITHDRAWN });
  await machine.sim.advance(500);

  machine.host.failureRate = 1;
  await machine.send({ endpoints: GIVEN_UP });
  await machine.sim.advance(500);
  t.deepEqual(machine.host.resets, []);
  machine.host.failureRate = 0;

  t.deepEqual(await resetsAfter(machine, {}), RESETS);
  await machine.stop();
});
