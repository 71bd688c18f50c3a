// Load: alone
import type { ExecutionContext } from "ava";
import { importImages, tagOf } from "../projects/debian-images.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";
import { StandbyScene } from "./scene.ts";
import { ENVIRONMENT, WRITERS } from "./writers.ts";

const rigTest = await rigTests();

/** The size of each database. A row has about 1 kB. */
const ROWS = Number(process.env["UNDO_MB"] ?? 2000) * 1000;
/** One command must end within the rig's time limit. */
const BATCH_ROWS = 100_000;
const sourcesOf = (first: number, last: number): Readonly<Record<string, string>> => ({
  postgres: `select n, n, repeat('x', 1000) from generate_series(${first}, ${last}) n`,
  mariadb: `select seq, seq, repeat('x', 1000) from seq_${first}_to_${last}`,
  sqlite: `with recursive s(n) as (select ${first} union all select n + 1 from s where n < ${last}) select n, n, hex(zeroblob(500)) from s`,
});
const CREATE = "create table ledger (id varchar(40) primary key, price bigint, note text)";

/** The site is healthy once it can read `column`. */
function projectOf(name: string, settings: object, migration: string, column: string): string {
  const { image, directory, server, client } = WRITERS[name]!;
  const sql = (text: string): readonly string[] => [
    "sh",
    "-c",
    client.replace("127.0.0.1", "db").replace("$1", () => "$$1"),
    "sh",
    text,
  ];
  const check = { interval: "1s", start_period: "10m" };
  const volumes = [`db:${directory}`];
  const common = {
    image: tagOf(image),
    pull_policy: "never",
    restart: "always",
    environment: ENVIRONMENT.map((key) => `${key}=shop`),
  };
  const user = { ...common, ...(name === "sqlite" ? { volumes } : { tmpfs: [directory] }) };
  const services = {
    db: {
      ...common,
      volumes,
      init: name === "sqlite",
      command: ["sh", "-c", server],
      healthcheck: { ...check, test: ["CMD", "sh", "-c", client.replace("$1", "select 1")] },
    },
    migrate: {
      ...user,
      restart: "no",
      command: sql(migration),
      depends_on: { db: { condition: "service_healthy" } },
    },
    site: {
      ...user,
      command: ["sleep", "86400"],
      stop_signal: "SIGKILL",
      healthcheck: { ...check, test: ["CMD", ...sql(`select ${column} from ledger limit 1`)] },
      depends_on: { migrate: { condition: "service_completed_successfully" } },
    },
  };
  return JSON.stringify({ "x-skein": settings, services, volumes: { db: {} } });
}

async function undoMigration(
  t: ExecutionContext,
  scene: StandbyScene,
  name: string,
): Promise<void> {
  const { client, check } = WRITERS[name]!;
  const [failsOver, volume] = [scene.living.length > 1, `${name}_db`];
  const settings = failsOver ? { standby: "auto" } : { history: "1d" };
  const sql = async (text: string): Promise<string> =>
    (await scene.manager.must("exec", volume, "sh", "-c", client, "sh", text)).trim();
  const folder = await ProjectFolder.create(scene.manager, name);
  await folder.write("compose.yaml", projectOf(name, settings, CREATE, "price"));
  await folder.run("skein up");
  for (let done = 0; done < ROWS; done += BATCH_ROWS)
    await sql(`insert into ledger ${sourcesOf(done + 1, Math.min(ROWS, done + BATCH_ROWS))[name]}`);
  if (failsOver) await scene.untilCopied(volume);
  await sql("insert into ledger values ('last', 1, '')");
  await folder.write(
    "compose.yaml",
    projectOf(name, settings, "alter table ledger drop column price", "id"),
  );
  await folder.run("skein up");
  const home = await scene.home(volume);
  if (failsOver) {
    await scene.untilCopied(volume);
    await scene.switchOff(home);
    await scene.untilVolume(volume, "fails over", ({ failover }) => failover !== undefined);
  }

  const elsewhere = await ProjectFolder.create(scene.manager, "elsewhere");
  const startMs = Date.now();
  await elsewhere.run(`skein rollback -p ${name} --data --yes`);
  t.log(
    `${name}, ${ROWS / 1000} MB: the old site is back after ${(Date.now() - startMs) / 1000} s`,
  );

  t.is(await sql("select sum(price) from ledger"), String((ROWS * (ROWS + 1)) / 2 + 1));
  t.regex(await sql(check), /ok$/i);
}

for (const [name, { image }] of Object.entries(WRITERS)) {
  for (const [where, hosts] of [
    ["on one host", 1],
    ["after a failover", 3],
  ] as const) {
    rigTest(`undo: rollback --data returns a dropped column of ${name} ${where}`, async (t) => {
      await using cluster = await Cluster.up({ hosts }, { managers: hosts, nodes: hosts });
      const scene = new StandbyScene(cluster);
      await importImages(
        cluster.daemons.map(({ host }) => host),
        [image],
      );
      await scene.explain(t, () =>
        undoMigration(t, scene, name).catch(async (error: unknown) => {
          const { stdout, stderr } = await scene.manager.skein(
            "service",
            "logs",
            "--tail",
            "80",
            `${name}_db`,
          );
          t.log(stdout, stderr);
          throw error;
        }),
      );
    });
  }
}
