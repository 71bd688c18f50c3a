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

test("DNS without a leader: a restarted daemon serves local and outside names only", async (t) => {
  const machine = new Machine();
  const { host, sim } = machine;
  await machine.send({ complete: true, networks: [network(1), { ...network(2), internal: true }] });
  await sim.advance(1_000);
  const places = [{ networkId: "net1", addresses: ["10.0.1.11"], names: ["web.1.a"] }];
  host.startContainer({ ...container("outer", 11, 1), places });
  host.startContainer(container("inner", 12, 2));
  await sim.advance(1_000);
  await machine.stop();
  machine.served = [];
  host.containerCallCount = 0;

  machine.start();
  let isAnswered = false;
  void machine.networks.identifyClient("net1", "10.0.1.11", NEVER).then(() => (isAnswered = true));
  await sim.advance(9_000);
  t.false(isAnswered, "a normal restart gives no incomplete answers");
  await sim.advance(11_000);

  t.true(isAnswered);
  t.deepEqual(machine.served, ["10.0.1.2", "10.0.2.2"]);
  t.is(host.containerCallCount, 0);
  const { networks } = machine;
  t.like(await networks.identifyClient("net1", "10.0.1.11", NEVER), { isInternal: false });
  t.like(await networks.identifyClient("net2", "10.0.2.12", NEVER), { isInternal: true });
  const resolve = (name: string): Promise<unknown> =>
    sim.finish(networks.resolveFor("net1", "10.0.1.11", name, NEVER));
  t.deepEqual(await resolve("web.1.a"), ["10.0.1.11"]);
  t.is(await resolve("example.org"), undefined);
  for (const name of ["db", "tasks.db", "DB.corp.example"])
    await t.throwsAsync(resolve(name), { message: /No leader/ });

  await machine.send({ complete: true, networks: [network(1), network(2)] });
  await sim.advance(1_000);
  t.is(await resolve("db"), undefined);
  await machine.stop();
});

test("DNS during a restart: a query that precedes the leader's state waits for it", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1)] });
  machine.host.startContainer(container("c1", 11, 1));
  await machine.sim.advance(1_000);
  await machine.stop();
  machine.served = [];

  machine.start();
  await machine.sim.advance(500);
  t.deepEqual(machine.served, ["10.0.1.2"]);
  let isInternal: boolean | undefined;
  void machine.networks
    .identifyClient("net1", "10.0.1.11", NEVER)
    .then((client) => (isInternal = client.isInternal));
  await machine.sim.advance(5_000);
  await machine.send({ complete: true, networks: [{ ...network(1), internal: true }] });
  await machine.sim.advance(500);

  t.true(isInternal);
  await machine.stop();
});

test("knownClient: a client is described again only after it or its networks change", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1)] });
  const task = container("c1", 11, 1);
  machine.host.startContainer(task);
  await machine.sim.advance(1_000);
  const client = () => machine.networks.knownClient("net1", "10.0.1.11");

  t.like(client(), { isInternal: false, nameservers: [] });
  t.is(client(), client());

  await machine.send({ networks: [{ ...network(1), internal: true }] });
  t.like(client(), { isInternal: true });

  machine.host.startContainer({ ...task, nameservers: ["192.0.2.1"] });
  await machine.sim.advance(1_000);
  t.like(client(), { nameservers: ["192.0.2.1"] });
  await machine.stop();
});
