import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { LABELS } from "../../../src/model/labels/table.ts";
import { aptGet } from "../rig/apt.ts";
import { cached } from "../rig/cache.ts";
import { condaProgram } from "../rig/conda.ts";
import { imageArchive, importArchive } from "../rig/engine-image.ts";
import type { Host } from "../rig/host.ts";
import { downloadDebianPackages } from "../rig/newer-engine.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { attempt, run } from "../rig/shell.ts";

/** The test image plus Caddy. With `PULL_CADDY=1`, `current` is the proxy's default image. */
export const CADDY_IMAGES = {
  current: "rig.invalid/caddy:current",
  debian: "rig.invalid/caddy:debian",
} as const;
export type Release = keyof typeof CADDY_IMAGES;

/** In the official image, and in Debian's package. */
const PROGRAM = "usr/bin/caddy";

/** Turns busybox.tar and the program $1 into image.tar. */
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
  const pulled = await pulledImage(release);
  if (pulled) {
    const load = ["load", "--input", join(pulled, "image.tar")];
    await Promise.all(
      hosts.map(({ socketPath }) => run(["docker", "--host", `unix://${socketPath}`, ...load])),
    );
    return;
  }
  const current = release === "current" ? await newestProgram() : undefined;
  const [version] = current ? (await run([current, "version"])).split(" ") : ["debian"];
  const name = `caddy-${version}.tar`;
  const archive = await readFile(await cached(name, (cwd) => build(release, cwd)));
  await Promise.all(
    hosts.map(({ socketPath }) => importArchive(socketPath, CADDY_IMAGES[release], archive)),
  );
}

/** Unpacks the program into `cwd` unless it is cached. Installing Debian's would start a server. */
export async function caddyProgram(release: Release, cwd: string): Promise<string> {
  const pulled = await pulledImage(release);
  if (pulled) return join(pulled, PROGRAM);
  const current = release === "current" ? await newestProgram() : undefined;
  if (current) return current;
  await aptGet(["download", "caddy"], cwd);
  await run(["sh", "-ec", "dpkg --extract ./*.deb package"], { cwd });
  return join(cwd, "package", PROGRAM);
}

let newest: Promise<string | undefined> | undefined;

/** Falls back to conda-forge's, because the package of unstable may be missing or need a newer C library. */
function newestProgram(): Promise<string | undefined> {
  const unpack = async (cwd: string): Promise<string> => {
    await downloadDebianPackages("sid", ["caddy"], cwd);
    await run([join(cwd, PROGRAM), "version"]);
    return PROGRAM;
  };
  return (newest ??= cached("sid-caddy", unpack).catch((error: unknown) => {
    console.warn(`Cannot get the newest Caddy, using an older one: ${String(error)}`);
    return condaProgram("caddy");
  }));
}

/** Only a machine with access to Docker Hub can test the image that users get. */
async function pulledImage(release: Release): Promise<string | undefined> {
  if (release !== "current" || process.env["PULL_CADDY"] !== "1") return undefined;
  const image = LABELS.proxyImage.read({});
  return cached(image.replace(":", "-"), async (cwd) => {
    await copyImage(`docker://${image}`, cwd);
    return ".";
  });
}

/** Writes image.tar and its Caddy into `cwd`. `source` has skopeo's syntax. */
export async function copyImage(source: string, cwd: string): Promise<void> {
  if (!(await onPath("skopeo"))) await installPackages(["skopeo"]);
  const target = `docker-archive:image.tar:${CADDY_IMAGES.current}`;
  await run(["skopeo", "copy", "--retry-times=3", source, target], { cwd, timeoutMs: 600_000 });
  const manifest = await run(["tar", "-xOf", "image.tar", "manifest.json"], { cwd });
  const [{ Layers: layers }] = JSON.parse(manifest) as [{ Layers: readonly string[] }];
  // Most layers lack the program.
  for (const layer of layers)
    await attempt(["sh", "-c", `tar -xOf image.tar "$0" | tar -xf - ${PROGRAM}`, layer], { cwd });
  await run([join(cwd, PROGRAM), "version"]);
}

async function build(release: Release, cwd: string): Promise<string> {
  const program = await caddyProgram(release, cwd);
  await writeFile(join(cwd, "busybox.tar"), await imageArchive());
  await run(["sh", "-ec", BUILD_SCRIPT, "image", program], { cwd });
  return "image.tar";
}
