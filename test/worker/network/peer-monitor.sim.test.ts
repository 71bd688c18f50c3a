import test from "ava";
import { Prng } from "../../../src/base/prng.ts";
import type { OverlayChange } from "../../../src/model/generated/types.ts";
import { CONTAINER_TABLE } from "../../../src/worker/overlay/container-rules.ts";
import { PEERS_PER_ROUND } from "../../../src/worker/overlay/failures/peer-health.ts";
import { meshTable } from "../../../src/worker/overlay/mesh-rules.ts";
import { forSeeds } from "../../support/seeds.ts";
import { LOCAL_NODE, Machine, container, endpoint, network, peer, service } from "./machine.ts";
import { chance } from "../../support/random.ts";

/** The start delay, three rounds and a pass. */
const DETECTION_MS = 4_500;

/** Node K has the gateway 10.0.N.25K and the task 10.0.N.1K on network N. Network 2 is the mesh. */
function stateOf(nodes: readonly number[], tasks = nodes): Partial<OverlayChange> {
  return {
    complete: true,
    networks: [network(1), network(2, true)],
    services: [service(1), service(2)],
    peers: [1, 2].flatMap((at) => nodes.filter((k) => k > 1).map((k) => peer(at, `n${k}`))),
    endpoints: [1, 2].flatMap((at) => tasks.map((k) => endpoint(at, k, `n${k}`))),
  };
}

const nodeOf = (address: string): number => Number(address.at(-1));
const isGateway = (address: string): boolean => /\.25\d$/.test(address);

async function newMachine(state: Partial<OverlayChange>, seed = 1): Promise<Machine> {
  const machine = new Machine(seed);
  // As in a new cluster. A first state with networks would start the probes of a restart.
  await machine.send({ complete: true });
  await machine.sim.advance(500);
  await machine.send(state);
  machine.host.startContainer(container("c1", 20, 1));
  await machine.sim.advance(500);
  return machine;
}

function powerOff({ host }: Machine, ...nodes: readonly number[]): void {
  host.answers = (address) => !nodes.includes(nodeOf(address));
}

/** Returns the nodes that get new connections. Throws if virtual IP, mesh and DNS disagree. */
function usedNodes({ host, networks }: Machine): readonly number[] {
  const [virtual = [], ...others] = [
    host.containers.get("c1")?.rules.listing(CONTAINER_TABLE),
    host.host.listing(meshTable(LOCAL_NODE)),
    networks.names.find(["net1"], "tasks.web")?.addresses,
  ].map((each) => (JSON.stringify(each).match(/10\.0\.\d\.1\d\b/g) ?? []).map(nodeOf));
  if (others.some((each) => each.join() !== virtual.join()))
    throw new Error(`Backends differ: ${JSON.stringify([virtual, ...others])}`);
  return virtual;
}

test.serial(
  "PeerMonitor: a node with a leader, or a quick failover, sends no probes",
  async (t) => {
    const machine = await newMachine(stateOf([1, 2, 3]));
    powerOff(machine, 2);
    await machine.sim.advance(20_000);
    machine.networks.end();
    await machine.sim.advance(500);
    await machine.send(stateOf([1, 2, 3]));
    await machine.sim.advance(20_000);

    t.is(machine.host.probeCount, 0);
    await machine.stop();
  },
);

test.serial(
  "PeerMonitor: a dead peer stays excluded until the new leader withdraws it",
  async (t) => {
    const nodes = [1, 2, 3];
    const machine = await newMachine(stateOf(nodes));
    powerOff(machine, 2);
    machine.networks.end();
    await machine.sim.advance(DETECTION_MS);
    t.deepEqual(usedNodes(machine), [1, 3]);

    await machine.send(stateOf(nodes));
    await machine.sim.advance(20_000);
    t.deepEqual(usedNodes(machine), [1, 3]);
    const findings = await machine.sim.finish(
      machine.networks.check("net1", new AbortController().signal),
    );
    t.like(
      findings.find(({ detail }) => detail.startsWith("excluded")),
      { subject: "n2", ok: false },
    );

    await machine.send(stateOf(nodes, [1, 3]));
    await machine.sim.advance(DETECTION_MS);
    const { probeCount } = machine.host;
    await machine.send(stateOf(nodes));
    await machine.sim.advance(20_000);
    t.deepEqual(usedNodes(machine), nodes);
    t.is(machine.host.probeCount, probeCount, "probing has ended");
    await machine.stop();
  },
);

test.serial(
  "PeerMonitor: a peer whose tasks stop answering is excluded despite its gateway",
  async (t) => {
    const machine = await newMachine(stateOf([1, 2, 3]));
    machine.networks.end();
    await machine.sim.advance(DETECTION_MS);

    machine.host.answers = (address) => nodeOf(address) !== 2 || isGateway(address);
    await machine.sim.advance(DETECTION_MS);

    t.deepEqual(usedNodes(machine), [1, 3]);
    await machine.stop();
  },
);

for (const nodes of [
  [1, 2],
  [1, 2, 3],
]) {
  test.serial(
    `PeerMonitor: the last of ${nodes.length} nodes uses only its own task`,
    async (t) => {
      const machine = await newMachine(stateOf(nodes));
      powerOff(machine, 2, 3);
      machine.networks.end();
      await machine.sim.advance(DETECTION_MS);
      t.deepEqual(usedNodes(machine), [1]);
      await machine.sim.advance(120_000);
      t.deepEqual(usedNodes(machine), [1]);

      powerOff(machine);
      await machine.sim.advance(DETECTION_MS);
      t.deepEqual(usedNodes(machine), nodes);
      await machine.stop();
    },
  );
}

test.serial("PeerMonitor: a peer that is lost with the leader gets only one probe", async (t) => {
  const machine = await newMachine(stateOf([1, 2, 3]));
  // A firewall hides the tasks of node 3.
  machine.host.answers = (address) => nodeOf(address) === 3 && isGateway(address);
  machine.networks.end();
  await machine.sim.advance(2_200);

  t.deepEqual(usedNodes(machine), [1, 3]);
  await machine.stop();
});

test.serial("PeerMonitor: a leader that returns during that probe decides instead", async (t) => {
  const machine = await newMachine(stateOf([1, 2]));
  machine.host.answers = () => false;
  machine.networks.end();
  await machine.sim.advance(1_200);
  await machine.send(stateOf([1, 2]));
  await machine.sim.advance(DETECTION_MS);

  t.deepEqual(usedNodes(machine), [1, 2]);
  await machine.stop();
});

test.serial(
  "PeerMonitor: after a restart, a dead peer is avoided while a leader waits",
  async (t) => {
    const machine = await newMachine(stateOf([1, 2, 3]));
    powerOff(machine, 2);
    await machine.restart();
    for (const ms of [2_500, 10_000]) {
      await machine.sim.advance(ms);
      t.deepEqual(usedNodes(machine), [1, 3]);
    }

    await machine.sim.advance(6_000);
    const { probeCount } = machine.host;
    await machine.sim.advance(20_000);
    t.deepEqual(
      usedNodes(machine),
      [1, 2, 3],
      "the leader still lists it, so the probes are wrong",
    );
    t.is(machine.host.probeCount, probeCount);
    await machine.stop();
  },
);

test.serial("PeerMonitor: if no probe ever works, the exclusion ends under a leader", async (t) => {
  const machine = await newMachine(stateOf([1, 2]));
  machine.host.answers = () => false;
  machine.networks.end();
  await machine.sim.advance(DETECTION_MS);
  await machine.send(stateOf([1, 2]));
  await machine.sim.advance(30_000);
  t.deepEqual(usedNodes(machine), [1], "the leader may not have noticed a dead node yet");

  await machine.sim.advance(40_000);
  t.deepEqual(usedNodes(machine), [1, 2]);
  await machine.stop();
});

test.serial("PeerMonitor: a service whose tasks are all on dead peers keeps them", async (t) => {
  const machine = await newMachine(stateOf([1, 2, 3, 4], [2, 3]));
  machine.networks.end();
  powerOff(machine, 2, 3);
  await machine.sim.advance(DETECTION_MS);

  t.deepEqual([...machine.networks.excludedNodes].sort(), ["n2", "n3"]);
  t.deepEqual(usedNodes(machine), [2, 3]);
  await machine.stop();
});

test.serial(
  "PeerMonitor: without a leader, exactly the live peers are used, also if none answers",
  async (t) => {
    await forSeeds(t, 10, async (seed) => {
      const prng = new Prng(seed);
      const peers = [2, 3, 4, 5];
      const machine = await newMachine(stateOf([1, ...peers]), seed);
      // A firewall hides nothing, the peer's gateways or its tasks.
      const firewalls = new Map(peers.map((node) => [node, prng.below(3)]));
      const isHidden = (address: string): boolean =>
        firewalls.get(nodeOf(address)) === (isGateway(address) ? 1 : 2);
      machine.networks.end();
      for (let phase = 0; phase < 8; phase++) {
        const deadShare = prng.unit();
        const live = peers.filter(() => !chance(prng, deadShare));
        machine.host.answers = (address) => live.includes(nodeOf(address)) && !isHidden(address);
        await machine.sim.advance(DETECTION_MS + prng.below(1_000));
        const expected = [1, ...live];
        t.deepEqual(usedNodes(machine), expected, `seed ${seed}, phase ${phase}`);

        const { answers } = machine.host;
        const blip = live[0];
        machine.host.answers = (address) => nodeOf(address) !== blip && answers(address);
        for (let step = 0; step < 10; step++) {
          if (step === 3) machine.host.answers = answers;
          await machine.sim.advance(300);
          t.deepEqual(usedNodes(machine), expected, `seed ${seed}: a short loss changes nothing`);
        }
      }
      t.deepEqual(machine.host.resets, [], "open connections are left alone");
      await machine.stop();
    });
  },
);

test.serial("PeerMonitor: probes per second do not grow with the cluster", async (t) => {
  const count = 500;
  const addressOf = (at: number): string => `10.1.${at >> 8}.${at & 255}`;
  const endpoints = Array.from({ length: count }, (_, at) => ({
    ...endpoint(1, at, `p${at}`),
    nodeAddress: "192.0.2.2",
    addresses: [`${addressOf(at)}/16`],
  }));
  const machine = await newMachine({ complete: true, networks: [network(1)], endpoints });
  machine.host.answers = (address) => address !== addressOf(99) && address !== addressOf(400);
  machine.networks.end();

  const seconds = Math.ceil(count / PEERS_PER_ROUND) + 5;
  await machine.sim.advance(seconds * 1_000);

  t.deepEqual([...machine.networks.excludedNodes].sort(), ["p400", "p99"]);
  t.true(machine.host.probeCount <= seconds * PEERS_PER_ROUND);
  await machine.stop();
});
