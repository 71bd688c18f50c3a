import test from "ava";
import {
  expandFolderRows,
  parseReleasedModules,
  type Row,
} from "../../tools/compat/folder-rows.ts";

const RELEASED = parseReleasedModules("old a b kept\nold/inner c\nolder d\n");

function expand(rows: readonly Row[], sources: readonly string[]): readonly Row[] {
  return expandFolderRows(rows, RELEASED, (module) => sources.includes(module));
}

test("expandFolderRows: forwards the released modules of a folder and its subfolders, and no new ones", (t) => {
  const sources = ["new/a", "new/inner/c", "new/added", "new/kept", "old/kept"];

  t.deepEqual(expand([["old/", "new/"]], sources), [
    ["old/a", "new/a"],
    ["old/inner/c", "new/inner/c"],
  ]);
});

test("expandFolderRows: a module's own row and an earlier folder win", (t) => {
  const rows = [
    ["old/", "first/"],
    ["old/", "second/"],
    ["old/b", "renamed"],
  ];
  const sources = ["first/a", "first/b", "second/a", "second/inner/c", "renamed"];

  t.deepEqual(expand(rows, sources), [
    ["old/a", "first/a"],
    ["old/inner/c", "second/inner/c"],
    ["old/b", "renamed"],
  ]);
});

test("expandFolderRows: a row that forwards nothing is an error", (t) => {
  t.throws(() => expand([["old/", "typo/"]], ["new/a"]), { message: /from old\/ to typo\// });
});
