import { existsSync, readFileSync } from "node:fs";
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

test("docs: each mechanism of the tour is defined in the first file named for it", (t) => {
  const tour = read("ARCHITECTURE.md")
    .split(/^## /m)
    .find((part) => part.startsWith("Tour"));
  const rows = [...tour!.matchAll(/^\|[^|]+\| `(src\/[^`]+)` +\| `(#?\w+)`/gm)];

  t.is(rows.length, 69);
  for (const [, path, name] of rows) {
    t.regex(read(path!), new RegExp(`(function|class|const|^ ) ${name!}\\b`, "m"), path);
  }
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
