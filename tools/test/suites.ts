import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { canShareWorker, writeGroups } from "./groups.ts";
import type { Step } from "./step.ts";

/** The end-to-end tests of `npm test`. They use only this machine's engine. */
const MAIN_JOB = ["stack-life", "project-life", "secrets"];
/** Slow files and folders below `test/` that need no rig. `npm test` leaves them to the full suite. */
const SLOW = [
  "volumes/drains.sim",
  "volumes/directories.sim",
  "volumes/consistent-copies",
  "simulation/simulation.sim",
  "cluster/growth.sim",
  "compat/released-modules",
  "node/force-new-cluster",
  "node/backup/",
  "backups/",
  "node/monitor/monitor",
  "node/roles",
  "node/root-rotation",
  "node/disk-trouble",
  "node/manager/autolock",
  "node/swarm-requests",
  "node/membership/leave",
  "system/real/leveldb/level-check",
  "system/real/log-writer",
  "node/expired-certificate",
  "node/disk-status",
  "access/deployer.test",
  "access/viewer.test",
  "access/admit",
  "access/deployer-property",
  "access/routes-page",
  "access/tokens.test",
  "board/access",
  "projects/commands/",
  "tools/runner",
  "volumes/advice.sim",
  "cluster/chaos.sim",
  "cluster/outages.sim",
  "cluster/host-shutdown.sim",
  "node/released-state",
  "node/values-on-disk",
  "node/demotion",
  "node/worker-certificate",
  "node/interrupted-changes",
  "compose/cli/stack-",
  "compose/cli/up-",
  "cli/paths/",
  "api/engine/",
  "api/docker-cli",
];
/** These inspect other rigs or need every core. */
const ALONE = ["rig", "network-load", "task-maximum"];
/** These keep a core or more busy. Two of them would only slow each other down. */
const BUSY = [
  "compose-projects",
  "compose-differential",
  "services",
  "main-job",
  "networks",
  "https",
  "ipv6-hosts",
  "network-leaks",
  "logs",
  "restore",
  "disaster",
  "tutorial",
  "recovery",
  "reboot",
  "hosts",
  "volume-moves",
  "malformed-requests",
  "image-builds",
  "reachability",
  "roles",
  "deployer",
  "upgrade",
  "upgrade-paths",
];
/** These take long and mostly wait, so they run beside the busy ones. */
const LONG = [
  "quorum-loss",
  "manager-outages",
  "forced-cluster",
  "at-most-one",
  "swarm-workers",
  "docker-engine",
  "engine-overlay",
  "docker-cli",
];
const RELEASE = ["alert-rules", "tools", "restore"];

const STATIC = [
  check("types", "tsc -p tsconfig.json --noEmit"),
  check("layers", "depcruise --config .dependency-cruiser.mjs src bin"),
  check("types of the pure layers", "tsc -p tsconfig.pure.json"),
  check("types of the board", "tsc -p src/board"),
];
const STYLE = [check("lint", "eslint ."), check("format", "prettier --check --log-level warn .")];

export interface SuiteOptions {
  readonly cores: number;
  /** Receives the generated groups. */
  readonly groupDirectory: string;
  /** Limits the suite `e2e` to these compiled files. */
  readonly files?: readonly string[];
}

/** Returns the steps of a suite in the order of their priority. */
export function stepsOf(suite: string, options: SuiteOptions): readonly Step[] {
  const { files = [] } = options;
  const all = testFiles("test/e2e");
  const main = MAIN_JOB.map(endToEndFile);
  if (suite === "e2e") return endToEnd(files.length > 0 ? files : all);
  if (files.length > 0) throw new Error(`Only the suite e2e takes files: use npx ava ${files[0]}`);
  const units = testFiles("test").filter((file) => !all.includes(file));
  const slow = units.filter((file) => SLOW.some((name) => file.startsWith(`build/test/${name}`)));
  const quick = units.filter((file) => !slow.includes(file));
  switch (suite) {
    case "default":
      return [...endToEnd(main), ...unit(quick, STATIC, options)];
    case "unit":
      return unit(units, STATIC, options);
    case "full":
      // Rigs are the scarce resource. The other steps get the core that two light rigs leave free.
      return [
        ...endToEnd(all.filter((file) => !main.includes(file))),
        ...unit(slow, STYLE, { ...options, groupDirectory: join(options.groupDirectory, "slow") }),
      ];
    case "release":
      return endToEnd([...testFiles("test/e2e", ".slow"), ...RELEASE.map(endToEndFile)]).map(
        (step) => ({ ...step, cores: Infinity }),
      );
    default:
      throw new Error(`Unknown suite "${suite}": use default, unit, full, e2e or release`);
  }
}

function unit(
  files: readonly string[],
  checks: readonly Step[],
  { cores, groupDirectory }: SuiteOptions,
): readonly Step[] {
  const shared = files.filter(canShareWorker);
  const separate = files.filter((file) => !shared.includes(file));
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

function endToEnd(files: readonly string[]): readonly Step[] {
  const order = [...BUSY, ...LONG];
  const nameOf = (file: string): string => basename(file, ".test.js");
  const rank = (file: string): number => {
    if (ALONE.includes(nameOf(file))) return order.length + 1;
    return order.includes(nameOf(file)) ? order.indexOf(nameOf(file)) : order.length;
  };
  return files
    .toSorted((a, b) => rank(a) - rank(b))
    .map((file) => ({
      name: file,
      kind: "end-to-end",
      command: ["ava", file],
      cores: coresOf(nameOf(file)),
    }));
}

function coresOf(name: string): number {
  if (ALONE.includes(name)) return Infinity;
  return BUSY.includes(name) ? 1.5 : 0.5;
}

function check(name: string, command: string): Step {
  return { name, kind: "static", command: command.split(" "), cores: 1 };
}

function endToEndFile(name: string): string {
  return `build/test/e2e/${name}.test.js`;
}

/** Lists compiled test files by their sources, because `build/` keeps the files of deleted tests. */
export function testFiles(folder: string, suffix = ".test"): readonly string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(`${suffix}.ts`))
    .map((name) => `build/${folder}/${name.replace(/\.ts$/, ".js")}`)
    .sort();
}
