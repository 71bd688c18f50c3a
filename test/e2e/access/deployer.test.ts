// Load: busy
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { sender } from "../../api/access/scene.ts";
import { installBuildx, writeFolder } from "../images/support.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until, type Outcome } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const STACK = "--label com.docker.stack.namespace";
const FILES = {
  Dockerfile: `FROM ${IMAGE}\nCOPY key /built\nVOLUME /state\nCMD ["sh", "-c", "echo started; sleep 999"]`,
  "labelled/Dockerfile": `FROM ${IMAGE}\nLABEL skein.network=blog_default`,
  key: "hunter2",
  "compose.yaml": `
services:
  web:
    build: .
    stop_signal: SIGKILL
    ports: ["8080:80"]
    secrets: [key]
    networks: [default, common]
    volumes: ["db_data:/data", "./labelled:/files:ro"]
    deploy: { placement: { constraints: [node.hostname==h2] } }
networks: { common: { external: true } }
secrets: { key: { file: key } }
volumes: { db_data: {} }`,
  "stack.yaml": `
version: "3.8"
services:
  web:
    image: ${IMAGE}
    command: sh -c "echo started; sleep 999"
    configs: [key]
    volumes: ["data:/data"]
    deploy: { placement: { constraints: [node.hostname==h1] } }
configs: { key: { file: key } }
volumes: { data: {} }`,
};

interface Scene {
  readonly leader: Daemon;
  readonly follower: Daemon;
  /** `skein` calls the follower with a token, and `docker` through its socket. Both run on the leader's host. */
  readonly run: (line: string) => Promise<Outcome>;
  readonly must: (line: string) => Promise<string>;
  readonly folder: string;
}

function socketOf({ host }: Pick<Daemon, "host">): string {
  return join(host.directory, "deployer.sock");
}

async function openScene(t: ExecutionContext): Promise<Scene> {
  const rig = await Rig.up({ hosts: 2 });
  t.teardown(() => rig.down());
  const [leader, follower] = rig.hosts.map((host) => {
    const socket = `unix://${socketOf({ host })},role=deployer,stack=shop,stack=site`;
    return new Daemon(host, ["-H", socket]);
  }) as [Daemon, Daemon];
  const { host } = leader;
  await Promise.all([leader.start(), follower.start(), installBuildx(host)]);
  await leader.must("init", "--advertise-addr", host.address);
  await leader.must("swarm", "update", "--token-port", "2376");
  const joinToken = await leader.must("join-token", "-q", "manager");
  await follower.must("join", "--token", joinToken, `${host.address}:2377`);
  await until("both nodes are ready", async () =>
    /Ready[^]*Ready/.test(await leader.must("node", "ls")),
  );
  await leader.must("network", "create", "--driver", "overlay", "common");
  await leader.must("swarm", "update", "--label-add", "skein.share.shop=network:common");
  const env = {
    SKEIN_TOKEN: await leader.must("token", "create", "--stack", "shop", "--stack", "site", "ci"),
    SKEIN_HOST: `tcp://${follower.host.address}:2376`,
    DOCKER_HOST: `unix://${host.socketPath}`,
    DOCKER_CONFIG: join(host.directory, "docker-config"),
  };
  const folder = await writeFolder(host, "shop", FILES);
  const bind = ["-o", "type=none", "-o", "o=bind", "-o", `device=${folder}`];
  await host.docker("volume", "create", ...bind, "site_bound");
  const run = (line: string): Promise<Outcome> => {
    const [name, ...args] = line.split(" ");
    const docker = ["docker", "-H", `unix://${socketOf(follower)}`];
    const program = name === "skein" ? leader.installation.skein : docker;
    return host.attempt([...program, ...args], { env, cwd: folder });
  };
  const must = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await run(line);
    t.is(code, 0, `${line}: ${stdout}${stderr}`);
    return stdout;
  };
  return { leader, follower, run, must, folder };
}

async function containerOf({ host }: Daemon, { must }: Scene, service: string): Promise<string> {
  await until(`${service} runs`, async () =>
    /Running +Running/.test(await must(`docker service ps ${service}`)),
  );
  return (await host.docker("ps", "-qf", `name=${service}`)).trim();
}

async function checkOwnTask(t: ExecutionContext, scene: Scene, id: string): Promise<void> {
  const { follower, run, must } = scene;
  t.regex(await must(`docker exec ${id} echo inside`), /inside/);
  t.regex(await must(`docker logs ${id}`), /started/);
  const attach = await sender({ socketPath: socketOf(follower) })(`POST /containers/${id}/attach`);
  t.is(attach.status, 403);
  t.regex((await run(`docker exec --privileged ${id} true`)).stderr, /denied: Privileged/);
  const socketPath = socketOf(follower);
  const line = `POST /containers/${id}/exec`;
  const exec = { Cmd: ["true"], privileged: true };
  for (const headers of [
    { "Transfer-Encoding": "chunked" },
    { Connection: "Upgrade", Upgrade: "tcp" },
  ])
    t.is((await sender({ socketPath, headers })(line, exec)).status, 403);
  const { text } = await sender({ socketPath: follower.socket })(line, exec);
  const { Id } = JSON.parse(text) as { Id: string };
  t.regex((await sender({ socketPath })(`POST /exec/${Id}/start`, {})).text, /privileged exec/);
}

async function checkAdminsTasks(t: ExecutionContext, scene: Scene): Promise<void> {
  const { leader, run } = scene;
  const start = async (name: string, flags: string): Promise<string> => {
    const line = `service create -d --name ${name} --constraint node.hostname==h1 ${flags} ${IMAGE} sleep 999`;
    await leader.must(...line.split(" "));
    return containerOf(leader, scene, name);
  };
  const [foreign, privileged, bound] = await Promise.all([
    start("shop_x_db", `${STACK}=shop_x`),
    start("site_root", `${STACK}=site --cap-add NET_ADMIN`),
    start("site_files", `${STACK}=site --mount src=site_bound,dst=/host`),
  ]);
  await until("the node has reported the volume", async () =>
    (await run(`docker exec ${bound} true`)).stderr.includes("has a driver or options"),
  );
  for (const line of [`logs ${foreign}`, `exec ${foreign} true`, `exec ${privileged} true`, "ps"])
    t.regex((await run(`docker ${line}`)).stderr, /Access denied/, line);
}

/** Only the node knows the options of an existing volume, and the labels of an image. */
async function checkNodeRules({ leader: { host }, must, folder }: Scene): Promise<void> {
  await host.docker(
    "buildx",
    "build",
    "-q",
    "-t",
    "rig.invalid/labelled",
    join(folder, "labelled"),
  );
  for (const [name, rest, error] of [
    ["site_mount", `--mount src=site_bound,dst=/host ${IMAGE}`, "has a driver or a device"],
    ["site_label", "rig.invalid/labelled", "has the label skein.network"],
  ] as const) {
    const flags = `-d --no-resolve-image --restart-condition none --constraint node.hostname==h1`;
    await must(`docker service create ${flags} ${STACK}=site --name ${name} ${rest} true`);
    await until(`${name} is refused`, async () =>
      (await must(`docker service ps --no-trunc ${name}`)).includes(error),
    );
  }
}

rigTest(
  "deployer: builds, deploys, reads logs and runs commands, only in its stacks",
  async (t) => {
    const scene = await openScene(t);
    const { leader, follower, run, must } = scene;

    await Promise.all([
      must("skein up -d"),
      must("docker stack deploy --resolve-image never -c stack.yaml site"),
      checkAdminsTasks(t, scene),
      checkNodeRules(scene),
    ]);

    const built = await containerOf(follower, scene, "shop_web");
    t.is(await must(`docker exec ${built} cat /built /run/secrets/key`), "hunter2hunter2");
    t.regex(
      await must("docker service inspect shop_web"),
      /2378\/shop\/shop-web[^]*shop_web\.state/,
    );
    for (const image of ["127.0.0.1:2378/shop/shop-web", "shop/shop-web"]) {
      const line = `docker service create -d --no-resolve-image --name site_copy ${STACK}=site ${image}`;
      t.regex((await run(line)).stderr, /not an image of site/);
    }
    for (const command of ["exec", "run --no-build"])
      t.is(await must(`skein compose ${command} web cat /run/secrets/key`), "hunter2");
    await checkOwnTask(t, scene, built);
    await checkOwnTask(t, scene, await containerOf(leader, scene, "site_web"));
    await Promise.all([
      must("skein up -d"),
      must("skein stack deploy -d --resolve-image never -c stack.yaml site"),
    ]);
    t.notRegex(await must("docker service inspect shop_web"), /PreviousSpec/);
    t.is(await must("skein compose port web 80"), "0.0.0.0:8080\n");
    await must("skein compose kill");
    t.regex(await must("skein compose logs"), /started/);
    t.regex(await must("skein down -v"), /Removing volume shop_db_data/);
  },
);
