// A laptop like a Mac: it has no apt, dpkg or GNU tar, and gets `skein` from npm.

import { realpathSync } from "node:fs";
import { rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import { NODE_VERSION } from "../../../src/features/hosts/core/pins.ts";
import { installBuildx } from "../images/support.ts";
import { testedCommit } from "../release/builds.ts";
import { BUILD_TIMEOUT } from "../release/fresh-root.ts";
import { CACHE, cached } from "../rig/cache.ts";
import { downloadFromTrixie } from "../rig/newer-engine.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { run } from "../rig/shell.ts";
import type { HostsScene } from "./scene.ts";

export type Source = "a packed file" | "a git URL";

const MIRROR = "127.0.0.1:8099";
/** npm clones with `git submodule`, which is a shell script. */
const GIT = ["git", "basename", "sed", "uname"];

/** Returns a folder with only the programs that the README asks for, and `more`. */
function programs(...more: readonly string[]): Promise<string> {
  return cached(["laptop-programs", process.version, ...more].join("-"), async (cwd) => {
    if (!(await onPath("bsdtar"))) await installPackages(["libarchive-tools"]);
    await symlink(process.execPath, join(cwd, "node"));
    for (const name of ["npm", "sh", "bsdtar", ...more]) {
      const path = realpathSync(await run(["sh", "-c", `command -v ${name}`]));
      await symlink(path, join(cwd, name.replace("bsd", "")));
    }
    return ".";
  });
}

/**
 * Installs the tested commit with npm, and returns the prefix. A higher `step` is a later commit on
 * top of it. This runs outside the rig, which reaches no registry.
 */
export async function installWithNpm(source: Source, step: number): Promise<string> {
  const commit = await testedCommit();
  const isGit = source === "a git URL";
  return cached(`laptop-${commit}-${isGit ? "git" : "packed"}-${step}`, async (cwd) => {
    const seconds = Number(await run(["git", "log", "-1", "--format=%ct", commit])) + step;
    const env = { CHECKOUT: process.cwd(), GIT_COMMITTER_DATE: `${seconds} +0000` };
    const clone = `git init -q clone; cd clone; git fetch -q --update-shallow "$CHECKOUT" ${await run(["git", "rev-parse", commit])}
      git checkout -qB tested FETCH_HEAD; git -c user.name=rig -c user.email=rig@rig.invalid commit -q --allow-empty -m step`;
    const pack = `cp -al "$CHECKOUT/node_modules" .; npm pack --loglevel=error --pack-destination ..`;
    await run(["sh", "-ec", isGit ? clone : `${clone}; ${pack}`], { cwd, env, ...BUILD_TIMEOUT });
    const path = await (isGit ? programs(...GIT) : programs());
    const spec = isGit ? `--allow-git=all git+file://${cwd}/clone` : "./skein-*.tgz";
    const install = `PATH=${path}; npm install --global --prefix "$PWD/prefix" --prefer-offline ${spec}`;
    await run(["sh", "-ec", install], { cwd, ...BUILD_TIMEOUT });
    return "prefix";
  });
}

/** Links the command from an archive of the tested commit, whose `step` changes one source file. Returns the prefix. */
export async function installFromArchive(step: number): Promise<string> {
  const commit = await testedCommit();
  return cached(`laptop-${commit}-archive-${step}`, async (cwd) => {
    const script = `git -C "$CHECKOUT" archive --prefix=skein/ ${commit} | tar -xf -; cd skein
      echo // ${step} >> bin/cli.ts; cp -al "$CHECKOUT/node_modules" .; unset SKEIN_COMMIT; npm run link`;
    const env = { CHECKOUT: process.cwd(), npm_config_prefix: cwd };
    await run(["sh", "-ec", script], { cwd, env, ...BUILD_TIMEOUT });
    return ".";
  });
}

/**
 * Gives the laptop npm's cache with Node.js, and a mirror of Debian with restic. Returns a function
 * that runs a script with the `skein` of a prefix.
 */
export async function prepareLaptop(
  scene: HostsScene,
): Promise<(prefix: string, script: string) => Promise<string>> {
  const { laptop } = scene;
  const npmCache = await cached(`laptop-npm-${NODE_VERSION}`, async (cwd) => {
    await run(["npm", "pack", "--cache=cache", `node-linux-${process.arch}@${NODE_VERSION}`], {
      cwd,
      ...BUILD_TIMEOUT,
    });
    return "cache";
  });
  await cached("debian-mirror/pool/main/r/restic", async (cwd) => {
    await downloadFromTrixie("restic", cwd);
    return ".";
  });
  await laptop.spawn(["busybox", "httpd", "-f", "-p", MIRROR, "-h", join(CACHE, "debian-mirror")]);
  await installBuildx(laptop);
  await symlink("docker-config", join(laptop.directory, ".docker"));
  await rm(join(laptop.directory, "bin/skein"));
  await scene.sh('ln -s "$(command -v docker)" ~/bin');
  const variables = [
    `SKEIN_DEBIAN_MIRROR=http://${MIRROR}`,
    `npm_config_cache=${npmCache}`,
    `npm_config_registry=${await run(["npm", "config", "get", "registry"])}`,
    "npm_config_offline=true npm_config_update_notifier=false",
  ];
  const path = await programs();
  return (prefix, script) =>
    scene.sh(`unset SKEIN_PACKAGES XDG_CACHE_HOME; export ${variables.join(" ")}
      PATH=${prefix}/bin:$HOME/bin:${path}; exec 2>&1; ${script}`);
}
