import { readFileSync } from "node:fs";
import { parse } from "yaml";

export type Variables = Readonly<Record<string, string>>;

export interface Step {
  readonly if?: string;
  readonly name?: string;
  readonly env?: Variables;
  readonly run?: string;
  readonly uses?: string;
  readonly with?: Readonly<Record<string, string | boolean>>;
}

export interface Job {
  readonly if?: string;
  readonly env: Variables;
  readonly steps: readonly Step[];
}

/** Source: GitHub's workflow syntax, `shell: bash`. */
export const SHELL = ["bash", "--noprofile", "--norc", "-eo", "pipefail", "-c"] as const;

/** Returns the workflow that users copy. */
export function readWorkflow(): { env: Variables; jobs: Readonly<Record<string, Job>> } {
  return parse(readFileSync("deploy/github/deploy.yml", "utf8")) as ReturnType<typeof readWorkflow>;
}
