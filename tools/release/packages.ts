import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SKEIN_VERSION } from "../../src/base/version.ts";
import type { TextOutput } from "../../src/cli/cli-environment.ts";
import { orRefuse } from "../../src/cli/command.ts";
import { below, tarGz, type Files } from "../../src/features/hosts/cli/package/archives.ts";
import {
  nodeFiles,
  resticFiles,
  type Laptop,
} from "../../src/features/hosts/cli/package/downloads.ts";
import { prefixFiles } from "../../src/features/hosts/cli/package/installation.ts";
import { ownPackage } from "../../src/features/hosts/cli/package/own-package.ts";
import type { Architecture } from "../../src/features/hosts/core/packages.ts";
import { PINS } from "../../src/features/hosts/core/pins.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { writeCodeCache } from "./code-cache.ts";
import { sourceCommit } from "./commit.ts";
import { run } from "./run.ts";
import { buildRecord, writeFiles } from "./runtime-files.ts";

/** Reports the steps on stderr. */
export function thisMachine(env = process.env): Laptop {
  const output: TextOutput = {
    write: (text) => void process.stderr.write(text),
    writeBytes: () => Promise.resolve(),
    isTerminal: false,
    columns: 80,
  };
  const interrupt = new AbortController().signal;
  return { env, stdout: output, stderr: output, clock: realClock, interrupt };
}

export function buildNpmPackage(): void {
  run(["npm", "pack", "--loglevel=error", "--ignore-scripts", "--pack-destination", "dist"]);
}

/** Builds the Debian package as `skein node add` does, and an archive with the same files. */
export async function buildLinuxPackages(architecture: Architecture): Promise<void> {
  const [machine, record] = [thisMachine(), buildRecord()];
  const { nodeArchitecture } = PINS[architecture];
  const debian = await ownPackage(machine, record, architecture, { needsRestic: true });
  writeFileSync(`dist/skein_${record.version}_${architecture}.deb`, debian);
  const files = new Map([
    ...prefixFiles(record, nodeArchitecture),
    ...(await nodeFiles(machine, architecture)),
    ...orRefuse(await resticFiles(machine, architecture)),
  ]);
  const runsHere = process.platform === "linux" && process.arch === nodeArchitecture;
  const name = `skein-${SKEIN_VERSION}-linux-${nodeArchitecture}`;
  const all = runsHere ? withCodeCache(files) : files;
  writeFileSync(`dist/${name}.tar.gz`, await tarGz(below(name, all), record));
}

/** An archive has no script that could write the cache at its installation. */
function withCodeCache(files: Files): Files {
  const prefix = mkdtempSync(join(tmpdir(), "skein-release-"));
  try {
    writeFiles(prefix, files);
    writeCodeCache(join(prefix, "lib/skein"), join(prefix, "lib/skein/node/bin/node"));
    const folder = "lib/skein/build/bin";
    const paths = readdirSync(join(prefix, folder)).map((name) => `${folder}/${name}`);
    const read = paths.map((path) => [path, readFileSync(join(prefix, path))] as const);
    return new Map([...files, ...read]);
  } finally {
    rmSync(prefix, { recursive: true, force: true });
  }
}

/** Builds for the engine's architecture. `NODE_IMAGE` in the environment replaces the base image. */
export function buildImage(): void {
  const tag = `skein:${SKEIN_VERSION}`;
  const args = ["--build-arg", `SKEIN_COMMIT=${sourceCommit()}`, "--build-arg", "NODE_IMAGE"];
  run(["docker", "build", "--quiet", "--file", "deploy/Dockerfile", "--tag", tag, ...args, "."]);
  run(["docker", "save", "--output", `dist/skein-${SKEIN_VERSION}-image.tar`, tag]);
}
