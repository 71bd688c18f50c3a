import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import {
  TaskState,
  makeAnnotations,
  makeContainerSpec,
  makeCreateServiceRequest,
  makeListClustersRequest,
  makeListNodesRequest,
  makeListTasksRequest,
  makeRemoveServiceRequest,
  makeServiceSpec,
  makeTaskSpec,
  type JoinTokens,
  type Node,
  type Task,
} from "../../src/model/generated/types.ts";
import { Daemon } from "../../src/node/daemon.ts";
import { StateDirectory } from "../../src/node/state/state-directory.ts";
import { x509Certificates } from "../../src/security/certificates.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { realEntropy } from "../../src/system/real/entropy.ts";
import { realLog } from "../../src/system/real/log.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { reserveHosts } from "../support/addresses.ts";
import { removeWithProcesses } from "../support/leftovers.ts";

// Runs in-process daemons with real disks, TLS and task processes, on loopback addresses unique to
// this test run.
const never = new AbortController().signal;
const addressOf = await reserveHosts([1, 2, 3, 4, 5], 4377);

interface Machine {
  readonly daemon: Daemon;
  readonly directory: StateDirectory;
  readonly path: string;
}

async function boot(number: number, path: string): Promise<Machine> {
  const directory = await StateDirectory.open(path);
  const daemon = new Daemon({
    options: {
      stateDirectory: path,
      hosts: [],
      engine: "process",
      dockerSocket: "",
      labels: {},
      hostname: `m${number}`,
      logLevel: "silent",
      memoryDirectory: `${path}/memory`,
      raft: { tickMs: 50, heartbeatTicks: 1, electionTicks: 5 },
    },
    directory,
    clock: realClock,
    entropy: realEntropy,
    engineKind: "process",
    environment: { PATH: "/usr/bin:/bin" },
    log: realLog({ level: "silent" }),
    certificates: x509Certificates(realClock),
  });
  await daemon.resume();
  return { daemon, directory, path };
}

function newMachine(t: ExecutionContext, number: number): Promise<Machine> {
  const path = mkdtempSync(join(tmpdir(), "skein-daemon-"));
  t.teardown(() => removeWithProcesses(path));
  return boot(number, path);
}

async function shutDown({ daemon, directory }: Machine): Promise<void> {
  await daemon.stop();
  await directory.close();
}

const initRequest = (daemon: Daemon, number: number): Parameters<Daemon["init"]>[0] => ({
  listenAddress: addressOf(number),
  advertiseAddress: addressOf(number),
  availability: 0,
  spec: daemon.defaultClusterSpec,
  defaultAddressPool: [],
  subnetSize: 24,
  dataPathPort: 4789,
  forceNewCluster: false,
});

function joinCluster(
  { daemon }: Machine,
  number: number,
  joinToken: string,
  advertiseAddress = addressOf(number),
): Promise<void> {
  const request = { listenAddress: addressOf(number), advertiseAddress, availability: 0 } as const;
  return daemon.join({ ...request, remoteAddresses: [addressOf(1)], joinToken }, never);
}

async function tokensOf({ daemon }: Machine): Promise<JoinTokens> {
  const { clusters } = await daemon
    .control()
    .unary(ControlService.ListClusters, makeListClustersRequest(), { signal: never });
  return clusters[0]!.rootCa!.joinTokens!;
}

async function nodesOf({ daemon }: Machine): Promise<readonly Node[]> {
  const call = daemon
    .control()
    .unary(ControlService.ListNodes, makeListNodesRequest(), { signal: never });
  return (await call).nodes;
}

async function tasksOf({ daemon }: Machine): Promise<readonly Task[]> {
  const call = daemon
    .control()
    .unary(ControlService.ListTasks, makeListTasksRequest(), { signal: never });
  return (await call).tasks;
}

async function until(what: string, done: () => Promise<boolean>): Promise<void> {
  for (let attempt = 0; attempt < 3000; attempt++) {
    if (await done().catch(() => false)) return;
    await realClock.sleep(20, never);
  }
  throw new Error(`Not within 60 s: ${what}`);
}

test("daemon: nodes form a cluster, run a service, restart from disk and leave", async (t) => {
  t.timeout(120_000);
  let machines = await Promise.all([1, 2, 3, 4].map((number) => newMachine(t, number)));
  const [first, second, third, fourth] = machines as [Machine, Machine, Machine, Machine];
  t.is(first.daemon.status().localState, "inactive");
  t.throws(() => first.daemon.control(), {
    message: /Use "docker swarm init" or "docker swarm join"/,
  });

  const nodeId = await first.daemon.init(initRequest(first.daemon, 1), never);
  const tokens = await tokensOf(first);
  await t.throwsAsync(joinCluster(second, 2, tokens.worker, "wlan7"), {
    message: /advertise address must be/,
  });
  t.is((await nodesOf(first)).length, 1, "a node that could not join must not be listed");
  await joinCluster(second, 2, tokens.manager);
  await joinCluster(third, 3, tokens.manager);
  await joinCluster(fourth, 4, tokens.worker);
  t.like(first.daemon.status(), { localState: "active", nodeId, controlAvailable: true });
  t.throws(() => fourth.daemon.control(), { message: /Worker nodes can't be used/ });
  await t.throwsAsync(first.daemon.init(initRequest(first.daemon, 1), never), {
    message: /already part of a swarm/,
  });

  const container = makeContainerSpec({ image: "none", command: ["sleep", "1000"] });
  const spec = makeServiceSpec({
    annotations: makeAnnotations({ name: "sleepers" }),
    replicated: { replicas: 8 },
    task: makeTaskSpec({ container }),
  });
  const { service } = await second.daemon
    .control()
    .unary(ControlService.CreateService, makeCreateServiceRequest({ spec }), { signal: never });
  const allRun = async (machine: Machine): Promise<boolean> => {
    const running = (await tasksOf(machine)).filter(
      ({ status }) => status?.state === TaskState.RUNNING,
    );
    return running.length === 8;
  };
  await until("8 tasks run", () => allRun(third));

  const before = {
    nodes: (await nodesOf(first)).map(({ id }) => id).sort(),
    tasks: (await tasksOf(first)).map(({ id, status }) => [id, status?.container?.pid]).sort(),
  };
  await Promise.all(machines.map(shutDown));
  machines = await Promise.all(machines.map(({ path }, index) => boot(index + 1, path)));
  const [restarted] = machines as [Machine];
  await until("every node is ready again", async () =>
    (await nodesOf(restarted)).every(({ status }) => status?.state === 2),
  );
  await until("8 tasks run again", () => allRun(restarted));
  t.deepEqual((await nodesOf(restarted)).map(({ id }) => id).sort(), before.nodes);
  t.deepEqual(
    (await tasksOf(restarted)).map(({ id, status }) => [id, status?.container?.pid]).sort(),
    before.tasks,
  );

  const remove = makeRemoveServiceRequest({ serviceId: service!.id });
  await restarted.daemon.control().unary(ControlService.RemoveService, remove, { signal: never });
  await until("no task is left", async () => (await tasksOf(restarted)).length === 0);
  await t.throwsAsync(restarted.daemon.leave({ force: false }, never), {
    message: /participating as a manager/,
  });
  await machines[3]!.daemon.leave({ force: false }, never);
  t.is(machines[3]!.daemon.status().localState, "inactive");
  await Promise.all(machines.map(shutDown));
});
