import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { HostsScene } from "../hosts/scene.ts";
import { tagOf, type ImageName } from "../projects/debian-images.ts";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { RESET_NETWORK } from "../reboot/scene.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { until } from "../rig/shell.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";
import { ZONE } from "./bind.ts";
import { prepareBuilds } from "./cloud.ts";
import { Visitor, type Address } from "./visitor.ts";

export const SITE = `www.${ZONE}`;
export const PROXY_FLAGS = `--image ${CADDY_IMAGES.current} --acme-directory https://127.0.0.1/unused`;
export const NAMES = ["host1", "host2", "host3"];
export const SLOW = { withinMs: 240_000, everyMs: 1000 };

const PROJECT = `services:
  web:
    image: ${IMAGE}
    pull_policy: never
    command: [sh, -c, 'echo shop > /tmp/index.html; httpd -h /tmp; trap exit TERM; sleep 86400 & wait']
    healthcheck: { test: [CMD, pidof, httpd], interval: 2s }
    deploy: { replicas: 2 }
    x-skein: { route: ${SITE} }
`;

/** A rig host keeps its addresses, and a real one would start with only its own. */
const DROP_SPARE_ADDRESSES = `for address in $(ip -o -4 address show dev eth0 | grep -o '[0-9.]*/32'); do
  ip address del $address dev eth0
done`;

/** Starts three hosts that have Caddy, and a laptop that can build. host1 also has `images`. */
export async function startHosts(
  images: readonly ImageName[],
  isFresh = false,
): Promise<HostsScene> {
  const scene = await HostsScene.up({ count: NAMES.length, names: NAMES, isFresh });
  try {
    const engines = scene.systems.map((each) => ({ socketPath: each.path("/run/docker.sock") }));
    await prepareBuilds(scene, images);
    await importCaddy(engines, "current");
    return scene;
  } catch (error) {
    await scene.rig.down();
    throw error;
  }
}

/** Creates the cluster, with two replicas of a static site behind the proxy. */
export async function deploySite(scene: HostsScene): Promise<void> {
  await writeFile(join(scene.folder, "compose.yaml"), PROJECT);
  await scene.sh(`skein node add ${NAMES.map((name) => `root@${name}`).join(" ")}
    skein proxy enable ${PROXY_FLAGS}
    skein up`);
}

/** Copies a recipe to `../dns` on the laptop. The rig's image already has the packages. */
export async function copyRecipe(
  { laptop }: HostsScene,
  recipe: string,
  image: ImageName,
  files: Readonly<Record<string, string>>,
): Promise<void> {
  const folder = join(laptop.directory, "dns");
  await cp(join("deploy/entry", recipe), folder, { recursive: true });
  const original = await readFile(join(folder, "Dockerfile"), "utf8");
  const Dockerfile = original.replace(/^FROM .*\nRUN .*/, `FROM ${tagOf(image)}`);
  for (const [name, text] of Object.entries({ ...files, Dockerfile }))
    await writeFile(join(folder, name), `${text}\n`);
}

/** Returns once the site is served. */
export async function startVisitor(
  scene: HostsScene,
  resolve: () => Promise<readonly Address[]>,
  root?: string,
): Promise<Visitor> {
  const visitor = new Visitor(SITE, root ?? (await scene.sh("skein cert root")), resolve);
  await visitor
    .during(() => Promise.resolve())
    .catch((error: unknown) => {
      visitor[Symbol.dispose]();
      throw error;
    });
  return visitor;
}

export async function cutPower({ rig }: HostsScene, { host }: SystemdHost): Promise<void> {
  await rig.network.cut(host.name);
  await host.crash();
  await host.exec(["sh", "-ec", `${RESET_NETWORK}\n${DROP_SPARE_ADDRESSES}`]);
}

export interface Outages {
  readonly limitMs: number;
  /** Resolves when the loss of the host would hit visitors, and the cluster can bear it. */
  readonly untilInUse?: (system: SystemdHost) => Promise<void>;
  /** By default, each host in turn. */
  readonly choose?: () => Promise<SystemdHost>;
}

/** Switches a host off and on again, three times. `skein` must keep working on the laptop. */
export async function switchOffInTurn(
  t: ExecutionContext,
  scene: HostsScene,
  visitor: Visitor,
  { limitMs, untilInUse, choose }: Outages,
): Promise<void> {
  for (const next of scene.systems) {
    const system = (await choose?.()) ?? next;
    const { host } = system;
    const name = NAMES[scene.systems.indexOf(system)];
    await untilInUse?.(system);
    const { outageMs, failures } = await visitor.during(async () => {
      await cutPower(scene, system);
      await untilPrinted(scene, "skein node ls", new RegExp(`${name} +Down`));
    });
    t.log(`${name} off: served after ${Math.round(outageMs)} ms, ${failures.length} failures`);
    t.true(outageMs <= limitMs, failures.slice(-5).join("\n"));
    await scene.rig.network.heal(host.name);
    await system.boot();
    await untilPrinted(scene, "skein node ls", new RegExp(`${name} +Ready +Active +(Reach|Lead)`));
  }
}

/** Asserts that no request fails while all hosts reboot. Returns the command's output. */
export async function rebootAll(
  t: ExecutionContext,
  scene: HostsScene,
  visitor: Visitor,
  flags = "",
): Promise<string> {
  let output = "";
  const { failures } = await visitor.during(() =>
    scene.booting(async () => (output = await scene.sh(`skein node reboot --all --yes ${flags}`))),
  );
  t.deepEqual(failures, [], output);
  return output;
}

export async function untilPrinted(
  scene: HostsScene,
  script: string,
  pattern: RegExp,
): Promise<string> {
  let output = "";
  const isPrinted = async (): Promise<boolean> => {
    const { stdout, stderr } = await scene.attempt(script);
    output = stdout + stderr;
    return pattern.test(stdout);
  };
  await until(`${script} prints ${pattern}`, isPrinted, SLOW).catch((cause: unknown) => {
    throw new Error(`${script} does not print ${pattern}:\n${output}`, { cause });
  });
  return output;
}
