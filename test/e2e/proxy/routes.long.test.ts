// Routes of a project that change under load, on two hosts. Each test builds on the previous one.

import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { until } from "../rig/shell.ts";
import { describeLoad, underLoad } from "./load.ts";
import { ProxyScene } from "./scene.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { programVolumes } from "../skein/programs.ts";

const rigTest = await rigTests();
const SITE = "blog.example.org";
const routed = (route = SITE): object => ({ "x-skein": { route } });

let scene: ProxyScene;
test.after.always(() => (scene as ProxyScene | undefined)?.[Symbol.asyncDispose]());

/** Returns the exit code and the messages. */
async function up(
  apps: Readonly<Record<string, object>>,
  flags: readonly string[] = [],
): Promise<string> {
  const file = join(scene.manager.host.directory, "compose.yaml");
  const common = {
    image: IMAGE,
    command: ["/node/node", "/programs/web-app.js"],
    volumes: programVolumes(),
    expose: [80],
    healthcheck: {
      test: ["CMD", "wget", "-qO-", "http://127.0.0.1/"],
      interval: "1s",
      retries: 30,
    },
    deploy: { update_config: { monitor: "3s", order: "start-first", failure_action: "pause" } },
  };
  const services = Object.fromEntries(
    Object.entries(apps).map(([NAME, own]) => [NAME, { ...common, environment: { NAME }, ...own }]),
  );
  await writeFile(file, JSON.stringify({ name: "blog", services, networks: { other: {} } }));
  const { code, stderr } = await scene.manager.skein("up", "--detach", "--file", file, ...flags);
  return `${code} ${stderr}`;
}

async function servesThrough(
  t: ExecutionContext,
  name: string,
  action: () => Promise<unknown>,
): Promise<void> {
  const load = await underLoad(scene.targets(SITE), async () => {
    await action();
    await scene.untilServed(name, SITE);
    await scene.untilSettled();
  });
  t.log(describeLoad(load));
  if (load.failures.length > 0)
    t.log(
      await scene.manager
        .skein("service", "logs", "--since", "30s", "skein-proxy")
        .then(({ stdout, stderr }) => stdout + stderr),
    );
  t.deepEqual(load.failures, []);
}

rigTest("routes: up, proxy ls, explain and top report a port without a listener", async (t) => {
  scene = await ProxyScene.up(2, 1);
  const problem = /Nothing listens on port 3000 in blog_app\. It listens on 80:/;

  t.regex(await up({ app: routed(`${SITE}:3000`) }), problem);
  t.regex(await scene.skein("explain blog_app"), problem);
  t.regex(await scene.skein("proxy ls"), /broken/);
  const isInTop = async () =>
    /Nothing\s+listens\s+on\s+port\s+3000/.test((await scene.manager.skein("top")).stdout);
  await until("top reports the port", isInTop, { withinMs: 120_000, everyMs: 1000 });

  t.notRegex(await up({ app: routed() }), /Nothing listens/);
  await scene.untilServed("app", SITE);
});

const front = { ...routed(), depends_on: ["app"] };
const broken = { entrypoint: ["/missing"] };

rigTest("routes: a name moves to a dependent service once that starts, and back", async (t) => {
  await servesThrough(t, "app", async () =>
    t.regex(await up({ app: {}, front: { ...front, ...broken } }, ["--wait-timeout", "10"]), /^1 /),
  );
  await servesThrough(t, "front", async () => t.regex(await up({ app: {}, front }), /^0 /));
  await servesThrough(t, "app", async () => t.regex(await up({ app: routed(), front: {} }), /^0 /));
});

rigTest(
  "routes: a site serves through a failed and a good update to another network",
  async (t) => {
    const app = { ...routed(), networks: ["other"] };
    await servesThrough(t, "app", async () =>
      t.regex(await up({ app: { ...app, ...broken }, front: {} }), /^1 /),
    );
    await servesThrough(t, "app", async () => t.regex(await up({ app, front: {} }), /^0 /));
  },
);

rigTest("routes: a renamed service keeps its site", async (t) => {
  await servesThrough(t, "web", async () =>
    t.regex(await up({ web: routed() }, ["--remove-orphans"]), /^0 /),
  );
  t.notRegex(await scene.skein("service ls"), /blog_app/);
});

rigTest("routes: a host's own program on a published port is named", async (t) => {
  const script = `process.title = "own-site";
    net.createServer().listen(80, "0.0.0.0", () => net.createServer().listen(8080, console.log))`;
  const server = await scene.cluster.rig
    .host(2)
    .spawn([process.execPath, "-e", script], { stdio: "pipe" });
  t.teardown(() => void server.kill());
  await once(server.stdout!, "data");
  const taken = /port 8080\/tcp is in use by own-site on h2\./;

  t.regex(
    (await scene.manager.skein("proxy", "enable")).stderr,
    /port 80\/tcp is in use by own-site on h2\./,
  );
  t.regex(await up({ web: { ports: ["8080:80"] } }), taken);
  t.regex(await scene.skein("explain blog_web"), taken);
});
