import { cp, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { buildImage, installBuildx, skeinIn, writeFolder } from "./support.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { RECENT_ENGINE } from "../rig/newer-engine.ts";
import { staticBusybox } from "../rig/prerequisites.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

const STACK = `
services:
  web:
    image: 127.0.0.1:2378/shop
    stop_signal: SIGKILL
    deploy: { placement: { constraints: [node.role==worker] }, update_config: { monitor: 100ms } }
`;

rigTest("image store: rollbacks survive deletions, pruned engines and a restore", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const [manager, worker] = [cluster.daemon(1), cluster.daemon(2)];
  const blobs = join(manager.stateDirectory, "images");
  await installBuildx(manager.host);
  const folder = await writeFolder(manager.host, "shop", { "stack.yaml": STACK });
  const push = async (version: string): Promise<string> => {
    await buildImage(manager.host, "shop", { shared: "shared", version });
    return manager.must("image", "push", "shop");
  };
  const deploy = (): Promise<string> =>
    manager.must("stack", "deploy", "--detach=false", "-c", join(folder, "stack.yaml"), "shop");
  const runningVersion = async (): Promise<string> => {
    const [container = ""] = await cluster.containersOn(worker, "shop_web");
    return worker.host.docker("exec", container, "cat", "/version");
  };
  const rollBackAfterPrune = async (): Promise<void> => {
    await worker.host.docker("system", "prune", "--all", "--force");
    await manager.must("service", "rollback", "shop_web");
  };

  // A deleted image is sent again, and an overwritten one takes no shared layer with it.
  const deleted = await push("0");
  await manager.must("image", "rm", "shop");
  await until("its blobs are deleted", async () => (await readdir(blobs)).length === 0);
  t.is(await push("0"), deleted);
  await push("1");
  await manager.must("image", "rm", deleted);
  await until("its blobs are deleted", async () => (await readdir(blobs)).length === 5);
  await deploy();
  t.is(await runningVersion(), "1");

  await push("2");
  await deploy();
  t.is(await runningVersion(), "2", "an unchanged file deploys the tag's new image");
  await rollBackAfterPrune();
  t.is(await runningVersion(), "1");

  const [key, backup, copy] = [join(folder, "key"), join(folder, "backup"), join(folder, "images")];
  await writeFile(key, "correct horse battery");
  await manager.must("backup", "--key-file", key, backup);
  await cp(blobs, copy, { recursive: true });
  await manager.kill();
  await manager.wipe();
  await manager.start();
  const address = ["--advertise-addr", manager.host.address];
  await manager.must("restore", "--adopt", ...address, "--key-file", key, backup);
  const untilExplained = (pattern: RegExp): Promise<unknown> =>
    until(pattern.source, async () => pattern.test(await manager.must("explain", "shop_web")), {
      withinMs: 90_000,
    });
  await untilExplained(/Image shop is on no manager/);
  await cp(copy, blobs, { recursive: true });
  await untilExplained(/Image shop is stored on h1/);
  await cluster.untilRunning(manager, "shop_web", 1);
  await rollBackAfterPrune();
  t.is(await runningVersion(), "2");
});

rigTest("build: without Docker's builder, up names the package", async (t) => {
  await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
  const manager = cluster.daemon(1);
  const files = { "compose.yaml": "services: { web: { build: . } }", docker: "#!/bin/sh\nexit 1" };
  const folder = await writeFolder(manager.host, "shop", files);
  await manager.host.exec(["chmod", "+x", join(folder, "docker")]);

  const PATH = `${folder}:${process.env["PATH"]}`;
  const { stderr } = await skeinIn(manager, folder, ["up"], { PATH });

  t.regex(stderr, /Install the package docker-buildx-plugin/);
});

rigTest("build: the containerd image store pushes and pulls several platforms", async (t) => {
  const hosts = [{ engine: RECENT_ENGINE }, { engine: RECENT_ENGINE }];
  await using cluster = await Cluster.up({ hosts }, { managers: 1, nodes: 2 });
  const [manager, worker] = [cluster.daemon(1), cluster.daemon(2)];
  for (const { host } of cluster.daemons) {
    const settings = { "daemon.json": '{ "features": { "containerd-snapshotter": true } }' };
    const file = join(await writeFolder(host, "settings", settings), "daemon.json");
    await host.stopEngine();
    await host.startEngine([], ["--config-file", file]);
  }
  await installBuildx(manager.host);
  const native = `linux/${process.arch === "x64" ? "amd64" : process.arch}`;
  const build = `build: { platforms: [${native}, linux/s390x] }`;
  const folder = await writeFolder(manager.host, "shop", {
    "compose.yaml": STACK.replace(/image: .*/, build),
    Dockerfile: 'FROM scratch\nCOPY sleep version /\nCMD ["/sleep", "10000"]',
    version: "1",
  });
  await cp((await staticBusybox()) ?? "", join(folder, "sleep"), { dereference: true });
  const up = async (): Promise<string> => {
    const { code, stderr } = await skeinIn(manager, folder, ["up"]);
    t.is(code, 0, stderr);
    return manager.must("image", "ls", "-q");
  };

  const first = await up();
  t.is(await manager.must("image", "ls", "--format", "{{.Platforms}}"), `${native}, linux/s390x`);
  t.is(await up(), first);

  await manager.must("service", "rm", "shop_web");
  await until("the task is gone", async () => (await worker.host.docker("ps", "-aq")) === "");
  await manager.must("image", "rm", first);
  await writeFile(join(folder, "version"), "2");
  const second = await up();
  for (const { host } of cluster.daemons) {
    const digests = (): Promise<string> => host.docker("images", "--all", "--no-trunc", "--quiet");
    const has = async (image: string): Promise<boolean> =>
      (await digests()).includes(image.slice(image.indexOf("@") + 1));
    // With containerd's store, a listing fails while an image is half deleted.
    const isDeleted = async (): Promise<boolean> => !(await has(first).catch(() => true));
    await until(`${host.name} has deleted the first image`, isDeleted);
    t.true(await has(second));
  }
});

rigTest("build: on another manager, up says why an unchanged service restarts", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 2, nodes: 2 });
  const service =
    "{ build: ., stop_signal: SIGKILL, deploy: { update_config: { monitor: 100ms } } }";
  const outputs: string[] = [];
  for (const manager of cluster.daemons) {
    await installBuildx(manager.host);
    const folder = await writeFolder(manager.host, "shop", {
      "compose.yaml": `services: { web_api: ${service} }`,
      Dockerfile: `FROM ${IMAGE}\nCOPY Dockerfile /\nCMD ["sleep", "10000"]`,
    });
    const { code, stderr } = await skeinIn(manager, folder, ["up"]);
    t.is(code, 0, stderr);
    outputs.push(stderr);
  }

  t.deepEqual(
    outputs.map((each) => each.includes("with another engine's cache")),
    [false, true],
  );
});
