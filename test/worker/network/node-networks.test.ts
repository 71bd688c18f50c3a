import test from "ava";
import { makeOverlayPort } from "../../../src/model/generated/types.ts";
import { CONTAINER_TABLE } from "../../../src/worker/overlay/container-rules.ts";
import { meshTable } from "../../../src/worker/overlay/mesh-rules.ts";
import { wireGuardTable } from "../../../src/worker/overlay/wireguard-plan.ts";
import { ME, Machine, container, encrypted, endpoint, network, service } from "./machine.ts";

test("NodeNetworks: applies the plan to the kernel, the engine and containers", async (t) => {
  const machine = new Machine();
  await machine.say({
    complete: true,
    networks: [network(1), network(2, true)],
    services: [service(1), service(2)],
    endpoints: [endpoint(1, 1), endpoint(2, 1)],
  });
  machine.host.startContainer(container("c1", 20, 1));
  await machine.sim.advance(500);

  const { actual, wanted } = machine.compare();
  t.deepEqual(actual, wanted);
  t.deepEqual(machine.networks.applied, { stream: 0, version: 1, failed: {} });
  t.deepEqual([...machine.host.meshBridges], ["skb4099"]);
  await machine.stop();
});

test("NodeNetworks: a version counts as applied only once every container has its rules", async (t) => {
  const machine = new Machine();
  await machine.say({ complete: true, networks: [network(1)], services: [service(1)] });
  machine.host.startContainer(container("c1", 20, 1));
  await machine.sim.advance(500);
  const life = new AbortController();
  const before = machine.networks.applied;

  await machine.say({ endpoints: [endpoint(1, 1)] });
  t.is(machine.networks.applied, before);
  const news = machine.networks.news(before, life.signal);
  await machine.sim.advance(500);

  t.is((await news).version, 2);
  const { actual, wanted } = machine.compare();
  t.deepEqual(actual, wanted);
  await machine.stop();
});

test("NodeNetworks: a port stays served while it switches between rules and the proxy", async (t) => {
  const machine = new Machine();
  const mesh = network(1, true);
  const proxied = { ...service(1), proxyProtocol: 1 };
  await machine.say({
    complete: true,
    networks: [mesh],
    services: [service(1)],
    endpoints: [endpoint(1, 1)],
  });
  await machine.sim.advance(500);
  t.deepEqual(machine.proxyLog, []);

  await machine.say({ services: [proxied] });
  await machine.sim.advance(500);
  t.is(machine.proxyLog[0], "open 80 led by rules");
  t.deepEqual(machine.compare().actual, machine.compare().wanted);
  await machine.say({ endpoints: [endpoint(1, 2)] });
  await machine.sim.advance(500);
  t.deepEqual(machine.proxied.get(80)?.backends, ["10.0.1.11", "10.0.1.12"]);
  await machine.say({ endpoints: [endpoint(1, 1, "n2", false)] });
  await machine.sim.advance(500);
  t.is(machine.networks.applied?.version, 4);
  t.deepEqual(machine.proxied.get(80)?.backends, ["10.0.1.12"]);

  await machine.say({ services: [service(1)] });
  await machine.sim.advance(500);
  t.is(machine.proxyLog.at(-1), "close 80 led by rules");
  t.is(machine.proxied.size, 0);
  await machine.stop();
});

test("NodeNetworks: sets short conntrack timeouts only if the kernel supports them", async (t) => {
  const begin = async (forgetsSoon: boolean): Promise<string> => {
    const machine = new Machine();
    machine.host.forgetsSoon = forgetsSoon;
    const told = {
      networks: [network(1, true)],
      services: [service(1)],
      endpoints: [endpoint(1, 1)],
    };
    await machine.say({ complete: true, ...told });
    await machine.sim.advance(500);
    t.is(machine.networks.applied?.version, 1);
    t.deepEqual(machine.compare().actual, machine.compare().wanted);
    await machine.stop();
    return JSON.stringify(machine.compare().actual);
  };
  t.true((await begin(true)).includes("ct timeout set"));
  t.false((await begin(false)).includes("ct timeout"));
});

test("NodeNetworks: deletes UDP flows to a removed task on the host and in containers", async (t) => {
  const machine = new Machine();
  const ports = [makeOverlayPort({ protocol: "udp", published: 53, target: 5353 })];
  await machine.say({
    complete: true,
    networks: [network(1), network(2, true), network(3, false)],
    services: [service(1), { ...service(2), ports }],
    endpoints: [endpoint(1, 1), endpoint(1, 2), endpoint(2, 1), endpoint(2, 2)],
  });
  machine.host.startContainer(container("c1", 20, 1));
  machine.host.startContainer(container("c3", 21, 3));
  await machine.sim.advance(500);
  t.deepEqual(machine.host.forgotten, []);

  await machine.say({ removedEndpoints: ["net1/task1"], endpoints: [endpoint(2, 1, "n2", false)] });
  await machine.sim.advance(500);
  t.deepEqual(machine.host.forgotten, ["host: 10.0.2.11", "container 20: 10.0.1.11"]);

  await machine.say({ services: [service(2)] }); // Removes the UDP port.
  await machine.say({ removedEndpoints: ["net2/task2"] });
  await machine.sim.advance(500);
  t.is(machine.host.forgotten.filter((each) => each.startsWith("host")).length, 1);
  await machine.stop();
});

test("NodeNetworks: reports a proxy port that fails to open, until it succeeds", async (t) => {
  const machine = new Machine();
  const services = [{ ...service(1), proxyProtocol: 1 }];
  machine.proxyFailures = ["published port 80 is not served: EADDRINUSE"];
  await machine.say({
    complete: true,
    networks: [network(1, true)],
    services,
    endpoints: [endpoint(1, 1)],
  });
  await machine.sim.advance(500);
  t.deepEqual(machine.networks.applied?.failed, { net1: machine.proxyFailures[0] });
  machine.proxyFailures = [];
  await machine.sim.advance(2_000);
  t.deepEqual(machine.networks.applied?.failed, {});
  await machine.stop();
});

test("NodeNetworks: delays DNS answers for pending names but not for known names", async (t) => {
  const machine = new Machine();
  await machine.say({ complete: true, networks: [network(1)], services: [service(1)] });
  machine.host.startContainer(container("c1", 20, 1));
  await machine.sim.advance(500);
  const life = new AbortController();
  const told: string[] = [];
  const ask = (name: string, addresses?: readonly string[]): Promise<unknown> =>
    machine.networks.waitUntilAnswerable(addresses, life.signal).then(() => told.push(name));

  await machine.say({ endpoints: [endpoint(1, 2)] });
  await machine.sim.advance(0); // A pass is running, so the next change is queued.
  const more = { ...service(1), serviceId: "more", name: "more", virtualAddresses: ["10.0.1.4"] };
  await machine.say({ services: [more], endpoints: [endpoint(1, 1)] });
  const asked = [ask("unknown"), ask("known", ["10.0.1.3"])];
  await machine.sim.advance(0);
  t.deepEqual(told, ["known"], "what was not known may be what was just said");
  while (!told.includes("unknown")) await machine.sim.advance(1);
  asked.push(ask("new", ["10.0.1.4"]), ask("still known", ["10.0.1.3"]));
  await machine.sim.advance(0);
  t.deepEqual(told, ["known", "unknown", "still known"], "rules do not know it yet");
  await machine.sim.advance(500);
  await Promise.all(asked);

  t.deepEqual(told, ["known", "unknown", "still known", "new"]);
  await machine.stop();
});

test("NodeNetworks: cleans up the last network once its containers have stopped", async (t) => {
  const machine = new Machine();
  await machine.say({
    complete: true,
    networks: [network(1, true), encrypted(2)],
    services: [service(1)],
    endpoints: [endpoint(1, 1)],
  });
  machine.host.startContainer(container("c1", 20, 1));
  await machine.sim.advance(500);

  await machine.say({ complete: true });
  await machine.sim.advance(3_000);
  t.deepEqual([...machine.host.networks.keys()], ["net1"], "a container is on it");
  machine.host.stopContainer("c1");
  await machine.sim.advance(3_000);

  t.deepEqual([...machine.host.networks], []);
  t.deepEqual([...machine.host.links], []);
  t.deepEqual([...machine.host.meshBridges], []);
  t.is(machine.host.host.listing(meshTable(ME)), undefined);
  t.is(machine.host.host.listing(wireGuardTable(ME)), undefined);
  await machine.stop();
});

test("NodeNetworks: a failed network is not ready and does not block other networks", async (t) => {
  const machine = new Machine();
  machine.host.wireGuardLack = "there is no WireGuard here";
  const life = new AbortController();
  let ready = "";
  const first = machine.networks.ready(["net1"], life.signal).then(() => (ready += "1"));
  const second = machine.networks.ready(["net1", "net2"], life.signal).then(
    () => (ready += "2"),
    () => undefined,
  );
  await machine.say({ complete: true, networks: [network(1), encrypted(2)] });
  await machine.sim.advance(5_000);

  t.is(ready, "1");
  t.regex(machine.networks.applied?.failed["net2"] ?? "", /encrypted.*no WireGuard here/);
  t.deepEqual(await machine.networks.encryption(life.signal), {
    lack: "there is no WireGuard here",
  });
  life.abort();
  await Promise.all([first, second]);
  await machine.stop();
});

test("NodeNetworks: a slow container inspect does not delay the removal of a dead backend", async (t) => {
  const machine = new Machine();
  await machine.say({
    complete: true,
    networks: [network(1)],
    services: [service(1)],
    endpoints: [endpoint(1, 1), endpoint(1, 2)],
  });
  machine.host.startContainer(container("c1", 20, 1));
  await machine.sim.advance(500);
  machine.host.inspectMs = 10_000;
  machine.host.startContainer(container("c2", 21, 1));
  await machine.sim.advance(100);

  await machine.say({ endpoints: [endpoint(1, 1, "n2", false)] });
  await machine.sim.advance(500);

  t.is(machine.networks.applied?.version, 2);
  const rules = machine.host.containers.get("c1")?.rules.listing(CONTAINER_TABLE);
  t.false(JSON.stringify(rules).includes("10.0.1.11"));
  await machine.sim.advance(20_000);
  const { actual, wanted } = machine.compare();
  t.deepEqual(actual, wanted, "and the container gets its rules in the end");
  await machine.stop();
});
