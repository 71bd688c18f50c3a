import { once } from "node:events";
import { type IncomingMessage, createServer } from "node:http";
import type { AddressInfo } from "node:net";
import test, { type ExecutionContext } from "ava";
import { requestSite } from "../../../../src/features/proxy/node/request-site.ts";
import {
  makeAnnotations,
  makeNetwork,
  makeNetworkAttachment,
  makeService,
  makeServiceSpec,
  makeTask,
  makeTaskStatus,
} from "../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { LOOP_STATUS } from "../../../../src/model/proxy/page.ts";
import { probedPage } from "../../../../src/model/proxy/probes.ts";
import { routesOf } from "../../../../src/model/proxy/routes.ts";
import { probeReportOf, probesOf, withProbeReport } from "../../../../src/model/task/readiness.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { probeTask } from "../../../../src/worker/engine/health/task-probe.ts";

/** A status, or the location of a redirect with its cookies. Undefined resets the connection. */
type Reply = number | string | readonly string[] | undefined;
type Pages = (path: string, request: IncomingMessage) => Reply;

const { signal } = new AbortController();
const STRIP = { [LABELS.routeStripPrefix.key]: "true" };
const http = (mode: string) => ({ [LABELS.routeHttp.key]: mode });

async function serve(t: ExecutionContext, pages: Pages): Promise<number> {
  const server = createServer((request, response) => {
    const reply = pages(request.url ?? "", request);
    if (reply === undefined) return void request.socket.destroy();
    if (typeof reply === "number") return void response.writeHead(reply).end();
    const [location, ...cookies] = [reply].flat();
    response.writeHead(302, { location, "set-cookie": cookies }).end();
  }).listen(0, "127.0.0.1");
  t.teardown(() => server.close());
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

function specOf(route: string, more: object = {}) {
  const labels = { [LABELS.route.key]: route, [LABELS.composeService.key]: "web", ...more };
  return makeServiceSpec({ annotations: makeAnnotations({ labels }), replicated: { replicas: 1 } });
}

const OTHERS = [makeService({ spec: specOf("shop.test/auth") })];

/** Returns the status that a task's probe and a site's probe get. The latter skips the proxy. */
async function statuses(t: ExecutionContext, pages: Pages, spec = specOf("shop.test")) {
  const port = await serve(t, pages);
  const networks = [makeNetworkAttachment({ network: makeNetwork(), addresses: ["127.0.0.1/8"] })];
  const probe = { ...probesOf(spec, OTHERS)[0]!, port, limitMs: 60_000 };
  const { status } = await probeTask(realClock, makeTask({ networks }), probe, signal);
  const page = probedPage(spec, routesOf(spec)[0]!, OTHERS);
  const site = { ...page, address: "127.0.0.1", port, isTls: false, isGrpc: false };
  return [status, await requestSite(site, 0, signal)];
}

for (const [location, expected, labels] of [
  ["/main?a=1", 500],
  ["main", 500],
  ["https://SHOP.test:443/main", 500],
  ["http://shop.test/main", 500],
  ["/authors", 500],
  ["http://shop.test/main", 302, http("serve")],
  ["https://shop.test/main", 302, http("only")],
  ["https://shop.test:8443/main", 302],
  ["//other.test/main", 302],
  ["https://shop.test@other.test/", 302],
  ["/Auth/login", 302],
  ["http://[", 302],
  ["/", LOOP_STATUS],
  ["#top", LOOP_STATUS],
] as const) {
  test(`page request: a redirect to ${location} gives ${expected}`, async (t) => {
    const pages: Pages = (path) => (path === "/" ? location : 500);
    t.deepEqual(await statuses(t, pages, specOf("shop.test", labels)), [expected, expected]);
  });
}

test("page request: five redirects are followed, and a sixth is a loop", async (t) => {
  const chain = (count: number) => (path: string) => (path.length > count ? 200 : `${path}x`);
  t.deepEqual(await statuses(t, chain(5)), [200, 200]);
  t.deepEqual(await statuses(t, chain(6)), [LOOP_STATUS, LOOP_STATUS]);
});

test("page request: a redirect gets the cookies that have not expired", async (t) => {
  const pages: Pages = (_, { headers: { cookie } }) => {
    if (cookie === undefined) return ["/", "a=1; Path=/; Secure", "b=2", "nameless"];
    if (cookie === "a=1; b=2") return ["/", "a=3=; Max-Age=600", "b=; Max-Age=0"];
    return cookie === "a=3=" ? 200 : 500;
  };
  t.deepEqual(await statuses(t, pages), [200, 200]);
});

test("page request: a reset after a redirect is silence", async (t) => {
  const pages: Pages = (path) => (path === "/" ? "/main" : undefined);
  t.deepEqual(await statuses(t, pages), [undefined, "silent"]);
});

test("page request: a container gets redirects without the stripped prefix", async (t) => {
  for (const [location, expected] of [
    ["/app/main", 200],
    ["main", 200],
    ["/main", 302],
    ["/application", 302],
  ] as const) {
    const pages: Pages = (path, { headers }) =>
      headers["x-forwarded-prefix"] === "/app"
        ? ({ "/": location, "/main": 200 }[path] ?? 404)
        : 400;
    t.is((await statuses(t, pages, specOf("shop.test/app", STRIP)))[0], expected, location);
  }
});

test("probe report: eight pages fit, and 0.6.0 reads the answers beside them", (t) => {
  const ports = Array.from({ length: 8 }, (_, at) => 65_000 + at);
  const report = {
    round: 2 ** 32,
    answers: Object.fromEntries(ports.map((port) => [port, 3])),
    pages: Object.fromEntries(ports.map((port) => [port, "ok" as const])),
    wroteNothing: true,
    watch: { round: Number.MAX_SAFE_INTEGER, pages: ports.map(() => "loop" as const) },
  };
  const status = withProbeReport(makeTaskStatus(), report);

  t.deepEqual(probeReportOf(status), report);
  t.true(status.unknownFields![2]! <= 127);
  t.is(String.fromCharCode(...status.unknownFields!).match(/(\d+)=(3)/g)?.length, 8);
});
