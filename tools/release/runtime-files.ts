import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { must } from "../../src/base/assert.ts";
import { modeOf, type Files } from "../../src/features/hosts/cli/package/archives.ts";
import {
  readBuildRecord,
  runtimeFiles,
  type BuildRecord,
} from "../../src/features/hosts/cli/package/installation.ts";

export function buildRecord(): BuildRecord {
  return must(readBuildRecord(), "the build has written its record");
}

/** Copies the bundles and the files that they load, in the layout of a checkout. */
export function copyRuntimeFiles(directory: string): void {
  writeFiles(directory, runtimeFiles(buildRecord(), process.arch));
}

export function writeFiles(directory: string, files: Files): void {
  for (const [path, bytes] of files) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), bytes, { mode: modeOf(bytes) });
  }
}
