// Load: busy
import { join } from "node:path";
import { installBuildx, writeFolder } from "../images/support.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until, type Outcome } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const FILES = {
  Dockerfile: `FROM ${IMAGE}\nVOLUME /state\nCMD ["sh", "-c", "echo started; sleep 999"]`,
  key: "hunter2",
  "compose.yaml": `
services:
  web:
    build: .
    stop_signal: SIGKILL
    secrets: [key]
    volumes: ["db_data:/data"]
    deploy: { update_config: { monitor: 1s } }
    x-skein: { route: "\${SITE:-shop.example.org}", probe: "off" }
secrets: { key: { file: key } }
volumes: { db_data: {} }`,
};

rigTest("preview: a token makes one beside production, and down -v leaves nothing", async (t) => {
  await using rig = await Rig.up({ hosts: 1 });
  const host = rig.host(1);
  const daemon = new Daemon(host, ["-H", `tcp://${host.address}:2376,auth=token`]);
  await Promise.all([daemon.start(), installBuildx(host)]);
  await daemon.must("init", "--advertise-addr", host.address);
  await until("the node is ready", async () => (await daemon.must("node", "ls")).includes("Ready"));
  const create = "token create --stack shop-pr-* --domain pr.example.org previews";
  const token = {
    SKEIN_TOKEN: await daemon.must(...create.split(" ")),
    SKEIN_HOST: `tcp://${host.address}:2376`,
  };
  const admin = { SKEIN_HOST: `unix://${daemon.socket}` };
  const preview = { ...token, SITE: "7.pr.example.org" };
  const cwd = await writeFolder(host, "shop", FILES);
  const docker = {
    DOCKER_HOST: `unix://${host.socketPath}`,
    DOCKER_CONFIG: join(host.directory, "docker-config"),
  };
  const run = (env: object, line: string): Promise<Outcome> =>
    host.attempt([...daemon.installation.skein, ...line.split(" ")], {
      env: { ...docker, ...env },
      cwd,
    });
  const must = async (env: object, line: string): Promise<string> => {
    const { code, stdout, stderr } = await run(env, line);
    t.is(code, 0, `${line}: ${stdout}${stderr}`);
    return stdout + stderr;
  };
  t.regex(await must(admin, "token ls"), /shop-pr-\* .* pr\.example\.org/);
  await must(admin, "up");

  t.regex((await run(token, "up -p shop-pr-7")).stderr, /Give shop-pr-7 a name of its own/);
  t.notRegex(await must(admin, "image ls"), /shop-pr-7/, "it was refused before the build");
  t.is((await run(preview, "up -p shop-pr-7 --plan")).code, 2);
  await must(preview, "up -p shop-pr-7");
  const tasks = await must(preview, "service ps -q shop-pr-7_web");
  await must(preview, "up -p shop-pr-7");
  t.is(await must(preview, "service ps -q shop-pr-7_web"), tasks, "nothing has changed");
  t.regex((await run(preview, "status")).stdout, /PROJECT +STATE\nshop-pr-7 +running\n\n/);
  t.regex(await must(preview, "compose logs -p shop-pr-7"), /started/);
  t.regex(await must(preview, "compose exec -p shop-pr-7 -T web cat /run/secrets/key"), /hunter2/);
  t.regex(await must(preview, "compose -p shop-pr-7 run --rm -T web echo ran"), /ran/);
  t.regex((await run(token, "service logs shop_web")).stderr, /Access denied/);
  t.regex((await run(token, "up -p shop-pr-8 --data-from shop")).stderr, /needs an admin/);
  const other = { ...admin, SITE: preview.SITE };
  t.regex((await run(other, "up -p shop-pr-7")).stderr, /shop-pr-7 is a preview/);

  await must(token, "down -v -p shop-pr-7");

  for (const line of ["image ls", "volume ls", "secret ls", "compose ls --all"])
    t.notRegex(await must(admin, line), /shop-pr-/, line);
  const secret = "secret create --label com.docker.stack.namespace=shop-pr-7 shop-pr-7_key key";
  await until("the name is free", async () => (await run(admin, secret)).code === 0);
  t.regex((await run(preview, "up -p shop-pr-7")).stderr, /shop-pr-7 already has a secret/);
});
