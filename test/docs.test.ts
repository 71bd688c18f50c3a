import { existsSync, readFileSync, readdirSync, statSync } from "node:fs";
import { posix } from "node:path";
import test from "ava";
import { daemonCommand } from "../src/node/config/daemon-options.ts";
import { projectFiles } from "./support/project-files.ts";

const files = projectFiles();
const pages = files.filter((path) => path.endsWith(".md"));

function read(path: string): string {
  return readFileSync(path, "utf8");
}

/** Returns the first group of each match outside code blocks. */
function findInProse(page: string, pattern: RegExp): string[] {
  const prose = read(page).replace(/^ *```[^]*?^ *```/gm, "");
  return [...prose.matchAll(pattern)].map((match) => match[1]!);
}

function anchorsOf(page: string): string[] {
  return findInProse(page, /^#+ (.+)$/gm).map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, "")
      .replaceAll(" ", "-"),
  );
}

function exists(path: string, anchor: string | undefined): boolean {
  return existsSync(path) && (!anchor || anchorsOf(path).includes(anchor));
}

test("docs: every link points to an existing file and heading", (t) => {
  const broken = pages.flatMap((page) =>
    findInProse(page, /\]\((?!https?:)([^)\s]+)\)/g).flatMap((link) => {
      const [path, anchor] = link.split("#");
      const target = path ? posix.join(posix.dirname(page), path) : page;
      return exists(target, anchor) ? [] : [`${page}: ${link}`];
    }),
  );

  t.deepEqual(broken, []);
});

test("docs: the index links to every page of the manual", (t) => {
  const linked = ["README.md", ...findInProse("docs/README.md", /\]\(([^)#]+)/g)];
  const manual = pages.filter((page) => page.startsWith("docs/"));

  t.deepEqual(
    manual.filter((page) => !linked.includes(posix.relative("docs", page))),
    [],
  );
});

test("docs: every page and heading that a message or comment cites exists", (t) => {
  const missing = files
    .filter((path) => /^(src|deploy)\//.test(path))
    .flatMap((path) => read(path).match(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g) ?? [])
    .filter((link) => {
      const [page, anchor] = link.split("#");
      return !exists(page!, anchor);
    });

  t.deepEqual(missing, []);
});

test("docs: every source path that a page names exists", (t) => {
  const sourcePath = /`((?:src|test|tools|bench|proto|deploy)\/[\w./-]*|\w[\w./-]*\.ts)`/g;
  const missing = pages.flatMap((page) =>
    findInProse(page, sourcePath)
      .filter((path) => !existsSync(path) && !files.some((file) => file.endsWith(`/${path}`)))
      .map((path) => `${page}: ${path}`),
  );

  t.deepEqual(missing, []);
});

const FOLDER_PAGES = [
  "src/manager/README.md",
  ...readdirSync("src/features").map((feature) => `src/features/${feature}/README.md`),
];

/** Returns the cells of each row of the page's table with that first heading. */
function rowsOf(page: string, heading: string): string[][] {
  const [, table = ""] =
    new RegExp(`^\\| ${heading} .*\n.*\n((?:\\|.*\n)+)`, "m").exec(read(page)) ?? [];
  return table
    .split("\n")
    .slice(0, -1)
    .map((line) =>
      line
        .split("|")
        .slice(1, -1)
        .map((cell) => cell.trim().replaceAll("`", "")),
    );
}

test("docs: each mechanism of a tour is defined in its first file, and its next file exists", (t) => {
  for (const page of ["ARCHITECTURE.md", ...FOLDER_PAGES]) {
    const rows = rowsOf(page, "mechanism");
    const locate = (path = ""): string =>
      path.startsWith("src/") ? path : posix.join(posix.dirname(page), path);

    t.not(rows.length, 0, page);
    for (const [mechanism, first, name, next] of rows) {
      const where = `${page}: ${mechanism!}`;
      t.true(files.includes(locate(next)), where);
      t.true(
        new RegExp(`(function|class|const|^ ) ${name!}\\b`, "m").test(read(locate(first))),
        where,
      );
    }
  }
});

test("docs: ARCHITECTURE.md is under 25 kB, and a folder's README has at most 300 words", (t) => {
  const wordsOf = (page: string): number => read(page).match(/\S*\w\S*/g)!.length;

  t.true(
    statSync("ARCHITECTURE.md").size < 25_000,
    "move a topic to its folder or to docs/internals",
  );
  t.deepEqual(
    FOLDER_PAGES.filter((page) => wordsOf(page) > 300),
    [],
  );
});

test("docs: the leader's README lists every core loop, and decision logic that exists", (t) => {
  const leader = read("src/manager/leader/leader.ts");
  const loops = /CORE_LOOPS.*= \[([^\]]+)/.exec(leader)![1]!.match(/\w+/g)!;
  const fileOf = (loop: string): string | undefined =>
    new RegExp(`import { ${loop} } from "./(.+)"`).exec(leader)?.[1];
  const rows = rowsOf("src/manager/leader/README.md", "file");
  const isModule = (name: string): boolean =>
    files.some((file) => new RegExp(`^src/(manager/)?${name}[./]`).test(file));

  t.deepEqual(
    loops.filter((loop) => !rows.some(([file]) => file === fileOf(loop))),
    [],
  );
  t.deepEqual(
    rows.flatMap(([, , logic]) => logic!.match(/[\w/-]+/g) ?? []).filter((name) => !isModule(name)),
    [],
  );
});

test("docs: the README's times beside Docker's are those of the benchmarks", (t) => {
  const measured = findInProse("docs/internals/performance.md", /\| ([\d.]+ s +\| Docker: \S+ s)/g);
  const quoted = findInProse("README.md", /\| ([\d.]+ s +\| \S+ s)/g);
  const figures = (cells: string): string => cells.match(/[\d.]+/g)!.join(" and ");

  t.true(quoted.length > 0);
  for (const cells of quoted) t.true(measured.map(figures).includes(figures(cells)), cells);
});

test("docs: docs/reference/skeind.md lists exactly the options of the daemon", (t) => {
  const { options } = daemonCommand("0", () => Promise.resolve());
  const firstCells = findInProse("docs/reference/skeind.md", /^\| (`--[^|]+)/gm).join();

  t.deepEqual(firstCells.match(/--[\w-]+/g)?.sort(), options.map(({ long }) => long).sort());
});
