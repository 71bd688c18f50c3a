import test from "ava";
import { UPGRADE_TABLE, dnsTable } from "../../../../src/worker/overlay/dns/dns-redirect.ts";
import { LOCAL_NODE, Machine, container, network } from "../machine.ts";

const NEVER = new AbortController().signal;

test("DNS rules: a deleted table is restored at the next resync, and removed on leaving", async (t) => {
  const machine = new Machine();
  const listing = (): string | undefined =>
    JSON.stringify(machine.host.host.listing(dnsTable(LOCAL_NODE)));
  machine.dnsListeners = () => [{ bridge: "skb4098", address: "fd00::2", port: 292 }];
  await machine.restart();
  await machine.send({ complete: true, networks: [network(1)] });
  await machine.sim.advance(20_000);
  const table = listing();
  t.regex(table ?? "", /dnat ip6 to \[fd00::2\]:292/);
  t.deepEqual(machine.networks.repaired, {});

  machine.host.host.drop(dnsTable(LOCAL_NODE));
  await machine.sim.advance(20_000);
  t.is(listing(), table);
  t.deepEqual(machine.networks.repaired, { networks: 1 });

  await machine.stop();
  await machine.sim.finish(machine.networks.clear(NEVER));
  t.is(listing(), undefined);
});

test("DNS rules: the table of the upgrade is deleted once the daemon serves names", async (t) => {
  const machine = new Machine();
  const { host } = machine.host;
  machine.dnsListeners = () => [{ bridge: "skb4098", address: "10.0.1.2", port: 291 }];
  await machine.stop();
  host.run([`add table ${UPGRADE_TABLE}`]);

  machine.start();
  await machine.sim.advance(20_000);
  t.truthy(host.listing(UPGRADE_TABLE));
  await machine.send({ complete: true, networks: [network(1)] });
  await machine.sim.advance(1_000);

  t.is(host.listing(UPGRADE_TABLE), undefined);
  await machine.stop();
});

test("DNS clients: a client is internal only if all of its networks are", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [{ ...network(1), internal: true }, network(2)] });
  await machine.sim.advance(1_000);
  const both = container("both", 12, 1);
  machine.host.startContainer(container("inner", 11, 1));
  machine.host.startContainer({
    ...both,
    places: [...both.places, ...container("both", 12, 2).places],
  });
  machine.host.startContainer({ ...container("bridged", 13, 1), hasLocalUplink: true });
  const isInternal = async (at: number, host: number): Promise<boolean | undefined> => {
    const client = machine.networks.identifyClient(`net${at}`, `10.0.${at}.${host}`, NEVER);
    return (await machine.sim.finish(client)).isInternal;
  };
  t.true(await isInternal(1, 11));
  t.false(await isInternal(1, 12));
  t.false(await isInternal(1, 13));
  t.true(await isInternal(1, 99), "an unknown client");
  t.false(await isInternal(2, 99));
  t.like(machine.networks.knownClient("net1", "10.0.1.11"), {
    networkIds: ["net1"],
    isInternal: true,
  });
  t.is(machine.networks.knownClient("net1", "10.0.1.99"), undefined);
  await machine.stop();
});
