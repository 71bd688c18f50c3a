import { readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { basename } from "node:path";
import { pathToFileURL } from "node:url";
import { Script } from "node:vm";

export const HASH_LENGTH = 16;

type Main = (require: NodeJS.Require, url: string) => Promise<void>;

export interface CachedScript {
  readonly script: Script;
  readonly cachePath: string;
  readonly run: () => Promise<void>;
}

/**
 * Compiles a bundle that evaluates to `Main` and ends with its hash. Uses V8's code cache if the build
 * has left one for this Node.js. Nothing is written, so the cache is as trustworthy as the bundle.
 */
export function loadScript(path: string): CachedScript {
  const source = readFileSync(path, "utf8");
  // V8 compares only the source's length, and does not tell two builds of one version apart.
  // On Linux without /proc, the path is only the command's name.
  const program = statSync(process.execPath, { throwIfNoEntry: false });
  const key = [source.slice(-HASH_LENGTH), process.version, program?.size];
  const cachePath = `${path}.${key.join("-")}.cache`;
  const script = new Script(source, { filename: basename(path), cachedData: tryRead(cachePath) });
  const main = script.runInThisContext() as Main;
  return { script, cachePath, run: () => main(createRequire(path), pathToFileURL(path).href) };
}

function tryRead(path: string): Buffer | undefined {
  try {
    return readFileSync(path);
  } catch {
    return undefined;
  }
}
