// The settings of routes and listeners, with real Caddy and HAProxy on loopback.

import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http2";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { err, ok } from "../../../src/base/result.ts";
import { LOGIN, USER } from "../../features/proxy/users.ts";
import { reservePort } from "../../support/addresses.ts";
import { caddyProgram, type Release } from "./caddy-image.ts";
import { connectHttp2, echo, open, openWebSocket, send, type Target } from "./client.ts";
import { BALANCER, startHaproxy, unpackHaproxy } from "./haproxy.ts";
import { LocalCaddy, type LocalSite } from "./local-caddy.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";

const rigTest = await rigTests();
const directory = await mkdtemp(join(tmpdir(), "caddy-"));
test.after.always(() => rm(directory, { recursive: true }));

const [OFFICE, STRANGER, NODE] = ["127.1.0.5", "127.2.0.5", "127.1.9.1"];
/** Includes the ingress network, as 10.0.0.0/8 does. */
const ALLOWED = ["127.1.0.0/16"];
const CLAIMS = { "x-forwarded-for": OFFICE, "x-real-ip": OFFICE, "x-forwarded-proto": "https" };

const programs: Partial<Record<Release | "haproxy", string>> = {};

async function start(release: Release, site: LocalSite): Promise<LocalCaddy> {
  const caddy = new LocalCaddy();
  const program = (programs[release] ??= await caddyProgram(release, directory));
  await caddy.start(program, directory, { meshSubnets: ["127.1.9.0/24"], ...site });
  return caddy;
}

async function statusOf(target: Target, localAddress = OFFICE, headers = {}): Promise<number> {
  return (await send({ ...target, localAddress, headers })).status;
}

for (const release of ["current", "debian"] as const) {
  rigTest(
    `caddy, ${release}: a protected route needs its address and password on both ports`,
    async (t) => {
      const protection = ok({ allowed: ALLOWED, users: [USER] });
      using caddy = await start(release, { routes: [{ protection, http: "serve" }] });
      const wrong = { authorization: `Basic ${btoa("ann:other")}` };

      for (const target of [caddy.target, caddy.plainTarget]) {
        t.is(await statusOf(target), 401);
        t.is(await statusOf(target, OFFICE, wrong), 401);
        t.is(await statusOf(target, STRANGER, { ...LOGIN, ...CLAIMS }), 403);
        t.is(await statusOf(target, NODE, LOGIN), 403);
      }
      const target = { ...caddy.target, localAddress: OFFICE, path: "/echo" };
      await t.throwsAsync(openWebSocket(target), { message: "status 401" });
      t.deepEqual(caddy.handled, []);
      t.regex((await send(target)).headers["www-authenticate"] ?? "", /^Basic /);
      const answer = await send({ ...target, headers: LOGIN });
      t.like(answer, { status: 200, headers: { "cache-control": "private" } });
      t.notRegex(answer.text, /authorization/);
    },
  );

  rigTest(
    `caddy, ${release}: closed, plain and redirecting routes affect only their own requests`,
    async (t) => {
      const www = { host: "www.example.org", path: "/a%2Fb?c={env.HOME}" };
      using caddy = await start(release, {
        healthPath: "/up",
        routes: [
          { http: "serve" },
          { path: "/lost", protection: err("no secret") },
          { path: "/empty", protection: ok({ users: [] }) },
          { host: www.host, redirect: "shop.example.org" },
        ],
      });
      const { target, plainTarget } = caddy;

      t.is(await statusOf({ ...target, path: "/lost/a" }), 503);
      t.is(await statusOf({ ...target, path: "/empty" }), 401);
      t.is(await statusOf({ ...plainTarget, path: "/empty" }, OFFICE, CLAIMS), 308);
      t.like(await echo({ ...plainTarget, path: "/echo", headers: CLAIMS }), {
        headers: { "x-forwarded-proto": "http" },
      });
      for (const each of [target, plainTarget])
        t.is(
          (await send({ ...each, ...www })).headers.location,
          `https://shop.example.org${www.path}`,
        );
      t.like(await send({ ...plainTarget, host: "127.0.0.1", path: "/up" }), { text: "OK\n" });
      t.like(await send({ ...plainTarget, path: "/up" }), { status: 200, text: "" });
    },
  );

  rigTest(
    `caddy, ${release}: a prefix is stripped once, also from a repeated request`,
    async (t) => {
      using caddy = await start(release, { routes: [{ path: "/api", stripsPrefix: true }] });

      for (const [path, url] of [
        ["/api?echo", "/?echo"],
        ["/API/api/echo", "/api/echo"],
        ["/api/a%2Fb/echo/", "/a%2Fb/echo/"],
      ] as const)
        t.like(await echo({ ...caddy.target, path }), {
          url,
          headers: { "x-forwarded-prefix": "/api" },
        });
      await send({ ...caddy.target, path: "/api/crash" });
      t.deepEqual(caddy.handled.slice(-2), ["/crash", "/crash"]);
    },
  );

  rigTest(
    `caddy, ${release}: a cookie keeps a client on one task, and an unknown one is replaced`,
    async (t) => {
      using caddy = await start(release, { routes: [{ stickyCookie: "skein-web" }] });
      const target = { ...caddy.target, path: "/a/echo" };
      const first = await send({ ...target, headers: { cookie: "skein-web=gone" } });
      const [cookie = "", path] = first.headers["set-cookie"]?.[0]?.split("; ") ?? [];

      const answers = await Promise.all(
        Array.from({ length: 20 }, (_, index) =>
          echo({ ...target, headers: { cookie }, method: index % 2 ? "GET" : "POST" }),
        ),
      );

      t.deepEqual([path, new Set(answers.map(({ task }) => task)).size], ["Path=/", 1]);
    },
  );

  rigTest(
    `caddy, ${release}: compression delays neither event streams nor WebSockets`,
    async (t) => {
      using caddy = await start(release, { routes: [{ compresses: true, hasGrpc: true }] });
      const headers = { "accept-encoding": "gzip", padding: "x".repeat(1000) };

      t.like(await send({ ...caddy.target, path: "/echo", headers }), {
        headers: { "content-encoding": "gzip" },
      });
      const stream = await open({
        ...caddy.target,
        path: "/events",
        headers: { ...headers, accept: "text/event-stream" },
      });
      t.is(stream.destroy().headers["content-encoding"], undefined);
      (await openWebSocket({ ...caddy.target, headers })).destroy();
    },
  );

  rigTest(
    `caddy, ${release}: a gRPC call streams in both directions, and gets its trailers`,
    async (t) => {
      const port = await reservePort();
      const type = { "content-type": "application/grpc" };
      const server = createServer((request, response) => {
        response.addTrailers({ "grpc-status": "5" });
        request.pipe(response.writeHead(200, type));
      }).listen(port, "127.0.0.1");
      t.teardown(() => void server.close());
      const upstream = { dnsName: undefined, virtualAddress: "127.0.0.1", isDualStack: false };
      using caddy = await start(release, {
        routes: [{ path: "/a.B", port, upstream, hasGrpc: true, compresses: true }],
      });
      const session = connectHttp2(caddy.target);

      const call = session.request({
        ":authority": caddy.target.host,
        ":method": "POST",
        ":path": "/a.B/C",
        te: "trailers",
        ...type,
      });
      call.write("first");

      t.is(String(await once(call, "data")), "first");
      t.like(await once(call.end(), "trailers"), [{ "grpc-status": "5" }]);
      session.destroy();
    },
  );

  rigTest(
    `caddy, ${release}: the access log has no credentials, and paths only on request`,
    async (t) => {
      for (const accessLog of ["on", "paths"] as const) {
        using caddy = await start(release, {
          accessLog,
          routes: [{ protection: ok({ users: [USER] }) }],
        });

        await send({
          ...caddy.target,
          path: "/echo?key=SAMPLE",
          headers: { ...LOGIN, "x-key": "SAMPLE" },
        });

        await until("the request is logged", async () => caddy.log.includes('"status":200'));
        t.notRegex(caddy.log, /SAMPLE|Basic|"ann"|\$2y/);
        t.is(caddy.log.includes('"uri":"/echo"'), accessLog === "paths");
      }
    },
  );
}

for (const mode of ["http", "https", "tcp"] as const) {
  rigTest(
    `caddy: behind HAProxy in mode ${mode}, only the real client counts, and no request loops`,
    async (t) => {
      using caddy = await start("current", {
        [mode === "tcp" ? "proxyProtocolSenders" : "trustedProxies"]: [`${BALANCER}/32`],
        healthPath: "/up",
        routes: [{}, { path: "/staff", protection: ok({ allowed: ALLOWED }) }],
      });
      using haproxy = await startHaproxy(
        (programs.haproxy ??= await unpackHaproxy(directory)),
        caddy,
        mode,
      );
      const headers = { ...CLAIMS, "x-forwarded-host": "other.example.org" };

      for (const { target, plainTarget } of [haproxy, caddy]) {
        t.is(await statusOf(plainTarget, STRANGER, CLAIMS), 308);
        t.like(
          (await echo({ ...target, path: "/echo", localAddress: STRANGER, headers })).headers,
          {
            "x-forwarded-for": STRANGER,
            "x-real-ip": STRANGER,
            "x-forwarded-proto": "https",
            "x-forwarded-host": target.host,
          },
        );
        t.is(await statusOf({ ...target, path: "/staff" }), 200);
        t.is(await statusOf({ ...target, path: "/staff" }, STRANGER, CLAIMS), 403);
        (await openWebSocket(target)).destroy();
      }
      t.is(await statusOf({ ...caddy.plainTarget, host: "127.0.0.1", path: "/up" }, NODE), 503);
      t.is(await statusOf(caddy.plainTarget, NODE, CLAIMS), mode === "tcp" ? 308 : 200);
      t.is(await statusOf({ ...caddy.target, path: "/staff" }, NODE, CLAIMS), 403);
    },
  );
}

rigTest("caddy: the PROXY header of a balancer that is not listed is ignored", async (t) => {
  for (const proxyProtocolSenders of [["127.0.0.3/32"], []]) {
    using caddy = await start("current", {
      proxyProtocolSenders,
      healthPath: "/up",
      routes: [{ protection: ok({ allowed: ALLOWED }) }],
    });
    using haproxy = await startHaproxy(
      (programs.haproxy ??= await unpackHaproxy(directory)),
      caddy,
      "tcp",
    );

    t.is(await statusOf(haproxy.target), 403);
  }
});
