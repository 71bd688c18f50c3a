import test from "ava";
import type { Service } from "../../../../src/cli/engine-api/service.ts";
import { SwarmFixture } from "./swarm-fixture.ts";

const VOLUMES = `volumes:
  pg:
  pg2:
  alias: {name: zz_pg}
  nfs: &nfs {driver_opts: {type: nfs, o: addr=nas, device: ":/pg"}}
  nfs2: *nfs`;
/** The fixture runs no tasks, so an accepted deployment with replicas times out. */
const ACCEPTED = /has not converged/;

/** Returns stderr. */
async function up(swarm: SwarmFixture, services: string, ...flags: string[]): Promise<string> {
  const files = { "/zz/compose.yaml": `services: {${services}}\n${VOLUMES}` };
  const args = ["up", "--wait-timeout", services.includes(IDLE) ? "600" : "1", ...flags];
  return (await swarm.run(args, { files, folder: "/zz" })).stderr;
}

async function service(swarm: SwarmFixture, key: string): Promise<Service> {
  return (await swarm.scene.get(`/services/zz_${key}`)).json() as Service;
}

const IDLE = "image: a, scale: 0, volumes: [/data], deploy: {update_config: {monitor: 1ms}}";

for (const flag of ["-V", "--force-recreate"]) {
  test(`compose up: ${flag} SERVICE leaves its dependencies alone`, async (t) => {
    await using swarm = await SwarmFixture.open();
    const services = `db: {${IDLE}}, web: {${IDLE}, depends_on: [db]}`;
    const identity = async (key: string): Promise<unknown> => {
      const { ID, Spec } = await service(swarm, key);
      return [ID, Spec.TaskTemplate.ForceUpdate];
    };
    await up(swarm, services);
    const db = await identity("db");
    const web = await identity("web");

    await up(swarm, services, flag, "web");
    t.deepEqual(await identity("db"), db);
    t.notDeepEqual(await identity("web"), web);

    await up(swarm, services, flag);
    t.notDeepEqual(await identity("db"), db);
  });
}

test("compose up: -V with a new image that cannot be pulled removes nothing", async (t) => {
  await using swarm = await SwarmFixture.open();
  await up(swarm, `db: {${IDLE}}`);
  const { ID: id } = await service(swarm, "db");

  t.regex(await up(swarm, "db: {image: typo, volumes: [/data]}", "-V"), /db.image: .*without -V/);
  t.is((await service(swarm, "db")).ID, id);
});

test("compose up: --remove-orphans keeps the old service if the new one has no image", async (t) => {
  await using swarm = await SwarmFixture.open();
  const renamed = "postgres: {image: typo}";
  await up(swarm, `db: {${IDLE}}`);
  const objects = await swarm.objects();

  t.regex(await up(swarm, renamed, "--remove-orphans"), /postgres.image: .*service rm zz_db/);
  t.deepEqual(await swarm.objects(), objects);

  await swarm.run(["service", "rm", "zz_db"]);
  t.regex(await up(swarm, renamed, "--remove-orphans"), ACCEPTED);
});

for (const [flag, key] of [
  ["-V", "web"],
  ["--remove-orphans", "app"],
] as const) {
  test(`compose up: ${flag} removes nothing if a dependency's image is mistyped`, async (t) => {
    await using swarm = await SwarmFixture.open();
    await up(swarm, `db: {${IDLE}}, web: {${IDLE}}`);
    const { ID: id } = await service(swarm, "web");
    const changed = `db: {image: typo}, ${key}: {image: a, volumes: [/data], depends_on: [db]}`;

    t.regex(await up(swarm, changed, flag, key), /db.image: cannot pull typo/);
    t.is((await service(swarm, "web")).ID, id);
  });
}

test("compose up: -V also restarts a service without anonymous volumes", async (t) => {
  await using swarm = await SwarmFixture.open();
  await up(swarm, "db: {image: a, scale: 0}");

  await up(swarm, "db: {image: a, scale: 0}", "-V");

  t.is((await service(swarm, "db")).Spec.TaskTemplate.ForceUpdate, 1);
});

test("compose up: -V keeps the digest that a tag was resolved to", async (t) => {
  await using swarm = await SwarmFixture.open();
  const image = `a:latest@sha256:${"1".repeat(64)}`;
  await up(swarm, `db: {${IDLE}}`);
  await swarm.run(["service", "update", "-d", "--no-resolve-image", "--image", image, "zz_db"]);
  const { ID: id } = await service(swarm, "db");

  await up(swarm, `db: {${IDLE}}`, "-V");

  t.not((await service(swarm, "db")).ID, id);
  t.is((await swarm.spec("db")).TaskTemplate.ContainerSpec?.Image, image);
});

const mounts = (source: string, mode = "rw"): string =>
  `volumes: ["${source}:/data:${mode}"], x-skein: {volumes: any}`;

const CONFLICTS = {
  volume: [mounts("pg"), mounts("pg")],
  "volume under another key": [mounts("pg"), mounts("alias")],
  "NFS export": [mounts("nfs"), mounts("nfs2")],
  directory: [mounts("/srv/pg"), mounts("/srv/pg/")],
  "parent directory": [mounts("/srv/pg/16"), mounts("/srv/pg")],
  container_name: ["container_name: database", "container_name: database"],
} as const;

for (const [what, [before, after]] of Object.entries(CONFLICTS)) {
  test(`compose up: an orphan's ${what} is refused without --remove-orphans`, async (t) => {
    await using swarm = await SwarmFixture.open();
    const renamed = `postgres: {image: a, ${after}}`;
    await up(swarm, `db: {image: a, ${before}}`);
    const objects = await swarm.objects();

    t.regex(await up(swarm, renamed), /services\.postgres\..* service db, .*--remove-orphans/);
    t.deepEqual(await swarm.objects(), objects);
    t.regex(await up(swarm, renamed, "--remove-orphans"), ACCEPTED);
    t.is((await swarm.scene.get("/services/zz_db")).status, 404);
  });
}

const HARMLESS = {
  "writes a volume with a similar name": [mounts("pg"), mounts("pg2")],
  "only reads the volume": [mounts("pg", "ro"), mounts("pg")],
  "has no replicas": [`scale: 0, ${mounts("pg")}`, mounts("pg")],
  "mounts the same path of the system": [mounts("/etc/localtime"), mounts("/etc/localtime")],
} as const;

for (const [what, [before, after]] of Object.entries(HARMLESS)) {
  test(`compose up: an orphan that ${what} blocks nothing`, async (t) => {
    await using swarm = await SwarmFixture.open();
    await up(swarm, `db: {image: a, ${before}}`);

    t.regex(await up(swarm, `postgres: {image: a, ${after}}`), ACCEPTED);
  });
}

test("compose up: a service may keep an orphan's volume, but not gain it", async (t) => {
  await using swarm = await SwarmFixture.open();
  const writer = `{image: a, ${mounts("pg")}}`;
  await swarm.deploy(`services: {old: ${writer}, a: ${writer}, b: {image: a}}\nvolumes: {pg: }`);

  t.regex(await up(swarm, `a: ${writer}, b: {image: a}`), ACCEPTED);
  t.regex(await up(swarm, `a: ${writer}, b: ${writer}`), /^services\.b\.volumes: zz_pg/);
});

test("compose up: the container_name of another profile's service is refused", async (t) => {
  await using swarm = await SwarmFixture.open();
  const services = ["a", "b"]
    .map((key) => `${key}: {image: a, container_name: db, profiles: [${key}]}`)
    .join();
  await up(swarm, services, "a");

  t.regex(await up(swarm, services, "b"), /db is taken .*skein service rm zz_a/);
});

test("compose up: a renamed project cannot take both a container_name and its data", async (t) => {
  await using swarm = await SwarmFixture.open();
  const db = (path: string): string => `db: {image: a, container_name: pg, ${mounts(path)}}`;
  await up(swarm, db("/srv/pg"));

  t.regex(await up(swarm, db("/srv/pg"), "-p", "yy"), /pg is taken .*skein service rm zz_db/);
  t.regex(await up(swarm, db("/srv/other"), "-p", "yy"), ACCEPTED);
});

const REFUSED = /volumes: \S+ has the data of service zz_db/;
const DB = `db: {image: "a:1", ${mounts("alias")}}`;
const POSTGRES = DB.replace("a:1", "postgres:18");

for (const [title, first, second, result] of [
  ["cannot write a named volume", DB, DB.replace("a:1", "a:2"), REFUSED],
  ["cannot write a path", DB.replace("alias", "/srv/pg"), DB.replace("alias", "/srv/pg"), REFUSED],
  ["cannot write a stopped service's data", DB.replace("{", "{scale: 0, "), DB, REFUSED],
  ["cannot rename the database", POSTGRES, POSTGRES.replace("db:", "pg:"), REFUSED],
  ["can have its own volume", DB, DB.replace("alias", "pg"), ACCEPTED],
  ["can read the data", DB, DB.replace(":rw", ":ro"), ACCEPTED],
  ["can run another program on the data", DB, DB.replace("a:1", "b:1"), ACCEPTED],
] as const) {
  test(`compose up: a second project ${title}`, async (t) => {
    await using swarm = await SwarmFixture.open();
    await up(swarm, first);

    t.regex(await up(swarm, second, "-p", "yy"), result);
    t.is((await swarm.scene.get("/networks/yy_default")).status === 200, result === ACCEPTED);
  });
}
