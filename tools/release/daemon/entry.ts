#!/usr/bin/env node
/** Becomes `build/bin/skeind.js`. Loads each chunk and library when it is first imported. */
import { closeSync, openSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { compileFunction } from "node:vm";
import { tuneV8 } from "../../../src/system/real/v8-tuning.ts";

/** Set by the bundler: file names in `build/chunks`. */
declare const DAEMON_CHUNKS: { readonly main: string; readonly all: readonly string[] };

const bundleUrl = new URL("../../../bin/skeind.js", import.meta.url).href;
const pathOf = (name: string): string => fileURLToPath(new URL(`../chunks/${name}`, bundleUrl));

// Opened at startup, because an upgrade replaces the files while the old daemon still runs.
const descriptors = new Map(DAEMON_CHUNKS.all.map((name) => [name, openSync(pathOf(name), "r")]));
const exportsByName = new Map<string, unknown>();

function importChunk(name: string): unknown {
  if (!exportsByName.has(name)) exportsByName.set(name, evaluate(name));
  return exportsByName.get(name);
}

/** Runs a CommonJS file and returns its exports. */
function evaluate(name: string): unknown {
  const descriptor = descriptors.get(name);
  if (descriptor === undefined) throw new Error(`Cannot load ${name}: an earlier attempt failed`);
  descriptors.delete(name);
  const source = readFileSync(descriptor, "utf8");
  closeSync(descriptor);
  const filename = pathOf(name);
  const module = { exports: {} };
  const require = createRequire(filename);
  const variables = { module, exports: module.exports, require, importChunk, bundleUrl };
  const run = compileFunction(source, Object.keys(variables), { filename });
  Reflect.apply(run, undefined, Object.values(variables));
  return module.exports;
}

// Evaluating the chunks is enough to load the optimizing compiler, so the flags come first.
tuneV8("worker");
await importChunk(DAEMON_CHUNKS.main);
