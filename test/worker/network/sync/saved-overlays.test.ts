import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { makeOverlayPort } from "../../../../src/model/generated/types.ts";
import { OverlayFile } from "../../../../src/node/engine/overlay-file.ts";
import { CONTAINER_TABLE } from "../../../../src/worker/overlay/container-rules.ts";
import { meshTable } from "../../../../src/worker/overlay/mesh-rules.ts";
import {
  LOCAL_NODE,
  Machine,
  container,
  encrypted,
  endpoint,
  keyOf,
  network,
  peer,
  service,
} from "../machine.ts";

const RESTRICTED = makeOverlayPort({
  protocol: "tcp",
  published: 81,
  target: 81,
  addresses: ["192.0.2.0/24"],
});

/** Two nodes with a task each. Network 1 is encrypted, and network 2 is the mesh. */
async function newMachine(t: ExecutionContext): Promise<{ machine: Machine; path: string }> {
  const directory = mkdtempSync(join(tmpdir(), "overlays-"));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const [machine, path] = [new Machine(), join(directory, "n1.overlays")];
  await machine.stop();
  machine.overlayLog = new OverlayFile(path);
  machine.start();
  await machine.send({
    complete: true,
    hasRestrictedPorts: true,
    networks: [encrypted(1), network(2, true)],
    services: [service(1), { ...service(2), restrictedPorts: [RESTRICTED] }],
    peers: [peer(1, "n2", keyOf("b")), peer(2, "n2")],
    endpoints: [endpoint(1, 1, "n1"), endpoint(2, 1, "n1")],
  });
  machine.host.startContainer(container("c1", 20, 1));
  await machine.sim.advance(500);
  await machine.send({ endpoints: [endpoint(1, 2), endpoint(2, 2)] });
  await machine.sim.advance(3_000);
  return { machine, path };
}

async function restartWithoutLeader(machine: Machine, ms = 3_000): Promise<void> {
  await machine.stop();
  machine.nodeAddress = undefined;
  machine.start();
  await machine.sim.advance(ms);
}

function tasksOf({ networks }: Machine): readonly string[] | undefined {
  return networks.names.find(["net1"], "tasks.web")?.addresses;
}

function rulesOf({ host }: Machine): string {
  const own = host.containers.get("c1")?.rules.listing(CONTAINER_TABLE);
  return JSON.stringify([own, host.host.listing(meshTable(LOCAL_NODE))]);
}

test("SavedOverlays: a restart without a leader keeps names, rules and tunnels", async (t) => {
  const { machine, path } = await newMachine(t);
  const stateOf = (): unknown => [machine.compare().actual, new Map(machine.host.links)];
  const before = stateOf();

  for (let restart = 0; restart < 2; restart++) {
    await restartWithoutLeader(machine);
    t.deepEqual(tasksOf(machine), ["10.0.1.11", "10.0.1.12"]);
    t.deepEqual(machine.served, ["10.0.1.2", "10.0.2.2"]);
    t.deepEqual(stateOf(), before);
  }
  const [{ privateKey = "" } = {}] = machine.host.wireGuards.values();
  t.false(readFileSync(path).includes(privateKey));

  const stream = machine.networks.begin();
  t.not(machine.networks.applied?.stream, stream);
  await machine.send({ complete: true, networks: [network(1)], services: [service(1)] });
  await machine.sim.advance(500);
  t.deepEqual(tasksOf(machine), []);
  t.is(machine.networks.applied?.stream, stream);
  await machine.stop();
});

test("SavedOverlays: a container that restarts without a leader gets its rules", async (t) => {
  const { machine } = await newMachine(t);
  const before = rulesOf(machine);
  machine.host.stopContainer("c1");
  await restartWithoutLeader(machine);

  await machine.sim.finish(machine.networks.ready(["net1"], new AbortController().signal));
  machine.host.startContainer({ ...container("c1", 20, 1), pid: 21 });
  await machine.sim.advance(500);

  t.is(rulesOf(machine), before);
  await machine.stop();
});

test("SavedOverlays: a restarted daemon probes, and never uses a peer that was silent", async (t) => {
  const { machine } = await newMachine(t);
  await restartWithoutLeader(machine);
  machine.host.answers = () => false;
  await machine.sim.advance(5_000);
  t.deepEqual(tasksOf(machine), ["10.0.1.11"]);

  await restartWithoutLeader(machine, 0);
  for (let step = 0; step < 100; step++) {
    await machine.sim.advance(100);
    t.notRegex(rulesOf(machine), /10\.0\.\d\.12\b/);
  }
  t.deepEqual(tasksOf(machine), ["10.0.1.11"]);

  machine.host.answers = () => true;
  await machine.sim.advance(3_000);
  t.deepEqual(tasksOf(machine), ["10.0.1.11", "10.0.1.12"]);
  await machine.stop();
});

const SPOILERS: Readonly<Record<string, (machine: Machine, path: string) => unknown>> = {
  "a reboot": ({ host }) => [...host.links.keys()].forEach((name) => host.removeLink(name)),
  truncation: (_, path) => writeFileSync(path, readFileSync(path).subarray(0, -3)),
  "a changed byte": (_, path) =>
    writeFileSync(path, readFileSync(path, "latin1").replace("web", "wex"), "latin1"),
  "appended zeros": (_, path) => writeFileSync(path, Buffer.alloc(16), { flag: "a" }),
  "a change of its mode": (_, path) => chmodSync(path, 0o666),
  "a release that does not save": async (machine) => {
    const { overlayLog } = machine;
    machine.overlayLog = undefined;
    await machine.restart();
    await machine.send({ endpoints: [endpoint(2, 3)] });
    await machine.sim.advance(3_000);
    machine.overlayLog = overlayLog;
  },
};

for (const [cause, spoil] of Object.entries(SPOILERS)) {
  test(`SavedOverlays: after ${cause}, the file is ignored until a leader replaces it`, async (t) => {
    const { machine, path } = await newMachine(t);
    await spoil(machine, path);
    const { changeCount } = machine.host;
    await restartWithoutLeader(machine, 30_000);
    t.is(tasksOf(machine), undefined);
    t.is(machine.host.changeCount, changeCount);

    machine.nodeAddress = "192.0.2.1";
    await machine.restart();
    await machine.sim.advance(3_000);
    await restartWithoutLeader(machine);
    t.deepEqual(tasksOf(machine), ["10.0.1.11", "10.0.1.12"]);
    await machine.stop();
  });
}

test("SavedOverlays: a failed write deletes the file, delays no change, and is repeated", async (t) => {
  const { machine, path } = await newMachine(t);
  mkdirSync(`${path}.new`);
  await machine.restart();
  await machine.send({ removedEndpoints: ["net1/task2"] });
  await machine.sim.advance(500);
  t.deepEqual(tasksOf(machine), ["10.0.1.11"]);
  t.false(existsSync(path));

  rmSync(`${path}.new`, { recursive: true });
  await machine.sim.advance(30_000);
  await restartWithoutLeader(machine);
  t.deepEqual(tasksOf(machine), ["10.0.1.11"]);
  await machine.stop();
});

test("SavedOverlays: changes are appended, and the file stays bounded", async (t) => {
  const { machine, path } = await newMachine(t);
  const aliases = ["a".repeat(1_000)];
  const sizes = [statSync(path).size];
  for (let index = 0; index < 200; index++) {
    await machine.send({ endpoints: [{ ...endpoint(1, 2), aliases, serving: index % 2 === 0 }] });
    await machine.sim.advance(200);
    sizes.push(statSync(path).size);
  }
  t.true(sizes.filter((size, at) => size <= (sizes[at - 1] ?? 0)).length <= 4);
  t.true(Math.max(...sizes) < 80_000);

  const { mtimeMs } = statSync(path);
  await machine.sim.advance(60_000);
  t.is(statSync(path).mtimeMs, mtimeMs, "an idle node writes nothing");
  await restartWithoutLeader(machine);
  t.deepEqual(tasksOf(machine), ["10.0.1.11"]);
  await machine.stop();
});
