import { readFileSync } from "node:fs";
import test from "ava";
import { importImages, tagOf } from "./debian-images.ts";
import { ShellSession } from "./shell-session.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

const DUMP_MB = Number(process.env["DUMP_MB"] ?? 1000);
/** Limit of the CLI's memory and of each daemon's growth, whatever the size of the dump. */
const MAX_MB = 200;

const PROJECT = `services:
  db:
    image: ${tagOf("postgres")}
    pull_policy: never
    container_name: shop.db
    environment: { POSTGRES_PASSWORD: secret, PGUSER: postgres }
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 1s, retries: 300 }
    volumes: [data:/var/lib/postgresql/data]
    deploy: { update_config: { monitor: 200ms }, placement: { constraints: [node.role==worker] } }
  web:
    image: ${IMAGE}
    pull_policy: never
    command: sleep 9999
    stop_signal: SIGKILL
    depends_on: { db: { condition: service_healthy } }
    volumes: [files:/files]
    deploy: { update_config: { monitor: 200ms }, placement: { constraints: [node.role==manager] } }
volumes: { data: {}, files: {} }`;

let cluster: Cluster | undefined;
let opening: Promise<ShellSession> | undefined;

test.after.always(() => cluster?.[Symbol.asyncDispose]());

async function open(): Promise<ShellSession> {
  cluster = await Cluster.up({ hosts: [{}, { engine: "newer" }] }, { managers: 1, nodes: 2 });
  const shell = await ShellSession.create(cluster.daemon(1), "shop", { "compose.yaml": PROJECT });
  await Promise.all([shell.serveSsh(), importImages([cluster.rig.host(1)], ["postgres"])]);
  await shell.run("skein -H $SSH up");
  return shell;
}

const session = (): Promise<ShellSession> => (opening ??= open());

rigTest("ssh: up logs in once, also with twenty services and an image to send", async (t) => {
  const shell = await session();
  await shell.run(`(echo services:; for n in $(seq 20); do
      echo "  s$n: { image: ${IMAGE}, pull_policy: never, scale: 0, deploy: { update_config: { monitor: 1ms } } }"
    done) | skein -H $SSH up -p many -f -`);

  t.is(await shell.run("grep -c Accepted ssh/log"), "2");
});

for (const command of ["exec", "run"]) {
  rigTest(`compose ${command}: passes pipes, flags and the exit code`, async (t) => {
    const shell = await session();
    const script = `sh -c 'cat; echo $A $PWD $(id -u); echo err >&2; exit 7'`;
    for (const service of ["web", "db"]) {
      const flags = "-it -e 'A={{a}}' -w /tmp -u 5";
      const outcome = await shell.attempt(
        `echo in | skein compose ${command} ${flags} ${service} ${script}`,
      );

      t.like(outcome, { code: 7, stdout: "in\n{{a}} /tmp 5\n" });
      t.regex(outcome.stderr, /^err$/m);
    }
    const missing = await shell.attempt(`skein compose ${command} db no-such-program`);
    t.true([126, 127].includes(missing.code), JSON.stringify(missing));
    t.regex(missing.stdout + missing.stderr, /no-such-program/);
  });

  rigTest(`compose ${command}: ends although its input is endless`, async (t) => {
    const shell = await session();
    for (const service of ["web", "db"]) {
      const outcome = await shell.attempt(
        `yes | timeout 60 skein compose ${command} ${service} head -n 1`,
      );
      t.like(outcome, { code: 0, stdout: "y\n" }, outcome.stderr);
    }
  });

  rigTest(`compose ${command}: on a terminal, the program gets its size and Ctrl-C`, async (t) => {
    const shell = await session();
    const outcome = await shell.attempt(`: > screen
      export P='trap "exit 9" INT; while :; do stty size; sleep 1; done'
      (timeout 60 sh -c 'until grep -q "31 97" screen; do sleep 0.1; done'; printf '\\003') |
        timeout 70 script -qefc 'stty rows 31 cols 97; skein -H $SSH compose ${command} db sh -c "$P"' screen`);

    t.is(outcome.code, 9, outcome.stdout);
  });
}

rigTest("compose run: sees the service's data, and leaves no job, also after Ctrl-C", async (t) => {
  const shell = await session();
  const before = await shell.run("skein compose ps -q web db");
  const outcome =
    await shell.attempt(`skein -H $SSH compose run db sh -c 'cat /var/lib/postgresql/data/PG_VERSION; sleep 999' > version &
    until [ -s version ]; do kill -0 $!; sleep 0.1; done
    skein up --remove-orphans >&2
    skein stack services shop; kill -INT $!; wait $!`);

  t.is(outcome.code, 130, outcome.stderr);
  t.regex(outcome.stdout, /shop_db-run-/);
  t.notRegex(await shell.run("skein stack services shop"), /-run-/);
  t.is(await shell.run("skein compose ps -q web db"), before);
});

rigTest("compose run: mounts paths and volumes, and publishes a port", async (t) => {
  const shell = await session();
  const output = await shell.run(`skein compose exec web sh -c 'echo page > /files/page'
    skein compose -p shop run -v ./out:/files -v files:/old:ro -p 127.0.0.1:8090:80 web sh -c 'cp /old/page /files; exec httpd -f -h /files' &
    timeout 60 sh -c 'until curl -sf -m2 --noproxy "*" 127.0.0.1:8090/page; do sleep 0.2; done'
    kill -INT $!; wait $! || cat out/page`);

  t.is(output, "page\npage");
  for (const [line, message] of [
    ["compose run -v ./out:/out db true", /data is on another/],
    ["-H $SSH compose run -v ./out:/out web true", /on a manager/],
  ] as const)
    t.regex((await shell.attempt(`skein ${line}`)).stderr, message);
});

rigTest("docker exec: accepts Compose's container names and the IDs of compose ps", async (t) => {
  const shell = await session();
  const names = "shop.db shop-web-1 $(skein compose ps -q)";

  t.is(await shell.run(`for each in ${names}; do docker exec $each printf x; done`), "xxxx");
  t.is(await shell.run("skein exec shop_db sh -c 'echo $PGUSER'"), "postgres");
  // A closed pipe hides the program's exit code, so it is no success.
  t.is(
    await shell.run(
      "skein exec shop_db sh -c 'echo $PGUSER; seq 200000' | head -n 1; echo $PIPESTATUS",
    ),
    "postgres\n141",
  );
});

rigTest("compose cp: copies directories and archives to another node and back", async (t) => {
  const shell = await session();
  const output = await shell.run(`mkdir 'a b'; echo text > 'a b/c'
    skein -H $SSH compose cp 'a b' db:/tmp
    skein compose cp 'db:/tmp/a b' - | skein compose cp - web:/files
    skein compose cp 'web:/files/a b/c' back; cat back`);

  t.is(output, "text");
});

function peaksMb(): number[] {
  return cluster!.daemons.map(
    ({ pid }) =>
      Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1024,
  );
}

for (const [where, host] of Object.entries({ locally: "$DOCKER_HOST", "over SSH": "$SSH" })) {
  rigTest(
    `compose exec: a dump and its restore are exact in bounded memory, ${where}`,
    async (t) => {
      const shell = await session();
      const exec = `NODE_OPTIONS='-r ./peak.cjs' skein -H ${host} compose exec -T db`;
      const checksum = `-c "select md5(string_agg(md5(text), '' order by n)) from t"`;
      const rows = await shell.run(`: > peaks
    cat > peak.cjs <<< 'process.on("exit", () => require("fs").appendFileSync("peaks", process.resourceUsage().maxRSS + " "))'
    ${exec} psql -q -c "drop table if exists t; create unlogged table t as
      select n, repeat(md5(n::text), 3125) as text from generate_series(1, ${DUMP_MB * 10}) n" ${checksum}`);
      const before = peaksMb();

      // The container prints the checksum of what pg_dump wrote.
      const sums =
        await shell.run(`${exec} sh -c 'rm -f /tmp/p; mkfifo /tmp/p; md5sum < /tmp/p >&2 &
      pg_dump -t t | tee /tmp/p; wait' 2>&1 > dump; md5sum < dump`);
      await shell.run(`${exec} psql -c 'drop table t'; ${exec} psql -v ON_ERROR_STOP=1 < dump`);

      t.regex(sums, /^(\w{32}) +-\n\1 +-$/);
      t.is(await shell.run(`${exec} psql ${checksum}`), rows);
      t.true(Number(await shell.run("wc -c < dump; rm dump")) > DUMP_MB * 1e6);
      const cliMb = (await shell.run("cat peaks")).split(" ").map((kib) => Number(kib) / 1024);
      const growthMb = peaksMb().map((peak, at) => peak - before[at]!);
      t.log(
        `CLI ${cliMb.map(Math.round).join()} MB, daemons +${growthMb.map(Math.round).join()} MB`,
      );
      t.true(Math.max(...cliMb, ...growthMb) < MAX_MB);
    },
  );
}

rigTest("compose stop, start and restart: follow depends_on, and keep the data", async (t) => {
  const shell = await session();
  await shell.run("skein exec shop_db psql -c 'create table kept ()'");

  t.regex(
    await shell.run("skein compose stop"),
    /Stopping service shop_web[^]*Stopping service shop_db/,
  );
  t.is(await shell.run("skein compose stop; skein compose ps -q"), "");
  t.regex((await shell.attempt("skein compose exec db true")).stderr, /shop_db is not running/);
  t.is(await shell.run("skein compose run db ls /var/lib/postgresql/data/PG_VERSION | wc -l"), "1");
  t.regex(await shell.run("skein compose start web"), /db +1 of 1 running[^]*web +restarting/);
  const before = await shell.run("skein compose ps -q web");
  t.regex(await shell.run("skein compose restart web"), /^web +restarting(\nweb .*)+$/);
  t.not(await shell.run("skein compose ps -q web"), before);
  t.notRegex(await shell.run("skein up; skein exec shop_db psql -c 'table kept'"), /updating/);
});

rigTest("compose exec and run: output that a lost node cuts off is a failure", async (t) => {
  const shell = await session();
  const outcomes = ["exec", "run"].map((command) =>
    shell.attempt(`skein compose ${command} db sh -c 'echo a; sleep 999' > ${command}.out`),
  );
  await until(
    "both have begun",
    async () => (await shell.attempt("test -s exec.out -a -s run.out")).code === 0,
  );
  process.kill(cluster!.daemon(2).pid, "SIGKILL");

  for (const { code, stderr } of await Promise.all(outcomes)) {
    t.is(code, 1);
    t.regex(stderr, /the output is incomplete/);
  }
});
