// Skein's own part of the packages. It is read from this program's checkout or npm package.

import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { below, type Files } from "./archives.ts";
import { RECIPE_FILES, manualFiles } from "./documents.ts";

const ROOT = fileURLToPath(new URL("../../../../../../", import.meta.url));
const WORKFLOW = "deploy/github/deploy.yml";
export const BUILD_RECORD_PATH = "build/package-files.json";
export const UNIT_PATH = "lib/systemd/system/skeind.service";
/** Loads LevelDB's native addon. The only module that a bundle needs from `node_modules`. */
export const ADDON_LOADER = "classic-level/binding.js";

/** Facts and files that need git, the lock file or the list of commands, so the build records them. */
export interface BuildRecord {
  /** Of the Debian package. */
  readonly version: string;
  /** Of the commit. */
  readonly timeMs: number;
  readonly licenses: string;
  /** Man pages and completions, by their path below the prefix. */
  readonly help: Readonly<Record<string, string>>;
}

/** Returns undefined in a Debian package, an archive or an image, which cannot write packages. */
export function readBuildRecord(): BuildRecord | undefined {
  const path = join(ROOT, BUILD_RECORD_PATH);
  return existsSync(path) ? (JSON.parse(readFileSync(path, "utf8")) as BuildRecord) : undefined;
}

export function recipeFile(recipe: string): string {
  return join(ROOT, "deploy/entry", recipe, "compose.yaml");
}

/** Returns the bundles and the files that they load, in the layout of a checkout. */
export function runtimeFiles({ licenses }: BuildRecord, nodeArchitecture: string): Files {
  return new Map([
    ...readFiles(
      "build/bin",
      "build/board",
      "deploy/example/compose.yaml",
      ...RECIPE_FILES,
      `node_modules/${ADDON_LOADER}`,
      `node_modules/classic-level/prebuilds/linux-${nodeArchitecture}`,
      "node_modules/node-gyp-build/index.js",
      "node_modules/node-gyp-build/node-gyp-build.js",
    ),
    ["package.json", Buffer.from('{ "type": "module" }\n')],
    ["LICENSE", Buffer.from(licenses)],
  ]);
}

/** Returns a relocatable installation, laid out like `/usr/local`, without Node.js and restic. */
export function prefixFiles(record: BuildRecord, nodeArchitecture: string): Files {
  const manual = manualFiles((path) => readFileSync(join(ROOT, path), "utf8"));
  return new Map([
    ...below("lib/skein", runtimeFiles(record, nodeArchitecture)),
    ...["skein", "skeind"].map((name) => [`bin/${name}`, Buffer.from(launcher(name))] as const),
    [UNIT_PATH, readFileSync(join(ROOT, "deploy/skeind.service"))],
    ...Object.entries(record.help).map(
      ([path, text]) => [path, path.endsWith(".gz") ? gzipSync(text) : Buffer.from(text)] as const,
    ),
    ["share/doc/skein/changelog.gz", gzipSync(readFileSync(join(ROOT, "CHANGELOG.md")))],
    ["share/doc/skein/copyright", Buffer.from(record.licenses)],
    // Messages cite these pages, which link to the recipes.
    ...below("share/doc/skein", readFiles(...manual, ...RECIPE_FILES, WORKFLOW, "SECURITY.md")),
  ]);
}

/** Returns the package's `control`, without the computed fields, and its scripts. */
export function controlFiles(): Files {
  const names = ["control", "postinst", "postrm", "prerm"];
  return new Map(names.map((name) => [name, readFileSync(join(ROOT, "deploy/debian", name))]));
}

/** Returns the package's files in /etc. dpkg keeps the admin's changes to them. */
export function configurationFiles(): Files {
  const exemption = readFileSync(join(ROOT, "deploy/debian/needrestart.conf"));
  return new Map([["etc/needrestart/conf.d/skeind.conf", exemption]]);
}

/** Omits hidden files, source maps and code caches. */
function readFiles(...paths: readonly string[]): Files {
  const list = (path: string): readonly string[] =>
    statSync(join(ROOT, path)).isDirectory()
      ? readdirSync(join(ROOT, path))
          .filter((name) => !/^\.|\.(map|cache)$/.test(name))
          .sort()
          .flatMap((name) => list(`${path}/${name}`))
      : [path];
  return new Map(paths.flatMap(list).map((path) => [path, readFileSync(join(ROOT, path))]));
}

/** Without `--`, Node.js would read a command's `--env-file` as its own. */
function launcher(program: string): string {
  return `#!/bin/sh
script=$(readlink -f -- "$0")
lib=\${script%/bin/*}/lib/skein
exec "$lib/node/bin/node" ${program === "skein" ? "-- " : ""}"$lib/build/bin/${program}.js" "$@"
`;
}
