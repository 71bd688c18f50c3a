import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { TALLY_PATH } from "../src/features/proxy/core/plan/caddy-counting.ts";
import { FLAG_PREFIX } from "../src/features/proxy/core/waits/protocol.ts";
import { CADDY_IMAGES } from "../test/e2e/proxy/caddy-image.ts";
import { ProxyScene } from "../test/e2e/proxy/scene.ts";
import { installPackages, onPath } from "../test/e2e/rig/prerequisites.ts";
import { attempt, until } from "../test/e2e/rig/shell.ts";
import { median } from "./swarm/statistics.ts";

const NAMES = Array.from({ length: 200 }, (_, index) => `s${100 + index}.test`);
/** Caddy tries routes and groups in order, so the last name is the slowest. */
const MEASURED = NAMES.at(-1)!;
const PORTS = { skein: 443, byHand: 8443 } as const;
export const PROTOCOLS = {
  http1: "--h1 --clients=32",
  http2: "--clients=4 --max-concurrent-streams=8",
};
const SECONDS = 4;

/** The usual Caddyfile, with certificates from Caddy's own CA. */
const CADDYFILE = [
  "{\nlocal_certs\nskip_install_trust\n}",
  ...NAMES.map((name) => `${name} {\nreverse_proxy web:80\n}`),
].join("\n");

/**
 * Compares the requests per second of the proxy with those of the same Caddy under a Caddyfile. Both
 * have 200 sites, and the same host, network and application. Only the proxy counts requests and has
 * the rules for waiting requests.
 */
export async function benchProxy(rounds: number, print: (text: string) => void): Promise<unknown> {
  if (!(await onPath("h2load"))) await installPackages(["nghttp2-client"]);
  await using scene = await ProxyScene.up(1, 1);
  await startBoth(scene);
  const { address } = scene.manager.host;
  for (const port of Object.values(PORTS)) {
    const answers = async () => (await requestRate(address, port, "--h1", 1)) > 0;
    await until(`port ${port} answers`, answers, { withinMs: 120_000 });
  }
  await scene.untilSettled();
  await checkDefaults(scene);
  const results: Record<string, unknown> = {};
  for (const [protocol, options] of Object.entries(PROTOCOLS)) {
    const rates = { skein: [] as number[], byHand: [] as number[] };
    for (let round = 1; round <= rounds; round++) {
      const sides = ["skein", "byHand"] as const;
      for (const side of round % 2 === 0 ? sides.toReversed() : sides)
        rates[side].push(await requestRate(address, PORTS[side], options, SECONDS));
      print(
        `${protocol}, round ${round}: ${rates.skein.at(-1)}/s, by hand ${rates.byHand.at(-1)}/s`,
      );
    }
    const [skein, byHand] = [median(rates.skein), median(rates.byHand)];
    results[protocol] = { skein, byHand, ratio: Number((skein / byHand).toFixed(2)) };
  }
  return results;
}

/** An older Caddy would run without these rules, and look faster. */
async function checkDefaults(scene: ProxyScene): Promise<void> {
  const config = await scene.loadedConfig();
  if (!config.includes(TALLY_PATH) || !config.includes(FLAG_PREFIX))
    throw new Error("The proxy does not count requests or let them wait: it needs Caddy 2.11");
}

async function startBoth(scene: ProxyScene): Promise<void> {
  const create = "service create --detach --no-resolve-image --network shop --env HOME=/tmp";
  const caddy = `${CADDY_IMAGES.current} caddy`;
  const file = join(scene.manager.host.directory, "Caddyfile");
  await writeFile(file, CADDYFILE);
  await scene.skein(`config create caddyfile ${file}`);
  await scene.skein(
    `${create} --name by-hand --config caddyfile --publish mode=host,published=${PORTS.byHand},target=443 ` +
      `${caddy} run --adapter caddyfile --config /caddyfile`,
  );
  await scene.skein(
    `${create} --name web --route ${NAMES.join(",")} ${caddy} respond --listen :80 hello`,
  );
}

/** Returns 0 if any request failed. */
async function requestRate(
  address: string,
  port: number,
  options: string,
  seconds: number,
): Promise<number> {
  const { stdout } = await attempt([
    ...["h2load", ...options.split(" "), `--duration=${seconds}`],
    ...[`--connect-to=${address}:${port}`, `https://${MEASURED}/`],
  ]);
  const count = /status codes: (\d+) 2xx, 0 3xx, 0 4xx, 0 5xx/.exec(stdout)?.[1];
  return Math.round(Number(count ?? 0) / seconds);
}
