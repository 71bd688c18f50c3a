import { setTimeout } from "node:timers/promises";
import { importImages, tagOf } from "../../test/e2e/projects/debian-images.ts";
import { send, type Target } from "../../test/e2e/proxy/client.ts";
import { ProxyScene } from "../../test/e2e/proxy/scene.ts";
import { until } from "../../test/e2e/rig/shell.ts";
import { PATIENCE, StandbyScene } from "../../test/e2e/standby/scene.ts";
import { deploy, type Print } from "./scenes.ts";
import { writtenBytes } from "./space.ts";

const RUN_SECONDS = Number(process.env["RUN_SECONDS"] ?? 15);
/** Forms a second. */
const RATES = [1, 10];
const NAMES = ["without", "with"] as const;
type Name = (typeof NAMES)[number];

/** Answers a request with the result of the SQL in its body. */
const SITE = `mkdir -p /tmp/site/cgi-bin
printf '#!/bin/sh\\necho; exec psql -h db -Atc "$$(head -c $$CONTENT_LENGTH)"' > /tmp/site/cgi-bin/sql
chmod +x /tmp/site/cgi-bin/sql
exec httpd -f -p 8000 -h /tmp/site`;

interface Run {
  readonly latenciesMs: readonly number[];
  readonly poolBytes: number;
}

/** Sends forms that insert one row to two shops with a standby, of which one has `confirm`. */
export async function benchConfirm(rounds: number, print: Print): Promise<object> {
  await using proxy = await ProxyScene.up(3, 3);
  const scene = new StandbyScene(proxy.cluster);
  const siteOf = (name: Name): Target => ({
    ...proxy.target(`${name}.example.org`),
    path: "/cgi-bin/sql",
  });
  await importImages(proxy.hosts, ["postgres"]);
  await Promise.all(NAMES.map((name) => deployShop(scene, name, siteOf(name))));
  const results: object[] = [];
  for (const rate of RATES) {
    const runs: Record<Name, Run[]> = { without: [], with: [] };
    for (let round = 0; round < rounds; round++)
      for (const name of round % 2 === 0 ? NAMES : NAMES.toReversed()) {
        runs[name].push(await sendForms(scene, siteOf(name), rate));
        print(`${name}, ${rate} a second: ${JSON.stringify(summary(runs[name].slice(-1)))}`);
      }
    results.push({ rate, without: summary(runs.without), with: summary(runs.with) });
  }
  return results;
}

/** The shop `with` has `confirm`. */
export async function deployShop(scene: StandbyScene, name: Name, site: Target): Promise<void> {
  const common = {
    image: tagOf("postgres"),
    pull_policy: "never",
    restart: "always",
    environment: { POSTGRES_PASSWORD: "shop", PGPASSWORD: "shop", PGUSER: "postgres" },
  };
  const db = { ...common, volumes: ["data:/var/lib/postgresql/data"] };
  const web = {
    ...common,
    command: ["sh", "-ec", SITE],
    deploy: { labels: { "skein.route": `${site.host}:8000` } },
  };
  const settings = { standby: "auto", confirm: name === "with" };
  await deploy(scene, name, { "x-skein": settings, services: { db, web }, volumes: { data: {} } });
  const body = "create table if not exists orders (id serial primary key); checkpoint";
  const hasTable = (): Promise<boolean> =>
    send({ ...site, body }).then(
      ({ text }) => text.includes("CHECKPOINT"),
      () => false,
    );
  await until(`${site.host} has its table`, hasTable, PATIENCE);
  await scene.untilCopied(`${name}_data`);
}

/** The forms arrive at random times. Visitors who wait for each other would fall into step with the rounds. */
async function sendForms(scene: StandbyScene, site: Target, rate: number): Promise<Run> {
  const sendOne = async (): Promise<number> => {
    await setTimeout(Math.random() * RUN_SECONDS * 1000);
    const startMs = performance.now();
    const { status, text } = await send({ ...site, body: "insert into orders default values" });
    if (!text.includes("INSERT")) throw new Error(`A form failed with status ${status}: ${text}`);
    return performance.now() - startMs;
  };
  const [before = 0] = await writtenBytes(scene);
  const [latenciesMs] = await Promise.all([
    Promise.all(Array.from({ length: rate * RUN_SECONDS }, sendOne)),
    setTimeout(RUN_SECONDS * 1000),
  ]);
  const [after = 0] = await writtenBytes(scene);
  return { latenciesMs, poolBytes: after - before };
}

function summary(runs: readonly Run[]): object {
  const sorted = runs.flatMap((run) => run.latenciesMs).sort((left, right) => left - right);
  const at = (share: number): number => Math.round(sorted[Math.ceil(share * sorted.length) - 1]!);
  const bytes = runs.reduce((sum, run) => sum + run.poolBytes, 0);
  return {
    medianMs: at(0.5),
    p90Ms: at(0.9),
    maxMs: at(1),
    poolKbPerForm: Math.round(bytes / sorted.length / 1000),
  };
}
