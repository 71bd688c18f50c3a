import test from "ava";
import type { RunOptions } from "../../../../cli/run-in-process.ts";
import { SwarmFixture } from "../swarm-fixture.ts";

const WEB = { image: "localhost:1/web", scale: 0 };
const TERMINAL = { columns: 500, input: "n" };

type Run = (line: string, options?: RunOptions) => ReturnType<SwarmFixture["run"]>;

function projectOn(swarm: SwarmFixture, compose: object): Run {
  return (line, options = {}) =>
    swarm.run(line.split(" "), {
      ...options,
      files: { "/zz/compose.yaml": JSON.stringify(compose), ...options.files },
      folder: "/zz",
    });
}

test("up: a secret with data becomes empty only with consent, but a placeholder needs none", async (t) => {
  await using swarm = await SwarmFixture.open();
  const run = projectOn(swarm, {
    services: { web: { ...WEB, secrets: ["pw", "spare"] }, other: WEB },
    secrets: { pw: { environment: "PW" }, spare: { content: "" } },
  });
  const empty = { env: { PW: "" } };
  t.is((await run("up", { env: { PW: "hunter2" } })).code, 0);
  const before = await swarm.objects();

  const script = await run("up", empty);
  const terminal = await run("up", { ...empty, ...TERMINAL });

  t.deepEqual([script.code, terminal.code], [1, 1]);
  t.regex(script.stderr, /would empty the secret pw\. Supply the values, or run "skein up --yes"/);
  t.regex(terminal.stderr, /empties the secret pw \(.*\nDeploy the empty values\?/);
  t.regex((await run("up --plan", empty)).stderr, /empties the secret pw/);
  t.deepEqual(await swarm.objects(), before);
  for (const line of ["up other", "up --no-recreate", "up --yes", "up"])
    t.is((await run(line, empty)).code, 0, line);
});

test("up: an unset variable empties no deployed value without consent", async (t) => {
  await using swarm = await SwarmFixture.open();
  const web = {
    ...WEB,
    command: "serve --key ${KEY}",
    environment: ["KEY=${KEY}", "URL=db://u:$KEY@db", "CHOSEN=${KEY:-}", "NEVER=${NEVER}"],
    env_file: "web.env",
    deploy: { labels: { key: "${KEY}" } },
  };
  const run = projectOn(swarm, { services: { web } });
  const files = { "/zz/web.env": "FILED=${OTHER}\n" };
  await run("up", { files: { ...files, "/zz/.env": "KEY=hunter2\nOTHER=hunter2\n" } });
  const before = await swarm.objects();

  const { code, stdout, stderr } = await run("up --remove-orphans", { files });

  t.is(code, 1);
  t.is(
    /would empty (.*)\. Supply/.exec(stderr)?.[1]?.replaceAll(" of web", ""),
    "command, deploy.labels.key, environment.FILED, environment.KEY, environment.URL",
  );
  t.notRegex(stdout + stderr, /hunter2/);
  t.is((await run("up", { files, ...TERMINAL })).code, 1);
  t.deepEqual(await swarm.objects(), before);
  for (const line of ["up --yes", "up"]) t.is((await run(line, { files })).code, 0, line);
});

test("up: an empty variable, or an edit beside one that was never set, needs no consent", async (t) => {
  await using swarm = await SwarmFixture.open();
  const withFlag = (flag: string): Run =>
    projectOn(swarm, {
      services: { web: { ...WEB, environment: { KEY: "${KEY}", FLAGS: `${flag} \${MORE}` } } },
    });
  await withFlag("-a")("up", { env: { KEY: "hunter2" } });

  const { code, stderr } = await withFlag("-b")("up", { env: { KEY: "" } });

  t.is(code, 0, stderr);
  t.deepEqual((await swarm.spec()).TaskTemplate.ContainerSpec?.Env, ["FLAGS=-b ", "KEY="]);
});

test("up: the refusals of driver and x-command name the page about stores", async (t) => {
  await using swarm = await SwarmFixture.open();

  for (const pw of [{ driver: "vault" }, { "x-command": "op read pw" }]) {
    const services = { web: { ...WEB, secrets: ["pw"] } };
    const { code, stderr } = await projectOn(swarm, { services, secrets: { pw } })("up");
    t.is(code, 1);
    t.regex(stderr, /docs\/deploy\/secrets\.md#secrets-from-a-store/);
  }
});

const PLACES = {
  "the secret pw": [{ secrets: ["pw"] }, { secrets: { pw: { content: "db://u:${X}@db" } } }],
  "environment.URL of web": [{ environment: { URL: "${URL}" } }],
  "user of web": [{ user: "${X}" }],
  "command of web": [{ command: "${X}" }],
  "volumes of web": [{ volumes: ["data:/d"] }, { volumes: { data: { name: "data${X}" } } }],
} as const;

for (const [place, [web, more = {}]] of Object.entries(PLACES)) {
  test(`up: an unset variable does not shorten ${place}`, async (t) => {
    await using swarm = await SwarmFixture.open();
    const run = projectOn(swarm, { services: { web: { ...WEB, ...web } }, ...more });
    const files = { "/zz/.env": "URL=db://u:${X}@db\n" };
    t.is((await run("up", { files, env: { X: "127.0.0.1" } })).code, 0);

    const { code, stderr } = await run("up", { files });

    t.deepEqual([code, /would empty (.*)\. Supply/.exec(stderr)?.[1]], [1, place]);
    for (const line of ["up --yes", "up"]) t.is((await run(line, { files })).code, 0, line);
  });
}

test("up: a line break alone does not replace a secret", async (t) => {
  await using swarm = await SwarmFixture.open();
  const services = { web: { ...WEB, secrets: ["pw"] } };
  const run = projectOn(swarm, { services, secrets: { pw: { file: "pw" } } });
  await run("up", { files: { "/zz/pw": "hunter2\n" } });

  t.regex((await run("up", { files: { "/zz/pw": "\n" } })).stderr, /would empty the secret pw/);
});

test("up: a CSI volume is refused before any change, with the nearest way", async (t) => {
  await using swarm = await SwarmFixture.open();
  const volumes = [{ type: "cluster", source: "disk", target: "/data" }];

  const { code, stderr } = await projectOn(swarm, { services: { web: { ...WEB, volumes } } })("up");

  t.is(code, 1);
  t.regex(stderr, /no CSI plugins\. Use "volume", with a volume plugin or NFS/);
});
