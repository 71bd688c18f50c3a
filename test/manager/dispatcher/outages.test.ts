import test from "ava";
import {
  NodeStatus_State,
  makeEngineDescription,
  makeNodeDescription,
} from "../../../src/model/generated/types.ts";
import {
  ADOPTION_LIMIT_MS,
  engineReconnectLimitMs,
  reconnectLimitMs,
} from "../../../src/model/node/reconnect.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { Scene, identity, type WireAgent } from "./scene.ts";
import { AWAITING_ADOPTION } from "../../../src/model/status/stored-texts.ts";

test.serial(
  "dispatcher: after a long outage a new leader allows the maximum reconnect time",
  async (t) => {
    const scene = await Scene.begin();
    for (const id of ["manager", "worker"]) await scene.addNode(id, NodeStatus_State.READY);
    scene.lost.add("manager");
    scene.leaderlessMs = 120_000;
    scene.lead();

    await scene.sim.advance(reconnectLimitMs(Infinity) - 100);
    t.deepEqual([scene.stateOf("manager"), scene.stateOf("worker")], ["UNKNOWN", "UNKNOWN"]);
    await scene.sim.advance(200);
    t.deepEqual([scene.stateOf("manager"), scene.stateOf("worker")], ["DOWN", "DOWN"]);
  },
);

test.serial(
  "dispatcher: a node that is already UNKNOWN gets the maximum reconnect time",
  async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1", NodeStatus_State.UNKNOWN);
    scene.lead();

    await scene.sim.advance(reconnectLimitMs(Infinity) - 100);
    t.is(scene.stateOf("n1"), "UNKNOWN");
    await scene.sim.advance(200);
    t.is(scene.stateOf("n1"), "DOWN");
  },
);

test.serial(
  "dispatcher: a Docker Engine's timeout depends on the number of dead managers",
  async (t) => {
    const scene = await Scene.begin();
    scene.addManager("m2");
    await scene.addNode("n1", NodeStatus_State.READY);
    await scene.store.write((tx) => {
      const description = makeNodeDescription({ engine: makeEngineDescription() });
      tx.update("node", { ...scene.node("n1"), description });
    });
    // A new leader initially sees the other managers as unreachable.
    scene.lost.add("m2");
    scene.lead();
    await scene.sim.advance(500);
    scene.lost.delete("m2");

    await scene.sim.advance(engineReconnectLimitMs(0) - 600);
    t.is(scene.stateOf("n1"), "UNKNOWN");
    await scene.sim.advance(200);
    t.is(scene.stateOf("n1"), "DOWN");
  },
);

test.serial(
  "dispatcher: nodes get time to fail over when their forwarding manager dies",
  async (t) => {
    const scene = await Scene.begin();
    scene.addManager("m2");
    for (const id of ["skein", "engine", "direct"]) await scene.addNode(id);
    scene.lead("m1");
    for (const id of ["skein", "engine", "direct"]) {
      const agent = scene.worker(id);
      const dialer = scene.network.dialer(agent.process, () => identity(id));
      if (id !== "direct") agent.channel = dialer.certified("m2:2377");
      const engine = id === "engine" ? makeEngineDescription() : undefined;
      await agent.register(makeNodeDescription({ ...(engine && { engine }) }));
    }
    const states = (): string[] => ["skein", "engine", "direct"].map((id) => scene.stateOf(id));

    scene.network.links.setUp("m2", false);
    scene.lost.add("m2");
    await scene.sim.advance(3_100);
    t.deepEqual(states(), ["READY", "READY", "DOWN"]);
    await scene.sim.advance(reconnectLimitMs(3_000));
    t.deepEqual(states(), ["DOWN", "READY", "DOWN"]);
    await scene.sim.advance(engineReconnectLimitMs(0) - reconnectLimitMs(3_000));
    t.deepEqual(states(), ["DOWN", "DOWN", "DOWN"]);
  },
);

test.serial(
  "dispatcher: a stopped daemon and a disconnected Docker Engine have 15 s to reconnect",
  async (t) => {
    const scene = await Scene.begin();
    for (const id of ["stopped", "crashed", "engine"]) await scene.addNode(id);
    scene.lead();
    const agents = ["stopped", "crashed", "engine"].map((id) => scene.worker(id));
    const [stopped, , engine] = agents as [WireAgent, WireAgent, WireAgent];
    const labels = { [LABELS.version.key]: "1" };
    const skein = makeNodeDescription({ engine: makeEngineDescription({ labels }) });
    for (const agent of agents) {
      await agent.register(
        agent === engine ? makeNodeDescription({ engine: makeEngineDescription() }) : skein,
      );
    }

    await stopped.announceStop();
    await stopped.heartbeat();
    for (const agent of agents) agent.disconnect();

    const states = (): readonly string[] =>
      ["stopped", "crashed", "engine"].map((id) => scene.stateOf(id));
    await scene.sim.advance(3_000);
    t.deepEqual(states(), ["READY", "DOWN", "READY"]);
    await scene.sim.advance(11_000);
    t.deepEqual(states(), ["READY", "DOWN", "READY"]);
    await scene.sim.advance(3_000);
    t.deepEqual(states(), ["DOWN", "DOWN", "DOWN"]);
  },
);

test.serial(
  "dispatcher: a node that awaits adoption is down only after the adoption limit",
  async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1", NodeStatus_State.READY);
    await scene.store.write((tx) => {
      const node = scene.node("n1");
      tx.update("node", { ...node, status: { ...node.status, message: AWAITING_ADOPTION } });
    });
    scene.lead();

    await scene.sim.advance(ADOPTION_LIMIT_MS - 100);
    t.is(scene.stateOf("n1"), "UNKNOWN");
    await scene.sim.advance(200);
    t.is(scene.stateOf("n1"), "DOWN");
  },
);

const MANY_IDS = Array.from({ length: 300 }, (_, at) => `n${at}`);

test.serial(
  "dispatcher: a new leader marks no node down while many are still registering",
  async (t) => {
    const scene = await Scene.begin();
    for (const id of [...MANY_IDS, "dead"]) await scene.addNode(id, NodeStatus_State.READY);
    scene.lead();

    for (const [at, id] of MANY_IDS.entries()) {
      if (at >= 100) await scene.sim.advance(100);
      t.not(scene.stateOf(id), "DOWN");
      await scene.worker(id).register();
    }

    await scene.sim.advance(10_100);
    t.is(scene.stateOf("dead"), "DOWN");
  },
);

test.serial("dispatcher: the reconnect grace period grows with the number of nodes", async (t) => {
  const scene = await Scene.begin({ reconnectGraceMs: 1000, heartbeatPeriodMs: 100 });
  for (const id of MANY_IDS) await scene.addNode(id);
  scene.lead();
  const worker = scene.worker("n0");
  await worker.register();

  worker.disconnect();

  await scene.sim.advance(1500);
  t.is(scene.stateOf("n0"), "READY");
  await scene.sim.advance(300);
  t.is(scene.stateOf("n0"), "DOWN");
});

test.serial(
  "dispatcher: a node that registers while a new leader still scans the nodes stays ready",
  async (t) => {
    const scene = await Scene.begin();
    const ids = Array.from({ length: 3000 }, (_, at) => `n${at}`).sort();
    for (const id of ids) await scene.addNode(id, NodeStatus_State.READY);
    const [silent = "", early = ""] = ids.slice(-2);
    scene.lead();

    await scene.worker(early).register();
    await scene.sim.advance(1_500);

    t.deepEqual([scene.stateOf(silent), scene.stateOf(early)], ["UNKNOWN", "READY"]);
  },
);
