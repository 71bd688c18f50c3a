import test from "ava";
import { BATCH_INTERVAL_MS } from "../../../../src/worker/overlay/balancing/balancer-batch.ts";
import { RESYNC_INTERVAL_MS } from "../../../../src/worker/network/sync/resync.ts";
import { CONTAINER_TABLE } from "../../../../src/worker/overlay/container-rules.ts";
import { forSeeds } from "../../../support/seeds.ts";
import { Machine, container, endpoint, network, service } from "../machine.ts";

const CONTAINERS = 20;
const TASKS = Array.from({ length: 40 }, (_, at) => at);
const starting = (task: number): ReturnType<typeof endpoint> => endpoint(1, task, "n2", false);

/** A node with containers on an overlay, where the tasks of a new service are starting. */
async function newMachine(web = service(1), seed = 1): Promise<Machine> {
  const machine = new Machine(seed);
  const endpoints = TASKS.map(starting);
  await machine.send({ complete: true, networks: [network(1)], services: [web], endpoints });
  for (let at = 0; at < CONTAINERS; at++)
    machine.host.startContainer(container(`c${at}`, 100 + at, 1));
  await machine.sim.advance(BATCH_INTERVAL_MS + 500);
  machine.host.callCount = machine.host.containerCallCount = 0;
  return machine;
}

async function serve(machine: Machine, tasks: readonly number[], gapMs = 200): Promise<void> {
  for (const task of tasks) {
    await machine.send({ endpoints: [endpoint(1, task)] });
    await machine.sim.advance(gapMs);
  }
}

/** Counts the containers whose rules lead to the task. */
function clientsOf({ host }: Machine, task: number): number {
  const address = new RegExp(`10\\.0\\.1\\.${10 + task}\\b`);
  return [...host.containers.values()].filter(({ rules }) =>
    address.test(JSON.stringify(rules.listing(CONTAINER_TABLE))),
  ).length;
}

test("deployment: 40 tasks behind a virtual IP enter each container 6 times", async (t) => {
  const machine = await newMachine();

  await serve(machine, TASKS);
  const { actual, expected } = machine.compare();
  t.deepEqual(actual, expected, "the last task does not wait");
  await machine.sim.advance(BATCH_INTERVAL_MS + 500);

  // The first task, three batches, the last task and a fingerprint.
  t.is(machine.host.containerCallCount, 6 * CONTAINERS);
  t.is(machine.host.callCount, machine.host.containerCallCount);
  await machine.stop();
});

test("deployment: tasks without a virtual IP start no program when they begin to serve", async (t) => {
  const machine = await newMachine({ ...service(1), virtualAddresses: [] });

  await serve(machine, TASKS);

  t.is(machine.host.callCount, 0);
  await machine.stop();
});

test("deployment: changes that interrupt a resync do not repeat its steps", async (t) => {
  const countCalls = async (tasks: readonly number[]): Promise<number> => {
    const machine = await newMachine({ ...service(1), virtualAddresses: [] });
    while (machine.host.callCount === 0) await machine.sim.advance(5);
    await serve(machine, tasks, 10);
    await machine.sim.advance(RESYNC_INTERVAL_MS / 2);
    await machine.stop();
    return machine.host.callCount;
  };

  t.is(await countCalls(TASKS), await countCalls([]));
});

test("deployment: a new backend waits for one interval at most, and the first not at all", async (t) => {
  const machine = await newMachine();
  await machine.send({ services: [{ ...service(1), virtualAddresses: ["10.0.1.4"] }] });
  await machine.sim.advance(200);

  await serve(machine, [0, 1]);
  t.deepEqual([clientsOf(machine, 0), clientsOf(machine, 1)], [CONTAINERS, 0]);
  await machine.sim.advance(BATCH_INTERVAL_MS);

  t.is(clientsOf(machine, 1), CONTAINERS);
  await machine.stop();
});

test("deployment: a withdrawn backend leaves all containers at once, and waiting ones replace it", async (t) => {
  const machine = await newMachine();
  await serve(machine, [0, 1]);

  await machine.send({ endpoints: [starting(0)] });
  while (machine.networks.applied?.version !== 4) await machine.sim.advance(1);

  t.deepEqual([clientsOf(machine, 0), clientsOf(machine, 1)], [0, CONTAINERS]);
  await machine.stop();
});

test("deployment: a backend that is withdrawn while it waits enters no container", async (t) => {
  const machine = await newMachine();
  await serve(machine, [0, 1]);

  await machine.send({ endpoints: [starting(1)] });
  await machine.sim.advance(200);

  t.is(machine.networks.applied?.version, 4);
  t.is(machine.host.containerCallCount, CONTAINERS);
  await machine.stop();
});

test("deployment: containers that start between batches converge, also with affinity", (t) =>
  forSeeds(t, 10, async (seed) => {
    const machine = await newMachine({ ...service(1), affinitySeconds: 60 }, seed);
    const { prng } = machine.sim;
    for (let step = 0; step < 15; step++) {
      const [task, isServing] = [prng.below(6), prng.below(4) > 0];
      await machine.send({ endpoints: [endpoint(1, task, "n2", isServing)] });
      if (prng.below(2) === 0) machine.host.startContainer(container(`c${step}`, 200 + step, 1));
      await machine.sim.advance(200);
      if (!isServing) t.is(clientsOf(machine, task), 0);
    }
    await machine.sim.advance(BATCH_INTERVAL_MS + 200);

    const { actual, expected } = machine.compare();
    t.deepEqual(actual, expected);
    await machine.stop();
  }));

const virtualAddressOf = (task: number): string => `10.0.1.${200 + task}`;

/** Gives each task a new service of its own. Returns a function that lets tasks serve. */
async function createServices(machine: Machine): Promise<(...tasks: number[]) => Promise<void>> {
  const own = (task: number, serving: boolean) => ({
    ...starting(task),
    serviceId: `own${task}`,
    serving,
  });
  await machine.send({
    services: TASKS.map((task) => ({
      ...service(1),
      serviceId: `own${task}`,
      name: `own${task}`,
      virtualAddresses: [virtualAddressOf(task)],
    })),
    endpoints: TASKS.map((task) => own(task, false)),
  });
  await machine.sim.advance(200);
  return async (...tasks) => {
    for (const task of tasks) {
      await machine.send({ endpoints: [own(task, true)] });
      await machine.sim.advance(200);
    }
  };
}

test("deployment: 40 new services enter each container 8 times", async (t) => {
  const machine = await newMachine();
  const start = await createServices(machine);

  await start(...TASKS);

  const { actual, expected } = machine.compare();
  t.deepEqual(actual, expected, "the last service does not wait");
  // Their creation, three batches and the last four services.
  t.is(machine.host.containerCallCount, 8 * CONTAINERS);
  await machine.stop();
});

test("deployment: a new service that a container resolves does not wait for a batch", async (t) => {
  const machine = await newMachine();
  const start = await createServices(machine);
  t.true(machine.networks.canAnswer([virtualAddressOf(0)]));
  await start(0, 1);
  t.deepEqual([clientsOf(machine, 0), clientsOf(machine, 1)], [CONTAINERS, 0]);

  const startMs = machine.sim.nowMs;
  await machine.sim.finish(
    machine.networks.waitUntilAnswerable([virtualAddressOf(1)], new AbortController().signal),
  );

  t.is(clientsOf(machine, 1), CONTAINERS);
  t.true(machine.sim.nowMs - startMs < 500);
  await machine.stop();
});
