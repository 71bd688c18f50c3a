// Real Caddy on loopback gets the same requests with flat and with grouped routes.

import { mkdtemp, readFile, rm } from "node:fs/promises";
import { Agent } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { objectIn } from "../../../src/base/json.ts";
import { err, ok } from "../../../src/base/result.ts";
import { PROBE_AGENT } from "../../../src/model/proxy/probes.ts";
import { rigTests } from "../rig/guard.ts";
import { run, until } from "../rig/shell.ts";
import { canReload } from "../../../src/features/proxy/core/plan/caddy-reload.ts";
import { caddyProgram } from "./caddy-image.ts";
import { send, type Echo, type Target } from "./client.ts";
import { LocalCaddy, OTHER_SITES, type LocalSite } from "./local-caddy.ts";
import { WaitingCaddy } from "./waiting-caddy.ts";

const rigTest = await rigTests();
const directory = await mkdtemp(join(tmpdir(), "groups-"));
test.after.always(() => rm(directory, { recursive: true }));

const SHOP = "shop.example.org";
/** The name of the cookie in a response identifies the route. */
const ROUTES: NonNullable<LocalSite["routes"]> = [
  { host: SHOP },
  { host: SHOP, path: "/api", stripsPrefix: true },
  { host: SHOP, path: "/api/closed", protection: err("no secret") },
  { host: "staff.example.org", protection: ok({ allowed: ["192.0.2.0/24"] }) },
  { host: "www.example.org", redirect: SHOP },
  { host: "paths.example.org", path: "/api" },
  { host: "paths.example.net", path: "/api" },
  { host: "*.example.org" },
  { host: "*.example.org", path: "/api/closed" },
  { host: "*.deep.example.org", path: "/api" },
  ...OTHER_SITES,
  ...OTHER_SITES.slice(0, 12).map((each) => ({ ...each, path: "/api" })),
].map((each, index) => ({ ...each, stickyCookie: `r${index}` }));

const HOSTS = [
  ...[SHOP, "SHOP.Example.ORG", `${SHOP}:8443`, `${SHOP}.`, "Shop.example.org.:443"],
  ...["staff", "www", "paths", "other", "OTHER", "*", "a.deep"].map((to) => `${to}.example.org`),
  ...["a.b.deep.example.org", "example.org", "paths.example.net", "127.0.0.1", "[::1]:443"],
];
const REQUESTS = [
  ...HOSTS.flatMap((host) =>
    ["/", "/api/", "/API/", "/apix/", "/api/closed/", "//api/../"].map((path) => ({
      host,
      path: `${path}echo?a=1`,
    })),
  ),
  ...HOSTS.map((host) => ({ host, path: "/up" })),
  ...OTHER_SITES.map(({ host }) => ({ host, path: "/api/echo" })),
];

/** Maps each request to its response, and to what the application has received. */
async function outcomesOf(target: Target): Promise<Record<string, string>> {
  const outcomes: Record<string, string> = {};
  const agent = target.ca === undefined ? undefined : new Agent({ keepAlive: true });
  for (const { host, path } of REQUESTS) {
    const { status, headers, text } = await send({ ...target, path, headers: { host }, agent });
    const route = headers["set-cookie"]?.[0]?.split("=")[0];
    const echo = objectIn(text) as Echo | undefined;
    const body = echo ? JSON.stringify([echo.url, echo.headers]) : text;
    outcomes[host + path] = `${status} ${route ?? headers.location ?? "-"} ${body}`;
  }
  agent?.destroy();
  return outcomes;
}

/** The tally samples after 200 lines, so these requests must be the first. */
async function countedOf({ target, tallyPath }: LocalCaddy): Promise<readonly string[]> {
  if (tallyPath === undefined) return [];
  const read = async (): Promise<readonly string[]> =>
    (await readFile(tallyPath, "utf8")).split("\n").flatMap((line) => {
      const { site, status, probe } = objectIn(line) ?? {};
      return probe === undefined ? [] : JSON.stringify([site, status]);
    });
  for (const host of HOSTS)
    await send({ ...target, path: "/api/a", headers: { host, "user-agent": PROBE_AGENT } });
  await until("all requests are counted", async () => (await read()).length === HOSTS.length);
  return (await read()).toSorted();
}

for (const release of ["current", "debian"] as const) {
  rigTest(`groups, ${release}: each request gets the same route as in a flat list`, async (t) => {
    const program = await caddyProgram(release, directory);
    const counts = canReload(await run([program, "version"]));
    // With "serve", port 80 has the routes too.
    for (const http of ["redirect", "serve"] as const) {
      const observe = async (isGrouped: boolean) => {
        using caddy = new LocalCaddy();
        caddy.isGrouped = isGrouped;
        if (counts) caddy.tallyPath = join(directory, `${release}-${http}-${isGrouped}.log`);
        const routes = ROUTES.map((each, index) => (index % 2 === 0 ? { ...each, http } : each));
        await caddy.start(program, directory, { routes, healthPath: "/up" });
        const counted = await countedOf(caddy);
        const [secure, plain] = await Promise.all(
          [caddy.target, caddy.plainTarget].map(outcomesOf),
        );
        return { counted, secure, plain };
      };

      const grouped = await observe(true);

      t.deepEqual(grouped, await observe(false));
      t.is(grouped.counted.includes(`["${SHOP}/api",200]`), counts);
      for (const [request, expected] of Object.entries({
        "SHOP.Example.ORG/API/": "200 r1 ",
        "Shop.example.org.:443/api/closed/": "503 ",
        "staff.example.org/": "403 ",
        "www.example.org/": `308 https://${SHOP}/`,
        "paths.example.org/api/closed/": "200 r5 ",
        "paths.example.org/": "200 r7 ",
        "paths.example.net/": "404 ",
        "other.example.org/api/closed/": "200 r8 ",
        "a.b.deep.example.org/api/": "404 ",
      }))
        t.is(grouped.secure?.[`${request}echo?a=1`]?.slice(0, expected.length), expected, request);
    }
  });
}

rigTest("groups: a form and a failed page wait for their site, and others do not", async (t) => {
  const scene = await WaitingCaddy.start(t, { isGrouped: true });
  scene.setAway(true);

  const waiting = [scene.send({ body: "form" }), scene.send()];
  await scene.untilWaiting(2);
  t.like(await scene.send({ ...OTHER_SITES[1], body: "other" }), { status: 500 });
  scene.setAway(false);

  t.like(await Promise.all(waiting), [{ text: "form" }, { text: "page" }]);
  t.deepEqual(scene.forms, ["other", "form"]);
});

rigTest("groups: with confirm, only a confirmed form gets its reply", async (t) => {
  const scene = await WaitingCaddy.start(t, { isGrouped: true, confirms: true });

  for (const isSafe of [true, false]) {
    const answer = scene.send({ body: String(isSafe) });
    (await scene.nextConfirmation()).end(isSafe);
    t.is((await answer).status, isSafe ? 200 : 504);
  }
  t.deepEqual(scene.forms, ["true", "false"]);
});
