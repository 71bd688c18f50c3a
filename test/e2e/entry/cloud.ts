import { readFile, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { HostsScene } from "../hosts/scene.ts";
import { installBuildx } from "../images/support.ts";
import { archiveOf, tagOf, type ImageName } from "../projects/debian-images.ts";
import { backupProgram } from "../rig/backup-programs.ts";
import { run } from "../rig/shell.ts";

const PUBLIC = "203.0.113.";

/** Lets the laptop build on the first host, which gets `images`. */
export async function prepareBuilds(
  { laptop, systems: [first] }: HostsScene,
  images: readonly ImageName[],
): Promise<void> {
  await installBuildx(laptop);
  await symlink("docker-config", join(laptop.directory, ".docker"));
  const host = `unix://${first!.path("/run/docker.sock")}`;
  for (const name of images)
    await run(["docker", "--host", host, "load", "-i", await archiveOf(name)]);
}

/** Replaces the recipes' base image on the first host by one that has the packages, and an idle apt. */
export async function replaceBaseImage(
  { systems: [first] }: HostsScene,
  image: ImageName,
): Promise<void> {
  const setup =
    "mkdir -p /var/lib/apt/lists; echo true > /usr/bin/apt-get; chmod +x /usr/bin/apt-get";
  await first!.sh(`docker run --network none --name base ${tagOf(image)} sh -ec '${setup}'
    docker commit base debian:13-slim; docker rm base`);
}

/** The tests' package has none. */
export async function addRestic({ systems }: HostsScene): Promise<void> {
  const restic = await readFile(await backupProgram("restic"));
  for (const system of systems) await system.write("/usr/bin/restic", restic, 0o755);
}

/** As on EC2, the laptop reaches host N at 203.0.113.N, which that host does not have. */
export async function translateAddresses({ laptop, systems }: HostsScene): Promise<void> {
  const path = join(laptop.directory, "config");
  let config = await readFile(path, "utf8");
  const rules = systems.map(({ host }, index) => {
    config = config.replace(`HostName ${host.address}\n`, `HostName ${PUBLIC}${index + 1}\n`);
    return `ip daddr ${PUBLIC}${index + 1} dnat to ${host.address};`;
  });
  await writeFile(path, config);
  for (const host of [laptop, ...systems.map((each) => each.host)])
    await host.exec(["ip", "route", "add", `${PUBLIC}0/24`, "dev", "eth0"]);
  await laptop.exec([
    "nft",
    `table ip cloud { chain out { type nat hook output priority -100; ${rules.join(" ")} }; }`,
  ]);
}

/** The same translation for the test's own process. Returns undefined for any other address. */
export function hostAt({ systems }: HostsScene, address: string): string | undefined {
  return systems.find((_, index) => address === `${PUBLIC}${index + 1}`)?.host.address;
}
