import test from "ava";
import { Envelope } from "../../../src/gossip/envelope.ts";
import {
  NodeStatus_State,
  makeCluster,
  makeEncryptionKey,
  makeEngineDescription,
  makeNode,
  makeNodeDescription,
  makeNodeStatus,
  type Node,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { heldSpec } from "../../../src/model/node/hold.ts";
import { runEngineGossip } from "../../../src/node/engine/engine-gossip.ts";
import { SimGossipEngine } from "../../simulator/gossip-engine.ts";
import { SimGossipNetwork, simGossipCipher } from "../../simulator/gossip-network.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { LocalStore } from "../../support/local-store.ts";

const MANAGER = "10.0.0.1:2377";

function node(id: string, addr: string, labels: Readonly<Record<string, string>>): Node {
  const { READY: state } = NodeStatus_State;
  return makeNode({
    id,
    description: makeNodeDescription({ engine: makeEngineDescription({ labels }) }),
    status: makeNodeStatus({ state, addr }),
  });
}

/** Starts a manager's gossip loop in a cluster that has gossip keys. */
async function startGossip(network: SimGossipNetwork, sim: Simulation, introducesOnly = false) {
  const process = sim.process("m1");
  const store = new LocalStore(process);
  const key = (lamportTime: number, byte: number): ReturnType<typeof makeEncryptionKey> =>
    makeEncryptionKey({
      subsystem: "networking:gossip",
      lamportTime,
      key: new Uint8Array(16).fill(byte),
    });
  const networkBootstrapKeys = [key(3, 3), key(1, 1), key(2, 2)];
  await store.write((tx) => {
    tx.create("cluster", makeCluster({ id: "c", networkBootstrapKeys }));
    tx.create("node", node("m1", "10.0.0.1", { [LABELS.version.key]: "0" }));
  });
  const { clock, entropy, log } = process;
  const controller = new AbortController();
  const running = runEngineGossip(
    {
      store,
      clock,
      entropy,
      log,
      seams: { network: network.of(process, "10.0.0.1"), cipher: simGossipCipher, introducesOnly },
      listenAddress: "0.0.0.0:2377",
      advertiseAddress: MANAGER,
      managers: () => [MANAGER],
      leading: () => false,
    },
    controller.signal,
  );
  const lines = (): readonly string[] =>
    sim.logBook.lines.filter(({ level }) => level !== "debug").map(({ message }) => message);
  const end = async (): Promise<void> => {
    controller.abort();
    await sim.finish(running);
  };
  return { store, lines, end };
}

test.serial("engine gossip: no port is opened if all nodes run Skein", async (t) => {
  const sim = new Simulation(1);
  const { store, lines, end } = await startGossip(new SimGossipNetwork(sim), sim);
  await store.write((tx) =>
    tx.create("node", node("w1", "10.0.0.2", { [LABELS.version.key]: "0" })),
  );
  await sim.advance(60_000);

  t.false(lines().some((line) => line.includes("gossip")));
  await end();
  t.is(sim.pendingCount, 0);
});

test.serial(
  "engine gossip: starts when the first Docker Engine joins and stops when the last is removed",
  async (t) => {
    const sim = new Simulation(1);
    const network = new SimGossipNetwork(sim);
    const { store, lines, end } = await startGossip(network, sim);
    const messages: string[] = [];
    const engine = { packet: () => undefined, message: () => void messages.push("the engine") };
    await network.of(sim.process("engine"), "10.0.0.2").open({ host: "", port: 7946 }, engine);
    await store.write((tx) => tx.create("node", node("e1", "10.0.0.2", {})));
    await sim.advance(3_000);

    t.true(lines().includes("joined the Docker Engine gossip"));
    t.not(messages.length, 0);

    await store.write((tx) => tx.remove("node", "e1"));
    await sim.advance(3_000);
    const before = messages.length;
    await sim.advance(60_000);
    t.is(messages.length, before);
    await end();
    t.is(sim.pendingCount, 0);
  },
);

test.serial(
  "engine gossip: contacts an engine before it registers, but none that is down",
  async (t) => {
    const sim = new Simulation(1);
    const network = new SimGossipNetwork(sim);
    const { store, end } = await startGossip(network, sim);
    const contacted = new Set<string>();
    const states = { "10.0.0.2": NodeStatus_State.UNKNOWN, "10.0.0.3": NodeStatus_State.DOWN };
    for (const [addr, state] of Object.entries(states)) {
      const engine = { packet: () => undefined, message: () => void contacted.add(addr) };
      await network.of(sim.process(addr), addr).open({ host: "", port: 7946 }, engine);
      const status = makeNodeStatus({ state, addr });
      await store.write((tx) => tx.create("node", { ...node(addr, addr, {}), status }));
    }
    await sim.advance(10_000);

    t.deepEqual([...contacted], ["10.0.0.2"]);
    await end();
  },
);

test.serial("engine gossip: starts while a node is held, before its engine joins", async (t) => {
  const sim = new Simulation(1);
  const { store, lines, end } = await startGossip(new SimGossipNetwork(sim), sim);
  const worker = node("w1", "10.0.0.2", { [LABELS.version.key]: "0" });
  await store.write((tx) => tx.create("node", { ...worker, spec: heldSpec(worker.spec) }));
  await sim.advance(1_100);

  t.true(lines().includes("joined the Docker Engine gossip"));
  await end();
});

test.serial("engine gossip: a port conflict is logged once and retried", async (t) => {
  const sim = new Simulation(1);
  const network = new SimGossipNetwork(sim);
  const noopHandler = { packet: () => undefined, message: () => undefined };
  const other = await network
    .of(sim.process("other"), "10.0.0.1")
    .open({ host: "", port: 7946 }, noopHandler);
  const { store, lines, end } = await startGossip(network, sim);
  await store.write((tx) => tx.create("node", node("e1", "10.0.0.2", {})));
  await sim.advance(120_000);

  const warnings = lines().filter((line) => line.includes("TCP and UDP port 7946"));
  t.is(warnings.length, 1);
  await other.close();
  await sim.advance(600);
  t.true(lines().includes("joined the Docker Engine gossip"));
  await end();
  t.is(sim.pendingCount, 0);
});

test.serial(
  "engine gossip: a pilot leaves the port free, and introduces its host's engine after each join",
  async (t) => {
    const sim = new Simulation(1);
    const network = new SimGossipNetwork(sim);
    const envelope = new Envelope(simGossipCipher, () =>
      [1, 2, 3].map((byte) => new Uint8Array(16).fill(byte)),
    );
    const startEngine = async (host: string) => {
      const [process, address] = [sim.process(`engine ${host}`), { host, port: 7946 }];
      const engine = new SimGossipEngine(process, address, envelope, "net");
      void engine.run(await network.of(process, host).open(address, engine));
      return { engine, process };
    };
    const { store, end } = await startGossip(network, sim, true);
    const remote = await startEngine("10.0.0.2");
    remote.engine.create("theirs");
    await store.write((tx) => tx.create("node", node("e1", "10.0.0.2", {})));
    await sim.advance(3_000);

    for (const key of ["first", "second"]) {
      const local = await startEngine("10.0.0.1");
      local.engine.create(key);
      await sim.advance(600);
      for (const { engine } of [local, remote])
        t.deepEqual(
          engine.entries.map((each) => each.key),
          [key, "theirs"],
        );
      local.process.kill();
    }
    await end();
  },
);
