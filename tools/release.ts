/** `npm run release [-- TARGET…]`: builds the packages of docs/reference/install.md into `dist/`. */
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { messageOf } from "../src/base/errors.ts";
import { buildImage, buildLinuxPackages, buildNpmPackage } from "./release/packages.ts";

const TARGETS = new Map<string, () => void | Promise<void>>([
  ["npm", buildNpmPackage],
  ["x64", () => buildLinuxPackages("amd64")],
  ["arm64", () => buildLinuxPackages("arm64")],
  ["image", buildImage],
]);

const requested = process.argv.slice(2);
const unknown = requested.find((name) => !TARGETS.has(name));
if (unknown !== undefined) {
  console.error(`Unknown target "${unknown}": use ${[...TARGETS.keys()].join(", ")}`);
  process.exit(64);
}

process.umask(0o022);
if (requested.length === 0) rmSync("dist", { recursive: true, force: true });
mkdirSync("dist", { recursive: true });
for (const [name, build] of TARGETS) {
  if (requested.length > 0 && !requested.includes(name)) continue;
  try {
    await build();
  } catch (error) {
    if (name !== "image" || requested.length > 0) throw error;
    console.warn(
      `Skipped the image, which needs a Docker Engine and a base image: ${messageOf(error)}`,
    );
  }
}

const files = readdirSync("dist").filter((name) => name.startsWith("skein"));
const hashOf = (name: string): string =>
  createHash("sha256")
    .update(readFileSync(`dist/${name}`))
    .digest("hex");
writeFileSync("dist/SHA256SUMS", files.map((name) => `${hashOf(name)}  ${name}\n`).join(""));
for (const name of files) {
  console.log(`${(statSync(`dist/${name}`).size / 1e6).toFixed(1).padStart(6)} MB  dist/${name}`);
}
