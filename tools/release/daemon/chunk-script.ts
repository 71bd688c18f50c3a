import { compileFunction } from "node:vm";

/** Captures the file name of another chunk. */
const PATH = String.raw`\s*"\./(skeind-[\w-]+\.cjs)"\s*`;
const STATIC_IMPORT = new RegExp(String.raw`\bimport\s*(?:(\{[^{}]*\})\s*from)?${PATH};`, "g");
const DYNAMIC_IMPORT = new RegExp(String.raw`\bimport\(${PATH}\)`, "g");
const EXPORTS = /\bexport\s*(\{[^{}]*\})\s*;(?=\s*(?:\/\/# sourceMappingURL=\S+\s*)?$)/;
const ALIAS = /([\w$]+)(\s+)as(\s+)([\w$]+)/g;

/**
 * Converts a chunk of esbuild's ES module output to CommonJS, because Node.js cannot import a module
 * from an open file. Lines keep their numbers, for the source map.
 *
 * Imports become constants, whereas esbuild's own conversion calls a getter on every use. So a
 * module must not reassign a variable that it exports.
 */
export function chunkScript(module: string, { isMain }: { readonly isMain: boolean }): string {
  // esbuild initializes the exports of such a module only after other chunks have imported them.
  if (module.includes("__esm(")) throw new Error("The daemon must not require() an ES module");
  const body = module
    .replace(/^#!.*/, "")
    .replace(STATIC_IMPORT, (_, names: string | undefined, name: string) => {
      const declaration = names ? `const${names.replace(ALIAS, "$1$2:$3$4")}=` : "";
      return `${declaration}importChunk("${name}");`;
    })
    .replace(DYNAMIC_IMPORT, 'Promise.resolve("$1").then(importChunk)')
    .replace(EXPORTS, (_, names: string) => `module.exports=${names.replace(ALIAS, "$4$2:$3$1")};`);
  if (/\bimport\(/.test(body)) throw new Error("The daemon may import() only bundled modules");
  const script = `"use strict";${isMain ? `module.exports=(async()=>{${body}\n})();\n` : body}`;
  compileFunction(script); // Throws for an import or export of another form.
  return script;
}
