import { existsSync, renameSync } from "node:fs";
import test from "ava";
import { constraintsOf } from "../../../../../src/features/compose/core/up/volume-groups.ts";
import type { Swarm } from "../../../../../src/cli/engine-api/swarm.ts";
import { NodeSpec_Availability, TaskState } from "../../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../../src/model/labels/table.ts";
import { node, task } from "../../../../support/build.ts";
import { PathScene } from "./path-scene.ts";
import { withSharing } from "../../../../../src/features/compose/cli/data/plan-paths.ts";

const DB = { db: ["./data:/data"] };
const ELSEWHERE = { isElsewhere: true, checkout: "laptop" };
const on = (host: string, volumes: readonly string[]): object => ({
  volumes,
  deploy: { placement: { constraints: [`node.hostname==${host}`] } },
});

test("paths: a writable directory is created, stays a bind mount and ties its service", async (t) => {
  await using scene = await PathScene.open();

  await scene.plan(DB);
  t.false(existsSync(scene.path("data")));
  await scene.up(DB);

  t.true(existsSync(scene.path("data")));
  t.is(await scene.storage("db"), "bind /shop/data on m1");
  t.regex(
    scene.output,
    /^db: .\/data stays a bind mount on m1, which ties the service to that node\n/,
  );
});

test("paths: if the host is drained, a new directory avoids a paused node", async (t) => {
  await using scene = await PathScene.open();
  const { DRAIN, PAUSE } = NodeSpec_Availability;
  await scene.api.node.write((tx) => {
    for (const each of tx.nodes.all()) {
      const availability = each.id === scene.managerId ? DRAIN : PAUSE;
      tx.update("node", { ...each, spec: { ...each.spec, availability } });
    }
    const description = { ...tx.nodes.get("worker1")!.description!, hostname: "w2" };
    tx.create("node", { ...node("worker2"), description });
  });

  await scene.up({ db: ["/srv/skein-test-db:/data"] });

  t.regex(scene.output, /stays a bind mount on w2/);
});

test("paths: a bind mount outlasts down, other checkouts, and a change to read-only", async (t) => {
  await using scene = await PathScene.open({ "data/rows": "1" });
  await scene.up(DB);

  for (const [services, options] of [
    [DB, ELSEWHERE],
    [DB, { checkout: "other" }],
    [{ db: ["./data:/data:ro"] }, ELSEWHERE],
  ] as const) {
    await scene.down();
    scene.write(
      "isElsewhere" in options ? "data/rows" : "data/.gitkeep",
      "stale",
      options.checkout,
    );
    await scene.up(services, options);
    t.is(await scene.storage("db"), "bind /shop/data on m1");
  }
  await scene.up({ db: ["./data/new:/data"] }, ELSEWHERE);
  t.is(await scene.storage("db"), "bind /shop/data/new on m1");
});

test("paths: a bind mount follows the project's folder on its node, and a label to another node", async (t) => {
  await using scene = await PathScene.open({ "data/rows": "1" });
  await scene.up(DB);

  renameSync(scene.path(""), scene.path("", "moved"));
  await scene.up(DB, { checkout: "moved" });
  t.is(await scene.storage("db"), "bind /moved/data on m1");

  const [key = ""] = Object.keys((await scene.node(scene.managerId)).Spec.Labels ?? {});
  await scene.setLabels("worker1", { [key]: "/srv/data" });
  await t.throwsAsync(scene.up(DB), { message: /keep it only on the node with the current data/ });
  await scene.setLabels(scene.managerId, {});
  await scene.up(DB);
  t.is(await scene.storage("db"), "bind /srv/data on w1");
});

test("paths: refuses if the node with the data is excluded or was removed", async (t) => {
  await using scene = await PathScene.open();
  await scene.up({ db: on("w1", ["/srv/db:/data"]) });

  await t.throwsAsync(scene.up({ db: on("m1", ["/srv/db:/data"]) }), {
    message: /has its data on w1, which the constraints of db exclude/,
  });
  const [directory] = LABELS.directories.read((await scene.task("db")).ContainerSpec?.Labels)!;
  await scene.setHome(directory!.name, "worker1", "/srv/db");
  await scene.api.node.write((tx) => tx.remove("node", "worker1"));
  await t.throwsAsync(scene.up({ db: ["/srv/db:/data"] }, ELSEWHERE), {
    message: /has left the swarm/,
  });
});

test("paths: a service from stack deploy is tied to the node of its task", async (t) => {
  await using scene = await PathScene.open();
  const Mounts = [{ Type: "bind", Source: "/srv/shop/data", Target: "/data" }];
  await scene.api.post("/services/create", {
    Name: "shop_db",
    Labels: { "com.docker.stack.namespace": "shop" },
    TaskTemplate: { ContainerSpec: { Image: "app", Mounts } },
  });
  await scene.api.node.write((tx) => {
    const { id: serviceId, spec } = tx.services.all()[0]!;
    const running = task("t1", { serviceId, nodeId: "worker1", state: TaskState.RUNNING });
    tx.create("task", { ...running, spec: spec.task, serviceAnnotations: spec.annotations });
  });

  await scene.up(DB);

  t.is(await scene.storage("db"), "bind /srv/shop/data on w1");
});

test("paths: readers of a written directory share it, but not the files of a written project", async (t) => {
  await using scene = await PathScene.open({
    "www/static/a": "a",
    "nginx.conf": "a",
    "logs/log": "a",
  });

  await scene.up({
    php: ["./www:/www", "./logs:/logs"],
    web: ["./www/static:/s:ro"],
    ban: ["./logs/log:/log:ro"],
  });
  t.is(await scene.storage("web"), "bind /shop/www/static on m1");
  t.is(await scene.storage("ban"), "bind /shop/logs/log on m1");

  await scene.up({ app: [".:/app"], proxy: ["./nginx.conf:/nginx.conf"] });
  t.is(await scene.storage("proxy"), "nothing on any");
});

for (const [title, data, mount] of [
  [
    "with read_only: false",
    "{}",
    { type: "bind", source: "./state", target: "/state", read_only: false },
  ],
  ["with :rw", "{}", "./state:/state:rw"],
  ["that is empty", "", "./state:/state"],
  ["that is an SQLite database", "SQLite format 3\0…", "./state:/state"],
] as const) {
  test(`paths: a file ${title} stays a bind mount, and is refused from elsewhere`, async (t) => {
    await using scene = await PathScene.open({ state: data });

    await t.throwsAsync(scene.up({ web: [mount] }, { isElsewhere: true }), {
      message:
        /state is a writable file: add :ro, mount its directory instead, or run the command on m1/,
    });
    await scene.up({ web: [mount] });
    t.is(await scene.storage("web"), "bind /shop/state on m1");
  });
}

test("paths: an absolute path is the host's, unless it is the system's or the files spread its service", async (t) => {
  await using scene = await PathScene.open();
  const volumes = ["/srv/a:/a"];

  await scene.up(
    {
      one: ["/srv/one:/one"],
      many: { volumes, deploy: { replicas: 2 } },
      films: ["/mnt/media:/media:ro"],
      away: on("w1", ["/mnt/media:/media:ro"]),
      spread: {
        volumes: ["/srv/b:/b"],
        deploy: { replicas: 2, placement: { max_replicas_per_node: 1 } },
      },
      nfs: { volumes, "x-skein": { volumes: "any" } },
      agent: { volumes: ["/:/host:ro", "/srv/one:/one"], deploy: { mode: "global" } },
      proxy: [
        "/var/run/docker.sock:/var/run/docker.sock",
        "/etc/localtime:/etc/localtime",
        "/etc/ssl/certs:/certs:ro",
      ],
    },
    ELSEWHERE,
  );

  t.is(await scene.storage("one"), "bind /srv/one on m1");
  t.is(await scene.storage("many"), "bind /srv/a on m1");
  t.is(await scene.storage("films"), "bind /mnt/media on m1");
  for (const name of ["away", "spread", "nfs", "agent", "proxy"])
    t.regex(await scene.storage(name), /on any$/);
  await scene.up({ one: { volumes: ["/srv/one:/one"], deploy: { replicas: 2 } } }, ELSEWHERE);
  t.is(await scene.storage("one"), "bind /srv/one on m1");
});

test("paths: from elsewhere, directories inside one another become one volume", async (t) => {
  await using scene = await PathScene.open({ "www/static/a": "a" });
  const web = ["./www/static:/static:ro"];

  const { project } = await scene.plan({ web, php: ["./www:/www"] }, { isElsewhere: true });

  const volume = { type: "volume", source: "shop_www-656821b1", nocopy: true };
  t.like(project.model.services.get("php")?.volumes, [volume]);
  t.like(project.model.services.get("web")?.volumes, [
    { ...volume, subpath: "static", read_only: true },
  ]);
  await t.throwsAsync(scene.plan({ web, php: on("w1", ["./www:/www"]) }), {
    message: /needs Docker Engine 26 or newer on w1/,
  });
});

test("paths: refuses a new directory around one whose data is elsewhere", async (t) => {
  await using scene = await PathScene.open();
  await scene.up({ db: ["./data/db:/db"] });
  scene.write("data/seed", "1", "laptop");

  await t.throwsAsync(scene.up({ db: ["./data/db:/db"], backup: ["./data:/all"] }, ELSEWHERE), {
    message: /has its data in .*\/shop\/data\/db, outside the storage of .\/data/,
  });
});

test("paths: a node creates only a missing absolute path that holds local data", async (t) => {
  await using scene = await PathScene.open();
  const kept = {
    type: "bind",
    source: "/srv/kept",
    target: "/kept",
    bind: { create_host_path: false },
  };

  await scene.up({
    web: ["/srv/new:/new", "/srv/media:/media:ro", "/run/app.sock:/sock", kept],
    nfs: { volumes: ["/mnt/nfs:/nfs"], "x-skein": { volumes: "any" } },
  });

  const specs = [await scene.task("web"), await scene.task("nfs")];
  const mounts = specs.flatMap(({ ContainerSpec: container }) => container?.Mounts ?? []);
  t.deepEqual(
    mounts.filter((each) => each.BindOptions?.CreateMountpoint).map((each) => each.Target),
    ["/new"],
  );
  await t.throwsAsync(scene.up({ web: [{ ...kept, source: "./absent" }] }), {
    message: /absent does not exist: create it/,
  });
});

test("paths: a named volume that binds a directory gets its absolute path, and ties its service", async (t) => {
  await using scene = await PathScene.open();
  scene.volumes = { rows: { driver_opts: { type: "none", o: "bind", device: "./data" } } };

  for (const options of [{}, ELSEWHERE]) {
    await scene.up({ db: ["rows:/data"] }, options);
    t.is(await scene.storage("db"), "volume shop_rows on m1");
    t.like((await scene.task("db")).ContainerSpec?.Mounts, [
      { VolumeOptions: { DriverConfig: { Options: { device: scene.path("data") } } } },
    ]);
  }
});

test("paths: services that will share a volume form a group, and get no constraint", async (t) => {
  await using scene = await PathScene.open();
  const swarm = (await scene.api.get("/swarm")).json() as Swarm;
  const spec = { ...swarm.Spec, Labels: { "skein.volumes": "home" } };
  await scene.api.post(`/swarm/update?version=${swarm.Version.Index}`, spec);
  const services = { php: ["./www:/www"], web: ["./www:/www:ro"], db: ["./data:/data"] };

  const plan = await scene.plan(services, ELSEWHERE);
  const { model } = withSharing(plan.project, plan);

  t.deepEqual(
    [...model.services.values()].map((each) => constraintsOf(each).length),
    [0, 0, 0],
  );
  t.deepEqual(
    [...model.services.values()].map((each) => LABELS.volumeGroup.read(each["x-skein"])?.names),
    [["shop_www-656821b1"], ["shop_www-656821b1"], undefined],
  );
});

test("paths: a missing path below a written one is left for its writer, or the engine, to create", async (t) => {
  await using scene = await PathScene.open();

  await scene.up({ gen: ["./certs:/certs"], web: ["./certs/key:/key:ro"] });

  t.deepEqual(
    [existsSync(scene.path("certs")), existsSync(scene.path("certs/key"))],
    [true, false],
  );
  t.like((await scene.task("web")).ContainerSpec?.Mounts, [
    { BindOptions: { CreateMountpoint: true } },
  ]);
});
