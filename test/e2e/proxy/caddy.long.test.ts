// Retries and logging of the proxy's configuration, in both releases of Caddy and without a cluster.

import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import test from "ava";
import { reservePort } from "../../support/addresses.ts";
import { caddyProgram } from "./caddy-image.ts";
import { connectHttp2, openWebSocket, send, sendHttp2, type Target } from "./client.ts";
import { LocalCaddy, type LocalSite } from "./local-caddy.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";

const rigTest = await rigTests();
const directory = await mkdtemp(join(tmpdir(), "caddy-"));
test.after.always(() => rm(directory, { recursive: true }));

const KEYED = { "idempotency-key": "1" };
/** Each request with the number of replicas that it may reach. */
const REQUESTS: readonly (readonly [Partial<Target>, number])[] = [
  [{ method: "GET" }, 2],
  [{ method: "HEAD" }, 2],
  [{ method: "POST", headers: KEYED }, 2],
  [{ method: "DELETE", headers: KEYED }, 2],
  [{ method: "DELETE" }, 1],
  [{ method: "POST", body: "x" }, 1],
  [{ method: "POST", body: "x", headers: KEYED }, 1],
  [{ method: "POST", body: "x", headers: { ...KEYED, "transfer-encoding": "chunked" } }, 1],
  [{ method: "GET", body: "x", headers: { "content-length": "1" } }, 1],
];

for (const release of ["current", "debian"] as const) {
  let program: Promise<string> | undefined;
  const start = async (caddy: LocalCaddy, site?: LocalSite): Promise<void> =>
    caddy.start(await (program ??= caddyProgram(release, directory)), directory, site);

  rigTest(
    `caddy, ${release}: a request that crashes its task is repeated at most once`,
    async (t) => {
      using caddy = new LocalCaddy();
      await start(caddy);
      // Earlier requests leave connections in the pool.
      for (const earlierCount of [0, 20]) {
        for (const [request, expected] of REQUESTS) {
          const target = { ...caddy.target, ...request };
          await caddy.startReplicas();
          await Promise.all(Array.from({ length: earlierCount }, () => send(target)));
          caddy.handled.length = 0;

          const { status } = await send({ ...target, path: "/crash" });

          t.deepEqual([request, status, caddy.handled.length], [request, 502, expected]);
        }
      }
    },
  );

  rigTest(`caddy, ${release}: requests wait while no task accepts connections`, async (t) => {
    using caddy = new LocalCaddy();
    await start(caddy);
    caddy.stopReplicas();
    // Caddy 2.6.2 discards the body when a connect fails.
    const requests = REQUESTS.filter(([{ body }]) => release === "current" || body === undefined);

    const [answers, socket] = await Promise.all([
      Promise.all(requests.map(([request]) => send({ ...caddy.target, ...request }))),
      openWebSocket(caddy.target),
      sleep(1200).then(() => caddy.startReplicas()),
    ]);

    socket.destroy();
    t.deepEqual(
      answers.map(({ status, text }) => `${status} ${text}`),
      requests.map(([{ body = "" }]) => `200 ${String(body)}`),
    );
  });

  rigTest(
    `caddy, ${release}: requests find the earlier port while the new one is closed`,
    async (t) => {
      const [port, oldPort] = [await reservePort(), await reservePort()];
      const server = createServer((request, response) => request.pipe(response));
      t.teardown(() => void server.close());
      server.listen(oldPort, "127.0.0.1");
      const upstream = { dnsName: "127.0.0.1", virtualAddress: undefined, isDualStack: false };
      using caddy = new LocalCaddy();
      await start(caddy, { routes: [{ port, upstream, earlierPort: oldPort }] });

      for (let index = 0; index < 20; index++) {
        const body = release === "current" && index % 2 === 0 ? "x" : undefined;
        t.like(await send({ ...caddy.target, body }), { status: 200, text: body ?? "" });
      }
    },
  );

  if (release === "current") {
    rigTest("caddy: HTTP/2 requests of unknown length survive a failed connect", async (t) => {
      using caddy = new LocalCaddy();
      await start(caddy);
      caddy.stopReplicas();
      const session = connectHttp2(caddy.target);
      t.teardown(() => session.destroy());

      const [get, post] = await Promise.all([
        sendHttp2(session, caddy.target),
        sendHttp2(session, { ...caddy.target, body: "x" }),
        sleep(1200).then(() => caddy.startReplicas()),
      ]);

      t.deepEqual([get, post], [200, 200]);
    });
  }

  rigTest(`caddy, ${release}: a failure is logged without path, query and headers`, async (t) => {
    using caddy = new LocalCaddy();
    await start(caddy);
    const target = { ...caddy.target, headers: { "x-api-key": "SAMPLE", referer: "/?SAMPLE" } };

    await send({ ...target, path: "/cut/SAMPLE?key=SAMPLE" }).catch(() => undefined);
    await send({ ...target, path: "/crash/SAMPLE?key=SAMPLE", body: "x" });

    await until("the failure is logged", async () => caddy.log.includes('"status":502'));
    t.regex(caddy.log, /incomplete response[^]*"method":"POST","host":"shop.example.org"/);
    t.notRegex(caddy.log, /SAMPLE/);
  });
}
