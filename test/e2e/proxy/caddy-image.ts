import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { aptGet } from "../rig/apt.ts";
import { cached } from "../rig/cache.ts";
import { condaProgram } from "../rig/conda.ts";
import { imageArchive, importArchive } from "../rig/engine-image.ts";
import type { Host } from "../rig/host.ts";
import { run } from "../rig/shell.ts";

/** The test image plus Caddy. Without micromamba, `current` is Debian's too. */
export const CADDY_IMAGES = {
  current: "rig.invalid/caddy:current",
  debian: "rig.invalid/caddy:debian",
} as const;
export type Release = keyof typeof CADDY_IMAGES;

/** Turns busybox.tar and the program $1 into image.tar. conda-forge's build needs only the loader. */
const BUILD_SCRIPT = `umask 022
mkdir root
tar -xf busybox.tar -C root
cp "$1" root/bin/caddy
ldd root/bin/caddy /bin/sh | grep -o '\\s/\\S*' | sort -u | xargs cp -L --parents -t root
tar -cf image.tar -C root .`;

/** The image is built once and cached. */
export async function importCaddy(
  hosts: readonly Pick<Host, "socketPath">[],
  release: Release,
): Promise<void> {
  const current = release === "current" ? await condaProgram("caddy") : undefined;
  const name = `caddy-${current ? "current" : "debian"}.tar`;
  const archive = await readFile(await cached(name, (cwd) => build(release, cwd)));
  await Promise.all(
    hosts.map(({ socketPath }) => importArchive(socketPath, CADDY_IMAGES[release], archive)),
  );
}

/** Unpacks the program into `cwd` unless it is cached. Installing Debian's would start a server. */
export async function caddyProgram(release: Release, cwd: string): Promise<string> {
  const current = release === "current" ? await condaProgram("caddy") : undefined;
  if (current) return current;
  await aptGet(["download", "caddy"], cwd);
  await run(["sh", "-ec", "dpkg --extract ./*.deb package"], { cwd });
  return join(cwd, "package/usr/bin/caddy");
}

async function build(release: Release, cwd: string): Promise<string> {
  const program = await caddyProgram(release, cwd);
  await writeFile(join(cwd, "busybox.tar"), await imageArchive());
  await run(["sh", "-ec", BUILD_SCRIPT, "image", program], { cwd });
  return "image.tar";
}
