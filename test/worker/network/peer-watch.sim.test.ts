import test from "ava";
import type { OverlayChange, OverlayEndpoint } from "../../../src/model/generated/types.ts";
import { untilAborted } from "../../../src/system/async/deadline.ts";
import { CONTAINER_TABLE } from "../../../src/worker/overlay/container-rules.ts";
import {
  readIntroduction,
  writeIntroduction,
} from "../../../src/worker/overlay/failures/peer-messages.ts";
import { Machine, container, endpoint, network, peer, service } from "./machine.ts";

/** Node K has the gateway 10.0.1.25K and the task 10.0.1.1K. */
const taskOn = (node: number): OverlayEndpoint => endpoint(1, node, `n${node}`);
const UNFIT = { ...taskOn(2), isLastResort: true };
const DOWN = {
  peers: [{ ...peer(1, "n2"), isDown: true }],
  endpoints: [{ ...UNFIT, serving: false }],
};

class ProbingMachine extends Machine {
  echoCount = 0;
  readonly introductions = new Set<string>();

  async change(change: Partial<OverlayChange>, ms = 3_000): Promise<void> {
    await this.send(change);
    await this.sim.advance(ms);
  }

  /** The nodes that get new connections, by virtual IP and by name. */
  get used(): string {
    const ways = [
      this.host.containers.get("c1")?.rules.listing(CONTAINER_TABLE),
      this.networks.names.find(["net1"], "tasks.web")?.addresses,
    ].map(
      (each) =>
        JSON.stringify(each)
          .match(/(?<=10\.0\.1\.1)\d\b/g)
          ?.join() ?? "",
    );
    return [...new Set(ways)].join(" but ");
  }

  cutOff(...nodes: readonly number[]): void {
    this.host.answers = (address) => !nodes.includes(Number(address.at(-1)));
  }
}

async function newMachine(...nodes: readonly number[]): Promise<ProbingMachine> {
  const machine = new ProbingMachine();
  machine.datagrams = {
    echo: async ({ address, mtu }, _, signal) => {
      machine.echoCount++;
      const answers = machine.host.answers(address);
      if (!answers) await untilAborted(signal);
      return { small: answers, full: answers, mtu };
    },
    introduce: ({ address, message }) =>
      void machine.introductions.add(`${address}: ${readIntroduction(message, Infinity)}`),
  };
  await machine.restart();
  await machine.change({ complete: true });
  const peers = [peer(1, "n2"), peer(1, "n3")];
  await machine.send({
    networks: [network(1)],
    services: [service(1)],
    peers,
    endpoints: nodes.map(taskOn),
  });
  machine.host.startContainer(container("c1", 20, 1));
  await machine.sim.advance(8_000);
  return machine;
}

test.serial(
  "PeerWatch: under a leader, unreachable tasks are avoided, but not the last",
  async (t) => {
    const machine = await newMachine(2, 3);
    for (const [cut, used] of [
      [[2], "3"],
      [[2, 3], "2,3"],
      [[3], "2"],
    ] as const) {
      machine.cutOff(...cut);
      await machine.sim.advance(11_000);
      t.is(machine.used, used);
    }
    await machine.stop();
  },
);

test.serial("PeerWatch: an unfit node's task serves only while no other answers", async (t) => {
  const machine = await newMachine(2);
  await machine.change({ endpoints: [UNFIT] });
  t.is(machine.used, "2");
  await machine.change({ endpoints: [taskOn(3)] });
  t.is(machine.used, "3");
  machine.cutOff(3);
  await machine.sim.advance(11_000);
  t.is(machine.used, "2");
  await machine.stop();
});

test.serial("PeerWatch: a down node keeps traffic and connections while it answers", async (t) => {
  const machine = await newMachine(2);
  await machine.change(DOWN, 40_000);
  t.is(machine.used, "2");

  machine.host.answers = (address) => address !== "10.0.1.12";
  await machine.sim.advance(40_000);
  t.is(machine.used, "", "only the host answers");
  t.deepEqual(machine.host.resets, []);
  await machine.stop();
});

for (const hasLeader of [true, false]) {
  test.serial(
    `PeerWatch: a dead host's connections end ${hasLeader ? "with" : "without"} a leader`,
    async (t) => {
      const machine = await newMachine(2, 3);
      machine.cutOff(2);
      await machine.sim.advance(3_000);
      if (hasLeader) await machine.send(DOWN);
      else machine.networks.end();
      await machine.sim.advance(15_000);
      t.deepEqual(machine.host.resets, []);
      await machine.sim.advance(8_000);
      t.deepEqual(machine.host.resets, ["container 20: 10.0.1.252 10.0.1.12"]);
      await machine.sim.advance(30_000);
      t.is(machine.host.resets.length, 1);
      await machine.stop();
    },
  );
}

test.serial("PeerWatch: probes do not grow with tasks or networks", async (t) => {
  const machine = await newMachine(2, 3);
  const ids = [2, 3, 4, 5];
  await machine.change({
    networks: ids.map((at) => network(at)),
    peers: ids.flatMap((at) => [peer(at, "n2"), peer(at, "n3")]),
    endpoints: ids.flatMap((at) => ids.map((task) => endpoint(at, 10 * at + task))),
  });
  machine.echoCount = 0;
  await machine.sim.advance(20_000);
  t.deepEqual([machine.echoCount, machine.host.probeCount], [10, 0]);
  await machine.stop();
});

test.serial("PeerWatch: a new local task is introduced to a down node", async (t) => {
  const machine = await newMachine(2);
  await machine.change(DOWN);
  await machine.change({ endpoints: [taskOn(1)] }, 300);
  t.is([...machine.introductions].at(-1), "10.0.1.252: n1 10.0.1.2 10.0.1.11");
  await machine.stop();
});

test.serial(
  "PeerWatch: an introduction adds only unused addresses, until a leader returns",
  async (t) => {
    const machine = await newMachine(2);
    const state = { complete: true, networks: [network(1)], ...machine.networks.members("net1") };
    const entries = (): string =>
      JSON.stringify([...machine.host.entries.values()].map((each) => [...each.values()]));
    const before = entries();
    const receive = async (text: string, from = "10.0.1.253"): Promise<string> => {
      machine.networks.peers.answer("net1", from, writeIntroduction(text));
      await machine.sim.advance(300);
      return entries();
    };
    t.is(await receive("n3 10.0.1.13"), before, "it has a leader");
    machine.networks.end();
    t.is(await receive("n3 10.0.1.13", "10.0.1.12"), before, "from a task");
    t.is(await receive("n9 10.0.1.13"), before);
    t.is(await receive("n3 10.0.1.12 10.0.1.2 10.0.1.3 10.0.1.252 10.0.2.13 ::1 x  ,"), before);

    t.regex(await receive("n3 10.0.1.13"), /01:0d","node":"192.0.2.3"/);
    t.is(machine.used, "2");
    await machine.change(state);
    t.deepEqual([entries(), machine.host.resets], [before, []]);
    await machine.stop();
  },
);

test.serial(
  "PeerWatch: a peer whose firewall hides only its gateway is never given up",
  async (t) => {
    const machine = await newMachine(2, 3);
    machine.host.answers = (address) => address !== "10.0.1.252";
    await machine.sim.advance(30_000);
    t.is(machine.used, "2,3");
    await machine.change({ endpoints: [{ ...taskOn(2), serving: false }] }, 60_000);
    t.deepEqual([machine.networks.peers.avoided.size, machine.host.resets], [0, []]);
    await machine.stop();
  },
);
