import test from "ava";
import {
  AssignmentsMessage_Type,
  TaskState,
  makeNetworkAttachmentSpec,
  makeTaskSpec,
  makePeer,
  makeSecret,
  makeSecretReference,
  makeWeightedPeer,
} from "../../../src/model/generated/types.ts";
import { Scene } from "./scene.ts";

test.serial(
  "dispatcher: sends a session message when the managers, keys or node change",
  async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1");
    scene.lead();
    const agent = scene.worker("n1");
    await agent.register();

    scene.managers = [makeWeightedPeer({ peer: makePeer({ nodeId: "m2", addr: "m2:2377" }) })];
    await scene.sim.advance(1_100);
    t.is(agent.messages.at(-1)?.managers[0]?.peer?.nodeId, "m2");

    await scene.store.write((tx) => {
      tx.update("cluster", {
        ...tx.clusters.all()[0]!,
        networkBootstrapKeys: [
          {
            subsystem: "networking:gossip",
            algorithm: 0,
            key: new Uint8Array([1]),
            lamportTime: 1,
          },
        ],
      });
    });
    await scene.sim.advance(50);
    t.is(agent.messages.at(-1)?.networkBootstrapKeys.length, 1);

    await scene.store.write((tx) => tx.update("node", { ...scene.node("n1"), role: 1 }));
    await scene.sim.advance(50);
    t.is(agent.messages.at(-1)?.node?.role, 1);
    t.is(agent.messages.length, 4, "no message is repeated");
  },
);

test.serial("dispatcher: sends complete assignments, then incremental changes", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  await scene.addTask("t1", "n1", TaskState.RUNNING);
  await scene.addTask("elsewhere", "n2");
  scene.lead();
  const agent = scene.worker("n1");
  await agent.register();
  agent.listen();
  await scene.sim.advance(20);
  await scene.addTask("t2", "n1");
  await scene.sim.advance(20);
  await scene.store.write((tx) => tx.remove("task", "t1"));
  await scene.sim.advance(20);

  const [complete, ...increments] = agent.assignments;
  t.is(complete?.type, AssignmentsMessage_Type.COMPLETE);
  t.deepEqual(
    complete?.changes.map(({ assignment }) => assignment?.task?.id),
    ["t1"],
  );
  t.deepEqual(
    increments.map(({ appliesTo, resultsIn, changes }) => [
      appliesTo,
      resultsIn,
      changes.map(({ assignment, action }) => [action, assignment?.task?.id]),
    ]),
    [
      ["0", "1", [[0, "t2"]]],
      ["1", "2", [[1, "t1"]]],
    ],
  );
});

test.serial("dispatcher: batches assignment changes up to the message limit", async (t) => {
  const scene = await Scene.begin({ maxChangesPerMessage: 2 });
  await scene.addNode("n1");
  scene.lead();
  const agent = scene.worker("n1");
  await agent.register();
  agent.listen();
  await scene.sim.advance(20);

  await scene.addTask("t1", "n1");
  await scene.addTask("t2", "n1");
  await scene.sim.advance(20);
  t.is(agent.assignments.length, 2);

  for (const id of ["t3", "t4", "t5"]) await scene.addTask(id, "n1");
  await scene.sim.advance(20);
  t.deepEqual(
    agent.assignments.slice(2).map(({ resultsIn }) => resultsIn),
    ["2", "3"],
  );
});

test.serial(
  "dispatcher: a task with a deferred start is only prepared, and can be stopped",
  async (t) => {
    const scene = await Scene.begin();
    scene.lead();
    await scene.addNode("n1");
    scene.held.add("t1");
    await scene.addTask("t1", "n1", TaskState.ASSIGNED);
    const agent = scene.worker("n1");
    await agent.register();
    agent.listen();
    await scene.sim.advance(20);

    await scene.store.write((tx) => {
      tx.update("task", { ...tx.tasks.get("t1")!, desiredState: TaskState.SHUTDOWN });
    });
    await scene.sim.advance(100);

    const sent = agent.assignments.flatMap(({ changes }) => changes);
    t.deepEqual(
      sent.map(({ assignment }) => assignment?.task?.desiredState),
      [TaskState.READY, TaskState.SHUTDOWN],
    );
  },
);

test.serial("dispatcher: defers a stop request until the task is released", async (t) => {
  const scene = await Scene.begin();
  scene.lead();
  await scene.addNode("n1");
  await scene.addTask("t1", "n1", TaskState.RUNNING);
  const agent = scene.worker("n1");
  await agent.register();
  agent.listen();
  await scene.sim.advance(20);
  const desiredStates = (): readonly (number | undefined)[] =>
    agent.assignments.flatMap(({ changes }) =>
      changes.map(({ assignment }) => assignment?.task?.desiredState),
    );

  scene.held.add("t1");
  await scene.store.write((tx) => {
    tx.update("task", { ...tx.tasks.get("t1")!, desiredState: TaskState.SHUTDOWN });
  });
  await scene.sim.advance(100);
  t.deepEqual(desiredStates(), [TaskState.RUNNING]);
  agent.disconnect();
  agent.assignments.length = 0;
  await agent.register();
  agent.listen();
  await scene.sim.advance(100);
  t.deepEqual(desiredStates(), [TaskState.RUNNING], "still deferred after a reconnect");

  scene.held.delete("t1");
  scene.release("t1");
  await scene.sim.advance(20);
  t.deepEqual(desiredStates(), [TaskState.RUNNING, TaskState.SHUTDOWN]);
});

test.serial("dispatcher: sends a task's secret in the same message as the task", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  await scene.store.write((tx) => tx.create("secret", makeSecret({ id: "s1" })));
  scene.lead();
  const agent = scene.worker("n1");
  await agent.register();
  agent.listen();
  await scene.sim.advance(20);

  const task = await scene.addTask("t1", "n1", TaskState.PENDING);
  const container = {
    ...task.spec.container!,
    secrets: [makeSecretReference({ secretId: "s1" })],
  };
  await scene.store.write((tx) =>
    tx.update("task", {
      ...task,
      spec: { ...task.spec, container },
      status: { ...task.status, state: TaskState.ASSIGNED },
    }),
  );
  await scene.sim.advance(20);

  const { changes } = agent.assignments[1]!;
  t.deepEqual(
    changes.map(({ assignment }) => assignment?.secret?.id),
    ["s1", undefined],
  );
});

test.serial("dispatcher: a held attachment stays ready until it is released", async (t) => {
  const scene = await Scene.begin();
  scene.lead();
  await scene.addNode("n1");
  await scene.addTask("t1", "n1", TaskState.ASSIGNED);
  const spec = makeTaskSpec({ attachment: makeNetworkAttachmentSpec({ containerId: "c1" }) });
  await scene.store.write((tx) => tx.update("task", { ...tx.tasks.get("t1")!, spec }));
  scene.held.add("t1");
  const agent = scene.worker("n1");
  await agent.register();
  agent.listen();
  await scene.sim.advance(100);

  scene.held.delete("t1");
  scene.release("t1");
  await scene.sim.advance(100);

  t.deepEqual(
    agent.assignments.map(({ changes }) => changes[0]?.assignment?.task?.desiredState),
    [TaskState.READY, TaskState.RUNNING],
  );
});
