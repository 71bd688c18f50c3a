/** Prints a reproducible sample of comments, names and test titles for review. Usage: `sample-words [SEED]`. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { Prng } from "../src/base/prng.ts";

const SAMPLES = [
  { kind: "comments", size: 100, pattern: /^ *(\/\*\*[^]*?\*\/|\/\/.*(?:\n *\/\/.*)*)/gm },
  {
    kind: "names",
    size: 50,
    pattern: /^ *(?:export )?(?:async )?(?:function|class|interface|type|const|readonly) (#?\w+)/gm,
  },
  {
    kind: "test titles",
    size: 50,
    pattern: /^ *(?:test|test\.serial|rigTest)\(\s*(["`].*["`]),/gm,
  },
];

const prng = new Prng(Number(process.argv[2] ?? 1));
const sources = execFileSync("git", ["ls-files", "*.ts", ":!*/generated/*"], { encoding: "utf8" })
  .trim()
  .split("\n")
  .map((path) => ({ name: basename(path, ".ts"), text: readFileSync(path, "utf8") }));

for (const { kind, size, pattern } of SAMPLES) {
  const all = sources.flatMap(({ name, text }) =>
    [...text.matchAll(pattern)].map((match) => `${name}: ${singleLine(match[1]!)}`),
  );
  console.log(`\n${size} of ${all.length} ${kind}\n`);
  console.log(prng.shuffle(all).slice(0, size).join("\n"));
}

function singleLine(comment: string): string {
  return comment
    .replace(/ *\*\/$|^ *(\/\*\*|\/\/|\*)/gm, "")
    .replace(/\s+/g, " ")
    .trim();
}
