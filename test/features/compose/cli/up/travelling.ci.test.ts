import { randomBytes } from "node:crypto";
import { chmodSync, mkdirSync, rmSync, symlinkSync, truncateSync, utimesSync } from "node:fs";
import { gzipSync } from "node:zlib";
import test from "ava";
import { serviceSpec } from "../../../../../src/api/json/service-spec/service-spec-json.ts";
import {
  makeContainerSpec,
  makeConfigReference,
  makeFileTarget,
} from "../../../../../src/model/generated/types.ts";
import { fileMounts } from "../../../../../src/model/task/task-file.ts";
import { memoryFilesOf } from "../../../../../src/worker/engine/create/mounted-files.ts";
import type { MemoryFile } from "../../../../../src/worker/engine/memory-files.ts";
import { PathScene } from "./path-scene.ts";

const NO_REMAP = { rootUid: 0, rootGid: 0, hasSelinux: false };

/** Returns what a node writes for the service `web`, which must have only configs. */
async function filesOnNode(scene: PathScene): Promise<readonly MemoryFile[]> {
  const spec = serviceSpec.read({ TaskTemplate: await scene.task("web") }, "").task.container!;
  const files = fileMounts(spec).map(async (mount) => {
    const { Spec } = (await scene.api.get(`/configs/${mount.objectId}`)).json() as {
      Spec: { Data: string };
    };
    return { ...mount, data: Buffer.from(Spec.Data, "base64") };
  });
  return memoryFilesOf(spec, await Promise.all(files), NO_REMAP);
}

test("paths: a file becomes a config with its mode, and only a change updates the service", async (t) => {
  await using scene = await PathScene.open({ "run.sh": "one" });
  chmodSync(scene.path("run.sh"), 0o755);
  const services = { web: ["./run.sh:/run.sh"] };

  await scene.up(services);
  t.regex(scene.output, /^web: .\/run.sh travels with the deployment, as a config; .*writes fail/);
  t.is(await scene.storage("web"), "nothing on any");
  t.like((await scene.task("web")).ContainerSpec?.Configs, [
    { File: { Name: "/run.sh", Mode: 0o755 } },
  ]);
  await scene.up(services, { isElsewhere: true });
  t.regex(scene.output, /shop_web is up to date/);
  scene.write("run.sh", "two");
  await scene.up(services);
  t.regex(scene.output, /Updating service shop_web/);
  t.is(String((await filesOnNode(scene))[0]?.data), "two");
});

test("paths: a read-only directory arrives with its modes, links and empty entries", async (t) => {
  await using scene = await PathScene.open({ "site/é b/page": "text", "site/.empty": "" });
  mkdirSync(scene.path("site/none"));
  for (const path of ["site", "site/none", "site/é b"]) chmodSync(scene.path(path), 0o755);
  symlinkSync("../outside", scene.path("site/link"));
  const services = { web: ["./site/:/site/:ro"] };

  await scene.up(services);

  t.deepEqual(
    (await filesOnNode(scene)).map(
      (each) => `${each.path} ${each.type} ${each.mode.toString(8)} ${String(each.data)}`,
    ),
    [
      "0 directory 755 ",
      "0/.empty file 644 ",
      "0/link link 777 ../outside",
      "0/none directory 755 ",
      "0/é b directory 755 ",
      "0/é b/page file 644 text",
    ],
  );
  utimesSync(scene.path("site/.empty"), 1, 1);
  await scene.up(services);
  t.regex(scene.output, /shop_web is up to date/);
  rmSync(scene.path("site/.empty"));
  await scene.up(services);
  t.regex(scene.output, /Updating service shop_web/);
});

test("paths: a file above the size of a config travels in chunks", async (t) => {
  const data = randomBytes(1_200_000);
  await using scene = await PathScene.open({ dump: data });

  await scene.up({ web: ["./dump:/dump"] });

  t.is((await scene.task("web")).ContainerSpec?.Configs?.length, 3);
  t.true(data.equals((await filesOnNode(scene))[0]!.data));
});

test("paths: a private mode, name or content makes a path travel as a secret", async (t) => {
  await using scene = await PathScene.open({
    "certs/key": "private",
    ".env": "A=b",
    tls: "BEGIN PRIVATE KEY",
  });
  chmodSync(scene.path("certs/key"), 0o600);

  await scene.up({ web: ["./certs:/certs:ro", "./.env:/.env:ro", "./tls:/tls:ro"] });

  t.regex(scene.output, /travels with the deployment, as a secret\n/);
  t.deepEqual((await scene.api.get("/configs")).json(), []);
});

test("paths: a directory above the limit stays on a node, and is refused from elsewhere", async (t) => {
  await using scene = await PathScene.open({ "models/big": "" });
  truncateSync(scene.path("models/big"), 17 << 20);
  const services = { web: ["./models:/models:ro"] };

  await t.throwsAsync(scene.up(services, { isElsewhere: true }), {
    message:
      /^compose.yaml:1:\d+: services.web.volumes: .\/models has more than 16MiB: copy it into the image/,
  });
  await scene.up(services);
  t.is(await scene.storage("web"), "bind /shop/models on m1");
  t.regex(scene.output, /has more than 16MiB, so it stays a bind mount on m1/);
});

test("paths: from elsewhere, a missing read-only path is empty, unless the service has a copy", async (t) => {
  await using scene = await PathScene.open({ "certs/a": "a" });
  const services = { web: ["./plugins:/plugins:ro", "./certs:/certs:ro"] };

  await scene.up(services, { isElsewhere: true });
  t.regex(scene.output, /plugins does not exist, so it is an empty directory/);
  await scene.up(services);
  rmSync(scene.path("certs"), { recursive: true });
  await t.throwsAsync(scene.up(services), {
    message: /^\S+ \S+ .\/certs does not exist, but the service has a copy[^\n]*$/,
  });
});

const entry = (path: string, type: string, more = {}): object => ({
  path,
  type,
  mode: 0o755,
  uid: 0,
  gid: 0,
  content: "",
  ...more,
});
const ROOT = entry("", "directory");

for (const [title, entries] of [
  ["no entries", []],
  ["a parent directory", [ROOT, entry("..", "directory")]],
  ["an absolute path", [ROOT, entry("/etc", "file")]],
  ["a path through a link", [ROOT, entry("a", "link", { content: "/tmp" }), entry("a/b", "file")]],
  ["a repeated path", [ROOT, entry("a", "link", { content: "/tmp/a" }), entry("a", "file")]],
  ["a link as its root", [entry("", "link", { content: "/" })]],
  ["the setuid bit", [entry("", "file", { mode: 0o4755 })]],
  ["an entry that is null", [ROOT, null]],
] as const) {
  test(`archives: one with ${title} is rejected`, async (t) => {
    const spec = makeContainerSpec({
      labels: { "skein.archives": "true" },
      configs: [makeConfigReference({ file: makeFileTarget({ name: "/site#1" }) })],
    });
    const files = fileMounts(spec).map((mount) => ({
      ...mount,
      data: gzipSync(JSON.stringify(entries)),
    }));

    await t.throwsAsync(memoryFilesOf(spec, files, NO_REMAP), { message: /Cannot mount "\/site"/ });
  });
}
