// The recipe's script and Caddy, on loopback, behind an imitation of Cloudflare.
import type { ExecutionContext } from "ava";
import { planRecords } from "../../../src/commands/entry/record-plan.ts";
import { selfSigned } from "../../features/proxy/manager/issuance/openssl.ts";
import { temporaryFolder } from "../../node/state-backup/support.ts";
import { reservePort } from "../../support/addresses.ts";
import { caddyProgram } from "../proxy/caddy-image.ts";
import type { Answer } from "../proxy/client.ts";
import { LocalCaddy } from "../proxy/local-caddy.ts";
import { WaitingCaddy } from "../proxy/waiting-caddy.ts";
import { rigTests } from "../rig/guard.ts";
import { CloudflareEdge, OWN_PAGE } from "./cloudflare-edge.ts";
import { CloudflareZone, type DnsRecord } from "./cloudflare-zone.ts";
import { runRecipe } from "./recipe.ts";

const rigTest = await rigTests();

const ADDRESS = "127.0.0.1";
const [SITE, PREVIEW] = ["www.shop.test", "7.pr.shop.test"];

function proxiedRecord(name: string): DnsRecord {
  return { id: name, name, type: "A", content: ADDRESS, ttl: 1, proxied: true };
}

/** Starts Caddy with routes for both names, and a certificate for `certified`. */
async function startOrigin(t: ExecutionContext, certified: string) {
  const [caddy, folder] = [new LocalCaddy(), temporaryFolder(t)];
  t.teardown(() => caddy[Symbol.dispose]());
  const { chain, key } = await selfSigned(folder, `DNS:${certified}`);
  await caddy.start(await caddyProgram("current", folder), folder, {
    routes: [{ host: SITE }, { host: PREVIEW }],
    certificates: [{ id: "site", hostNames: [certified], chain, key }],
    thumbprint: "account",
  });
  return { http: caddy.plainTarget.port!, https: caddy.target.port!, ca: chain };
}

async function startEdge(
  t: ExecutionContext,
  zone: CloudflareZone,
  origin: CloudflareEdge["origin"],
  name?: string,
): Promise<CloudflareEdge> {
  const own = { address: ADDRESS, http: await reservePort(), https: await reservePort() };
  return CloudflareEdge.start(t, zone, own, origin, name);
}

/** Runs the job of `entry enable --proxied`, and returns its output. */
async function runJob(
  t: ExecutionContext,
  zone: CloudflareZone,
  more: Readonly<Record<string, string>>,
): Promise<string> {
  const variables = {
    SKEIN_ENTRY: ADDRESS,
    ZONE: "shop.test",
    TTL: "60",
    PROXIED: "true",
    ...more,
  };
  let output = "";
  const keep = (stdout: string): void => void (output = stdout);
  t.is(await runRecipe(t, "cloudflare/update.sh", zone.api, variables, keep), "");
  return output;
}

rigTest(
  "cloudflare: the CA reaches a name without a certificate, which is proxied once it has one",
  async (t) => {
    const zone = new CloudflareZone([proxiedRecord(SITE)]);
    const edge = await startEdge(t, zone, await startOrigin(t, PREVIEW));
    const challenge = `http://${SITE}/.well-known/acme-challenge/token`;
    t.like(await edge.visit(challenge), { status: 525, text: OWN_PAGE });

    await runJob(t, zone, { SKEIN_NAMES: SITE, SKEIN_UNCERTIFIED_NAMES: SITE });
    t.like(await edge.visit(challenge), { status: 200, text: "token.account" });

    edge.origin = await startOrigin(t, SITE);
    await runJob(t, zone, { SKEIN_NAMES: SITE, SKEIN_UNCERTIFIED_NAMES: "" });
    t.true(edge.isProxied(SITE));
    t.like(await edge.visit(`https://${SITE}/`, { body: "order" }), { status: 200, text: "order" });
    t.like(await edge.visit(challenge), { status: 200, text: "token.account" });
  },
);

rigTest("cloudflare: a preview is served, although a wildcard above it is proxied", async (t) => {
  const zone = new CloudflareZone([proxiedRecord("*.shop.test")]);
  const edge = await startEdge(t, zone, await startOrigin(t, PREVIEW));
  await t.throwsAsync(edge.visit(`https://${PREVIEW}/`), { code: "ERR_TLS_CERT_ALTNAME_INVALID" });

  await runJob(t, zone, { SKEIN_NAMES: "*.pr.shop.test" });

  t.like(await edge.visit(`https://${PREVIEW}/`), { status: 200 });
});

rigTest("cloudflare: the plan names each reason, and the records follow it", async (t) => {
  const notes = {
    "shop.test": "proxied",
    "*.shop.test": "proxied",
    "new.shop.test": "proxied once it has a certificate",
    "api.eu.shop.test": "not proxied: Cloudflare's free certificate does not cover it",
    "paid.eu.shop.test": "proxied",
    "ssh.shop.test": "not proxied: it has no route",
    "traefik.shop.test": "proxied",
  };
  const names = Object.keys(notes);
  const zone = new CloudflareZone(["paid.eu.shop.test", "traefik.shop.test"].map(proxiedRecord));
  const variables = {
    NAMES: names.join(" "),
    SKEIN_UNCERTIFIED_NAMES: "new.shop.test paid.eu.shop.test",
    SKEIN_UNROUTED_NAMES: "ssh.shop.test traefik.shop.test",
  };

  const printed = await runJob(t, zone, { ...variables, PLAN: "true" });
  await runJob(t, zone, variables);

  const { lines } = planRecords(printed, names, [ADDRESS], true);
  t.deepEqual(
    lines.map((line) => /\((.*)\)$/.exec(line)?.[1]),
    Object.values(notes),
  );
  t.deepEqual(
    names.map((name) => zone.serving(name)[0]?.["proxied"]),
    Object.values(notes).map((note) => note === "proxied"),
  );
});

rigTest("cloudflare: the visitor learns that a form may have been saved", async (t) => {
  const scene = await WaitingCaddy.start(t, { confirms: true });
  const { host, port, ca } = scene.caddy.target;
  const zone = new CloudflareZone([proxiedRecord(host)]);
  const edge = await startEdge(t, zone, { http: 0, https: port!, ca: ca! }, "example.org");
  const lose = async (answer: Promise<Answer>): Promise<Answer> => {
    (await scene.nextConfirmation()).end(false);
    return answer;
  };

  const proxied = await lose(edge.visit(`https://${host}/`, { body: "order" }));
  const direct = await lose(scene.send({ body: "order" }));

  t.regex(proxied.text, /may or may not have been saved/);
  t.deepEqual([proxied.status, direct.status, direct.text], [500, 504, proxied.text]);
  scene.caddy.respond = (_, response) => response.writeHead(504).end("the application's");
  t.like(await edge.visit(`https://${host}/`), { status: 504, text: OWN_PAGE });
});
