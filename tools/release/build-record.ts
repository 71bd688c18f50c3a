/** Build step: records what `skein node add` needs to write a package without this checkout. */
import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SKEIN_VERSION } from "../../src/base/version.ts";
import {
  BUILD_RECORD_PATH,
  type BuildRecord,
} from "../../src/features/hosts/cli/package/installation.ts";
import { packageVersionOf } from "../../src/features/hosts/core/packages.ts";
import { sourceCommit, sourceTime } from "./commit.ts";
import { helpFiles } from "./help-files.ts";

const time = sourceTime();
const record: BuildRecord = {
  version: packageVersionOf(SKEIN_VERSION, time.toISOString(), sourceCommit()),
  timeMs: time.getTime(),
  licenses: licenses(),
  help: await helpFiles(),
};
// Atomic, so that a running command never reads a partial file.
const temporary = `build/.record-${process.pid}`;
writeFileSync(temporary, JSON.stringify(record));
renameSync(temporary, BUILD_RECORD_PATH);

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
