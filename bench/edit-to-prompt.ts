import { blockOf } from "../test/e2e/recovery/page.ts";
import { importImages, tagOf } from "../test/e2e/projects/debian-images.ts";
import { ProjectFolder } from "../test/e2e/projects/project-folder.ts";
import { CADDY_IMAGES, importCaddy } from "../test/e2e/proxy/caddy-image.ts";
import { send } from "../test/e2e/proxy/client.ts";
import type { Host } from "../test/e2e/rig/host.ts";
import { Rig } from "../test/e2e/rig/rig.ts";
import { Cluster } from "../test/e2e/skein/cluster.ts";
import { Daemon, builtIn } from "../test/e2e/skein/daemon.ts";
import { summaryOf, type Sample } from "./swarm/paired.ts";

const SITE = "shop.internal";
/** The tutorial's application ignores SIGTERM, so its old container stops only after 10 s. */
const REST_MS = 6000;

/** Times `skein up` on a terminal after a one-line edit of the README's shop, in the built checkout `base` and in this one. */
export async function compareEdits(
  base: string,
  rounds: number,
  print: (text: string) => void,
): Promise<unknown> {
  await using rig = await Rig.up({ hosts: 4 });
  await Promise.all([importCaddy(rig.hosts, "current"), importImages(rig.hosts, ["postgres18"])]);
  const sides = await Promise.all(
    [base, "."].map((checkout, side) =>
      openShop(rig, rig.hosts.slice(2 * side, 2 * side + 2), checkout),
    ),
  );
  const samples: Sample[] = [];
  for (let round = 0; round < rounds; round++) {
    const sample: Sample = [0, 0];
    for (const side of round % 2 === 0 ? [0, 1] : [1, 0]) {
      await new Promise((resolve) => setTimeout(resolve, REST_MS));
      sample[side] = await sides[side]!();
    }
    print(`edit to prompt: ${sample[0]} ms in BASE, ${sample[1]} ms here`);
    samples.push(sample);
  }
  return { "edit to prompt": summaryOf(samples), samples };
}

/** Returns a function that deploys an edit, and returns its milliseconds. It throws unless the edit then serves. */
async function openShop(
  rig: Rig,
  hosts: readonly Host[],
  checkout: string,
): Promise<() => Promise<number>> {
  const daemons = hosts.map((host) =>
    Object.assign(new Daemon(host), { installation: builtIn(checkout) }),
  );
  const cluster = new Cluster(rig, daemons);
  const manager = cluster.daemon(1);
  const { address } = manager.host;
  await Promise.all([
    importImages([manager.host], ["python"]),
    ...daemons.map((each) => each.start()),
  ]);
  await manager.must("init", "--advertise-addr", address);
  await cluster.join(cluster.daemon(2), "worker");
  await cluster.untilReady(daemons.length);
  await manager.must("proxy", "enable", "--image", CADDY_IMAGES.current);
  const folder = await ProjectFolder.create(manager, "shop");
  // Only the images and the site differ, because the rig has no internet.
  const files = {
    "../password.txt": "benchmark\n",
    "app.py": blockOf("docs/start/tutorial.md", "python").replace("Visit {", "v0 {"),
    Dockerfile: `FROM ${tagOf("python")}\nCOPY app.py /\nCMD ["python3", "/app.py"]\n`,
    "compose.yaml": blockOf("README.md", "yaml")
      .replace("postgres:18", tagOf("postgres18"))
      .replace('"shop.example.org:8000"', `"${SITE}:8000", route_http: only`),
  };
  for (const [name, text] of Object.entries(files)) await folder.write(name, text);
  await folder.run("skein up");
  let version = 0;
  return async () => {
    await folder.replace("app.py", `v${version} {`, `v${++version} {`);
    const startMs = performance.now();
    const { code, stdout } = await folder.attempt("skein up", { onTerminal: true });
    const ms = Math.round(performance.now() - startMs);
    const { text } = await send({ address, host: SITE });
    if (code !== 0 || !text.startsWith(`v${version} `))
      throw new Error(`${checkout}: exit ${code}, and the site answers ${text}\n${stdout}`);
    return ms;
  };
}
