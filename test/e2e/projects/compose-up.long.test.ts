import { join } from "node:path";
import { type ExecutionContext } from "ava";
import { ProjectFolder } from "./project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { until } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";

const rigTest = await rigTests();

const sharedCluster = shareCluster({ hosts: 2 }, { managers: 1, nodes: 2 });

/** `*logged` services append to the file `events` in the project's folder. */
async function project(name: string, services: string): Promise<ProjectFolder> {
  const folder = await ProjectFolder.create((await sharedCluster()).daemon(1), name);
  await folder.write("log/events", "");
  await folder.write(
    "compose.yaml",
    `x-quick: &quick
  image: ${IMAGE}
  init: true
  deploy: { update_config: { monitor: 200ms } }
x-logged: &logged
  <<: *quick
  entrypoint: [sh, -c]
  volumes: ["${join(folder.path, "log")}:/log"]
services:${services}`,
  );
  return folder;
}

/** Compares the events since the last call. A task can be running before it has logged its start. */
async function expectEvents(
  t: ExecutionContext,
  folder: ProjectFolder,
  expected: readonly string[],
): Promise<void> {
  const read = async (): Promise<readonly string[]> =>
    (await folder.read("log/events")).split("\n").slice(0, -1);
  await until(`events ${expected.join()}`, async () => (await read()).length >= expected.length);
  t.deepEqual(await read(), expected);
  await folder.write("log/events", "");
}

async function logsWith(folder: ProjectFolder, text: string): Promise<string> {
  let logs = "";
  await until(`the logs contain ${text}`, async () =>
    (logs = await folder.run("skein compose logs")).includes(text),
  );
  return logs;
}

function server(name: string): string {
  return `["trap 'echo ${name} stops >> /log/events; exit' TERM; echo ${name} >> /log/events; sleep 999 & wait"]`;
}

rigTest("up: each service starts after its conditions, and jobs run once per change", async (t) => {
  const folder = await project(
    "order",
    `
  web:
    <<: *logged
    command: ${server("web")}
    environment: { RELEASE: one }
    depends_on: { migrate: { condition: service_completed_successfully } }
    pre_start:
      - command: ["sleep 0.5; echo first $$RELEASE >> /log/events"]
      - command: ["echo second $$RELEASE >> /log/events"]
        environment: { RELEASE: own }
  migrate:
    <<: *logged
    restart: always
    command: ["ping -c1 db && echo migrate >> /log/events"]
    depends_on: { db: { condition: service_healthy } }
  db:
    <<: *logged
    command: ["trap 'echo db stops >> /log/events; exit' TERM; sleep 1; echo db >> /log/events; touch /ok; sleep 999 & wait"]
    healthcheck: { test: "test -e /ok", interval: 300ms, start_period: 1m }
`,
  );
  const output = await folder.run("skein up -d --build");
  await expectEvents(t, folder, ["db", "migrate", "first one", "second own", "web"]);
  t.regex(output, /^migrate +waiting for db$[^]*^migrate +completed$[^]*^web +ready$/m);

  t.regex(await folder.run("skein up"), /^web +ready, unchanged$/m);
  await expectEvents(t, folder, []);

  await folder.replace("compose.yaml", "RELEASE: one", "RELEASE: two");
  await folder.run("skein up");
  await expectEvents(t, folder, ["migrate", "first two", "second own", "web stops", "web"]);

  await folder.replace("compose.yaml", "start_period: 1m", "start_period: 2m");
  await folder.run("skein up");
  await expectEvents(t, folder, ["db stops", "db", "migrate"]);

  t.is(await folder.run("skein compose ps --format {{.Name}}"), "order_db.1\norder_web.1\n");
  t.regex(await folder.run("skein compose -p order logs migrate"), /order_migrate.* \| PING db/);
  await folder.run("skein down");
  await expectEvents(t, folder, ["web stops", "db stops"]);
  t.notRegex(await folder.run("skein network ls"), /order_/);
});

rigTest("up: a failed step prints its output, keeps the old tasks, and runs again", async (t) => {
  const folder = await project(
    "failing",
    `
  web:
    <<: *logged
    command: ${server("web")}
    environment: { RELEASE: one }
    pre_start:
      - command: ["[ ! -e /log/locked ] || { echo table is locked >&2; exit 3; }"]
`,
  );
  await folder.run("skein up");
  await expectEvents(t, folder, ["web"]);

  await folder.write("log/locked", "");
  await folder.replace("compose.yaml", "RELEASE: one", "RELEASE: two");
  const failed = await folder.attempt("skein up");
  t.is(failed.code, 1);
  t.regex(failed.stderr, /exited with code 3[^]*\n {2}table is locked\nNot deployed: web\n/);
  await expectEvents(t, folder, []);

  await folder.run("rm log/locked");
  await folder.run("skein up");
  await expectEvents(t, folder, ["web stops", "web"]);

  await folder.write(
    "compose.yaml",
    (await folder.read("compose.yaml")).split("    pre_start")[0]!,
  );
  t.regex(await folder.run("skein up"), /Removing service failing_web-pre-start-1/);
  await folder.run("skein down");
});

rigTest(
  "up: an optional dependency, or one that needs its dependent, blocks nothing",
  async (t) => {
    const folder = await project(
      "loose",
      `
  seed: { <<: *quick, command: "false" }
  api:
    <<: *quick
    command: httpd -f -h /etc
    healthcheck:
      test: wget -qO- http://api/passwd && ping -c1 -W1 helper
      interval: 500ms
      start_period: 5m
  helper:
    <<: *quick
    depends_on:
      api: { condition: service_started }
      seed: { condition: service_completed_successfully, required: false }
`,
    );
    const { code, stdout, stderr } = await folder.attempt("skein up");
    t.regex(stdout, /^helper +ready$/m);
    t.regex(stdout, /^api +ready$/m);
    t.regex(stderr, /job loose_seed failed/);
    t.is(code, 1);
    await folder.run("skein down");
  },
);

rigTest("up: a program that exits with 0 stays stopped until the next up", async (t) => {
  const folder = await project(
    "exits",
    `
  setup: { <<: *logged, deploy: {}, command: ["echo one >> /log/events"] }
`,
  );
  t.regex(await folder.run("skein up"), /^setup +exited with code 0$/m);
  await expectEvents(t, folder, ["one"]);
  await folder.run("skein up");
  await expectEvents(t, folder, ["one"]);
  await folder.replace("compose.yaml", "echo one", "echo two");
  await folder.run("skein up");
  await expectEvents(t, folder, ["two"]);

  // The service becomes a job.
  const waiter =
    "  web: { <<: *quick, depends_on: { setup: { condition: service_completed_successfully } } }";
  await folder.replace("compose.yaml", "services:", `services:\n${waiter}`);
  t.regex(await folder.run("skein up"), /^setup +completed$/m);
  await folder.run("skein down");
});

rigTest("up: refuses beside docker compose, then uses its volume", async (t) => {
  const cluster = await sharedCluster();
  const folder = await project(
    "moving",
    `
  db:
    <<: *quick
    command: sh -c "hostname >> /data/starts; wc -l /data/starts; sleep 999"
    volumes: ["data:/data", /scratch]
volumes: { data: {} }
`,
  );
  await folder.run("docker compose up -d");
  const refused = await folder.attempt("skein up");
  t.regex(refused.stderr, /running under docker compose \(moving-db-1\)/);
  t.is(refused.code, 1);

  // Unlike `down`, this leaves the container and the bridge network moving_default.
  await folder.run("docker compose stop");
  await until("the node has reported its volume", async () =>
    (await cluster.daemon(1).must("volume", "ls")).includes("moving_data"),
  );
  const { code, stderr } = await folder.attempt("skein up --wait-timeout 100");
  t.is(code, 0);
  t.regex(stderr, /\/scratch of container moving-db-1 does not carry over/);
  t.regex(await logsWith(folder, "/data/starts"), /@h1 +\| 2 \/data\/starts/);
  await folder.run("skein down");
});

rigTest("up: stops at a dependency that exits, or a job that outlasts the timeout", async (t) => {
  const folder = await project(
    "stuck",
    `
  db: { <<: *quick, command: "true", restart: "no", healthcheck: { test: "false" } }
  api: { <<: *quick, depends_on: { db: { condition: service_healthy } } }
  slow: { <<: *quick }
  web: { <<: *quick, depends_on: { slow: { condition: service_completed_successfully } } }
`,
  );
  const exited = await folder.attempt("skein up api");
  t.regex(exited.stderr, /stuck_db exited with code 0, but others wait.*\nNot deployed: api\n/);
  const late = await folder.attempt("skein up --wait-timeout 2 web");
  t.regex(late.stderr, /stuck_slow has not converged after 2s[^]*Not deployed: web\n/);
  t.deepEqual([exited.code, late.code], [1, 1]);
  t.regex(await folder.run("skein up --no-deps api"), /^api +ready$/m);

  // Only the user ends the unfinished run.
  await folder.replace("compose.yaml", "slow: { <<: *quick", 'slow: { <<: *quick, command: "true"');
  const blocked = await folder.attempt("skein up --wait-timeout 1 web");
  t.regex(blocked.stderr, /'skein service rm stuck_slow'\njob stuck_slow is still running/);
  await folder.run("skein service rm stuck_slow");
  t.regex(await folder.run("skein up web"), /^slow +completed$/m);
  await folder.run("skein down");
});

rigTest("down: keeps orphans and volumes unless told, and removes all profiles", async (t) => {
  const manager = (await sharedCluster()).daemon(1);
  await manager.host.docker("volume", "create", "leaving_outer");
  const folder = await project(
    "leaving",
    `
  old: { <<: *quick }
  debug: { <<: *quick, profiles: [debug] }
  writer:
    <<: *quick
    volumes: ["data:/data", /anonymous]
    deploy: { update_config: { monitor: 200ms }, placement: { constraints: [node.hostname==h2] } }
  reader: { <<: *quick, volumes: ["data:/data:ro"] }
  guest: { <<: *quick, volumes: ["leaving_outer:/outer"] }
volumes: { data: {}, leaving_outer: { external: true } }
`,
  );
  const list = async (command: string): Promise<readonly string[]> =>
    (await folder.run(`skein ${command} ls --format {{.Name}}`))
      .split("\n")
      .filter((name) => name.startsWith("leaving"))
      .sort();
  await folder.run("skein compose --profile debug up");
  t.is(await folder.run("skein compose ps --format {{.Node}} reader"), "h2\n");

  await folder.replace("compose.yaml", "  old: { <<: *quick }\n", "");
  t.regex((await folder.attempt("skein up")).stderr, /not in the files \(old\)/);
  await folder.run("skein down");
  t.deepEqual(await list("service"), ["leaving_old"]);
  t.deepEqual(await list("volume"), [
    "leaving_data",
    "leaving_outer",
    "leaving_writer.anonymous.1",
  ]);

  await folder.run("skein down -v --remove-orphans");
  t.deepEqual(
    [await list("service"), await list("network"), await list("volume")],
    [[], [], ["leaving_outer"]],
  );
});

rigTest("up: a crash loop shows its output at once, and is given up", async (t) => {
  const folder = await project(
    "crashing",
    `
  web:
    <<: *quick
    command: sh -c "sleep 1; echo no such file; exit 2"
    healthcheck: { test: "false" }
    deploy: { restart_policy: { delay: 100ms } }
`,
  );
  const { code, stderr } = await folder.attempt("skein up");

  t.regex(
    stderr,
    /\n {2}no such file\n[^]*service crashing_web keeps failing\nA task exited with code 2/,
  );
  t.is(code, 1);
  await folder.run("skein down");
});

rigTest(
  "up: fails for an image's volume that would be lost, and -V renews an anonymous one",
  async (t) => {
    const worker = (await sharedCluster()).rig.host(2);
    await worker.docker("create", "--name", "template", IMAGE);
    await worker.docker("commit", "-c", "VOLUME /state", "template", "rig.invalid/stateful:1");
    const folder = await project(
      "renewing",
      `
  web:
    <<: *quick
    image: rig.invalid/stateful:1
    command: sh -c "echo >> /cache/starts; wc -l /cache/starts; sleep 999"
    volumes: [/cache]
    deploy: { update_config: { monitor: 200ms }, placement: { constraints: [node.hostname==h2] } }
`,
    );
    for (const _ of ["first", "repeated"]) {
      const { code, stderr } = await folder.attempt("skein up");
      t.deepEqual([code, stderr.match(/keeps data in [^,]+/g)], [1, ["keeps data in /state"]]);
    }
    await folder.run("skein compose exec -T web touch /state/kept");
    await folder.run("skein compose exec -T web chown 70 /state/kept");
    await folder.replace("compose.yaml", "[/cache]", "[/cache, /state]");
    const { stderr: advice } = await folder.attempt("skein up");
    await folder.runShell(/skein compose cp .*/.exec(advice)![0]);
    await folder.run("skein up --yes");
    t.is(await folder.run("skein compose exec -T web stat -c %u /state/kept"), "70\n");
    t.regex(await logsWith(folder, "2 /cache"), /1 \/cache/);

    await folder.run("skein up -V");
    t.notRegex(await logsWith(folder, "/cache"), /[23] \/cache/);
    await folder.run("skein down -v");
  },
);

rigTest(
  "up: an image's volume lasts through updates, also if the image cannot be read",
  async (t) => {
    const [manager, worker] = (await sharedCluster()).rig.hosts as [Host, Host];
    for (const host of [manager, worker]) {
      await host.docker("create", "--name", "database", IMAGE);
      await host.docker(
        "commit",
        "--change",
        "VOLUME /state/",
        "database",
        "rig.invalid/database:1",
      );
    }
    const folder = await project(
      "lasting",
      `
  db:
    <<: *quick
    image: rig.invalid/database:1
    command: sh -c "echo >> /state/starts; wc -l /state/starts; sleep 999"
    deploy: { update_config: { monitor: 200ms }, placement: { constraints: [node.hostname==h2] } }
`,
    );
    t.notRegex((await folder.attempt("skein up")).stderr, /keeps data in/);
    await manager.docker("image", "rm", "rig.invalid/database:1");

    await folder.run("skein up --force-recreate");

    t.regex(await logsWith(folder, "2 /state"), /1 \/state/);
    await folder.run("skein down -v");
    t.notRegex(await worker.docker("volume", "ls", "-q"), /lasting/);
  },
);

rigTest("up: refuses a missing external volume, and an external bridge network", async (t) => {
  await (await sharedCluster()).rig.host(1).docker("network", "create", "proxy");
  const folder = await project(
    "outer",
    `
  web: { <<: *quick, volumes: ["typo:/data"], networks: [proxy] }
volumes: { typo: { external: true } }
networks: { proxy: { external: true } }
`,
  );
  const { code, stderr } = await folder.attempt("skein up");

  t.regex(
    stderr,
    /network proxy is a bridge on this node only[^]*external volume typo does not exist/,
  );
  t.is(code, 1);
});
