import { cpSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ADDON_LOADER } from "./bundle-plugins.ts";
import { write } from "./run.ts";

/** Copies the bundles and the files that they load, in the layout of a checkout. */
export function copyRuntimeFiles(directory: string, architecture: string = process.arch): void {
  const paths = [
    "build/bin",
    "build/board",
    `node_modules/${ADDON_LOADER}`,
    `node_modules/classic-level/prebuilds/linux-${architecture}`,
    "node_modules/node-gyp-build/index.js",
    "node_modules/node-gyp-build/node-gyp-build.js",
  ];
  for (const path of paths) {
    cpSync(path, join(directory, path), {
      recursive: true,
      filter: (file) => !/\.(map|cache)$/.test(file),
    });
  }
  write(join(directory, "package.json"), '{ "type": "module" }\n');
  write(join(directory, "LICENSE"), licenses());
}

/** Returns Skein's license, followed by those of its dependencies. */
function licenses(): string {
  const { packages } = JSON.parse(readFileSync("package-lock.json", "utf8")) as {
    packages: Record<string, { dev?: true }>;
  };
  const production = Object.keys(packages).filter(
    (path) => !packages[path]?.dev && existsSync(path),
  );
  const native = ["leveldb/leveldb-1.20", "snappy/snappy"].map(
    (path) => `node_modules/classic-level/deps/${path}`,
  );
  return [".", ...production, ...native]
    .flatMap((directory) =>
      readdirSync(directory)
        .filter((name) => /^(licen[cs]e|notice|copying)/i.test(name))
        .map((name) => join(directory, name)),
    )
    .map((file) => `==> ${file} <==\n\n${readFileSync(file, "utf8")}\n`)
    .join("");
}
