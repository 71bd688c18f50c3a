import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import test, { type ExecutionContext } from "ava";
import { RELEASE_SET } from "../../tools/test/release-set.ts";
import { stepsOf } from "../../tools/test/suites.ts";
import { selectFiles, selectShard, tierOf } from "../../tools/test/tiers.ts";
import { projectFiles } from "../support/project-files.ts";

const NAMED_LIKE_A_TEST = /\.(test|spec|slow|sim|quick|ci|long)\.[^/]*[jt]sx?$/;
/** Imports of the three functions that register a test. */
const DECLARES_TESTS = /^import (test\b.* from "ava"|.*\b(rigTests|testNeeding)\b)/m;
const IMPORT = /(?:from |import\(?) ?"(\.[^"]+)"/g;
/** The runner loads these modules beside the test files. */
const LOADED = ["tools/test/file-marker.ts", "test/support/wrappers.ts"];

/** Returns the files that are named like tests or declare some, but that no tier would run. */
function straysAmong(sources: ReadonlyMap<string, string>): readonly string[] {
  const reached = new Set([...sources.keys()].filter((path) => tierOf(path) !== undefined));
  for (const path of reached)
    for (const [, specifier = ""] of sources.get(path)?.matchAll(IMPORT) ?? [])
      reached.add(join(dirname(path), specifier));
  return [...sources]
    .filter(([path, text]) => NAMED_LIKE_A_TEST.test(path) || DECLARES_TESTS.test(text))
    .map(([path]) => path)
    .filter((path) => !reached.has(path) && !LOADED.includes(path));
}

const SOURCES = projectFiles().filter((path) => /\.[jt]sx?$/.test(path));

test("tiers: every test file belongs to one", (t) => {
  t.deepEqual(straysAmong(new Map(SOURCES.map((path) => [path, readFileSync(path, "utf8")]))), []);
});

test("tiers: an unknown suffix, a missing suffix or a place outside test/ belongs to none", (t) => {
  const declaring = 'import test from "ava";';
  const strays = {
    "test/e2e/old.slow.ts": "",
    "test/e2e/typo.lnog.test.ts": "",
    "test/raft/forgotten.ts": declaring,
    "test/e2e/forgotten.ts": 'import { rigTests } from "./rig/guard.ts";',
    "src/raft/inside.test.ts": declaring,
  };
  const placed = {
    "test/raft/log.sim.ci.test.ts": 'import { run } from "./suite.ts";',
    "test/raft/suite.ts": declaring,
  };

  t.deepEqual(straysAmong(new Map(Object.entries({ ...strays, ...placed }))), Object.keys(strays));
});

/** Returns the sorted test files and static checks that `npm test -- ARGUMENTS` runs. */
function runBy(t: ExecutionContext, suite: string, ...names: readonly string[]): readonly string[] {
  const groupDirectory = mkdtempSync("build/groups-");
  t.teardown(() => rmSync(groupDirectory, { recursive: true }));
  const membersOf = (group: string): readonly string[] =>
    [...readFileSync(group, "utf8").matchAll(/\?(.*)"/g)].map(([, file]) => file!);
  return stepsOf(suite, { cores: 2, groupDirectory, names })
    .flatMap(({ name, command }) => {
      const files = command.filter((each) => each.startsWith("build/"));
      return files.length > 0 ? files : name;
    })
    .flatMap((each) => (each.startsWith(groupDirectory) ? membersOf(each) : each))
    .map((each) => each.replace(/^build\/(.*)js$/, "$1ts"))
    .sort();
}

function testsIn(folder: string): readonly string[] {
  return SOURCES.filter(
    (path) => path.startsWith(`${folder}/`) && path.endsWith(".test.ts"),
  ).sort();
}

test("tiers: the three suites run every test file exactly once, and every check", (t) => {
  const checks = [
    "format",
    "layers",
    "lint",
    "types",
    "types of the board",
    "types of the pure layers",
  ];
  const run = ["default", "ci", "long"].flatMap((suite) => runBy(t, suite));

  t.deepEqual(run.sort(), [...testsIn("test"), ...checks].sort());
});

test("npm test -- PATH: a file of any tier runs, and nothing else", (t) => {
  const files = [
    "test/e2e/rig/rig.test.ts",
    "test/tools/runner.ci.test.ts",
    "test/tools/tap.test.ts",
    "test/tools/workflows.long.test.ts",
  ] as const;

  for (const file of files) t.deepEqual(runBy(t, file), [file]);
  t.deepEqual(runBy(t, ...files), [...files]);
});

test("npm test -- PATH: a folder runs all its tiers, and a suite before it selects among them", (t) => {
  const all = testsIn("test/tools");

  t.deepEqual(runBy(t, resolve("test/tools")), all);
  t.deepEqual(
    runBy(t, "unit", "test/tools"),
    all.filter((file) => tierOf(file) !== "long"),
  );
});

test("npm test -- PATH: a folder or file in src runs the same folder in test", (t) => {
  for (const path of ["src/scheduler", "src/scheduler/filters.ts"])
    t.deepEqual(runBy(t, path), testsIn("test/scheduler"));
});

test("npm test -- PATH: a path without tests is refused, also beside a good one", (t) => {
  const nearest = "selects no test file of this run. The nearest folder that does is";
  const refusals = {
    "test/tools/ta": `"test/tools/ta" ${nearest} test/tools`,
    "test/raft/none/log.test.ts": `"test/raft/none/log.test.ts" ${nearest} test/raft`,
    "src/model/generated": `"src/model/generated" ${nearest} test/model`,
    "src/raft/none.ts": '"src/raft/none.ts" does not exist',
  };

  for (const [path, message] of Object.entries(refusals))
    t.throws(() => runBy(t, "test/tools", path), { message });
  t.throws(() => runBy(t, "raft"), {
    message: /^Unknown suite "raft": .* a path in test\/ or src\/$/,
  });
});

test("release set: every listed file exists in the long tier, and the suite runs no other", (t) => {
  const steps = stepsOf("release", { cores: 2, groupDirectory: "unused" });
  const files = steps.map(({ name }) => name.replace(/^build\/(.*)js$/, "$1ts"));

  t.deepEqual(files.sort(), RELEASE_SET.toSorted());
});

test("tierOf: a suffix names the tier, and otherwise the folder does", (t) => {
  const tiers = {
    "test/raft/log.sim.test.ts": "quick",
    "test/raft/log.ci.test.ts": "ci",
    "build/test/raft/log.sim.long.test.js": "long",
    "test/e2e/logs.quick.test.ts": "quick",
    "test/e2e/logs.test.ts": "ci",
    "test/e2e/hosts/add.long.test.ts": "long",
  };

  t.deepEqual(Object.keys(tiers).map(tierOf), Object.values(tiers));
});

const FILES = [
  "build/test/e2e/backups/faults.long.test.js",
  "build/test/e2e/hosts/reboot.long.test.js",
  "build/test/e2e/reboot/one-host.long.test.js",
  "build/test/e2e/takeover/one-host.long.test.js",
];

for (const [names, indexes] of [
  [[], [0, 1, 2, 3]],
  [["backup"], [0]],
  [["reboot"], [1, 2]],
  [["host"], [1, 2, 3]],
  [
    ["takeover/one-host", "takeover", "faults"],
    [0, 3],
  ],
  [["test/e2e/reboot/"], [2]],
  [["test/e2e/hosts/reboot.long.test.ts"], [1]],
  [["./build/test/e2e/hosts/reboot.long.test.js"], [1]],
  [["test/e2e/reboot"], [2]],
  [["test/e2e/takeover/one-host"], [3]],
  [
    ["./test/e2e/hosts", "test/e2e/backups"],
    [0, 1],
  ],
] as const) {
  test(`selectFiles: [${names.join(", ")}] selects its files once, in their order`, (t) => {
    t.deepEqual(
      selectFiles(FILES, names),
      indexes.map((index) => FILES[index]),
    );
  });
}

test("selectFiles: a name that selects nothing is refused with the subjects", (t) => {
  t.throws(() => selectFiles(FILES, ["reboot", "boot"]), {
    message: '"boot" selects no test file of this run. Use: backups, hosts, reboot, takeover',
  });
});

test("selectShard: the shards together have every file once", (t) => {
  for (const count of [1, 3, 6]) {
    const shards = Array.from({ length: count }, (_, at) =>
      selectShard(FILES, `${at + 1}/${count}`),
    );

    t.deepEqual(shards.flat().sort(), FILES);
    t.true(shards.every(({ length }) => length <= Math.ceil(FILES.length / count)));
  }
});

test("selectShard: anything but I/N within N is refused", (t) => {
  for (const shard of ["", "2", "0/3", "4/3", "1/0", "-1/3", "1/2/3"])
    t.throws(() => selectShard(FILES, shard), { message: /^Invalid --shard .* such as 2\/6$/ });
});
