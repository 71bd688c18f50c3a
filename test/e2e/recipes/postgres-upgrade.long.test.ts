// Load: busy
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { testNeeding } from "../../support/requirements.ts";
import { importImages, tagOf } from "../projects/debian-images.ts";
import { ShellSession } from "../projects/shell-session.ts";
import { rigTests } from "../rig/guard.ts";
import { onPath } from "../rig/prerequisites.ts";
import { Cluster } from "../skein/cluster.ts";
import { StandbyScene } from "../standby/scene.ts";
import { RecipePage } from "./page.ts";

const rigTest = (await onPath("micromamba")) ? await rigTests() : testNeeding("micromamba");

const PAGE = new RecipePage("postgres-upgrade", (text) =>
  text.replace(
    /postgres:(17|18)/,
    (_, major: "17" | "18") => `${tagOf(`postgres${major}`)}\n    pull_policy: never`,
  ),
);
const OLD = PAGE.files["compose.yaml"]!;
const NEW = PAGE.patched(OLD, "1. Prepare");
/** Logs in with a role of its own, and has a port that the copy must not take. */
const WEB = `services:
  web:
    image: ${tagOf("postgres17")}
    pull_policy: never
    command: sleep 9999
    init: true
    tmpfs: [/var/lib/postgresql/data]
    ports: ["8080:80"]
    environment: { PGHOST: db, PGDATABASE: shop, PGUSER: app, PGPASSWORD: own }
    depends_on: { db: { condition: service_healthy } }
    deploy: { update_config: { monitor: 100ms } }`;
const SCHEMA = `create role app login password 'own'; create table orders (id serial primary key, note text);
  alter table orders owner to app; insert into orders (note) select md5(n::text) from generate_series(1, 50000) n`;
const ORDER = `insert into orders (note) values ('new');
  select left(current_setting('server_version'), 2), count(*) from orders`;

rigTest("recipes: Postgres goes from 17 to 18 after a rehearsal, and back", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const scene = new StandbyScene(cluster, 1);
  await importImages(cluster.rig.hosts, ["postgres17", "postgres18"]);
  const files = { ...PAGE.files, "compose.override.yaml": WEB };
  const shell = await ShellSession.create(scene.manager, "shop", files);
  const save = (text: string) => writeFile(join(shell.folder, "compose.yaml"), text);
  const run = async (script: string) =>
    t.log(await shell.run(`exec 2>&1\n${script.replace("volume rm", "$& --yes")}`));
  /** Returns the major version and the number of orders. */
  const order = (project = "shop") =>
    shell.run(`skein compose exec -p ${project} -T web psql -qAtc "${ORDER}"`);

  await scene.explain(t, async () => {
    await run(`skein up; skein exec db psql shop -c "${SCHEMA}"`);
    await save(OLD.replace(tagOf("postgres17"), tagOf("postgres18")));
    const onlyTag = await shell.attempt("skein up");
    t.log(onlyTag.stdout, onlyTag.stderr);
    t.is(onlyTag.code, 1);
    t.regex(onlyTag.stderr, /has older data/);
    await run("skein rollback");
    t.is(await order(), "17|50001");

    await save(OLD);
    await run(PAGE.block("1. Prepare"));
    const copied = Number((await order("trial")).replace("17|", ""));
    t.true(copied > 50_000);
    await save(NEW);
    await run(PAGE.block("2. Rehearse"));
    t.deepEqual([await order("trial"), await order()], [`18|${copied + 1}`, "17|50002"]);
    await run(PAGE.block("2. Rehearse", 1));
    await run(PAGE.block("3. Upgrade"));
    t.is(await order(), "18|50003");
    t.not((await shell.attempt(PAGE.block("3. Upgrade"))).code, 0);
    t.is(await order(), "18|50004", "a second run has loaded no dump");

    await save(OLD);
    await run(PAGE.block("The way back"));
    t.is(await order(), "17|50003");

    await save(NEW);
    const refused = await shell.attempt(PAGE.block("3. Upgrade"));
    t.is(refused.code, 1);
    t.is(await order(), "17|50004", "a refusal stops nothing");
    await run(/skein volume rm shop_db18/.exec(refused.stderr)![0]);
    await run(PAGE.block("3. Upgrade"));
    await run(PAGE.block("Clean up"));
    t.is(await order(), "18|50005");
    await scene.untilCopied("shop_db18");
    t.notRegex(await scene.skein("volume ls -q"), /trial|^shop_db$/m);
  });
});
