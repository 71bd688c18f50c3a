import { randomBytes } from "node:crypto";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { QUICK, buildImage, installBuildx } from "./support.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const PATIENT = { withinMs: 90_000 };

function blobsOf(daemon: Daemon): Promise<readonly string[]> {
  return readdir(join(daemon.stateDirectory, "images"));
}

function untilHeld(manager: Daemon, counts: string): Promise<unknown> {
  const held = (): Promise<string> => manager.must("image", "ls", "--format", "{{.Managers}}");
  return until(`the images are on ${counts}`, async () => (await held()) === counts, PATIENT);
}

rigTest("image store: an image outlives its builder, and is deleted everywhere", async (t) => {
  const hosts = [{}, { engine: "newer" }, {}, { engine: "newer" }] as const;
  await using cluster = await Cluster.up({ hosts }, { managers: 3, nodes: 4 });
  const [builder, manager, worker] = [cluster.daemon(1), cluster.daemon(2), cluster.daemon(4)];
  await installBuildx(builder.host);
  const large = randomBytes(3 << 20);
  await buildImage(builder.host, "shop/web:1", { large, version: "1" });
  const first = await builder.must("image", "push", "shop/web:1");
  t.regex(first, /^127\.0\.0\.1:2378\/shop\/web:1@sha256:[0-9a-f]{64}$/);
  t.is(await builder.must("image", "push", "shop/web:1"), first);

  await buildImage(builder.host, "shop/web:1", { large, version: "2" });
  const { stdout, stderr } = await builder.skein("image", "push", "shop/web:1");
  t.regex(stderr, /sent [\d.]+KiB of [\d.]+MiB/, "only the changed layer travels");
  await builder.host.crash();

  // The CLI resolves the tag. No node that is left has any layer but the base's.
  const create = ["service", "create", "--name", "web", "--constraint", "node.role==worker"];
  await until("a leader is elected", async () => (await manager.skein("node", "ls")).code === 0);
  await manager.must(...create, ...QUICK, "127.0.0.1:2378/shop/web:1");
  const image = ["--format", "{{.Spec.TaskTemplate.ContainerSpec.Image}}"];
  t.is(await manager.must("service", "inspect", ...image, "web"), stdout.trim());
  const [container = ""] = await cluster.containersOn(worker, "web");
  t.is(await worker.host.docker("exec", container, "cat", "/version"), "2");

  const needed = await manager.skein("image", "rm", "shop/web:1");
  t.regex(needed.stderr, /is needed by service web/);
  await manager.must("service", "rm", "web");
  await until("the task is gone", async () => (await worker.host.docker("ps", "-aq")) === "");
  await manager.must("image", "rm", "shop/web:1");
  await untilHeld(manager, "3/3");
  await manager.must(...create, ...QUICK, first);
  const digests = (): Promise<string> =>
    worker.host.docker("images", "--format", "{{.Digest}}", "--digests", "127.0.0.1:2378/shop/web");
  await until(
    "the worker has one image",
    async () => first.endsWith(`@${await digests()}`),
    PATIENT,
  );

  await builder.host.startEngine();
  await builder.start();
  const kept = await blobsOf(manager);
  await until("the builder has the same blobs", async () => {
    return (await blobsOf(builder)).join() === kept.join();
  });
  t.is(kept.length, 5, "three layers, a configuration and a manifest");
});

rigTest("image store: a full disk refuses the push, and the manager keeps writing", async (t) => {
  await using cluster = await Cluster.outside({ hosts: 1 });
  const manager = cluster.daemon(1);
  const { host } = manager;
  await manager.kill();
  await host.exec(["mount", "-t", "tmpfs", "-o", "size=80m", "tmpfs", manager.stateDirectory]);
  await manager.start();
  await manager.must("init", "--advertise-addr", host.address);
  await installBuildx(host);
  await buildImage(host, "large", { data: randomBytes(24 << 20) });

  const { code, stderr } = await manager.skein("image", "push", "large");

  t.is(code, 1);
  t.regex(stderr, /^Cannot push large: The disk of \S+ is full: images must leave 64 MiB free/m);
  const files = (): Promise<string> => host.exec(["ls", join(manager.stateDirectory, "images")]);
  await until("the push has left no file", async () => (await files()) === "");
  await manager.must("network", "create", "--driver", "overlay", "shop");
  t.regex(await manager.must("image", "push", IMAGE), /@sha256:/);
  t.notRegex(manager.log(), /"level":"error"/);
});
