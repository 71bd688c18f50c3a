import test from "ava";
import { NodeRole, NodeStatus_State } from "../../../src/model/generated/types.ts";
import { StateDirectory } from "../../../src/node/state/state-directory.ts";
import { Machine, until } from "../machines.ts";

const { READY, DOWN } = NodeStatus_State;
const stateOf = async (manager: Machine, id: string): Promise<number | undefined> =>
  (await manager.node(id))?.status?.state;

test.serial(
  "leave: a manager needs --force, transfers leadership and preserves the quorum",
  async (t) => {
    t.timeout(120_000);
    const machines = await Machine.boot(t, 4);
    const [first, second, third, worker] = machines as [Machine, Machine, Machine, Machine];
    await first.init();
    await second.join(first, "manager");
    await third.join(first, "manager");
    await worker.join(first, "worker");
    await until("all are ready", async () =>
      (await first.nodes()).every(({ status }) => status?.state === READY),
    );
    const [firstId, workerId] = [first.nodeId, worker.nodeId];

    await t.throwsAsync(first.leave(), {
      message: /participating as a manager\. The only way to restore/,
    });
    await t.throwsAsync(second.removeNode(firstId, { force: true }), {
      message: /is a cluster manager and is a member of the raft cluster\. It must be demoted/,
    });
    await t.throwsAsync(second.removeNode(workerId, { force: false }), {
      message: /is not down and can't be removed/,
    });

    await first.leave({ force: true });
    t.is(first.daemon.status().localState, "inactive");
    await until("two managers are left", async () => (await second.managers()).length === 2);
    await until("the first is down", async () => (await stateOf(third, firstId)) === DOWN);
    await third.removeNode(firstId, { force: false });
    t.is(await second.node(firstId), undefined);

    await worker.leave();
    await until("the worker is down", async () => (await stateOf(second, workerId)) === DOWN);
    await second.removeNode(workerId, { force: false });

    await third.leave({ force: true });
    await until("one manager is left", async () => (await second.managers()).length === 1);
    await t.throwsAsync(second.leave(), { message: /Removing the last manager erases all/ });
    await second.leave({ force: true });
    t.is(second.daemon.status().localState, "inactive");
  },
);

test.serial("leave: a node removed while it was down reports how to rejoin", async (t) => {
  t.timeout(120_000);
  const [manager, worker] = (await Machine.boot(t, 2)) as [Machine, Machine];
  await manager.init();
  await worker.join(manager, "worker");
  const { nodeId } = worker;
  await until("it is ready", async () => (await stateOf(manager, nodeId)) === READY);
  await worker.stop();
  await manager.removeNode(nodeId, { force: true });

  await worker.start();
  await until(
    "the worker reports its removal",
    () => worker.daemon.status().localState === "error",
  );
  t.regex(worker.daemon.status().error, /was removed from the swarm[^]*run "skein leave --force"/);
  t.is((await manager.nodes()).length, 1);

  await worker.leave();
  await worker.join(manager, "worker");
  t.not(worker.nodeId, nodeId);
  await until("it is ready again", async () => (await stateOf(manager, worker.nodeId)) === READY);
});

test.serial(
  "leave: a manager that crashed after recording it still leaves the raft group",
  async (t) => {
    t.timeout(120_000);
    const [first, second] = (await Machine.boot(t, 2)) as [Machine, Machine];
    await first.init();
    await second.join(first, "manager");
    const { worker: token } = await first.tokens();
    await second.stop();
    const directory = await StateDirectory.open(second.path);
    await directory.save({ ...(await directory.load())!, phase: "leaving", mustLeaveRaft: true });
    await directory.close();

    await second.start();
    t.is(second.daemon.status().localState, "inactive");
    await second.joinWith(first, token);

    t.deepEqual(await first.managers(), [first.address]);
  },
);

test.serial("leave: a manager removed while it was down reports how to rejoin", async (t) => {
  t.timeout(120_000);
  const [first, second, lost] = (await Machine.boot(t, 3)) as [Machine, Machine, Machine];
  await first.init();
  for (const machine of [second, lost]) await machine.join(first, "manager");
  await until("three are managers", async () => (await first.managers()).length === 3);
  const { nodeId } = lost;
  await lost.stop();
  await first.updateNode(nodeId, { desiredRole: NodeRole.WORKER });
  await until("it is demoted", async () => (await first.node(nodeId))?.role === NodeRole.WORKER);
  await first.removeNode(nodeId, { force: true });

  await lost.start();
  await until("it reports its removal while its manager runs", () => {
    const { localState, controlAvailable } = lost.daemon.status();
    return localState === "error" && controlAvailable;
  });
  t.regex(lost.daemon.status().error, /was removed from the swarm/);

  await lost.leave({ force: true });
  await lost.join(first, "worker");
  t.not(lost.nodeId, nodeId);
});
