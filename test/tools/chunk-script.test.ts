import { compileFunction } from "node:vm";
import test from "ava";
import { chunkScript } from "../../tools/release/daemon/chunk-script.ts";

/** Returns the chunk's exports and the chunks that it imported. Each of those exports `one`. */
function evaluate(text: string, isMain = false): { exports: unknown; imported: string[] } {
  const module = { exports: undefined as unknown };
  const imported: string[] = [];
  const importChunk = (name: string): object => ({ one: imported.push(name) });
  const run = compileFunction(chunkScript(text, { isMain }), ["module", "importChunk"]);
  Reflect.apply(run, undefined, [module, importChunk]);
  return { exports: module.exports, imported };
}

test("chunkScript: keeps aliases and line numbers of imports and exports", (t) => {
  const text = [
    'import{one as\nfirst}from"./skeind-a.cjs";import"./skeind-b.cjs";var as=2;',
    "export{as,\nfirst as renamed};",
    "//# sourceMappingURL=skeind-c.cjs.map\n",
  ].join("\n");

  t.deepEqual(evaluate(text), {
    exports: { as: 2, renamed: 1 },
    imported: ["skeind-a.cjs", "skeind-b.cjs"],
  });
  t.is(chunkScript(text, { isMain: false }).split("\n").length, text.split("\n").length);
});

test("chunkScript: the main chunk may await a dynamic import", async (t) => {
  const { exports, imported } = evaluate('#!/bin/node\nawait import("./skeind-a.cjs");', true);
  t.deepEqual(imported, []);
  await exports;
  t.deepEqual(imported, ["skeind-a.cjs"]);
});

test("chunkScript: rejects what it cannot convert", (t) => {
  const convert = (text: string) => () => chunkScript(text, { isMain: false });
  t.throws(convert('import fs from"fs";'), { name: "SyntaxError" });
  t.throws(convert("export default 1;"), { name: "SyntaxError" });
  t.throws(convert('import("fs");'), { message: /import\(\)/ });
  t.throws(convert("var init=__esm({});"), { message: /require\(\)/ });
});
