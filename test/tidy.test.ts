import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import test from "ava";
import { MUTANTS } from "../tools/mutants/list.ts";
import { projectFiles } from "./support/project-files.ts";

type Layers = Readonly<Record<string, readonly string[]>>;
// The table is plain JavaScript at the root, two folders up from the compiled test.
const table = new URL("../../layers.mjs", import.meta.url).href;
const { CODEC, EDGE, FLOORS, PURE, SEAMS, SHELL } = (await import(table)) as Readonly<
  Record<"CODEC" | "EDGE" | "PURE" | "SEAMS" | "SHELL", Layers> & {
    FLOORS: readonly (readonly string[])[];
  }
>;

/** The folders of test/ that have no counterpart in src/. */
const UNMIRRORED = [
  "compat",
  "conformance",
  "e2e",
  "fixtures",
  "parsers",
  "random-runs",
  "scripted-runs",
  "simulator",
  "support",
  "tools",
];

const sources = projectFiles().filter(
  (path) =>
    /^(src|bin|test|tools|bench|compat)\/.*\.(tsx?|css)$/.test(path) &&
    !path.includes("/generated/"),
);

test("tidy: tsconfig.pure.json includes exactly the pure layers", (t) => {
  const config = readFileSync("tsconfig.pure.json", "utf8").replace(/^\s*\/\/.*$/gm, "");
  const { include } = JSON.parse(config) as { include: string[] };

  t.deepEqual(
    include.sort(),
    Object.keys(PURE)
      .map((folder) => `src/${folder}`)
      .sort(),
  );
});

test("tidy: layers.mjs names only layers and folders that exist", (t) => {
  const layers: Layers = { ...PURE, ...SEAMS, ...CODEC, ...SHELL, ...EDGE };
  const names = new Set([...Object.keys(layers), "manager/*", "**"]);
  const exists = (layer: string): boolean => {
    const pattern = new RegExp(`^src/${layer.replace("*", "[^/]+")}[./]`);
    return sources.some((path) => pattern.test(path));
  };

  t.deepEqual(
    FLOORS.flat().filter((folder) => !exists(folder)),
    [],
  );
  for (const [layer, allowed] of Object.entries(layers)) {
    t.true(exists(layer), `src/${layer} does not exist`);
    t.deepEqual(
      allowed.filter((name) => !names.has(name)),
      [],
      layer,
    );
  }
});

test("tidy: generated code is up to date with proto/", (t) => {
  t.notThrows(() => execFileSync("node", ["build/tools/protos.js", "--check"], { stdio: "pipe" }));
});

test("tidy: no file exceeds 400 lines, and the median in src is below 130", (t) => {
  const lengths = sources.map(
    (path) => [path, readFileSync(path, "utf8").trimEnd().split("\n").length] as const,
  );
  const ofSource = lengths
    .filter(([path]) => path.startsWith("src/"))
    .map(([, length]) => length)
    .sort((a, b) => a - b);

  t.deepEqual(
    lengths.filter(([, length]) => length > 400),
    [],
  );
  t.true((ofSource[Math.floor(ofSource.length / 2)] ?? 0) < 130);
});

test("tidy: a folder of src has at most 50 files, and is at most three levels deep", (t) => {
  const parents = projectFiles()
    .filter((path) => path.startsWith("src/"))
    .map(dirname);
  const folders = [...new Set(parents)];

  t.deepEqual(
    folders.filter((folder) => parents.filter((each) => each === folder).length > 50),
    [],
  );
  t.deepEqual(
    folders.filter((folder) => folder.replace("features/", "").split("/").length > 4),
    [],
  );
});

test("tidy: the top-level folders of test mirror those of src", (t) => {
  const folders = sources.flatMap(
    (path) => /^test\/((?:features\/)?[^/]+)\//.exec(path)?.[1] ?? [],
  );
  const known = [...FLOORS.flat(), ...UNMIRRORED];

  t.deepEqual(
    [...new Set(folders)].filter((folder) => !known.includes(folder)),
    [],
  );
});

test("tidy: each end-to-end test is in the folder of its subject", (t) => {
  t.deepEqual(
    sources.filter((path) => /^test\/e2e\/[^/]*\.test\.ts$/.test(path)),
    [],
  );
});

test("tidy: there are no skipped or exclusive tests, suppressed checks or to-do markers", (t) => {
  // Split so that this file does not match.
  const forbidden = [
    "FIX" + "ME",
    "TO" + "DO",
    "test.on" + "ly",
    ".on" + "ly(",
    "test.sk" + "ip",
    "serial.sk" + "ip",
    "lint-" + "disable",
    "@ts-" + "ignore",
  ];
  // Only these helpers may skip tests. They add the missing requirement to the title.
  const allowed = ["test/e2e/rig/guard.ts", "test/support/requirements.ts"].map(
    (path) => `${path}: test.sk` + "ip",
  );
  const found = sources.flatMap((path) => {
    const text = readFileSync(path, "utf8");
    return forbidden.filter((word) => text.includes(word)).map((word) => `${path}: ${word}`);
  });

  t.deepEqual(found.sort(), allowed);
});

/** Each shared helper, the typical text of a copy, and the files in src that may contain that text. */
const HELPERS: readonly (readonly [helper: string, copy: RegExp, allowed: readonly string[]])[] = [
  [
    "backoffMs",
    /(\w+Ms) = Math\.min\([^;]*(\d \* [\w.#]*\1|\1 \* \d)|(MS|Ms) \* \w+ \*\* /,
    ["base/backoff.ts"],
  ],
  ["Wake.wait's timeout", /\.after\(.*\.set\(\)\);\s+await /, ["system/async/wake.ts"]],
  [
    "splitHostPort",
    /\\\[.*\\\].*:\(?\\d/,
    ["base/notation/host-port.ts", "cli/client/remote/ssh.ts"],
  ],
  [
    "joinHostPort",
    /`\[\$\{\w+\}\](:|` : \w+\}:)/,
    ["base/notation/host-port.ts", "rpc/server/peers.ts"],
  ],
  ["isUnspecified", /=== "0\.0\.0\.0" \|\||"::"\]\.includes/, ["base/notation/host-port.ts"]],
  ["MAX_PORT", /MAX_PORT = /, ["base/notation/host-port.ts"]],
  ["concatBytes", /new Uint8Array\(\w+\.reduce\(/, ["base/bytes/bytes.ts"]],
  ["equalBytes", /\.length &&\s+\w+\.every\(\(byte, /, []],
  ["errnoOf", /"code" in \w+(?!\w| && "details")|as NodeJS\.ErrnoException/, ["base/errors.ts"]],
];

test("tidy: src has no copy of a shared helper", (t) => {
  const found = sources
    .filter((path) => path.startsWith("src/"))
    .flatMap((path) => {
      const text = readFileSync(path, "utf8");
      return HELPERS.filter(
        ([, copy, allowed]) => copy.test(text) && !allowed.includes(path.slice("src/".length)),
      ).map(([helper]) => `${path}: use ${helper}`);
    });

  t.deepEqual(found, []);
});

test("tidy: the search text of every mutant occurs exactly once", (t) => {
  for (const { name, file, find } of MUTANTS) {
    const parts = readFileSync(file, "utf8").split(find);
    t.is(parts.length - 1, 1, `${name}: occurrences in ${file}`);
  }
});

test("tidy: every test file that a mutant names exists", (t) => {
  const named = MUTANTS.flatMap(({ tests }) => tests).filter((path) => !path.includes("*"));

  t.deepEqual(
    named.filter((path) => !existsSync(path)),
    [],
  );
});

// dependency-cruiser crashes on the short form, `"bundleDependencies": true`.
test("tidy: the npm package bundles every dependency", (t) => {
  const { dependencies, bundleDependencies } = JSON.parse(readFileSync("package.json", "utf8")) as {
    dependencies: object;
    bundleDependencies: unknown;
  };

  t.deepEqual(bundleDependencies, Object.keys(dependencies));
});

// A user copies one recipe's folder, so the two cannot share a file.
test("tidy: the DNS recipes end with the same rules", (t) => {
  const [cloudflare, nsupdate] = ["cloudflare", "nsupdate"].map(
    (name) => readFileSync(`deploy/entry/${name}/update.sh`, "utf8").split("\nfail() {")[1],
  );

  t.truthy(cloudflare);
  t.is(nsupdate, cloudflare);
});
