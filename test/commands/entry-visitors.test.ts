import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import test, { type ExecutionContext } from "ava";
import type { CommandContext } from "../../src/cli/command.ts";
import { offerTrust } from "../../src/commands/entry/cloudflare-proxy.ts";
import { planRecords } from "../../src/commands/entry/record-plan.ts";
import { requestSites } from "../../src/commands/entry/request-sites.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { RecordedDaemon, recorded } from "../cli/recorded-daemon.ts";
import { inProcessCli, type RunOptions } from "../cli/run-in-process.ts";
import { CERTIFICATES_PATH } from "../../src/features/proxy/cli/cert.ts";
import { EngineClient } from "../../src/cli/client/client.ts";

const NAME = "shop.test";

async function run(options: RunOptions, work: (context: CommandContext) => Promise<void>) {
  await using daemon = await new RecordedDaemon(options.routes ?? {}).listen();
  const cli = inProcessCli({ ...options, host: daemon.host });
  const path = daemon.host.replace("unix://", "");
  const client = new EngineClient({ kind: "unix", path, text: daemon.host }, cli.interrupt);
  await work({ ...cli, client, program: "skein" }).finally(() => client.close());
  return { stdout: cli.stdout.text, stderr: cli.stderr.text, requests: daemon.requests };
}

/** The route's URL leads to a local server, so no name is looked up. */
async function request(t: ExecutionContext, listener: RequestListener, certificateId = "c1") {
  const server = createServer(listener).listen(0, "127.0.0.1");
  t.teardown(() => void server.close());
  await once(server, "listening");
  const URL = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const routes = {
    "GET /skein/proxy": { json: { State: "running", Routes: [{ Host: NAME, Path: "", URL }] } },
    [`GET ${CERTIFICATES_PATH}`]: { json: [{ ID: certificateId, Names: [NAME] }] },
  };
  return run({ routes }, (context) => requestSites(context, [NAME, "unrouted.test"]));
}

const redirect =
  (target: (path: string) => string | undefined): RequestListener =>
  ({ url = "" }, response) => {
    const location = target(url);
    response.writeHead(location ? 308 : 401, location ? { location } : {}).end();
  };

test("entry enable: a site that redirects to its login or to another host answers", async (t) => {
  const login = await request(
    t,
    redirect((path) => (path === "/" ? "/login" : undefined)),
  );
  t.regex(login.stdout, /^http\S+ answers with status 401 from 127.0.0.1.\n$/);
  const elsewhere = await request(
    t,
    redirect(() => "http://localhost:1/"),
  );
  t.regex(elsewhere.stdout, /answers with status 308/);
  t.is(login.stderr + elsewhere.stderr, "");
});

test("entry enable: a request that fails at first is repeated", async (t) => {
  const statuses = [502, 200];
  const { stdout } = await request(t, (_, response) => response.writeHead(statuses.shift()!).end());
  t.regex(stdout, /status 200/);
});

test("entry enable: warns of a redirect loop, an error, a reset and a missing certificate", async (t) => {
  const cases: readonly (readonly [RequestListener, RegExp])[] = [
    [redirect((path) => path), /in a loop. Cloudflare's Flexible mode/],
    [redirect((path) => (path === "/" ? "/a" : "/")), /in a loop/],
    [(_, response) => response.writeHead(526).end(), /status 526/],
    [({ socket }) => socket.destroy(), /does not answer this machine: socket hang up/],
  ];
  for (const [listener, message] of cases) {
    const { stdout, stderr } = await request(t, listener);
    t.is(stdout, "");
    t.regex(stderr, new RegExp(`^WARNING: http.*${message.source}`));
  }
  t.regex((await request(t, () => t.fail(), "")).stderr, /skein proxy cert renew shop.test/);
});

test("entry enable: the plan shows which names are proxied afterwards", (t) => {
  const plan = (proxied?: boolean) =>
    planRecords(
      "a.test A 192.0.2.1\na.test proxied true\n",
      ["a.test", "b.test"],
      ["192.0.2.1"],
      proxied,
    );

  t.like(plan(), {
    lines: ["keep   a.test A 192.0.2.1 (proxied)", "add    b.test A 192.0.2.1"],
    isProxied: true,
  });
  t.is(plan(true).lines[1], "add    b.test A 192.0.2.1 (proxied)");
  t.like(plan(false), {
    lines: ["keep   a.test A 192.0.2.1 (no longer proxied)"],
    isProxied: false,
  });
});

/** Returns the trusted proxies that were stored, if any. */
async function trust(
  options: RunOptions,
  flags: Parameters<typeof offerTrust>[1],
  trusted = "192.0.2.7/32",
) {
  const { key } = LABELS.trustedProxies;
  const swarm = {
    ...recorded("swarm"),
    Spec: { Labels: { [LABELS.proxy.key]: "on", [key]: trusted } },
  };
  const routes = {
    "GET /swarm": { json: swarm },
    "GET /nodes": { json: [] },
    "POST /swarm/update": { json: {} },
  };
  const { stderr, requests } = await run({ ...options, routes }, (context) =>
    offerTrust(context, flags),
  );
  const spec = requests.find(({ method }) => method === "POST")?.body as
    typeof swarm.Spec | undefined;
  return { stderr, stored: spec?.Labels[key] };
}

test("entry enable: Cloudflare is trusted only after a yes or with the flag, beside the present balancers", async (t) => {
  const { stored = "" } = await trust({ columns: 80, input: "y" }, {});
  t.regex(stored, /^192.0.2.7\/32,.*104.16.0.0\/13/);
  t.true(LABELS.trustedProxies.type.parse(stored).ok);
  t.deepEqual(await trust({}, { trustCloudflare: true }), { stderr: "", stored });
  t.deepEqual(await trust({ columns: 80 }, {}, stored), { stderr: "", stored: undefined });
  t.is((await trust({ columns: 80, input: "n" }, {})).stored, undefined);
  for (const script of [
    await trust({}, {}),
    await trust({ columns: 80, input: "y" }, { yes: true }),
  ]) {
    t.is(script.stored, undefined);
    t.regex(script.stderr, /^WARNING: .* --trust-cloudflare/);
  }
});
