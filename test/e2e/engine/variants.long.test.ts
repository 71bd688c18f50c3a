import test from "ava";
import {
  makeOverlayPort,
  makeOverlayService,
  makeSecretReference,
} from "../../../src/model/generated/types.ts";
import { fileMounts } from "../../../src/model/task/task-file.ts";
import { taskName } from "../../../src/model/task/task-name.ts";
import { isTemporary } from "../../../src/worker/engine/engine.ts";
import { engineTask } from "../../conformance/engine-fixture.ts";
import { OverlayCluster, type OverlayWorker, type TestNetwork } from "../overlay-cluster.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { RECENT_ENGINE } from "../rig/newer-engine.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";

const rigTest = await rigTests();
const NEVER = new AbortController().signal;
const BACK: TestNetwork = { id: "netback", index: 1 };
const MESH: TestNetwork = { id: "netmesh", index: 2, ingress: true };

// Shared by all tests in this file and created on first use.
let rig: Rig | undefined;
let shared: OverlayCluster | undefined;

async function setUp(): Promise<[OverlayCluster, OverlayWorker, OverlayWorker]> {
  rig ??= await Rig.up({ hosts: [{}, { engine: RECENT_ENGINE }] });
  shared ??= new OverlayCluster(rig, [BACK, MESH]);
  await shared.broadcast();
  return [shared, shared.workers[0]!, shared.workers[1]!];
}

test.after.always(async () => {
  for (const worker of shared?.workers ?? []) await worker.stop();
  await rig?.down();
});

rigTest("engines: a task is created with the derived MAC address on each overlay", async (t) => {
  const [cluster, , { host, engine }] = await setUp();
  const task = await cluster.runTask(cluster.workers[1]!, "web", [BACK, MESH], ["sleep", "1000"]);
  await engine.prepare(task, NEVER); // As after a restart of the daemon.

  const format = "{{range .NetworkSettings.Networks}}{{.MacAddress}} {{end}}";
  t.regex(
    await host.docker("inspect", "--format", format, taskName(task)),
    /^02:42:0a:63:01:\w\w 02:42:0a:63:02:\w\w$/,
  );
});

rigTest("engines: a MAC address that other nodes cannot derive is replaced", async (t) => {
  const [, , { host }] = await setUp();
  const addresses = ["--ip", "10.99.1.99", "--mac-address", "06:11:22:33:44:55"];
  const id = await host.docker(
    "run",
    "--detach",
    "--network",
    "back",
    ...addresses,
    IMAGE,
    "sleep",
    "1000",
  );

  await until("the container has the derived address", async () => {
    return (
      (await host.docker("exec", id, "cat", "/sys/class/net/eth0/address")) === "02:42:0a:63:01:63"
    );
  });
  await t.notThrowsAsync(host.docker("exec", id, "ping", "-c1", "-W10", "10.99.1.2"));
});

rigTest("engines: a prepared task starts on all its networks after a prune", async (t) => {
  const [cluster, worker] = await setUp();
  const { host, engine } = worker;
  const first = await cluster.runTask(worker, "db", [BACK, MESH], ["sleep", "1000"]);
  await engine.remove(first.id, NEVER);
  const task = { ...first, id: "pruned" };
  await engine.prepare(task, NEVER);

  await host.docker("network", "prune", "--force");
  await until("the task starts", () =>
    engine.start(task, NEVER).then(
      () => true,
      (error: unknown) => !t.true(isTemporary(error), String(error)),
    ),
  );

  const format = "{{.State.Status}} {{len .NetworkSettings.Networks}}";
  t.is(await host.docker("inspect", "--format", format, taskName(task)), "running 2");
});

rigTest(
  "engines: without DOCKER-USER, the mesh accepts published ports and nothing else",
  async (t) => {
    const [cluster, client, server] = await setUp();
    const { host } = server;
    const task = await cluster.runTask(server, "site", [MESH], ["httpd", "-f", "-p", "8080"]);
    const ports = [makeOverlayPort({ protocol: "tcp", published: 8000, target: 8080 })];
    cluster.publish([
      makeOverlayService({ networkId: MESH.id, serviceId: "site", name: "site", ports }),
    ]);
    await cluster.broadcast();
    await host.exec(["iptables", "-D", "FORWARD", "-j", "DOCKER-USER"]);
    // Older engines have no unfiltered gateway mode, so imitate it.
    if (Number.parseInt(await host.docker("version", "--format", "{{.Server.Version}}")) < 28)
      await host.exec(["iptables", "-I", "FORWARD", "-o", "skb5002", "-j", "ACCEPT"]);
    const [address = ""] = task.networks[0]!.addresses[0]!.split("/");
    const connects = async (...target: string[]): Promise<boolean> =>
      (
        await client.host.attempt(["busybox", "nc", "-w", "1", ...target], {
          input: "GET / HTTP/1.0\r\n\r\n",
        })
      ).code === 0;

    await until("the published port accepts connections", () => connects(host.address, "8000"));
    await client.host.exec(["ip", "route", "add", address, "via", host.address]);
    // The client is a node too, and its own rules would lead through the overlay.
    await client.host.exec([
      "ip",
      "rule",
      "add",
      "priority",
      "100",
      "to",
      address,
      "lookup",
      "main",
    ]);
    t.false(await connects(address, "8080"));
  },
);

rigTest("engines: with userns-remap, a secret belongs to the user in its spec", async (t) => {
  const [, , worker] = await setUp();
  const { host, engine } = worker;
  await worker.stopSync();
  const running = await host.docker("ps", "--quiet");
  if (running !== "") await host.docker("kill", ...running.split("\n"));
  await host.startRemappedEngine(200_000);
  const script = "stat -c %u:%g /run/secrets/key && cat /run/secrets/key";
  const task = engineTask({
    image: IMAGE,
    user: "7",
    args: ["sh", "-c", script],
    secrets: [
      makeSecretReference({
        secretId: "s",
        secretName: "key",
        file: { name: "key", uid: "7", gid: "8", mode: 0o400 },
      }),
    ],
  });
  t.teardown(() => engine.withdraw(task.id));

  await engine.provide(
    task,
    fileMounts(task.spec.container!).map((file) => ({ ...file, data: Buffer.from("text") })),
  );
  await engine.prepare(task, NEVER);

  t.is(await host.docker("start", "--attach", taskName(task)), "7:8\ntext");
});
