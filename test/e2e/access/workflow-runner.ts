import { mkdtemp, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { runInNewContext } from "node:vm";
import { parse } from "yaml";
import { writeFolder } from "../images/support.ts";
import type { Host } from "../rig/host.ts";

type Variables = Readonly<Record<string, string>>;

interface Conditional {
  readonly if?: string;
}

interface Job extends Conditional {
  readonly env: Variables;
  readonly steps: readonly (Conditional & { readonly run?: string })[];
}

export interface Run {
  readonly github: object;
  readonly secrets: Variables;
  /** The commit's files. */
  readonly files: Variables;
  /** The user's changes to the workflow's `env`. */
  readonly env: Variables;
}

export interface RunResult {
  readonly jobs: readonly string[];
  readonly code: number;
  readonly output: string;
}

/** Source: GitHub's workflow syntax, `shell: bash`. */
const SHELL = ["bash", "--noprofile", "--norc", "-eo", "pipefail", "-c"];

/** Runs the shipped workflow on `host`, which has Node.js and Docker but no `skein`. */
export async function runWorkflow(host: Host, run: Run): Promise<RunResult> {
  const workflow = parse(await readFile("deploy/github/deploy.yml", "utf8")) as {
    env: Variables;
    jobs: Record<string, Job>;
  };
  const jobs = Object.entries(workflow.jobs).filter(([, job]) => applies(job, run));
  let result = { code: 0, output: "" };
  for (const [, job] of jobs)
    result = await runJob(host, job, { ...workflow.env, ...run.env }, run);
  return { ...result, jobs: jobs.map(([name]) => name) };
}

/** The workflow uses only expressions that mean the same in JavaScript. */
function evaluate(expression: string, { github, secrets }: Run): string | boolean | undefined {
  return runInNewContext(expression, { github, secrets }) as string | boolean | undefined;
}

function applies({ if: condition = "true" }: Conditional, run: Run): boolean {
  return evaluate(condition, run) === true;
}

async function runJob(
  host: Host,
  job: Job,
  variables: Variables,
  run: Run,
): Promise<Omit<RunResult, "jobs">> {
  const temporary = await mkdtemp(join(host.directory, "runner-"));
  const cwd = await mkdtemp(join(host.directory, "workspace-"));
  const env: Record<string, string> = {
    ...variables,
    RUNNER_TEMP: temporary,
    GITHUB_PATH: join(temporary, "path"),
    GITHUB_STEP_SUMMARY: join(temporary, "summary"),
    DOCKER_HOST: `unix://${host.socketPath}`,
    DOCKER_CONFIG: join(host.directory, "docker-config"),
  };
  for (const [name, text] of Object.entries(job.env))
    env[name] = text.replace(/\$\{\{(.*?)\}\}/g, (_, inner: string) =>
      String(evaluate(inner, run) ?? ""),
    );
  await writeFile(join(temporary, "path"), "");
  let output = "";
  for (const { run: script } of job.steps.filter((step) => applies(step, run))) {
    // The only action is the checkout.
    if (script === undefined) {
      await writeFolder(host, cwd.slice(host.directory.length), run.files);
      continue;
    }
    const added = (await readFile(join(temporary, "path"), "utf8")).split("\n").filter(Boolean);
    const PATH = [...added, dirname(process.execPath), process.env["PATH"]].join(":");
    const options = { env: { ...env, PATH }, cwd, timeoutMs: 300_000 };
    const { code, stdout, stderr } = await host.attempt([...SHELL, script], options);
    output += stdout + stderr;
    if (code !== 0) return { code, output };
  }
  return { code: 0, output };
}
