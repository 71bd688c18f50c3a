import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { canShareWorker, writeGroups } from "./groups.ts";
import { RELEASE_SET } from "./release-set.ts";
import type { Step } from "./step.ts";
import { isEndToEnd, selectFiles, testFiles } from "./tiers.ts";

/** Several times as fast as the package `typescript`, which the checks that parse source need. Both provide `tsc`. */
const NATIVE_TSC = "../typescript-native/bin/tsc";
/** On Linux, the native program does not start without /proc. */
const TSC =
  process.platform === "linux" && !existsSync("/proc/self") ? "../typescript/bin/tsc" : NATIVE_TSC;
const STATIC = [
  check("types", `${TSC} -p tsconfig.json --noEmit`),
  check("layers", "depcruise --config .dependency-cruiser.mjs src bin"),
  check("types of the pure layers", `${TSC} -p tsconfig.pure.json`),
  check("types of the board", `${TSC} -p src/board`),
];
const STYLE = [check("lint", "oxlint"), check("format", "prettier --check --log-level warn .")];

/** A test file's first lines may state its load. Most end-to-end tests mainly wait. */
const LOAD = /^\/\/ Load: (busy|alone)\b/m;
const CORES = { light: 0.5, busy: 1.5, alone: Infinity };

export interface SuiteOptions {
  readonly cores: number;
  /** Receives the generated groups. */
  readonly groupDirectory: string;
  /** Limits the suites `e2e`, `long` and `release` to some files. See `selectFiles`. */
  readonly names?: readonly string[];
}

/** Returns the steps of a suite in the order of their priority. */
export function stepsOf(suite: string, options: SuiteOptions): readonly Step[] {
  const { names = [], groupDirectory } = options;
  if (suite === "long") return oneByOne(selectFiles(testFiles("long"), names));
  if (suite === "release")
    return oneByOne(selectFiles(selectFiles(testFiles("long"), RELEASE_SET), names));
  if (suite === "e2e") {
    const files = names.length > 0 ? testFiles("quick", "ci", "long") : testFiles("quick", "ci");
    return oneByOne(selectFiles(files.filter(isEndToEnd), names));
  }
  if (names.length > 0)
    throw new Error(`Only the suites e2e, long and release take names: use npx ava ${names[0]}`);
  switch (suite) {
    case "default":
      return mixed(testFiles("quick"), STATIC, options);
    case "ci":
      return mixed(testFiles("ci"), STYLE, {
        ...options,
        groupDirectory: join(groupDirectory, "ci"),
      });
    case "unit":
      return unit(testFiles("quick", "ci"), STATIC, options);
    default:
      throw new Error(`Unknown suite "${suite}": use default, ci, long, release, unit or e2e`);
  }
}

/** Rigs are the scarce resource. The other steps get the core that two light rigs leave free. */
function mixed(
  files: readonly string[],
  checks: readonly Step[],
  options: SuiteOptions,
): readonly Step[] {
  return [...oneByOne(files.filter(isEndToEnd)), ...unit(files, checks, options)];
}

function unit(
  files: readonly string[],
  checks: readonly Step[],
  { cores, groupDirectory }: SuiteOptions,
): readonly Step[] {
  const units = files.filter((file) => !isEndToEnd(file));
  const shared = units.filter(canShareWorker);
  const separate = units.filter((file) => !shared.includes(file));
  return [
    {
      name: "unit tests",
      kind: "unit",
      // These files wait for about half of their time.
      command: ["ava", `--concurrency=${cores}`, ...separate],
      cores: cores / 2,
    },
    ...checks,
    ...writeGroups(shared, groupDirectory).map((path): Step => ({
      name: path,
      kind: "group",
      command: ["ava", path],
      cores: 1,
    })),
  ];
}

/** Returns a step for each file. Busy ones come first, so that each has a light one beside it. */
function oneByOne(files: readonly string[]): readonly Step[] {
  const order = [CORES.busy, CORES.light, CORES.alone];
  return files
    .map((file): Step => ({
      name: file,
      kind: isEndToEnd(file) ? "end-to-end" : "group",
      command: ["ava", file],
      cores: coresOf(file),
    }))
    .toSorted((a, b) => order.indexOf(a.cores) - order.indexOf(b.cores));
}

function coresOf(file: string): number {
  const source = readFileSync(file.replace(/^build\/(.*)\.js$/, "$1.ts"), "utf8");
  return CORES[(LOAD.exec(source)?.[1] ?? "light") as keyof typeof CORES];
}

function check(name: string, command: string): Step {
  return { name, kind: "static", command: command.split(" "), cores: 1 };
}
