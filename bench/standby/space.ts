import { readFileSync, statSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { IMAGE } from "../../test/e2e/rig/engine-image.ts";
import { run } from "../../test/e2e/rig/shell.ts";
import type { StandbyScene } from "../../test/e2e/standby/scene.ts";
import { baseCheckout, deploy, ratio, withScene } from "./scenes.ts";

const PROJECTS = Number(process.env["IDLE_PROJECTS"] ?? 10);
/** Outlasts the first point and the first check, which come once. */
const SETTLE_MS = 80_000;
const IDLE_SECONDS = 60;
const SECTOR_BYTES = 512;

type Figures = Readonly<Record<string, number>>;

export function benchIdleProjects(): Promise<object> {
  return besideBase(async (scene) => {
    const names = Array.from({ length: PROJECTS }, (_, at) => `idle${at}`);
    await Promise.all(names.map((name) => deployIdle(scene, name, ["data"])));
    await setTimeout(SETTLE_MS);
    const before = await writtenBytes(scene);
    await setTimeout(IDLE_SECONDS * 1000);
    const [poolMbPerDay = 0, daemonMbPerDay = 0] = (await writtenBytes(scene)).map((bytes, at) =>
      Math.round(((bytes - before[at]!) * 86_400) / IDLE_SECONDS / 1e6),
    );
    return { ...(await reserved(scene)), poolMbPerDay, daemonMbPerDay };
  });
}

export function benchSmallVolumes(): Promise<object> {
  return besideBase(async (scene) => {
    await deployIdle(scene, "shop", ["db", "cache", "uploads", "search"]);
    return reserved(scene);
  });
}

/** The builds run in turn, because the base's ten projects alone reserve over 40 GiB. */
async function besideBase(measure: (scene: StandbyScene) => Promise<Figures>): Promise<object> {
  const current = await withScene(".", measure);
  const base = await withScene(await baseCheckout(), measure);
  const ratios = Object.entries(current).map(
    ([key, each]) => [key, ratio(each, base[key]!)] as const,
  );
  return { current, base, ratios: Object.fromEntries(ratios) };
}

/** Each volume has a service of its own, which writes one row. */
async function deployIdle(
  scene: StandbyScene,
  project: string,
  names: readonly string[],
): Promise<void> {
  const service = (name: string): object => ({
    image: IMAGE,
    pull_policy: "never",
    restart: "always",
    command: ["sh", "-c", "echo row > /data/row; exec sleep 86400"],
    volumes: [`${name}:/data`],
    "x-skein": { standby: "auto" },
  });
  await deploy(scene, project, {
    services: Object.fromEntries(names.map((name) => [name, service(name)])),
    volumes: Object.fromEntries(names.map((name) => [name, {}])),
  });
  await Promise.all(names.map((name) => scene.untilCopied(`${project}_${name}`)));
}

async function poolFiles(scene: StandbyScene): Promise<readonly string[]> {
  return (await Promise.all(scene.living.map((daemon) => scene.poolsOn(daemon)))).flat();
}

async function reserved(scene: StandbyScene): Promise<Figures> {
  const paths = await poolFiles(scene);
  const sectors = paths.reduce((sum, path) => sum + statSync(path).blocks, 0);
  return { pools: paths.length, reservedMib: Math.round((sectors * SECTOR_BYTES) / 2 ** 20) };
}

/** Returns the writes of the pools' devices, and those of the daemons. The latter include the Raft log, and part of the former. */
export async function writtenBytes(scene: StandbyScene): Promise<readonly number[]> {
  let pools = 0;
  let daemons = 0;
  for (const path of await poolFiles(scene)) {
    const device = await run(["losetup", "--noheadings", "--output", "NAME", "--associated", path]);
    const counters = readFileSync(`${device.replace("/dev", "/sys/block")}/stat`, "utf8");
    pools += Number(counters.trim().split(/ +/)[6]) * SECTOR_BYTES;
  }
  for (const { pid } of scene.living)
    daemons += Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, "utf8"))?.[1]);
  return [pools, daemons];
}
