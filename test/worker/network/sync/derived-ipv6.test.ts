import test from "ava";
import { meshTable } from "../../../../src/worker/overlay/mesh-rules.ts";
import { LOCAL_NODE, Machine, container, endpoint, network, peer, service } from "../machine.ts";

const INGRESS = { ...network(1, true), derivedSubnet: "fd00::/64" };
const IPV6_TABLE = `inet skein_v6_${LOCAL_NODE}`;

async function meshOn(hasIpv6: boolean, ingress = INGRESS): Promise<Machine> {
  const machine = new Machine();
  machine.hasIpv6 = hasIpv6;
  await machine.send({
    complete: true,
    networks: [ingress],
    services: [service(1)],
    peers: [peer(1, "n2")],
  });
  await machine.sim.advance(500);
  machine.host.startContainer(container("c1", 20, 1));
  await machine.send({
    endpoints: [{ ...endpoint(1, 1), derivedAddress: "fd00::a00:10b" }, endpoint(1, 2, "n3")],
  });
  await machine.sim.advance(500);
  return machine;
}

function stateOf({ host, networks }: Machine): object {
  const entries = [...host.entries.values()].flatMap((each) => [...each.values()]);
  return {
    gateways: host.networks.get("net1")?.gateways,
    neighbours:
      JSON.stringify(entries)
        .match(/fd00[\w:]+/g)
        ?.toSorted() ?? [],
    relaysAll: JSON.stringify(host.host.listing(meshTable(LOCAL_NODE))).includes("ipv6 return"),
    hasMeshIpv6: networks.hasMeshIpv6,
    failed: networks.applied?.failed,
  };
}

const IPV4 = {
  gateways: ["10.0.1.2"],
  neighbours: [],
  relaysAll: true,
  hasMeshIpv6: false,
  failed: {},
};
const DUAL = {
  gateways: ["10.0.1.2", "fd00::a00:102"],
  neighbours: ["fd00::a00:10b", "fd00::a00:1fc"],
  relaysAll: false,
  hasMeshIpv6: true,
  failed: {},
};

for (const [hasIpv6, expected] of [
  [true, DUAL],
  [false, IPV4],
] as const) {
  test(`ingress: a bridge created ${hasIpv6 ? "with" : "without"} IPv6 stays so when the host changes`, async (t) => {
    const machine = await meshOn(hasIpv6);
    t.deepEqual(stateOf(machine), expected);

    machine.hasIpv6 = !hasIpv6;
    await machine.restart();
    await machine.sim.advance(40_000);

    t.deepEqual(stateOf(machine), expected);
    t.deepEqual(machine.networks.repaired, {});
    await machine.stop();
  });
}

test("ingress: an MTU below IPv6's minimum leaves the node on IPv4", async (t) => {
  const machine = await meshOn(true, { ...INGRESS, mtu: 1230 });

  t.deepEqual(stateOf(machine), IPV4);
  await machine.stop();
});

test("ingress: an MTU option that names the host's MTU leaves room for the tunnel", async (t) => {
  const machine = await meshOn(true, { ...INGRESS, mtu: 1500 });

  t.is(machine.host.networks.get("net1")?.mtu, 1450);
  await machine.stop();
});

test("ingress: a leader that sends no derived subnet does not take the bridge down", async (t) => {
  const machine = await meshOn(true);

  await machine.send({ networks: [network(1, true)] });
  await machine.sim.advance(500);
  t.like(stateOf(machine), { gateways: DUAL.gateways, relaysAll: true });
  t.deepEqual(machine.networks.applied?.failed, {});

  await machine.send({ networks: [INGRESS] });
  await machine.sim.advance(500);
  t.deepEqual(stateOf(machine), DUAL);
  await machine.stop();
});

test("IPv6 rules: masquerade all but internal networks, are repaired, and go with the network", async (t) => {
  const machine = new Machine();
  const ipv6 = (at: number): ReturnType<typeof network> => ({
    ...network(at),
    subnets: [`fd0${at}::/64`],
    gateways: [`fd0${at}::2/64`],
  });
  await machine.send({ complete: true, networks: [ipv6(1), { ...ipv6(2), internal: true }] });
  await machine.sim.advance(500);
  machine.host.host.drop(IPV6_TABLE);
  await machine.sim.advance(20_000);

  const rules = JSON.stringify(machine.host.host.listing(IPV6_TABLE));
  t.regex(rules, /fd01::\/64 oifname != \S+ masquerade/);
  t.notRegex(rules, /fd02/);

  await machine.send({ removedNetworks: ["net1"] });
  await machine.sim.advance(500);
  t.is(machine.host.host.listing(IPV6_TABLE), undefined);
  await machine.stop();
});
