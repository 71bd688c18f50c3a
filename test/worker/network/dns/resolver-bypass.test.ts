import test from "ava";
import { LABELS } from "../../../../src/model/labels/table.ts";
import type { AttachedContainer } from "../../../../src/worker/engine/engine-networks.ts";
import { JsonView } from "../../../../src/worker/engine/json-view.ts";
import { attachedOf } from "../../../../src/worker/engine/standalone/attached-view.ts";
import { CONTAINER_TABLE } from "../../../../src/worker/overlay/container-rules.ts";
import { Machine, container, network } from "../machine.ts";

const NEVER = new AbortController().signal;
const BYPASS = { source: "10.0.1.11", gateway: "10.0.1.2" };

function inspect(nameserver: string, networks: readonly string[], isTask = true) {
  const endpoints = networks.map((name, at) => {
    const address = { IPAddress: `10.0.${at}.11`, IPPrefixLen: 24 };
    return [name, { NetworkID: name, Aliases: ["C0ffee"], ...address }] as const;
  });
  const json = new JsonView({
    Name: "/web.1",
    State: { Pid: 7 },
    Config: { Labels: isTask ? { [LABELS.owner.key]: "n1" } : {} },
    HostConfig: { Dns: [nameserver] },
    NetworkSettings: { Networks: Object.fromEntries(endpoints) },
  });
  return attachedOf(json, [
    { networkId: "front", engineId: "front", gateways: ["10.0.0.2"] },
    { networkId: "back", engineId: "back", gateways: ["fd00::2", "10.0.1.2"] },
  ]);
}

test("attachedOf: a standalone container's resolver is found without a gateway in its endpoint", (t) => {
  t.is(inspect("192.0.2.1", ["local", "back"], false)?.resolver, "10.0.1.2");
});

test("attachedOf: only a task with an IPv4 gateway and no other networks bypasses the engine", (t) => {
  const overlays = ["front", "back"];
  t.deepEqual(inspect("10.0.1.2", overlays)?.bypass, BYPASS);
  t.is(inspect("fd00::2", overlays)?.bypass, undefined);
  t.is(inspect("10.0.1.2", ["front"])?.bypass, undefined);
  t.is(inspect("10.0.1.2", [...overlays, "macvlan"])?.bypass, undefined);
  t.is(inspect("10.0.1.2", overlays, false)?.bypass, undefined);
  const [place] = inspect("10.0.0.2", overlays)?.places ?? [];
  t.deepEqual(place?.names, ["web.1", "web.1.front", "c0ffee", "c0ffee.front"]);
});

test("resolver bypass: the rule comes and goes with the task's other networks", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1)] });
  const rulesOf = async (task: AttachedContainer): Promise<string> => {
    machine.host.startContainer(task);
    await machine.sim.advance(1_000);
    return JSON.stringify(machine.host.containers.get("c1")?.rules.listing(CONTAINER_TABLE));
  };
  const task = container("c1", 11, 1);

  t.regex(await rulesOf({ ...task, bypass: BYPASS }), /127\.0\.0\.11 .* dnat ip to 10\.0\.1\.2/);
  t.regex([...machine.host.containerRoutes].join(), /local 127\.0\.0\.11 dev lo src 10\.0\.1\.11/);
  t.notRegex(await rulesOf(task), /127\.0\.0\.11/);
  await machine.stop();
});

test("resolver bypass: a task resolves the engine's names on its own networks only", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1), network(2)] });
  const named = (name: string, host: number, at: number): AttachedContainer => {
    const plain = container(name, host, at);
    return { ...plain, places: plain.places.map((each) => ({ ...each, names: [name] })) };
  };
  machine.host.startContainer({ ...named("self", 11, 1), bypass: BYPASS });
  machine.host.startContainer(named("starting", 12, 1));
  machine.host.startContainer(named("foreign", 13, 2));
  await machine.sim.advance(1_000);
  const resolve = (name: string, from = "10.0.1.11"): Promise<unknown> =>
    machine.sim.finish(machine.networks.resolveFor("net1", from, name, NEVER));

  t.deepEqual(await resolve("self"), ["10.0.1.11"]);
  t.deepEqual(await resolve("starting"), ["10.0.1.12"]);
  t.is(await resolve("foreign"), undefined);
  t.is(await resolve("self", "10.0.1.12"), undefined, "a container without the bypass");
  machine.host.stopContainer("starting");
  await machine.sim.advance(1_000);
  t.is(await resolve("starting"), undefined);
  await machine.stop();
});
