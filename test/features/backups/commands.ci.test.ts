import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { stateAccess } from "../../../src/features/backups/node/restic/layout.ts";
import { Restic } from "../../../src/features/backups/node/restic/restic.ts";
import { skein } from "../../cli/run-in-process.ts";
import { S3_CREDENTIALS, serveS3, useRestic } from "../../e2e/rig/backup-programs.ts";
import { temporaryFolder } from "../../node/state-backup/support.ts";
import { address, call, init, start, untilResponse } from "../../node/skeind.ts";
import { testNeeding } from "../../support/requirements.ts";

const test = testNeeding("micromamba").serial;
const credentials = Object.entries(S3_CREDENTIALS)
  .map(([name, value]) => `export ${name}="${value}"\r\n`)
  .join("");
const files = { s3: credentials, wrong: credentials.replace("secret", "typo") };
const never = new AbortController().signal;

async function startManager(t: ExecutionContext, shellPrefix = "") {
  t.timeout(240_000);
  await useRestic();
  const folder = temporaryFolder(t);
  const daemon = start(t, temporaryFolder(t), shellPrefix);
  await init(daemon);
  const ready = () =>
    untilResponse(daemon, "/nodes", ({ body }) =>
      JSON.stringify(body).includes("io.skein.backups"),
    );
  await ready();
  const run = async (line: string, code = 0, message = /^/): Promise<string> => {
    const outcome = await skein(line.split(" "), {
      host: `unix://${daemon.socket}`,
      folder,
      files,
    });
    t.is(outcome.code, code, `${line}: ${outcome.stderr}`);
    t.regex(outcome.stderr, message);
    return outcome.stdout;
  };
  return { daemon, folder, run, ready };
}

test("backups on S3: bad settings store nothing, an outage is reported, and a rehearsal only reads", async (t) => {
  const { daemon, folder, run, ready } = await startManager(t);
  const server = await serveS3(folder);
  t.teardown(() => server.stop());
  const location = server.repository;
  await run("secret create s3 s3");
  const enable = `backups enable ${location} --credentials s3`;
  await run("backups enable relative", 1, /location: use s3:/);
  await run(`${enable} --keep daily=0`, 1, /keep: give 1 to 9999/);
  await run(`${enable} --schedule nightly`, 1, /schedule: give a cron/);
  await run(`${enable} --timezone Mars`, 1, /timezone: give a name/);
  t.is(await run(`backups enable ${location} --credentials-file wrong`, 1, /signature/i), "");
  await run("backups ls", 0, /Backups are off/);

  const key = (await run(`${enable} --schedule off`)).trim();
  writeFileSync(join(folder, "key"), `${key}\n`);
  await run("secret rm s3");
  t.is(await run("secret ls -q"), "");
  t.regex(await run("backups run"), /\(state\): saved/);
  t.regex(await run("backups verify"), /\(state\): verified/);
  await run("backups disable");
  const again = `backups enable ${location} --credentials-file s3`;
  await run(again, 1, /the key does not open .*--key-file/);

  await new Restic(stateAccess({ location, credentials, key })).restore(
    "latest",
    folder,
    {},
    never,
  );
  await run("leave --force");
  await run(
    `restore --listen-addr ${address} --advertise-addr ${address} --key-file key state.backup`,
  );
  await ready();
  await run("backups run", 1, /this cluster is a restored copy/);
  await run(again, 1, /has the backups of another cluster/);
  await run(`${again} --adopt`);

  await server.stop();
  await run("backups run", 1, /\(state\): failed: .*connection refused/);
  t.regex(
    String((await call(daemon, "GET", "/metrics"))?.body),
    /backup_failing{volume="\(state\)"} 1/,
  );
  t.regex(
    JSON.stringify(await call(daemon, "GET", "/board/api/overview")),
    /The backup of \(state\) failed/,
  );
  t.false(
    [key, S3_CREDENTIALS.AWS_SECRET_ACCESS_KEY].some((secret) => daemon.stderr.includes(secret)),
  );
});

test("restore --from --at: records its backup, and does not continue with another", async (t) => {
  const { folder, run } = await startManager(t);
  writeFileSync(join(folder, "key"), await run(`backups enable ${folder}/store --schedule off`));
  await run("backups run");
  const time = await run("backups ls --format {{.Time}}");
  await run("backups run");
  await run("leave --force");
  const restore = `restore --adopt --no-volumes --from ${folder}/store --key-file key --listen-addr ${address} --advertise-addr ${address} --at`;

  await run(`${restore} ${time.trim()}`);

  t.is(await run("backups ls --format {{.Time}}"), time);
  await run(`${restore} 2099-01-01`, 1, /has the state of another backup/);
  t.regex(await run(`${restore} ${time.trim()}`), /already restored/);

  await run(`${restore.replace(" --no-volumes", "")} ${time.trim()}`);
  await run(`${restore} ${time.trim()}`, 1, /already part of a swarm/);
  await run(`${restore} 2099-01-01`, 1, /has the state of another backup/);
});

test("restore --adopt --from: replaces an empty cluster, and the lost node with its host's name", async (t) => {
  const { daemon, folder, run } = await startManager(t);
  writeFileSync(join(folder, "key"), await run(`backup enable ${folder}/store --schedule off`));
  await run("node update --label-add db=true small");
  await run("backup run");
  const restore = `restore --adopt --from ${folder}/store --key-file key --listen-addr ${address} --advertise-addr ${address}`;
  await run(restore, 1, /already part of a swarm/);
  await run("leave --force");
  await init(daemon);

  t.regex(await run(restore), /Left the empty cluster[^]*Removed the lost node/);

  t.is(await run("node ls --format {{.Status}}"), "Ready\n");
  t.is(await run("node inspect --format {{.Spec.Labels.db}} small"), "true\n");
});

test("skein backup run: backs up, unless a passphrase option precedes it", async (t) => {
  const { folder, run } = await startManager(t);
  await run("backup run", 1, /backups are off/);
  writeFileSync(join(folder, "key"), await run(`backup enable ${folder}/store --schedule off`));

  t.regex(await run("backup run"), /\(state\): saved/);
  t.is(await run("backup ls -q"), await run("backups ls -q"));
  t.regex(await run("backup verify"), /\(state\): verified/);
  await run("backup restore", 1, /is not a command.* \.\/restore/s);
  t.deepEqual(readdirSync(folder), ["key", "store"]);
  t.regex(await run("backup --key-file key run"), /A state file has no volumes/);
  t.deepEqual(readdirSync(folder), ["key", "run", "store"]);
});

test("a cluster without backups runs no module of src/features/backups", async (t) => {
  const modulesAfter = async (line: string, code: number): Promise<readonly string[]> => {
    const coverage = temporaryFolder(t);
    const { daemon, run } = await startManager(t, `export NODE_V8_COVERAGE=${coverage}; `);
    await run(line, code);
    for (const path of ["/metrics", "/board/api/overview", "/skein/volumes"])
      t.is((await call(daemon, "GET", path))?.status, 200);
    daemon.process.kill("SIGTERM");
    await daemon.exitCode;
    // The bundle wraps each lazy module in a function that is named after its file.
    const calls =
      /"functionName":"src\/(features|node)\/backups\/(?!lazy-)[^"]+","ranges":\[{[^}]*"count":[1-9]/g;
    return readdirSync(coverage).flatMap(
      (name) => readFileSync(join(coverage, name), "utf8").match(calls) ?? [],
    );
  };

  t.deepEqual(await modulesAfter("backups ls", 0), []);
  t.notDeepEqual(await modulesAfter("backups enable relative", 1), []);
});

test("backups enable: a daemon of an earlier release is named as the cause", async (t) => {
  const socket = join(temporaryFolder(t), "old.sock");
  const server = createServer((_, response) =>
    response
      .writeHead(404, { "Content-Type": "application/json" })
      .end('{"message":"page not found"}'),
  );
  await once(server.listen(socket), "listening");
  t.teardown(() => void server.close());

  const { stderr } = await skein(["backups", "enable", "/store"], { host: `unix://${socket}` });

  t.regex(stderr, /upgrade its managers/);
});
