import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "ava";
import { messageOf } from "../../src/base/errors.ts";
import {
  NodeRole,
  NodeStatus_State,
  TaskState,
  makeAnnotations,
  makeContainerSpec,
  makeCreateSecretRequest,
  makeEncryptionConfig,
  makeGetUnlockKeyRequest,
  makeCreateServiceRequest,
  makeListSecretsRequest,
  makeSecretSpec,
  makeServiceSpec,
  makeTaskSpec,
} from "../../src/model/generated/types.ts";
import { formatUnlockKey } from "../../src/system/unlock-key.ts";
import { CAService, ControlService } from "../../src/wire/generated/services.ts";
import { Machine, never, until } from "./machines.ts";

const { READY, DOWN } = NodeStatus_State;

async function countRunning(manager: Machine): Promise<number> {
  const nodes = await manager.nodes();
  const ready = new Set(nodes.flatMap(({ id, status }) => (status?.state === READY ? id : [])));
  const tasks = await manager.tasks();
  return tasks.filter(
    ({ status, nodeId }) => status?.state === TaskState.RUNNING && ready.has(nodeId),
  ).length;
}

const states = async (manager: Machine): Promise<Readonly<Record<string, number | undefined>>> =>
  Object.fromEntries(
    (await manager.nodes()).map(({ description, status }) => [
      description?.hostname ?? "",
      status?.state,
    ]),
  );

test.serial(
  "force new cluster: the surviving manager keeps the swarm's services, secrets and tokens",
  async (t) => {
    t.timeout(180_000);
    const machines = await Machine.boot(t, 4);
    const [first, second, third, worker] = machines as [Machine, Machine, Machine, Machine];
    await first.init();
    await second.join(first, "manager");
    await third.join(first, "manager");
    await worker.join(first, "worker");
    const container = makeContainerSpec({ image: "none", command: ["sleep", "1000"] });
    const spec = makeServiceSpec({
      annotations: makeAnnotations({ name: "sleepers" }),
      replicated: { replicas: 4 },
      task: makeTaskSpec({ container }),
    });
    await first.control(ControlService.CreateService, makeCreateServiceRequest({ spec }));
    const secret = makeSecretSpec({
      annotations: makeAnnotations({ name: "password" }),
      data: new TextEncoder().encode("tiger"),
    });
    await first.control(ControlService.CreateSecret, makeCreateSecretRequest({ spec: secret }));
    await until("4 tasks run", async () => (await countRunning(second)) === 4);
    const tokens = await second.tokens();
    const nodeId = second.nodeId;

    await t.throwsAsync(second.init({ forceNewCluster: true }), {
      message: /still has a quorum: node \w+ leads it, and 3 managers belong to it/,
    });
    await t.throwsAsync(worker.init({ forceNewCluster: true }), { message: /Worker nodes/ });

    await Promise.all([first.stop(), third.stop()]);
    await until("the survivor has no leader", async () => {
      return second.nodes().then(
        () => false,
        (error: unknown) => messageOf(error).includes("does not have a leader"),
      );
    });
    t.is(await second.init({ forceNewCluster: true, advertiseAddress: "" }), nodeId);

    t.deepEqual(await second.managers(), [second.address]);
    t.deepEqual(await second.tokens(), tokens);
    const { secrets } = await second.control(ControlService.ListSecrets, makeListSecretsRequest());
    t.deepEqual(
      secrets.map(({ spec: found }) => found?.annotations?.name),
      ["password"],
    );
    await until("the worker is back and the lost ones are down", async () => {
      const now = await states(second);
      return now["m1"] === DOWN && now["m2"] === READY && now["m3"] === DOWN && now["m4"] === READY;
    });
    await until("4 tasks run on what is left", async () => (await countRunning(second)) === 4);
    const roles = (await second.nodes()).map(({ role }) => role).sort();
    t.deepEqual(
      roles,
      [NodeRole.WORKER, NodeRole.WORKER, NodeRole.WORKER, NodeRole.MANAGER].sort(),
    );

    // An abandoned manager that restarts from its old disk rejoins as a worker.
    await third.start();
    await until("the third is a worker", async () => (await states(second))["m3"] === READY);
    await until("the third has stopped its manager", () => !third.daemon.status().controlAvailable);
    t.deepEqual(await second.managers(), [second.address]);

    await second.removeNode(first.lastNodeId, { force: false });
    await second.promote(third);
    await until("two managers", async () => (await third.managers()).length === 2);
    await until("the new one has stored the lost one's address", () =>
      readFileSync(join(third.path, "state.json"), "utf8").includes(first.address),
    );
    await second.stop();
    await second.start();
    await until("both are ready after a restart", async () => {
      const now = await states(second);
      return now["m2"] === READY && now["m3"] === READY && (await second.managers()).length === 2;
    });
  },
);

test.serial("force new cluster: a single manager can change its address", async (t) => {
  const [only] = (await Machine.boot(t, 1)) as [Machine];
  await only.init();
  const moved = only.address.replace(/:\d+$/, ":4379");

  await only.init({ forceNewCluster: true, listenAddress: moved, advertiseAddress: moved });

  t.deepEqual(await only.managers(), [moved]);
  await until("it is ready there", async () => (await states(only))["m1"] === READY);
});

const secretsOf = async (manager: Machine): Promise<readonly (string | undefined)[]> => {
  const { secrets } = await manager.control(ControlService.ListSecrets, makeListSecretsRequest());
  return secrets.map(({ spec }) => spec?.annotations?.name).sort();
};

async function createSecret(manager: Machine, name: string): Promise<void> {
  const data = new TextEncoder().encode("tiger");
  const spec = makeSecretSpec({ annotations: makeAnnotations({ name }), data });
  await manager.control(ControlService.CreateSecret, makeCreateSecretRequest({ spec }));
}

/** Rejects until the node notices that the other managers are down. */
const forceNewCluster = (machine: Machine): Promise<boolean> =>
  machine.init({ forceNewCluster: true, advertiseAddress: "" }).then(() => true);

const isWorker = ({ daemon }: Machine): boolean => {
  const { controlAvailable, localState } = daemon.status();
  return localState === "active" && !controlAvailable;
};

test.serial(
  "force new cluster: the old managers become workers and can restore their log",
  async (t) => {
    t.timeout(240_000);
    const machines = await Machine.boot(t, 4);
    const [first, second, third, late] = machines as [Machine, Machine, Machine, Machine];
    await first.init();
    await second.join(first, "manager");
    await third.join(first, "manager");
    await createSecret(first, "before");
    await Promise.all([first.stop(), second.stop()]);
    await until("the survivor has a new cluster", () => forceNewCluster(third));
    await createSecret(third, "new");

    // The two have a majority of the old cluster, and a leader.
    await third.stop();
    await Promise.all([first.start(), second.start()]);
    await until("the old cluster leads again", async () => (await secretsOf(first)).length === 1);
    await createSecret(first, "old");
    await late.join(first, "worker");
    await third.start();

    await until("the old managers are workers", () => isWorker(first) && isWorker(second));
    await until("all are ready", async () => {
      const now = await states(third);
      return now["m1"] === READY && now["m2"] === READY && now["m3"] === READY;
    });
    t.deepEqual(await third.managers(), [third.address]);
    t.deepEqual(await secretsOf(third), ["before", "new"]);
    await until("the node that joined after the split reports its removal", () =>
      late.daemon.status().error.includes('run "skein leave --force"'),
    );
    await until("the old log is kept", () =>
      /kept in .*\/replaced\/\d+/.test(first.daemon.status().warning ?? ""),
    );

    await t.throwsAsync(first.init({ forceNewCluster: true }), { message: /managers are running/ });
    await third.stop();
    await until("the first is back at its own log", () => forceNewCluster(first));
    t.deepEqual(await secretsOf(first), ["before", "old"]);
    t.is(first.daemon.status().warning, undefined);
    await third.start();
    await until("the others are its workers", () => isWorker(second) && isWorker(third));
    await until("all are ready again", async () => {
      const now = await states(first);
      return now["m1"] === READY && now["m2"] === READY && now["m3"] === READY;
    });
    t.deepEqual(await first.managers(), [first.address]);
    await until("the second, which knew only the third, has found the first", () => {
      const managers = second.daemon.status().remoteManagers.map(({ address }) => address);
      return managers.join() === first.address;
    });
  },
);

test.serial("force new cluster: a locked archived log is restored after unlocking", async (t) => {
  t.timeout(180_000);
  const [first, second] = (await Machine.boot(t, 2)) as [Machine, Machine];
  await first.init();
  await second.join(first, "manager");
  const encryptionConfig = makeEncryptionConfig({ autoLockManagers: true });
  await first.updateCluster(() => ({ encryptionConfig }));
  const vaultOf = ({ path }: Machine): string =>
    readFileSync(join(path, "certificates", "vault.json"), "utf8");
  await until("both are locked", async () =>
    [first, second].every((machine) => vaultOf(machine).includes('"sealed"')),
  );
  await createSecret(first, "before");
  const { unlockKey } = await first.daemon
    .control()
    .unary(CAService.GetUnlockKey, makeGetUnlockKeyRequest(), { signal: never });
  const key = formatUnlockKey(unlockKey);
  await second.stop();
  await until("the first has a new cluster", () => forceNewCluster(first));
  await second.start();
  t.true(await second.daemon.unlock(key, never));
  await until(
    "the second is a worker with an open disk",
    async () => isWorker(second) && !vaultOf(second).includes('"sealed"'),
  );

  await first.stop();
  await until("the old log is back and locked", async () => {
    await second.init({ forceNewCluster: true, advertiseAddress: "" }).catch(() => undefined);
    return second.daemon.status().localState === "locked";
  });
  t.true(await second.daemon.unlock(key, never));
  await until("it leads a new cluster", async () => (await secretsOf(second)).length === 1);
  t.deepEqual(await second.managers(), [second.address]);
});
