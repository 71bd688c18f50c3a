import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { canShareWorker, writeGroups } from "./groups.ts";
import { RELEASE_SET } from "./release-set.ts";
import type { Step } from "./step.ts";
import { isEndToEnd, isPath, selectFiles, testFiles, tierOf } from "./tiers.ts";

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
const CHECKS: Readonly<Record<string, readonly Step[]>> = {
  default: STATIC,
  unit: STATIC,
  ci: STYLE,
};

/** A test file's first lines may state its load. Most end-to-end tests mainly wait. */
const LOAD = /^\/\/ Load: (busy|alone)\b/m;
const CORES = { light: 0.5, busy: 1.5, alone: Infinity };

export interface SuiteOptions {
  readonly cores: number;
  /** Receives the generated groups. */
  readonly groupDirectory: string;
  /** Limits the suite to some files, without static checks. See `selectFiles`. */
  readonly names?: readonly string[];
}

/**
 * Returns the steps of a suite in the order of their priority. A path in place of the suite is the
 * first of the names, which then select from all tiers.
 */
export function stepsOf(suite: string, options: SuiteOptions): readonly Step[] {
  const { cores } = options;
  const names = [...(isPath(suite) ? [suite] : []), ...(options.names ?? [])];
  const hasNames = names.length > 0;
  const files = selectFiles(filesOf(suite, hasNames), names);
  const hasOwnStep = (file: string): boolean => isEndToEnd(file) || tierOf(file) === "long";
  const checks = hasNames ? [] : (CHECKS[suite] ?? []);
  const groupDirectory = join(options.groupDirectory, hasNames ? "named" : suite);
  // Rigs are the scarce resource. The other steps get the core that two light rigs leave free.
  return [
    ...oneByOne(files.filter(hasOwnStep)),
    ...unit(
      files.filter((file) => !hasOwnStep(file)),
      checks,
      { cores, groupDirectory },
    ),
  ];
}

function filesOf(suite: string, hasNames: boolean): readonly string[] {
  const all = testFiles("quick", "ci", "long");
  if (isPath(suite)) return all;
  switch (suite) {
    case "default":
      return testFiles("quick");
    case "ci":
    case "long":
      return testFiles(suite);
    case "release":
      return selectFiles(testFiles("long"), RELEASE_SET);
    case "unit":
      return testFiles("quick", "ci").filter((file) => !isEndToEnd(file));
    case "e2e":
      return (hasNames ? all : testFiles("quick", "ci")).filter(isEndToEnd);
    default:
      throw new Error(
        `Unknown suite "${suite}": use default, ci, long, release, unit or e2e, or a path in test/ or src/`,
      );
  }
}

function unit(
  files: readonly string[],
  checks: readonly Step[],
  { cores, groupDirectory }: SuiteOptions,
): readonly Step[] {
  if (files.length === 0) return checks;
  const shared = files.filter(canShareWorker);
  const separate = files.filter((file) => !shared.includes(file));
  const separateStep: Step = {
    name: "unit tests",
    kind: "unit",
    // These files wait for about half of their time.
    command: ["ava", `--concurrency=${cores}`, ...separate],
    cores: cores / 2,
  };
  return [
    // Without a file, ava would run all.
    ...(separate.length > 0 ? [separateStep] : []),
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
