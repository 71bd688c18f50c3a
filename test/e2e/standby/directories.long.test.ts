import { lstat, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { ProjectFolder } from "../projects/project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";

const rigTest = await rigTests();

const WITH_VOLUME = "rig.invalid/with-volume:1";
const LINE = { "x-skein": { standby: "auto" } };
const FILES = ["/data/rows", "/part/rows", "/state.db", "/media/rows"];

const service = (volumes: readonly string[], image = IMAGE) => ({
  image,
  volumes,
  init: true,
  restart: "always",
  pull_policy: "never",
  deploy: { update_config: { monitor: "100ms" } },
});

/** A project with a directory, a part of it, a file, an absolute path and an empty directory. */
async function openShop(scene: StandbyScene, others = {}) {
  const folder = await ProjectFolder.create(scene.manager, "shop");
  const media = `${folder.path}-media`;
  const db = service([
    "./data:/data",
    "./data/part:/part",
    "./state.db:/state.db",
    `${media}:/media`,
    "./empty:/tmp",
  ]);
  await folder.write("state.db", "");
  await folder.runShell("install -d -m 700 -o 70 data empty; ln -s /media data/link");
  const sh = (script: string, name = "shop_db") =>
    scene.manager.must("exec", name, "sh", "-ec", script);
  const paths = [
    ...["data/rows", "data/part/rows", "state.db"].map((each) => join(folder.path, each)),
    `${media}/rows`,
  ];
  return {
    folder,
    sh,
    write: (top = {}) =>
      folder.write("compose.yaml", JSON.stringify({ ...top, services: { db, ...others } })),
    append: (text: string) => sh(`for f in ${FILES.join(" ")}; do printf ${text} >>$f; done`),
    inside: () => sh(`cat ${FILES.join(" ")}`),
    atPaths: async () => (await Promise.all(paths.map((each) => readFile(each, "utf8")))).join(""),
  };
}

type Shop = Awaited<ReturnType<typeof openShop>>;

async function addLine(t: ExecutionContext, shop: Shop): Promise<void> {
  const { folder } = shop;
  await shop.write(LINE);
  t.regex(
    (await folder.attempt("skein up --plan")).stderr,
    /data on h1 \(\d.*iB\) moves into volume/,
  );
  t.regex((await folder.attempt("skein up")).stderr, /Nothing was changed.*--yes/);
  t.is(await shop.atPaths(), "aaaa");
  const printed = await folder.run("skein up --yes");
  t.regex(await folder.run("docker volume ls --filter label=io.skein.pool"), /\.file/);
  await shop.append("b");
  const original = /The original is now (\S+\/data)\. /.exec(printed)![1]!;
  t.is(await folder.run(`cat ${original}/rows`), "a");
  t.notRegex((await readdir(folder.path)).join(), /original/);
  t.is(await shop.sh("stat -c '%a %u' /data /tmp; cat /data/link/rows"), "700 70\n700 70\nab");
  t.not(
    (await folder.attempt(`docker run --rm -v ${folder.path}/data:/data ${IMAGE} true`)).code,
    0,
  );
}

rigTest("standby: a rollback and leave put the current data at its paths", async (t) => {
  await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
  const scene = new StandbyScene(cluster);
  const shop = await openShop(scene);
  const { folder } = shop;
  await scene.explain(t, async () => {
    await shop.write();
    await folder.run("skein up");
    await shop.append("a");
    await addLine(t, shop);

    await folder.run("skein rollback");
    await shop.append("c");
    t.is(await shop.atPaths(), "abc".repeat(4));
    t.notRegex(await scene.skein("volume ls"), /\.dir|\.file/);

    await folder.run("skein up --yes");
    await shop.append("d");
    t.regex(
      (await folder.attempt("skein leave --force")).stderr,
      /data has its current data again/,
    );
    t.is(await shop.atPaths(), "abcd".repeat(4));
    t.like(await lstat(join(folder.path, "data")), { uid: 70, mode: 0o40700 });

    await folder.runShell("mv data aside; cp -a aside data; printf newer >data/rows");
    await scene.skein(`init --advertise-addr ${scene.manager.host.address}`);
    await folder.run("skein up --yes");
    t.is(await shop.inside(), `newer${"abcd".repeat(3)}`);
  });
});

rigTest("standby: one line takes every kind of mount through a power cut, and back", async (t) => {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3 });
  const scene = new StandbyScene(cluster);
  const home = cluster.daemon(1);
  const id = await home.host.docker("create", IMAGE);
  const archive = join(home.host.directory, "image.tar");
  await home.host.docker("commit", "-c", "VOLUME /cache", id, WITH_VOLUME);
  await home.host.docker("save", "-o", archive, WITH_VOLUME);
  for (const { host } of cluster.daemons.slice(1)) await host.docker("load", "-i", archive);
  const shop = await openShop(scene, { worker: service(["./data:/data"], WITH_VOLUME) });
  await scene.explain(t, async () => {
    await shop.write(LINE);
    await shop.folder.run("skein up --yes");
    await shop.append("a");
    await shop.sh("echo kept >/cache/row", "shop_worker");
    await scene.untilCopied("shop_worker.cache.1");
    t.notRegex((await home.skein("risks")).stdout, /stays away/);

    await scene.switchOff(home);
    const isBack = async () =>
      (await shop.inside()) === "aaaa" &&
      (await shop.sh("cat /cache/row", "shop_worker")) === "kept";
    await until("both services have their files", () => isBack().catch(() => false), PATIENCE);
    await shop.append("b");
    await scene.switchOn(home);
    t.notRegex(await shop.folder.run("skein up"), /Copying|Updating/);
    for (const name of (await scene.skein("volume ls -q")).split("\n"))
      await scene.skein(`volume rm --yes --superseded ${name}`);

    await shop.write();
    t.regex((await shop.folder.attempt("skein up")).stderr, /The data stays in volume/);
    t.is(await shop.inside(), "ab".repeat(4));

    await shop.write({ "x-skein": { history: "off" } });
    const { code, stdout, stderr } = await shop.folder.attempt("skein up");
    t.is(code, 0, stderr);
    t.regex(stdout, /Copying volume \S+ to \S+data on h1/, stderr);
    await shop.append("c");
    t.is(await shop.atPaths(), "abc".repeat(4));
  });
});
