// Load: busy
import { copyFile } from "node:fs/promises";
import { join } from "node:path";
import { importImages } from "../projects/debian-images.ts";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { StandbyScene } from "../standby/scene.ts";
import { APPLICATIONS, type Application } from "./applications.ts";
import { Deployment, TRANSCRIPTS } from "./deployment.ts";

const rigTest = await rigTests();

const NAMES = process.env["APPS"]?.split(",") ?? Object.keys(APPLICATIONS);
/** Most of a release is spent waiting. */
const AT_ONCE = 3;

type Steps = Readonly<Record<string, (deployment: Deployment) => Promise<void>>>;

rigTest("apps: good releases pass, bad ones fail, and a power cut loses no write", async (t) => {
  t.timeout(3_600_000);
  const applications = NAMES.map((name) => [name, applicationOf(name)] as const);
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3 });
  const scene = new StandbyScene(cluster);
  const [home, entry] = [cluster.daemon(1), cluster.daemon(3)];
  await prepare(cluster, entry, applications);
  const healthy = new Set<Deployment>();
  for (const [name, application] of applications)
    healthy.add(await Deployment.create(name, application, scene, entry));
  const faults: string[] = [];
  const take = async (steps: Steps): Promise<number> => faults.push(...(await run(healthy, steps)));

  // All data gets the same home.
  for (const node of ["h2", "h3"]) await scene.skein(`node update --availability pause ${node}`);
  await take({ "first up": (each) => each.firstUp() });
  for (const { name, falseAlarms } of healthy)
    faults.push(...falseAlarms.map((line) => `${name}, first up: ${line}`));
  for (const node of ["h2", "h3"]) await scene.skein(`node update --availability active ${node}`);

  // The bad release comes first, because MediaWiki's needs the old schema.
  await take({
    "bad release": (each) => each.badRelease(),
    "good upgrade": (each) => each.goodUpgrade(),
    "rollback --data": (each) => each.rollbackData(),
  });

  await take({
    "write before the power cut": async (each) => {
      t.is((await scene.home(`${each.name}_data`)).name, home.name);
      await scene.untilCopied(`${each.name}_data`);
      await each.write("confirmed");
    },
  });
  await scene.switchOff(home);
  await take({ "power cut": (each) => each.untilServing().then(() => each.write("last")) });

  for (const { name, logFile } of cluster.daemons)
    await copyFile(logFile, join(TRANSCRIPTS, `${name}.log`));
  t.deepEqual(faults, [], `The commands and logs are in ${TRANSCRIPTS}`);
});

function applicationOf(name: string): Application {
  const application = APPLICATIONS[name];
  if (application) return application;
  throw new Error(`APPS names "${name}": use ${Object.keys(APPLICATIONS).join(", ")}`);
}

async function prepare(
  cluster: Cluster,
  entry: Daemon,
  applications: readonly (readonly [string, Application])[],
): Promise<void> {
  const images = applications.flatMap(([, application]) => application.images);
  await importImages([entry.host], images);
  await importCaddy(cluster.rig.hosts, "current");
  const acme = ["--acme-directory", "https://127.0.0.1/unused"];
  await entry.must("proxy", "enable", "--image", CADDY_IMAGES.current, ...acme);
}

/** Returns the faults. A deployment with a fault leaves `healthy`, and the others continue. */
async function run(healthy: Set<Deployment>, steps: Steps): Promise<readonly string[]> {
  const faults: string[] = [];
  const queue = [...healthy];
  const runSteps = async (deployment: Deployment): Promise<void> => {
    for (const [step, take] of Object.entries(steps)) {
      const [title, startMs] = [`${deployment.name}, ${step}`, Date.now()];
      const fault = await take(deployment).then(() => undefined, String);
      console.log(`${title}: ${fault ?? "ok"} (${Math.round((Date.now() - startMs) / 1000)} s)`);
      if (fault === undefined) continue;
      faults.push(`${title}: ${fault}`);
      healthy.delete(deployment);
      return deployment.explain();
    }
  };
  const work = async (): Promise<void> => {
    for (let next = queue.shift(); next; next = queue.shift()) await runSteps(next);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  return faults;
}
