import { chmodSync, cpSync, existsSync, mkdirSync, renameSync, statSync } from "node:fs";
import test from "ava";
import { GATES } from "../../../../../src/model/node/feature-gate.ts";
import { makeVolumeInventory } from "../../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../../src/model/labels/table.ts";
import { VOLUME_INVENTORIES } from "../../../../../src/manager/volumes/volume-records.ts";
import { PathScene } from "./path-scene.ts";
import { inspectData } from "../../../../../src/worker/engine/volumes/identity.ts";

const DB = { db: ["./data:/data"] };
const LAPTOP = { isElsewhere: true, checkout: "laptop" };

/** Writes as a container would. A file system's clock lags by up to a tick. */
function writeLater(scene: PathScene, path: string, text: string, checkout?: string): void {
  const now = Date.now();
  do scene.write(path, text, checkout);
  while (statSync(scene.path(path, checkout)).ctimeMs <= now + 1);
}

test("paths: a copied folder is followed, and a stale one is refused until the other is renamed", async (t) => {
  await using scene = await PathScene.open();
  await scene.up(DB);
  writeLater(scene, "data/rows", "jan");
  cpSync(scene.path(""), scene.path("", "new"), { recursive: true });

  await scene.up(DB, { checkout: "new" });
  t.is(await scene.storage("db"), "bind /new/data on m1");
  t.regex(scene.output, /is now .*new\/data on m1, and no longer .*shop\/data/);

  writeLater(scene, "data/rows", "feb", "new");
  await t.throwsAsync(scene.up(DB), { message: /new\/data, whose rows is missing, different/ });
  renameSync(scene.path("data", "new"), scene.path("aside", "new"));
  await scene.up(DB);
  t.is(await scene.storage("db"), "bind /shop/data on m1");
});

test("paths: with a folder for each release, pages follow and data stays", async (t) => {
  await using scene = await PathScene.open();

  for (const checkout of ["1", "2", "3"]) {
    scene.write("html/index", checkout, checkout);
    await scene.up({ ...DB, web: ["./html:/www"] }, { checkout });
    t.is(await scene.storage("web"), `bind /${checkout}/html on m1`);
    t.is(await scene.storage("db"), "bind /1/data on m1");
  }
});

test("paths: a directory added from elsewhere is in the project's folder on its host", async (t) => {
  await using scene = await PathScene.open();
  await scene.up(DB);

  await scene.up({ backup: ["./dumps:/dumps"] }, LAPTOP);

  t.is(await scene.storage("backup"), "bind /shop/dumps on m1");
});

for (const [title, name, mounts] of [
  ["a named volume", "shop_rows", ["rows:/data"]],
  ["the volume of its image", "shop_db.data.1", []],
] as const) {
  test(`paths: a new directory is refused while ${title} keeps its service on another node`, async (t) => {
    await using scene = await PathScene.open();
    scene.volumes = { rows: {} };
    await scene.setHome(name, "worker1");
    const volumes = [...mounts, "./dumps:/dumps"];

    await t.throwsAsync(scene.up({ db: volumes }), {
      message: new RegExp(
        `dumps is on m1, but .*"skein volume move ${name} m1".*node.hostname==w1`,
      ),
    });
    t.false(existsSync(scene.path("dumps")));

    await scene.plan({
      db: { volumes, deploy: { placement: { constraints: ["node.hostname==w1"] } } },
    });
    await scene.setHome(name, scene.managerId);
    await scene.up({ db: volumes });
    t.regex(await scene.storage("db"), /bind \/shop\/dumps on m1/);
  });
}

test("paths: what a program is likely to change stays on the host, and configuration travels", async (t) => {
  const names = ["acme.json", "state.json", "logs/a.log", "feed/a", "conf/a", "app.json"];
  await using scene = await PathScene.open(Object.fromEntries(names.map((name) => [name, "{}"])));
  chmodSync(scene.path("state.json"), 0o600);
  mkdirSync(scene.path("certs"));
  const staying = {
    acme: ["./acme.json:/a"],
    state: ["./state.json:/a"],
    logs: ["./logs:/a:ro"],
    certs: ["./certs:/a:ro"],
    feed: { volumes: ["./feed:/a:ro"], "x-skein": { volumes: "home" } },
  };

  await scene.up({ ...staying, web: ["./conf:/a:ro", "./app.json:/b"] });

  for (const name of Object.keys(staying))
    t.regex(await scene.storage(name), /^bind .* on m1$/, name);
  t.is(await scene.storage("web"), "nothing on any");
});

test("paths: a guess neither refuses a service that runs elsewhere nor pins a global one", async (t) => {
  await using scene = await PathScene.open({ "geo/cities.db": "a" });
  const volumes = ["./geo:/geo:ro"];

  await scene.up({
    away: { volumes, deploy: { placement: { constraints: ["node.hostname==w1"] } } },
    all: { volumes, deploy: { mode: "global" } },
  });

  t.regex(scene.output, /later changes arrive only with the next one/);
  for (const name of ["away", "all"]) t.is(await scene.storage(name), "nothing on any");
});

test("paths: deployed replicas keep each node's own absolute path", async (t) => {
  await using scene = await PathScene.open();
  const web = { volumes: ["/mnt/nfs:/a", "/mnt/media:/b:ro"], deploy: { replicas: 2 } };
  await scene.up({ web: { ...web, "x-skein": { volumes: "any" } } });

  await scene.up({ web });

  t.regex(await scene.storage("web"), /on any$/);
  t.regex(scene.output, /if only one node has its files, constrain the service/);
});

test("paths: with an older manager, constraints keep services with their data", async (t) => {
  await using scene = await PathScene.open();
  await scene.api.node.write((tx) => {
    const node = tx.nodes.get(scene.managerId)!;
    const engine = node.description!.engine!;
    const labels = { ...engine.labels, [GATES.dataGroups.feature.label]: "" };
    tx.update("node", {
      ...node,
      description: { ...node.description!, engine: { ...engine, labels } },
    });
  });
  scene.volumes = { rows: {} };
  await scene.setHome("shop_rows", "worker1");

  await scene.up({ ...DB, a: ["rows:/a"], b: ["rows:/b"] });

  t.is(await scene.storage("db"), "bind /shop/data on pinned m1");
  t.is(await scene.storage("b"), "volume shop_rows on pinned w1");
});

test("paths: a constraint on the role selects the node of a path", async (t) => {
  await using scene = await PathScene.open();
  const onRole = (role: string): object => ({
    volumes: [`/srv/${role}:/a`],
    deploy: { placement: { constraints: [`node.role==${role}`] } },
  });

  await scene.up({ a: onRole("manager"), b: onRole("worker") });

  t.is(await scene.storage("a"), "bind /srv/manager on m1");
  t.is(await scene.storage("b"), "bind /srv/worker on w1");
});

test("paths: an empty checkout replaces a missing directory only if that had no files", async (t) => {
  await using scene = await PathScene.open();
  await scene.up(DB);
  const { name, path } = LABELS.directories.read(
    (await scene.task("db")).ContainerSpec?.Labels,
  )![0]!;
  renameSync(path, scene.path("unmounted"));
  scene.write("data/.gitkeep", "", "new");

  for (const [identity, folder] of [
    ["disk/1/files", "shop"],
    ["disk/1", "new"],
  ] as const) {
    await scene.setHome(name, scene.managerId, path, {
      identities: { [scene.managerId]: identity },
    });
    await scene.up(DB, { checkout: "new" });
    t.is(await scene.storage("db"), `bind /${folder}/data on m1`);
  }
});

test("paths: a new mount follows another project's directory that was moved", async (t) => {
  await using scene = await PathScene.open();
  scene.write("data/rows", "outdated", "blog");
  const path = scene.path("data", "blog");
  await scene.setHome("blog_data", "worker1", path, { supersededNodeIds: [scene.managerId] });
  await scene.api.node.write((tx) =>
    VOLUME_INVENTORIES.put(tx, scene.managerId, makeVolumeInventory({ names: ["blog_data"] })),
  );

  await scene.up({ a: [`${path}:/a:ro`], b: ["../blog/data:/a:ro"] });

  for (const name of ["a", "b"]) t.is(await scene.storage(name), "bind /blog/data on w1");
});

test("paths: from elsewhere, a terminal is asked once before a path starts empty", async (t) => {
  await using scene = await PathScene.open();
  const web = { web: ["./certs:/certs:ro"] };

  for (const services of [DB, web]) {
    await t.throwsAsync(scene.up(services, { ...LAPTOP, answer: "" }), { message: /--yes/ });
    t.regex(scene.output, /^\S+ would start empty.* on m1, first run "docker compose create"/);
  }

  await scene.up(web, { ...LAPTOP, answer: "y" });
  await scene.down();
  await scene.up(web, { ...LAPTOP, answer: "" });
});

for (const checkout of ["renamed", "copied", "cloned"]) {
  test(`paths: if the data's folder is missing, only a checkout needs consent (${checkout})`, async (t) => {
    await using scene = await PathScene.open();
    await scene.up(DB);
    writeLater(scene, "data/rows", "jan");
    const { name, path } = LABELS.directories.read(
      (await scene.task("db")).ContainerSpec?.Labels,
    )![0]!;
    const { identity = "" } = await inspectData(path, "directory");
    await scene.setHome(name, scene.managerId, path, {
      identities: { [scene.managerId]: identity },
    });
    writeLater(scene, "data/rows", "seed", "cloned");
    cpSync(scene.path(""), scene.path("", "copied"), { recursive: true, preserveTimestamps: true });
    renameSync(scene.path(""), scene.path("", "renamed"));

    await t.throwsAsync(scene.up(DB, { checkout: "cloned" }), { message: /Nothing was changed/ });
    t.regex(scene.output, /had its data in .*shop\/data, which is missing/);

    await scene.up(DB, { checkout, answer: checkout === "cloned" ? "y" : "n" });
    t.is(await scene.storage("db"), `bind /${checkout}/data on m1`);
  });
}
