import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { aptGet } from "../rig/apt.ts";
import { condaProgram } from "../rig/conda.ts";
import { imageArchive, importArchive } from "../rig/engine-image.ts";
import type { Host } from "../rig/host.ts";
import { run } from "../rig/shell.ts";
import { HOME } from "../rig/slots.ts";

/** The test image plus Caddy. Without micromamba, `current` is Debian's too. */
export const CADDY_IMAGES = {
  current: "skein/caddy:current",
  debian: "skein/caddy:debian",
} as const;
type Release = keyof typeof CADDY_IMAGES;

/** Turns busybox.tar and the program $1 into image.tar. conda-forge's build needs only the loader. */
const BUILD_SCRIPT = `umask 022
mkdir root
tar -xf busybox.tar -C root
cp "$1" root/bin/caddy
ldd root/bin/caddy /bin/sh | grep -o '\\s/\\S*' | sort -u | xargs cp -L --parents -t root
tar -cf image.tar -C root .`;

/** The image is built once and cached. */
export async function importCaddy(hosts: readonly Host[], release: Release): Promise<void> {
  const current = release === "current" ? await condaProgram("caddy") : undefined;
  const path = join(HOME, "cache", `caddy-${current ? "current" : "debian"}.tar`);
  if (!existsSync(path)) await build(path, current);
  const archive = await readFile(path);
  await Promise.all(
    hosts.map(({ socketPath }) => importArchive(socketPath, CADDY_IMAGES[release], archive)),
  );
}

/** Debian's package is only unpacked, because it would start a server. */
async function build(path: string, program: string | undefined): Promise<void> {
  await mkdir(join(HOME, "cache"), { recursive: true });
  const cwd = await mkdtemp(`${path}-`);
  try {
    if (program === undefined) {
      await aptGet(["download", "caddy"], cwd);
      await run(["sh", "-ec", "dpkg --extract ./*.deb package"], { cwd });
    }
    await writeFile(join(cwd, "busybox.tar"), await imageArchive());
    await run(["sh", "-ec", BUILD_SCRIPT, "image", program ?? "package/usr/bin/caddy"], { cwd });
    await rename(join(cwd, "image.tar"), path);
  } finally {
    await rm(cwd, { recursive: true });
  }
}
