import { CADDY_IMAGES } from "../test/e2e/proxy/caddy-image.ts";
import { ProxyScene } from "../test/e2e/proxy/scene.ts";
import { releasedClone } from "../test/e2e/release/builds.ts";
import { installPackages, onPath } from "../test/e2e/rig/prerequisites.ts";
import { attempt, until } from "../test/e2e/rig/shell.ts";
import { builtIn } from "../test/e2e/skein/daemon.ts";
import { PROTOCOLS } from "./proxy.ts";
import { alternate, summaryOf } from "./swarm/paired.ts";
import { exactMedian } from "./swarm/statistics.ts";

const NAMES = Array.from({ length: 20 }, (_, index) => `s${100 + index}.test`);
/** Caddy tries the routes in order, so the last name is the slowest. */
const MEASURED = NAMES.at(-1)!;
const LOADS = { ...PROTOCOLS, forms: `${PROTOCOLS.http1} --data=tsconfig.json` };
const REQUESTS = 1600;
const BLOCKS_PER_ROUND = 5;

/** Compares the proxy's request rate with that of bfc91230, or of the built checkout in BASE. */
export async function benchProxyRelease(
  rounds: number,
  print: (text: string) => void,
): Promise<unknown> {
  if (!(await onPath("h2load"))) await installPackages(["nghttp2-client"]);
  await using base = await ProxyScene.up(
    1,
    1,
    builtIn(process.env["BASE"] ?? (await releasedClone("bfc91230"))),
  );
  await using current = await ProxyScene.up(1, 1);
  const scenes = [base, current] as const;
  await Promise.all(scenes.map(startSite));
  const results: Record<string, unknown> = {};
  for (const [name, options] of Object.entries(LOADS)) {
    const { wall } = await alternate(
      rounds * BLOCKS_PER_ROUND,
      (side) => load(scenes[side], options),
      () => 0,
    );
    const rateOf = (side: number): number =>
      Math.round((1000 * REQUESTS) / exactMedian(wall.map((each) => each[side]!)));
    const ratio = Number(exactMedian(wall.map(([baseMs, ms]) => baseMs / ms)).toFixed(3));
    results[name] = { base: rateOf(0), current: rateOf(1), ratio, time: summaryOf(wall) };
    print(`${name}: ${JSON.stringify(results[name])}`);
  }
  return results;
}

async function startSite(scene: ProxyScene): Promise<void> {
  await scene.skein(
    "service create --detach --no-resolve-image --network shop --env HOME=/tmp --name web " +
      `--route ${NAMES.join(",")} ${CADDY_IMAGES.current} caddy respond --listen :80 hello`,
  );
  const answers = (): Promise<boolean> =>
    load(scene, "--h1").then(
      () => true,
      () => false,
    );
  await until(`${MEASURED} answers`, answers, { withinMs: 120_000, everyMs: 500 });
  await scene.untilSettled();
}

async function load({ manager }: ProxyScene, options: string): Promise<void> {
  const { stdout } = await attempt([
    ...["h2load", ...options.split(" "), `--requests=${REQUESTS}`],
    ...[`--connect-to=${manager.host.address}:443`, `https://${MEASURED}/`],
  ]);
  if (!stdout.includes(`status codes: ${REQUESTS} 2xx`)) throw new Error(stdout);
}
