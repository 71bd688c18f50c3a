// The manual's recipes for sites, on two hosts. Each test builds on the previous one.

import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import test from "ava";
import { LOGIN, USER_LINE } from "../../features/proxy/users.ts";
import { echo, send, type Target } from "./client.ts";
import { ProxyScene } from "./scene.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { until } from "../rig/shell.ts";
import { programVolumes } from "../skein/programs.ts";

const rigTest = await rigTests();
const [SITE, WWW] = ["a.preview.example.org", "www.preview.example.org"];
const SLOW = { withinMs: 60_000, everyMs: 250 };

let scene: ProxyScene;
test.after.always(() => (scene as ProxyScene | undefined)?.[Symbol.asyncDispose]());

const site = (node = 1): Target => ({ ...scene.target(SITE, node), headers: LOGIN });

async function untilStatus(target: Target, expected: number): Promise<void> {
  const matches = () =>
    send(target).then(
      ({ status }) => status === expected,
      () => false,
    );
  await until(`${target.address} answers ${expected}`, matches, SLOW);
}

/** Runs a line of Certbot on the manager, against the test's ACME server. */
async function certbot(line: string): Promise<void> {
  const {
    manager: { host, installation, socket },
    pebble,
  } = scene;
  const cwd = join(host.directory, "certbot");
  await mkdir(cwd, { recursive: true });
  await writeFile(join(cwd, "skein"), `#!/bin/sh\nexec ${installation.skein.join(" ")} "$@"`, {
    mode: 0o755,
  });
  const folders = ["config", "work", "logs"].map((each) => `--${each}-dir ${cwd}/${each}`);
  const script = `PATH=${cwd}:$PATH ${line} -n --server ${pebble.directoryUrl} ${folders.join(" ")}`;
  const env = {
    SKEIN_HOST: `unix://${socket}`,
    REQUESTS_CA_BUNDLE: pebble.serverCa,
    DNS_HOOK: pebble.dnsHook,
  };
  await host.exec(["sh", "-c", script], { env });
}

async function up(users: string): Promise<string> {
  const { directory } = scene.manager.host;
  const web = {
    image: IMAGE,
    command: ["/node/node", "/programs/web-app.js"],
    volumes: programVolumes(),
    secrets: ["staff"],
    deploy: { replicas: 2 },
    "x-skein": {
      route: `${SITE},${WWW}`,
      route_redirect: SITE,
      route_auth: "staff",
      route_sticky: true,
      route_allow: "0.0.0.0/0",
    },
  };
  const project = { name: "blog", services: { web }, secrets: { staff: { file: "staff" } } };
  await writeFile(join(directory, "staff"), users);
  await writeFile(join(directory, "compose.yaml"), JSON.stringify(project));
  return scene.skein(`up --detach --file ${directory}/compose.yaml`);
}

rigTest("sites: the manual's Certbot command supplies a wildcard", async (t) => {
  if (!(await onPath("certbot"))) await installPackages(["certbot"]);
  scene = await ProxyScene.up(2, 1);
  const [recipe = ""] =
    /^certbot [^`]+'/m.exec(await readFile("docs/deploy/https.md", "utf8")) ?? [];
  const plugin =
    '--manual --manual-auth-hook "$DNS_HOOK" --agree-tos --register-unsafely-without-email';

  await certbot(recipe.replace(/--dns-.*\.ini/, plugin));

  t.regex(await scene.skein("cert ls"), /\*\.preview\.example\.org/);
});

rigTest(
  "sites: a project has a password and a redirect, and up changes the password",
  async (t) => {
    await t.throwsAsync(up("ann:sesame"), { message: /secrets\.staff.*USER:HASH in line 1/ });
    t.is(await scene.skein("secret ls --quiet"), "");
    await up(USER_LINE.replace("ann", "bob"));
    await untilStatus(site(), 401);
    t.is((await send(scene.target(WWW))).headers.location, `https://${SITE}/`);

    await up(USER_LINE);

    for (const node of [1, 2]) await untilStatus(site(node), 200);
    t.is((await send(scene.target(SITE))).status, 401);
    t.regex(
      await scene.skein("proxy ls"),
      /password, allowed addresses, sticky\n.*redirect to a\./,
    );
  },
);

rigTest("sites: Certbot's renewal reaches the proxy, and Skein orders nothing", async (t) => {
  const before = (await send(site())).serial;

  await certbot("certbot renew --force-renewal --no-random-sleep-on-renew");

  await until("it is served", async () => (await send(site())).serial !== before, SLOW);
  t.is(scene.pebble.count("Issued certificate"), 2);
});

rigTest(
  "sites: a node without a proxy passes neither an allow-list nor a health check",
  async (t) => {
    await scene.skein(
      "proxy enable --trusted-proxy 0.0.0.0/1 --trusted-proxy 128.0.0.0/1 --health-path /up --constraint node.hostname==h1",
    );
    const health = (node: number): Target => ({
      address: site(node).address,
      host: site(node).address,
      path: "/up",
    });

    await untilStatus(health(1), 200);
    await untilStatus(health(2), 503);

    t.is((await send(site(2))).status, 403);
    const forwarded = { "x-forwarded-proto": "https" };
    t.like(await echo({ ...site(), ca: undefined, headers: { ...LOGIN, ...forwarded } }), {
      headers: forwarded,
    });
  },
);

rigTest("sites: the old task serves after a failed canary with another port", async (t) => {
  const flags = `--route ${SITE}:3000 --args false`;

  await scene.skein(`service update --detach --update-canary 1 ${flags} blog_web`);

  const hasFailed = async () => (await scene.skein("service ps blog_web")).includes("Failed");
  await until("the canary has failed", hasFailed, SLOW);
  await scene.untilSettled(1);
  for (const body of [undefined, "x", undefined, "x"])
    t.like(await send({ ...site(), body }), { status: 200 });
});
