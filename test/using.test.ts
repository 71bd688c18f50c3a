import { readFileSync } from "node:fs";
import test from "ava";
import ts from "typescript";
import { projectFiles } from "./support/project-files.ts";

/**
 * esbuild keeps the error of a block with `using` in a `var`. If a loop catches the error and
 * continues, every later pass through that block throws it again.
 */
function isMiscompiled(node: ts.Node): boolean {
  if (!ts.isVariableDeclarationList(node) || (node.flags & ts.NodeFlags.Using) === 0) return false;
  let isCaught = false;
  for (let at: ts.Node = node; at.parent && !ts.isFunctionLike(at); at = at.parent) {
    const { parent } = at;
    if (ts.isTryStatement(parent) && parent.tryBlock === at && parent.catchClause) isCaught = true;
    if (isCaught && ts.isIterationStatement(parent, false)) return true;
  }
  return false;
}

function miscompiledLines(path: string, text: string): string[] {
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true);
  const lines: string[] = [];
  const visit = (node: ts.Node): void => {
    if (isMiscompiled(node))
      lines.push(`${path}:${file.getLineAndCharacterOfPosition(node.getStart()).line + 1}`);
    node.forEachChild(visit);
  };
  visit(file);
  return lines;
}

test("using: the check finds a block whose error a loop catches", (t) => {
  const caught = "for (;;) try { await using a = b(); } catch {}";
  const inFunction = "for (;;) try { (() => { using a = b(); })(); } catch {}";

  t.deepEqual(miscompiledLines("a.ts", `${inFunction}\n${caught}`), ["a.ts:2"]);
});

test("using: no loop catches the error of a block with using in the same function", (t) => {
  const found = projectFiles()
    .filter((path) => /^(src|bin|test|tools|bench|compat)\/.*\.ts$/.test(path))
    .flatMap((path) => {
      const text = readFileSync(path, "utf8");
      return /\busing \w+ =/.test(text) && text.includes("catch")
        ? miscompiledLines(path, text)
        : [];
    });

  t.deepEqual(found, [], "Move the block into a function of its own");
});
