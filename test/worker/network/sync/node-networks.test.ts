import test from "ava";
import { makeOverlayPort } from "../../../../src/model/generated/types.ts";
import { CONTAINER_TABLE } from "../../../../src/worker/overlay/container-rules.ts";
import { meshTable } from "../../../../src/worker/overlay/mesh-rules.ts";
import { wireGuardTable } from "../../../../src/worker/overlay/wireguard-plan.ts";
import {
  LOCAL_NODE,
  Machine,
  container,
  encrypted,
  endpoint,
  network,
  service,
} from "../machine.ts";

test("NodeNetworks: applies the plan to the kernel, the engine and containers", async (t) => {
  const machine = new Machine();
  await machine.send({
    complete: true,
    networks: [network(1), network(2, true)],
    services: [service(1), service(2)],
    endpoints: [endpoint(1, 1), endpoint(2, 1)],
  });
  machine.host.startContainer(container("c1", 20, 1));
  await machine.sim.advance(500);

  const { actual, expected } = machine.compare();
  t.deepEqual(actual, expected);
  t.deepEqual(machine.networks.applied, { stream: 0, version: 1, failed: {} });
  t.deepEqual([...machine.host.meshBridges], ["skb4099"]);
  await machine.stop();
});

test("NodeNetworks: a version counts as applied only once every container has its rules", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1)], services: [service(1)] });
  machine.host.startContainer(container("c1", 20, 1));
  await machine.sim.advance(500);
  const controller = new AbortController();
  const before = machine.networks.applied;

  await machine.send({ endpoints: [endpoint(1, 1)] });
  t.is(machine.networks.applied, before);
  const news = machine.networks.nextApplied(before, controller.signal);
  await machine.sim.advance(500);

  t.is((await news).version, 2);
  const { actual, expected } = machine.compare();
  t.deepEqual(actual, expected);
  await machine.stop();
});

test("NodeNetworks: a port stays served while it switches between rules and the proxy", async (t) => {
  const machine = new Machine();
  const mesh = network(1, true);
  const proxied = { ...service(1), proxyProtocol: 1 };
  await machine.send({
    complete: true,
    networks: [mesh],
    services: [service(1)],
    endpoints: [endpoint(1, 1)],
  });
  await machine.sim.advance(500);
  t.deepEqual(machine.proxyLog, []);

  await machine.send({ services: [proxied] });
  await machine.sim.advance(500);
  t.is(machine.proxyLog[0], "open 80 routed by rules");
  t.deepEqual(machine.compare().actual, machine.compare().expected);
  await machine.send({ endpoints: [endpoint(1, 2)] });
  await machine.sim.advance(500);
  t.deepEqual(machine.proxied.get(80)?.backends, ["10.0.1.11", "10.0.1.12"]);
  await machine.send({ endpoints: [endpoint(1, 1, "n2", false)] });
  await machine.sim.advance(500);
  t.is(machine.networks.applied?.version, 4);
  t.deepEqual(machine.proxied.get(80)?.backends, ["10.0.1.12"]);

  await machine.send({ services: [service(1)] });
  await machine.sim.advance(500);
  t.is(machine.proxyLog.at(-1), "close 80 routed by rules");
  t.is(machine.proxied.size, 0);
  await machine.stop();
});

test("NodeNetworks: sets short conntrack timeouts only if the kernel supports them", async (t) => {
  const begin = async (forgetsSoon: boolean): Promise<string> => {
    const machine = new Machine();
    machine.host.forgetsSoon = forgetsSoon;
    const state = {
      networks: [network(1, true)],
      services: [service(1)],
      endpoints: [endpoint(1, 1)],
    };
    await machine.send({ complete: true, ...state });
    await machine.sim.advance(500);
    t.is(machine.networks.applied?.version, 1);
    t.deepEqual(machine.compare().actual, machine.compare().expected);
    await machine.stop();
    return JSON.stringify(machine.compare().actual);
  };
  t.true((await begin(true)).includes("ct timeout set"));
  t.false((await begin(false)).includes("ct timeout"));
});

test("NodeNetworks: deletes UDP flows to a removed task on the host and in containers", async (t) => {
  const machine = new Machine();
  const ports = [makeOverlayPort({ protocol: "udp", published: 53, target: 5353 })];
  await machine.send({
    complete: true,
    networks: [network(1), network(2, true), network(3, false)],
    services: [service(1), { ...service(2), ports }],
    endpoints: [endpoint(1, 1), endpoint(1, 2), endpoint(2, 1), endpoint(2, 2)],
  });
  machine.host.startContainer(container("c1", 20, 1));
  machine.host.startContainer(container("c3", 21, 3));
  await machine.sim.advance(500);
  t.deepEqual(machine.host.forgotten, []);

  await machine.send({
    removedEndpoints: ["net1/task1"],
    endpoints: [endpoint(2, 1, "n2", false)],
  });
  await machine.sim.advance(500);
  t.deepEqual(machine.host.forgotten, ["host: 10.0.2.11", "container 20: 10.0.1.11"]);

  await machine.send({ services: [service(2)] }); // Removes the UDP port.
  await machine.send({ removedEndpoints: ["net2/task2"] });
  await machine.sim.advance(500);
  t.is(machine.host.forgotten.filter((each) => each.startsWith("host")).length, 1);
  await machine.stop();
});

test("NodeNetworks: reports a proxy port that fails to open, until it succeeds", async (t) => {
  const machine = new Machine();
  const services = [{ ...service(1), proxyProtocol: 1 }];
  machine.proxyFailures = ["published port 80 is not served: EADDRINUSE"];
  await machine.send({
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
  await machine.send({ complete: true, networks: [network(1)], services: [service(1)] });
  machine.host.startContainer(container("c1", 20, 1));
  await machine.sim.advance(500);
  const controller = new AbortController();
  const answers: string[] = [];
  const ask = (name: string, addresses?: readonly string[]): Promise<unknown> =>
    machine.networks
      .waitUntilAnswerable(addresses, controller.signal)
      .then(() => answers.push(name));

  await machine.send({ endpoints: [endpoint(1, 2)] });
  await machine.sim.advance(0); // A pass is running, so the next change is queued.
  const more = { ...service(1), serviceId: "more", name: "more", virtualAddresses: ["10.0.1.4"] };
  await machine.send({ services: [more], endpoints: [endpoint(1, 1)] });
  const queries = [ask("unknown"), ask("known", ["10.0.1.3"])];
  await machine.sim.advance(0);
  t.deepEqual(answers, ["known"], "an unknown name may be in the queued change");
  while (!answers.includes("unknown")) await machine.sim.advance(1);
  queries.push(ask("new", ["10.0.1.4"]), ask("still known", ["10.0.1.3"]));
  await machine.sim.advance(0);
  t.deepEqual(answers, ["known", "unknown", "still known"], "the new address has no rules yet");
  await machine.sim.advance(500);
  await Promise.all(queries);

  t.deepEqual(answers, ["known", "unknown", "still known", "new"]);
  await machine.stop();
});

test("NodeNetworks: cleans up the last network once its containers have stopped", async (t) => {
  const machine = new Machine();
  await machine.send({
    complete: true,
    networks: [network(1, true), encrypted(2)],
    services: [service(1)],
    endpoints: [endpoint(1, 1)],
  });
  machine.host.startContainer(container("c1", 20, 1));
  await machine.sim.advance(500);

  await machine.send({ complete: true });
  await machine.sim.advance(3_000);
  t.deepEqual([...machine.host.networks.keys()], ["net1"], "a container is on it");
  machine.host.stopContainer("c1");
  await machine.sim.advance(3_000);

  t.deepEqual([...machine.host.networks], []);
  t.deepEqual([...machine.host.links], []);
  t.deepEqual([...machine.host.meshBridges], []);
  t.is(machine.host.host.listing(meshTable(LOCAL_NODE)), undefined);
  t.is(machine.host.host.listing(wireGuardTable(LOCAL_NODE)), undefined);
  await machine.stop();
});

test("NodeNetworks: a failed network is not ready and does not block other networks", async (t) => {
  const machine = new Machine();
  machine.host.wireGuardLack = "there is no WireGuard here";
  const controller = new AbortController();
  let ready = "";
  const first = machine.networks.ready(["net1"], controller.signal).then(() => (ready += "1"));
  const second = machine.networks.ready(["net1", "net2"], controller.signal).then(
    () => (ready += "2"),
    () => undefined,
  );
  await machine.send({ complete: true, networks: [network(1), encrypted(2)] });
  await machine.sim.advance(5_000);

  t.is(ready, "1");
  t.regex(machine.networks.applied?.failed["net2"] ?? "", /encrypted.*no WireGuard here/);
  t.deepEqual(await machine.networks.encryption(controller.signal), {
    lack: "there is no WireGuard here",
  });
  controller.abort();
  await Promise.all([first, second]);
  await machine.stop();
});

const READDRESSED = { networks: [{ ...network(1), gateways: ["10.0.1.9/24"] }] };

for (const [kind, change] of Object.entries({
  removal: { removedNetworks: ["net1"] },
  "new address": READDRESSED,
  "complete state": { complete: true },
})) {
  test(`NodeNetworks: with a queued ${kind}, no task starts on the outdated bridge`, async (t) => {
    const machine = new Machine();
    await machine.send({ complete: true, networks: [network(1)] });
    await machine.sim.advance(1_000);
    // The pass for this network keeps the next change in the queue.
    await machine.send({ networks: [network(2)] });
    await machine.sim.advance(1);

    await machine.send(change);
    const started = machine.networks
      .ready(["net1"], new AbortController().signal)
      .then(() => machine.host.startContainer(container("c1", 11, 1)));
    await machine.sim.advance(1_000);
    await machine.send(READDRESSED);
    await machine.sim.advance(5_000);

    t.deepEqual(machine.networks.applied?.failed, {});
    t.deepEqual(machine.host.networks.get("net1")?.gateways, ["10.0.1.9"]);
    await machine.sim.finish(started);
    await machine.stop();
  });
}

test("NodeNetworks: a slow container inspect does not delay the removal of a dead backend", async (t) => {
  const machine = new Machine();
  await machine.send({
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

  await machine.send({ endpoints: [endpoint(1, 1, "n2", false)] });
  await machine.sim.advance(500);

  t.is(machine.networks.applied?.version, 2);
  const rules = machine.host.containers.get("c1")?.rules.listing(CONTAINER_TABLE);
  t.false(JSON.stringify(rules).includes("10.0.1.11"));
  await machine.sim.advance(20_000);
  const { actual, expected } = machine.compare();
  t.deepEqual(actual, expected, "and the container gets its rules in the end");
  await machine.stop();
});

test("NodeNetworks: a container on no overlay does not wait for rules", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1)] });
  await machine.sim.advance(500);
  let isDone = false;

  void machine.networks.started("plain", new AbortController().signal).then(() => (isDone = true));
  await machine.sim.advance(500);

  t.true(isDone);
  await machine.stop();
});

test("NodeNetworks: a task that the engine has not reported yet still resolves names on its networks", async (t) => {
  const machine = new Machine();
  const task = { ...endpoint(1, 1), nodeId: LOCAL_NODE };
  await machine.send({ complete: true, networks: [network(1)], endpoints: [task] });
  const [address = ""] = task.addresses.join().split("/");

  const client = machine.networks.identifyClient(
    task.networkId,
    address,
    new AbortController().signal,
  );

  t.deepEqual((await machine.sim.finish(client)).networkIds, [task.networkId]);
  await machine.stop();
});
