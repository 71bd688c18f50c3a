/** Part of the daemon's bundle. See `separateLibraries` in bundle-plugins.ts. */
import { closeSync, openSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { compileFunction } from "node:vm";
import { LIBRARIES } from "./libraries.ts";

type ModuleWrapper = (module: object, exports: object, require: NodeJS.Require) => void;

// Opened at startup, because an upgrade replaces the files while the old daemon still runs.
const files = new Map(
  Object.entries(LIBRARIES).map(([chunk, name]) => {
    const filename = fileURLToPath(new URL(`../../${chunk}.cjs`, import.meta.url));
    return [name, { filename, descriptor: openSync(filename, "r") }];
  }),
);

/** Evaluates a library and returns its exports. The bundle calls it once per library. */
export function loadLibrary(name: string): unknown {
  const file = files.get(name);
  if (!file) throw new Error(`Cannot load ${name}: an earlier attempt failed`);
  files.delete(name);
  const { filename, descriptor } = file;
  const source = readFileSync(descriptor, "utf8");
  closeSync(descriptor);
  const module = { exports: {} };
  const evaluate = compileFunction(source, ["module", "exports", "require"], {
    filename,
  }) as ModuleWrapper;
  evaluate(module, module.exports, createRequire(filename));
  return module.exports;
}
