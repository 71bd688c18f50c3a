import test from "ava";
import type { NetworkFinding } from "../../../../src/model/generated/types.ts";
import { meshTable } from "../../../../src/worker/overlay/mesh-rules.ts";
import { LOCAL_NODE, Machine, container, endpoint, network, peer, service } from "../machine.ts";

const ETH0 = { name: "eth0", kind: "other", mtu: 1500, mac: "", up: true, alias: "" } as const;
const NEVER = new AbortController().signal;

const warningsOf = (machine: Machine): readonly string[] =>
  machine.sim.logBook.lines.flatMap(({ level, message }) => (level === "warn" ? message : []));

for (const [role, prepare] of [
  [
    "10.0.1.7, this node's address on eth0",
    ({ host }: Machine) => host.links.set("eth0", { ...ETH0, addresses: ["10.0.1.7"] }),
  ],
  [
    "10.0.1.254, the default gateway",
    ({ host }) => (host.routes = [{ subnet: "0.0.0.0/0", device: "eth0", gateway: "10.0.1.254" }]),
  ],
  [
    "10.0.1.253, a gateway on eth0",
    ({ host }) =>
      (host.routes = [{ subnet: "10.8.0.0/16", device: "eth0", gateway: "10.0.1.253" }]),
  ],
  ["10.0.1.53, a nameserver of this node", ({ host }) => (host.nameservers = ["10.0.1.53"])],
  ["10.0.1.9, a manager", (machine) => (machine.managers = ["10.0.1.9:2377"])],
  [
    "the route 10.0.1.64/26 of eth1",
    ({ host }) => (host.routes = [{ subnet: "10.0.1.64/26", device: "eth1", gateway: undefined }]),
  ],
] as readonly (readonly [string, (machine: Machine) => unknown])[]) {
  test(`subnet guard: no bridge is created for a subnet with ${role}`, async (t) => {
    const machine = new Machine();
    prepare(machine);
    await machine.send({ complete: true, networks: [network(1), network(2)] });
    await machine.sim.advance(60_000);

    const reason = `Network "network1" cannot be used on this node: subnet 10.0.1.0/24 contains ${role}. Remove the network and create it again with another --subnet`;
    t.deepEqual([...machine.host.networks.keys()], ["net2"]);
    t.deepEqual(machine.networks.applied?.failed, { net1: reason });
    await t.throwsAsync(machine.networks.ready(["net2", "net1"], NEVER), { message: reason });
    await machine.networks.ready(["net2"], NEVER);
    await machine.stop();
  });
}

test("subnet guard: removes a bridge while the node has an address in its subnet, then restores it", async (t) => {
  const machine = new Machine();
  const mesh = { services: [service(1)], endpoints: [endpoint(1, 1)] };
  await machine.send({ complete: true, networks: [network(1, true), network(2)], ...mesh });
  await machine.sim.advance(500);
  t.deepEqual(machine.networks.applied?.failed, {});

  machine.host.links.set("eth0", { ...ETH0, addresses: ["10.0.1.7"] });
  await machine.sim.advance(16_000);
  t.deepEqual([...machine.host.networks.keys()], ["net2"]);
  t.deepEqual([...machine.host.links.keys()].sort(), ["eth0", "skb4099", "skv4099"]);
  t.is(
    machine.host.host.listing(meshTable(LOCAL_NODE)),
    undefined,
    "10.0.1.11 is another machine now",
  );
  const [finding] = await runCheck(machine, "net1");
  t.regex(finding?.detail ?? "", /contains 10\.0\.1\.7, this node's address on eth0/);
  await machine.sim.advance(60_000);
  t.deepEqual(warningsOf(machine), [
    "removed the route to a network that cut this node off",
    "network is not up",
  ]);

  machine.host.links.delete("eth0");
  await machine.sim.advance(16_000);
  t.deepEqual(machine.networks.applied?.failed, {});
  const { actual, expected } = machine.compare();
  t.deepEqual(actual, expected);
  await machine.stop();
});

test("subnet guard: containers stay connected to each other when their node is disconnected from the network", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1)] });
  machine.host.startContainer(container("c1", 20, 1));
  await machine.sim.advance(500);

  machine.managers = ["10.0.1.9:2377"];
  await machine.sim.advance(16_000);
  t.deepEqual(machine.host.links.get("skb4098")?.addresses, []);
  t.true(machine.host.links.has("skv4098"));
  machine.host.stopContainer("c1");
  await machine.sim.advance(16_000);

  t.deepEqual([...machine.host.links.keys()], []);
  t.deepEqual(warningsOf(machine).slice(0, 1), [
    "removed the route to a network that cut this node off",
  ]);
  await machine.stop();
});

test("subnet guard: removes a bridge that shadows a manager, even without a session", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1), network(2)] });
  await machine.sim.advance(500);
  await machine.stop();
  machine.managers = ["192.0.2.9:2377", "10.0.1.9:2377"];
  machine.start();
  await machine.sim.advance(500);

  t.deepEqual([...machine.host.networks.keys()], ["net2"]);
  await machine.stop();
});

test("subnet guard: keeps an existing bridge whose subnet contains another node", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1)] });
  await machine.sim.advance(500);
  await machine.send({ peers: [{ ...peer(1, "n2"), nodeAddress: "10.0.1.7" }] });
  await machine.send({
    networks: [network(2)],
    peers: [{ ...peer(2, "n3"), nodeAddress: "10.0.2.7" }],
  });
  await machine.sim.advance(500);

  t.deepEqual([...machine.host.networks.keys()], ["net1"]);
  t.regex(machine.networks.applied?.failed["net2"] ?? "", /contains 10\.0\.2\.7, another node\./);
  await machine.stop();
});

test("subnet guard: keeps an existing bridge despite a narrower route, and warns once", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1)] });
  await machine.sim.advance(500);
  machine.host.routes = [{ subnet: "10.0.1.64/26", device: "eth1", gateway: undefined }];
  await machine.sim.advance(60_000);

  t.deepEqual(machine.networks.applied?.failed, {});
  const { actual, expected } = machine.compare();
  t.deepEqual(actual, expected);
  t.deepEqual(warningsOf(machine), ["a network's subnet is in use elsewhere"]);
  const findings = await runCheck(machine, "net1");
  t.deepEqual(
    findings.map(({ kind, ok, detail }) => [kind, ok, detail]),
    [
      ["network", true, "MTU 1450"],
      [
        ...["subnet", false],
        "subnet 10.0.1.0/24 contains the route 10.0.1.64/26 of eth1: some addresses in it are unreachable from this node",
      ],
    ],
  );
  await machine.stop();
});

async function runCheck(machine: Machine, networkId: string): Promise<readonly NetworkFinding[]> {
  const findings = machine.networks.check(networkId, NEVER);
  await machine.sim.advance(500);
  return findings;
}
