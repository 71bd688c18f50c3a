import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { filesUnder } from "../support/project-files.ts";

/**
 * Derives a seed from the TypeScript sources of the commit in `root`. Unlike the commit's id, they
 * are also available in a source archive and in a clone that git refuses to read.
 */
export function firstSeedOf(root: string): number {
  const hash = createHash("sha256");
  for (const path of ["src", "test"].flatMap((folder) => filesUnder(join(root, folder)))) {
    if (path.endsWith(".ts")) hash.update(`${relative(root, path)}\0`).update(readFileSync(path));
  }
  return hash.digest().readUInt32BE() % 1_000_000_000;
}

/** Returns the first seed of a long test: the variable SEED, or else this commit's. */
export function commitSeed(): number {
  const text = process.env["SEED"];
  if (text === undefined) return firstSeedOf(".");
  if (!/^\d{1,15}$/.test(text)) throw new Error(`SEED=${text}: it must be a whole number`);
  return Number(text);
}
