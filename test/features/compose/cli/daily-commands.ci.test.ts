import test from "ava";
import type { ServiceSpec } from "../../../../src/cli/engine-api/service.ts";
import { oneOffSpec } from "../../../../src/features/compose/cli/commands/one-off-spec.ts";
import {
  startedSpec,
  stoppedSpec,
} from "../../../../src/features/compose/cli/project/stopped-spec.ts";
import type { Outcome } from "../../../cli/run-in-process.ts";
import { SwarmFixture } from "./swarm-fixture.ts";

const IDLE = "image: a, scale: 0, deploy: {update_config: {monitor: 1ms}}";
const PROJECT = `services:
  db: {${IDLE}}
  web: {${IDLE}, depends_on: [db]}
  mail: {${IDLE}, container_name: mail}`;

function compose(swarm: SwarmFixture, line: string): Promise<Outcome> {
  return swarm.run(["compose", ...line.split(" ")], {
    files: { "/zz/compose.yaml": PROJECT },
    folder: "/zz",
  });
}

test("compose down SERVICE: removes only the named services, dependents first", async (t) => {
  await using swarm = await SwarmFixture.open();
  await compose(swarm, "up");

  t.is((await compose(swarm, "down db")).stdout, "Removing service zz_db\n");
  await compose(swarm, "up");
  t.like(await compose(swarm, "down db web"), {
    code: 0,
    stdout: "Removing service zz_web\nRemoving service zz_db\n",
  });
});

test("compose stop: a service that is not deployed is no error", async (t) => {
  await using swarm = await SwarmFixture.open();

  t.like(await compose(swarm, "stop web"), { code: 0, stderr: "" });
});

test("compose up --scale: overrides the count until the next up", async (t) => {
  await using swarm = await SwarmFixture.open();
  await compose(swarm, "up --scale db=3 --wait-timeout 1 db");
  t.is((await swarm.spec("db")).Mode?.Replicated?.Replicas, 3);

  await compose(swarm, "up");
  t.is((await swarm.spec("db")).Mode?.Replicated?.Replicas, 0);
});

test("compose: invalid operands of the daily commands change nothing", async (t) => {
  await using swarm = await SwarmFixture.open();
  await compose(swarm, "up");
  const before = await swarm.objects();

  for (const [line, message] of [
    ["stop db wbe", /no deployed service wbe/],
    ["restart -t 60", /stop_grace_period/],
    ["stop -t 86401", /at most 86400/],
    ["kill -s HUP web", /--signal HUP is not supported.*exec SERVICE kill -HUP 1/],
    ["rm -f wbe", /no deployed service wbe/],
    ["rm -s web", /add --force/],
    ["scale web=1 wbe=1", /^scale: no such service: wbe/],
    ["scale web", /invalid argument "web"/],
    ["wait web", /no container to wait for/],
    ["port web 80", /not running/],
    ["ps --status up", /"running"/],
    ["up --exit-code-from wbe", /wbe is not among those to start/],
    ["up -d --exit-code-from web", /--exit-code-from and --detach conflict/],
    ["up --no-recreate -V", /--no-recreate and --renew-anon-volumes conflict/],
    ["up -t 5", /--timeout is supported only with/],
    ["-f compose.yaml watch", /^compose watch is not supported: .*skein up/],
    ["-f compose.yaml --dry-run stop", /^stop --plan is not supported: only up, down/],
    ["-f compose.yaml --progres=plain up", /^unknown flag: --progres\nDid you mean --progress/],
    ["up --no-start", /^up --no-start is not supported/],
    ["down db wbe", /no such service: wbe/],
    ["up --scale wbe=1", /no such service: wbe/],
    ["up --scale web=x", /--scale/],
    ["up --scale mail=2", /container_name/],
    ["run wbe", /no such service: wbe/],
    ["run --name db web", /--name/],
    ["run -v data:files web", /absolute path/],
    ["run -v data:/files:readonly web", /write ro/],
    ["run -p shop web", /--publish/],
    ["run -p 80:80 -P web", /use only one/],
    ["exec --index 2 web true", /replica 2 of service zz_web is not running/],
    ["cp web:/a db:/b", /the other a local path/],
    ["pull", /cannot pull a:latest/],
    ["build wbe", /no such service: wbe/],
  ] as const) {
    const { code, stderr } = await compose(swarm, line);
    t.not(code, 0, line);
    t.regex(stderr, message);
  }
  t.deepEqual(await swarm.objects(), before);
});

test("compose: accepts the flags for output, before and after the command", async (t) => {
  await using swarm = await SwarmFixture.open();

  t.like(await compose(swarm, "--progress quiet up -d --quiet-pull"), { code: 0, stdout: "" });
  for (const line of [
    "-f compose.yaml --progress=plain up",
    "--ansi never ps",
    "-f compose.yaml ls",
  ])
    t.is((await compose(swarm, line)).code, 0, line);
});

test("compose down: COMPOSE_PROJECT_NAME needs no files", async (t) => {
  await using swarm = await SwarmFixture.open();
  await compose(swarm, "up");

  const { code, stdout } = await swarm.run(["down"], { env: { COMPOSE_PROJECT_NAME: "zz" } });

  t.is(code, 0);
  t.regex(stdout, /Removing service zz_web/);
});

test("compose config --no-interpolate: merges the files and keeps their variables", async (t) => {
  await using swarm = await SwarmFixture.open();
  const web = {
    image: "a:${TAG:?}",
    ports: ["${A}:80", "${B:-1}:81"],
    volumes: ["${C}:/c", "$D:/d"],
  };
  const files = {
    "/zz/compose.yaml": JSON.stringify({
      services: { web: { ...web, environment: ["A=$$1", "B"] } },
    }),
    "/zz/compose.override.yaml": "services: {web: {environment: {C: $C}, ports: ['$E:82']}}",
  };
  const line = "compose config --no-interpolate --format json".split(" ");

  const { stdout } = await swarm.run(line, { files, folder: "/zz", env: { B: "secret" } });

  const environment = { A: "$$1", B: null, C: "$C" };
  t.deepEqual(JSON.parse(stdout), {
    services: { web: { ...web, environment, ports: [...web.ports, "$E:82"] } },
  });
});

test("startedSpec: undoes one or two stops in every mode", (t) => {
  const base = { Labels: {}, TaskTemplate: { Placement: { Constraints: ["node.role==worker"] } } };
  for (const spec of [
    { ...base, Mode: { Replicated: { Replicas: 3 } } },
    { ...base, Mode: { Global: {} } },
    { ...base, Mode: { ReplicatedJob: {} }, Labels: { "skein.schedule": "@daily" } },
  ])
    t.deepEqual(startedSpec(stoppedSpec(stoppedSpec(spec), 5)), spec);
});

test("oneOffSpec: keeps a service's data, but none of its traffic", (t) => {
  const volume = (Source: string) => ({ Type: "volume", Source, Target: "/a" });
  const spec: ServiceSpec = {
    Labels: { "skein.route": "a.example:80", "skein.volumes": "home", "skein.schedule": "@daily" },
    EndpointSpec: { Mode: "vip" },
    TaskTemplate: {
      Networks: [{ Target: "zz_default", Aliases: ["web"] }],
      ContainerSpec: {
        Labels: { "traefik.enable": "true" },
        Mounts: [volume("data{{.Task.Slot}}"), volume("zz_web.a.{{.Task.Slot}}")],
      },
    },
  };
  const job = oneOffSpec(spec, {
    stack: "zz",
    key: "web",
    name: "once",
    command: [],
    env: [],
    hasInput: true,
    hasTty: false,
  });

  t.deepEqual(job.Labels, { "skein.volumes": "home", "skein.one-off": "attached" });
  t.notRegex(JSON.stringify(job), /traefik|"web"|EndpointSpec/);
  t.like(job.TaskTemplate.ContainerSpec?.Mounts, [{ Source: "data1" }, { Source: undefined }]);
});

test("oneOffSpec: keeps the backup method, so that a backup does not pause a live service", (t) => {
  const Labels = { "skein.backup": "live", "skein.backup.command": "dump" };
  const run = { stack: "zz", key: "web", name: "once", command: [], env: [] };

  const job = oneOffSpec({ Labels, TaskTemplate: {} }, { ...run, hasInput: false, hasTty: false });

  t.deepEqual(job.Labels, { "skein.backup": "live", "skein.one-off": "attached" });
});
