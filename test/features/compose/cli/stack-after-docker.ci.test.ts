import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import type { Service } from "../../../../src/cli/engine-api/service.ts";
import { docker, dockerTest } from "../../../api/support/docker-cli.ts";
import { DEPLOY, SwarmFixture } from "./swarm-fixture.ts";

const COMPOSE = `
services:
  plain: {image: docker.io/library/nginx, restart: on-failure, dns: [], logging: {}}
  web:
    image: docker.io/example/web:1
    command: sh -c 'echo "a b"'
    environment: {A: 1, A1: "", A_B: b, UNSET: }
    init: false
    tty: false
    stop_grace_period: 0s
    dns: 10.0.0.2
    extra_hosts: {z: 10.0.0.1, a: 10.0.0.2}
    cap_add: [SYS_TIME, net_admin]
    ulimits: {nproc: 5, nofile: {soft: 1, hard: 2}}
    healthcheck: {test: "true", interval: 5s}
    logging: {driver: json-file, options: {max-size: 1m}}
    networks: {front: {aliases: [z, a]}, back: }
    ports: ["53:53/udp", "53:53", "90-91:80-81", 70, {target: 80, published: 8080, mode: host}]
    volumes:
      - data:/data/:nocopy
      - shared:/shared
      - /etc/:/host:ro,cached
      - ./site/:/site:rslave
      - /anonymous
      - {type: tmpfs, target: /t, tmpfs: {size: 1024}}
    secrets: [{source: key, mode: 0400}, key-0]
    configs: [site]
    deploy:
      update_config: {max_failure_ratio: 0.1}
      restart_policy: {delay: 0s}
      resources: {limits: {cpus: "0.5", pids: 5}, reservations: {memory: 32M}}
      placement: {constraints: [node.role == worker], preferences: [{spread: node.labels.zone}]}
  all: {image: x, restart: always, healthcheck: {disable: true}, deploy: {mode: global}}
networks: {front: , back: }
volumes: {data: {driver_opts: {type: nfs}}, shared: {external: true}}
secrets: {key: {file: key}, key-0: {file: other}}
configs: {site: {file: key}}
`;

/** Deploys `COMPOSE` with either CLI. Each function returns the settings that make tasks restart. */
function toolsOf(
  t: ExecutionContext,
  swarm: SwarmFixture,
): Record<"docker" | "skein", (key: string) => Promise<unknown>> {
  const folder = mkdtempSync(join(tmpdir(), "skein-stack-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const args = [...DEPLOY, "-c", `${folder}/c.yaml`, "zz"];
  const filesWith = (key: string): Record<string, string> => ({
    [`${folder}/c.yaml`]: COMPOSE,
    [`${folder}/key`]: key,
    [`${folder}/other`]: "other",
  });
  const settings = async (): Promise<unknown> =>
    ((await swarm.scene.get("/services")).json() as Service[]).map(({ Spec: spec }) => [
      spec.TaskTemplate,
      spec.EndpointSpec,
    ]);
  return {
    docker: async (key) => {
      for (const [path, text] of Object.entries(filesWith(key))) writeFileSync(path, text);
      const { code, err } = await docker(swarm.scene, ...args);
      t.is(code, 0, err);
      return settings();
    },
    skein: async (key) => {
      const { code, stderr } = await swarm.run(args, { files: filesWith(key) });
      t.is(code, 0, stderr);
      return settings();
    },
  };
}

for (const [first, second] of [
  ["docker", "skein"],
  ["skein", "docker"],
] as const) {
  dockerTest(`stack deploy: ${second} restarts no service that ${first} deployed`, async (t) => {
    await using swarm = await SwarmFixture.open();
    const tools = toolsOf(t, swarm);
    for (const key of ["one", "two"]) {
      const deployed = await tools[first](key);
      t.deepEqual(await tools[second](key), deployed, key);
    }
  });
}

dockerTest("stack deploy: detects a change to a secret that docker created", async (t) => {
  await using swarm = await SwarmFixture.open();
  const tools = toolsOf(t, swarm);
  await tools.docker("one");

  t.regex(JSON.stringify(await tools.skein("two")), /zz_key-[0-9a-f]{8}/);
  t.is(((await swarm.scene.get("/secrets")).json() as unknown[]).length, 3);
});

test("stack deploy: applies a false or zero value that differs from the default", async (t) => {
  await using swarm = await SwarmFixture.open();
  const compose = (keys: string, policy = ""): string =>
    `services: {web: {image: x, deploy: {restart_policy: {${policy}}}, ${keys}}}`;
  for (const changed of [
    compose("init: false"),
    compose("stop_grace_period: 0s"),
    compose("labels: [a]"),
    compose("", "delay: 0s"),
  ]) {
    await swarm.deploy(compose(""));
    t.regex((await swarm.deploy(changed)).stdout, /^Updating service/, changed);
    t.regex((await swarm.deploy(changed)).stdout, /up to date/, changed);
  }
});

dockerTest("docker stack deploy: keeps the secrets and configs of all revisions", async (t) => {
  await using swarm = await SwarmFixture.open();
  const tools = toolsOf(t, swarm);
  for (const key of ["one", "two", "three", "four"]) await tools.docker(key);

  t.like(await swarm.run(["service", "rollback", "-d", "--to", "2", "zz_web"]), { code: 0 });
});

dockerTest("stack deploy: both tools give a new version the same name", async (t) => {
  const names = [];
  for (const tool of ["docker", "skein"] as const) {
    await using swarm = await SwarmFixture.open();
    for (const key of ["one", "two"]) await toolsOf(t, swarm)[tool](key);
    names.push(JSON.stringify((await swarm.objects()).slice(2)).match(/zz_\w+-[0-9a-f]{8}/g));
  }

  t.is(names[0]?.length, 2);
  t.deepEqual(names[0], names[1]);
});
