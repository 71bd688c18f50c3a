import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { FileResult } from "./file-results.ts";
import type { Step } from "./step.ts";

/** The outcome of a step, as `runStep` returns it. */
export interface StepOutcome {
  readonly passed: boolean;
  readonly files: readonly FileResult[];
  readonly output: readonly string[];
}

/** These select other software or fewer cases, so such a run must not count for the usual one. */
const SETTINGS = [
  ...["RIG_ENGINE", "TEST_NODE", "RELEASE_COMMIT", "PROJECTS", "RECOVERIES", "BACKUPS", "DUMP_MB"],
  ...["UNDO_MB", "FAULTS", "APPS"],
  ...["SEED", "SEEDS", "SEEDS_FROM", "IMAGE_SEEDS", "COPY_ROUNDS", "KILL_AFTER", "REBOOTS"],
  ...["SKEIN_REQUESTS", "SKEIN_CYCLES", "SKEIN_HOSTS", "FULL_HTTPS", "FULL_RESTORE", "ALL_SOCKETS"],
  ...["UPGRADE_FROM", "PULL_CADDY"],
];

/** The result and the output of each finished step, in a directory for one state of the source. */
export class KeptResults {
  readonly directory: string;

  constructor(directory: string) {
    this.directory = directory;
  }

  /** Returns the results of a step that has passed without a skipped test. */
  passed(step: Step): readonly FileResult[] | undefined {
    const path = this.#pathOf(step, "json");
    if (!existsSync(path)) return undefined;
    const { passed, files } = JSON.parse(readFileSync(path, "utf8")) as StepOutcome;
    return passed && files.every(({ counts }) => counts.skipped === 0) ? files : undefined;
  }

  forget(step: Step): void {
    rmSync(this.#pathOf(step, "json"), { force: true });
  }

  keep(step: Step, { passed, files, output }: StepOutcome): void {
    const path = this.#pathOf(step, "json");
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(this.#pathOf(step, "log"), `${output.join("\n")}\n`);
    writeFileSync(`${path}.draft`, JSON.stringify({ passed, files }));
    renameSync(`${path}.draft`, path);
  }

  #pathOf({ name }: Step, extension: string): string {
    return join(this.directory, name.replace(/^build\/test\/|\.js$/g, "") + `.${extension}`);
  }
}

/**
 * Names the state of a checkout: its commit, followed by a hash if files or `SETTINGS` differ.
 * Returns undefined outside a git repository.
 */
export function sourceState(checkout: string, env = process.env): string | undefined {
  const git = (args: string, input = ""): string =>
    execFileSync("git", args.split(" "), {
      cwd: checkout,
      input,
      encoding: "utf8",
      maxBuffer: Infinity,
    });
  if (!existsSync(join(checkout, ".git"))) return undefined;
  const commit = git("rev-parse --short=12 HEAD").trim();
  const untracked = git("ls-files --others --exclude-standard");
  const differences = [
    git("diff --binary --no-ext-diff HEAD"),
    untracked + git("hash-object --stdin-paths", untracked),
    ...SETTINGS.map((name) => (env[name] ? `${name}=${env[name]}` : "")),
  ].join("");
  if (differences === "") return commit;
  return `${commit}-${createHash("sha256").update(differences).digest("hex").slice(0, 8)}`;
}
