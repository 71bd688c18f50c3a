import test from "ava";
import { planBuild } from "../../../../../src/features/compose/cli/images/bake-file.ts";
import { readProject } from "../../../../../src/features/compose/cli/files/read-project.ts";
import { inProcessCli } from "../../../../cli/run-in-process.ts";
import { runOptions, translate } from "./support.ts";

async function planOf(text: string, files = {}) {
  const cli = inProcessCli(runOptions({ files: { "compose.yaml": text, ...files } }, "/shop"));
  const plan = planBuild(await readProject(cli, {}));
  const { target } = JSON.parse(plan.bakeFile) as { target: Record<string, object> };
  return { ...plan, target };
}

test("build: every key reaches the builder, and a secret only through its environment", async (t) => {
  const { target, env, allowFlags, bakeFile } = await planOf(
    `
services:
  base: { build: "https://example.org/base.git#main" }
  web:
    platform: linux/arm64
    build:
      context: app
      dockerfile: docker/Dockerfile
      target: final
      args: ["A=$\${x}", UNSET]
      additional_contexts: { base: "service:base", assets: ../assets }
      secrets: [token, { source: key, target: npmrc }]
      ssh: [default]
      tags: [web:1]
      network: host
      no_cache: true
      shm_size: 1k
      extra_hosts: ["db:10.0.0.1"]
      ulimits: { nofile: 100 }
      sbom: true
secrets: { token: { environment: TOKEN }, key: { file: "a,b" } }
`,
    { ".env": "TOKEN=hunter2" },
  );

  t.like(target["base"], { context: "https://example.org/base.git#main", attest: [] });
  t.deepEqual(target["web"], {
    context: "/shop/app",
    dockerfile: "docker/Dockerfile",
    target: "final",
    args: { A: "$${x}" },
    contexts: { base: "target:base", assets: "/assets" },
    labels: {},
    secret: [
      '"id=token",type=env,env=SKEIN_BUILD_SECRET_0',
      '"id=npmrc",type=file,"src=/shop/a,b"',
    ],
    ssh: ["default"],
    platforms: ["linux/arm64"],
    "no-cache": true,
    network: "host",
    "extra-hosts": { db: "10.0.0.1" },
    "shm-size": "1024",
    ulimits: ["nofile=100:100"],
    entitlements: ["network.host"],
    attest: ["type=sbom"],
    output: ["type=docker"],
    tags: ["shop-web", "web:1"],
  });
  t.deepEqual([env, allowFlags], [{ SKEIN_BUILD_SECRET_0: "hunter2" }, ["--allow=network.host"]]);
  t.false(bakeFile.includes("hunter2"));
});

test("build: services share an image only if their settings are the same", async (t) => {
  const { images, targets } = await planOf(`
services:
  web: { image: app, build: . }
  worker: { image: app, build: . }
  debug: { image: app, build: { target: debug } }
`);

  t.deepEqual([...images.values()], ["app", "app", "shop-debug"]);
  t.deepEqual(
    [...targets.values()].map(({ name }) => name),
    ["web", "debug"],
  );
});

test("build: a setting that cannot work is refused with its line", async (t) => {
  for (const [build, message] of [
    ["{ secrets: [key] }", /:1:\d+.*build\.secrets.*"key" needs a top-level secret/],
    ['{ additional_contexts: { a: "service:db" } }', /"db" is not an enabled service with build/],
    ["{ dockerfile: a, dockerfile_inline: b }", /cannot be set together with dockerfile/],
  ] as const)
    await t.throwsAsync(translate(`services: { web: { build: ${build} } }`), { message });
});

test("build: services with dots in their names get valid and distinct targets", async (t) => {
  const { target } = await planOf(`
services:
  my.api: { build: . }
  my_api2: { build: { additional_contexts: { api: "service:my.api" } } }
`);

  t.deepEqual(Object.keys(target), ["my_-api", "my__api2"]);
  t.like(target["my__api2"], { contexts: { api: "target:my_-api" } });
});

test("build: DOCKER_DEFAULT_PLATFORM applies where the file names no platform", async (t) => {
  const { target } = await planOf(
    "services: {a: {build: .}, b: {build: ., platform: linux/arm64}}",
    { ".env": "DOCKER_DEFAULT_PLATFORM=linux/amd64" },
  );

  t.like(target, { a: { platforms: ["linux/amd64"] }, b: { platforms: ["linux/arm64"] } });
});
