import { CADDY_IMAGES, importCaddy } from "../test/e2e/proxy/caddy-image.ts";
import type { Host } from "../test/e2e/rig/host.ts";
import { IMAGE } from "../test/e2e/rig/engine-image.ts";
import { Rig } from "../test/e2e/rig/rig.ts";
import { Daemon, builtIn } from "../test/e2e/skein/daemon.ts";
import { ProjectFolder } from "../test/e2e/projects/project-folder.ts";
import { summaryOf, type Sample } from "./swarm/paired.ts";

/** Times the release of a site without a health check, in the built checkout `base` and in this one. */
export async function compareReleases(base: string, rounds: number): Promise<unknown> {
  await using rig = await Rig.up({ hosts: 2 });
  await importCaddy(rig.hosts, "current");
  const sides = await Promise.all([openSite(rig.host(1), base), openSite(rig.host(2), ".")]);
  const samples: Sample[] = [];
  for (let round = 0; round < rounds; round++) {
    const sample: Sample = [0, 0];
    for (const side of round % 2 === 0 ? [0, 1] : [1, 0]) sample[side] = await sides[side]!();
    samples.push(sample);
  }
  return { "good release": summaryOf(samples), samples };
}

/** Returns a function that deploys the next version, and returns its milliseconds. */
async function openSite(host: Host, checkout: string): Promise<() => Promise<number>> {
  const daemon = new Daemon(host);
  daemon.installation = builtIn(checkout);
  await daemon.start();
  await daemon.must("init", "--advertise-addr", host.address);
  await daemon.must("proxy", "enable", "--image", CADDY_IMAGES.current);
  const folder = await ProjectFolder.create(daemon, "shop");
  let version = 0;
  const release = async (): Promise<number> => {
    const web = {
      image: IMAGE,
      pull_policy: "never",
      init: true,
      command: "httpd -f -h /bin",
      environment: [`VERSION=${++version}`],
      "x-skein": { route: "shop.internal" },
    };
    await folder.write("compose.yaml", JSON.stringify({ services: { web } }));
    const startMs = performance.now();
    await folder.run("skein up");
    return Math.round(performance.now() - startMs);
  };
  await release();
  return release;
}
