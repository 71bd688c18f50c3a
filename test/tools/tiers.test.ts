import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import test from "ava";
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

test("tiers: the three suites run every test file exactly once", (t) => {
  const groupDirectory = mkdtempSync("build/groups-");
  t.teardown(() => rmSync(groupDirectory, { recursive: true }));
  const membersOf = (group: string): readonly string[] =>
    [...readFileSync(group, "utf8").matchAll(/\?(.*)"/g)].map(([, file]) => file!);
  const files = ["default", "ci", "long"]
    .flatMap((suite) => stepsOf(suite, { cores: 2, groupDirectory }))
    .flatMap(({ command }) => command)
    .flatMap((each) => (each.startsWith(groupDirectory) ? membersOf(each) : each))
    .filter((each) => each.endsWith(".test.js"))
    .map((each) => each.replace(/^build\/(.*)js$/, "$1ts"));

  t.deepEqual(files.sort(), SOURCES.filter((path) => path.endsWith(".test.ts")).sort());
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
