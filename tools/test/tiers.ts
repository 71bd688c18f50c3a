import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, relative } from "node:path";

/** The run that a test file belongs to: `npm test`, `npm run test:ci` or `npm run test:long`. */
export type Tier = "quick" | "ci" | "long";

/** `NAME.test.js`, with an optional `.sim` and an optional tier before `.test`. */
const TEST_FILE = /^[\w-]+(?:\.sim)?(?:\.(quick|ci|long))?\.test\.[jt]s$/;

export function isEndToEnd(file: string): boolean {
  return /(^|\/)test\/e2e\//.test(file);
}

/** Without a tier in its name, an end-to-end test is in `ci`, and any other test in `quick`. */
export function tierOf(file: string): Tier | undefined {
  const match = TEST_FILE.exec(basename(file));
  if (match === null || !/^(build\/)?test\//.test(file)) return undefined;
  return (match[1] as Tier | undefined) ?? (isEndToEnd(file) ? "ci" : "quick");
}

/** Lists compiled test files by their sources, because `build/` keeps the files of deleted tests. */
export function testFiles(...tiers: readonly Tier[]): readonly string[] {
  return readdirSync("test", { recursive: true, encoding: "utf8" })
    .map((name) => `test/${name}`)
    .filter((source) => source.endsWith(".ts") && tiers.some((tier) => tier === tierOf(source)))
    .map((source) => `build/${source.replace(/\.ts$/, ".js")}`)
    .sort();
}

/** Returns a file's path below `test/` without `e2e/` and suffixes, such as `takeover/workload`. */
export function nameOf(file: string): string {
  return file.replace(/^(\.\/)?(build\/)?test\/(e2e\/)?|\.[^/]*$/g, "");
}

/** True for a path in `test`, `src` or `build/test`, whether it exists or not. */
export function isPath(name: string): boolean {
  return /^(test|src)(\/|$)/.test(sourcePathOf(name));
}

/**
 * Returns the files that any of `names` selects, or all without a name. A path selects a test file or
 * a folder of them, and one in `src` the same folder in `test`. Other names must begin a word of
 * `nameOf`: `backup` selects `backups/faults` and `node/backup`.
 */
export function selectFiles(files: readonly string[], names: readonly string[]): readonly string[] {
  if (names.length === 0) return files;
  const selected = names.flatMap((name) => (isPath(name) ? byPath : byWord)(files, name));
  return files.filter((file) => selected.includes(file));
}

function byWord(files: readonly string[], name: string): readonly string[] {
  const found = files.filter((file) => {
    const own = `/${nameOf(file)}`;
    return own.includes(`/${nameOf(name)}`) || own.includes(`-${name}`);
  });
  if (found.length > 0) return found;
  const subjects = new Set(files.map((file) => nameOf(file).split("/")[0]));
  throw new Error(`"${name}" selects no test file of this run. Use: ${[...subjects].join(", ")}`);
}

function byPath(files: readonly string[], name: string): readonly string[] {
  const at = (path: string): readonly string[] =>
    files.filter((file) =>
      ["/", "."].some((end) => `${sourcePathOf(file)}/`.startsWith(path + end)),
    );
  let path = testPathOf(sourcePathOf(name));
  if (at(path).length > 0) return at(path);
  while (path !== "test" && at(path).length === 0) path = dirname(path);
  throw new Error(
    `"${name}" selects no test file of this run. The nearest folder that does is ${path}`,
  );
}

/** Accepts an absolute path, a trailing slash, and the compiled file. */
function sourcePathOf(name: string): string {
  return relative(".", name)
    .replace(/^build\//, "")
    .replace(/\.js$/, ".ts");
}

function testPathOf(path: string): string {
  if (!path.startsWith("src")) return path;
  if (!existsSync(path)) throw new Error(`"${path}" does not exist`);
  return (statSync(path).isDirectory() ? path : dirname(path)).replace("src", "test");
}

/** Returns every Nth item from the Ith on, for `I/N`. That spreads a subject's slow files over the shards. */
export function selectShard<T>(items: readonly T[], shard: string): readonly T[] {
  const [, index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(shard)?.map(Number) ?? [];
  if (index < 1 || index > count)
    throw new Error(`Invalid --shard "${shard}": use I/N with I from 1 to N, such as 2/6`);
  return items.filter((_, at) => at % count === index - 1);
}
