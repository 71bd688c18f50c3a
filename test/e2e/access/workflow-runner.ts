import { existsSync } from "node:fs";
import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { runInNewContext } from "node:vm";
import {
  readWorkflow,
  SHELL,
  type Job,
  type Step,
  type Variables,
} from "../../support/workflow.ts";
import { writeFolder } from "../images/support.ts";
import { importImages, type ImageName } from "../projects/debian-images.ts";
import type { Host } from "../rig/host.ts";

export interface Run {
  readonly github: object;
  readonly secrets: Variables;
  /** The commit's files. */
  readonly files: Variables;
  /** The user's changes to the workflow's `env`. */
  readonly env: Variables;
  /** The builder gets these in place of a registry's. */
  readonly images?: readonly ImageName[];
}

export interface RunResult {
  readonly jobs: readonly string[];
  readonly code: number;
  readonly output: string;
}

/** Runs the shipped workflow on `host`, which has Node.js and Docker but no `skein`. Each job erases its engine. */
export async function runWorkflow(host: Host, run: Run): Promise<RunResult> {
  const workflow = readWorkflow();
  const jobs = Object.entries(workflow.jobs).filter(([, job]) => applies(job, run));
  let result = { code: 0, output: "" };
  for (const [, job] of jobs) {
    const temporary = await mkdtemp(join(host.directory, "runner-"));
    result = await new JobRun(host, run, temporary).run(job, { ...workflow.env, ...run.env });
  }
  return { ...result, jobs: jobs.map(([name]) => name) };
}

/** The workflow uses only expressions that mean the same in JavaScript. */
function evaluate(expression: string, contexts: object): string | boolean | undefined {
  return runInNewContext(expression, { ...contexts }) as string | boolean | undefined;
}

function applies({ if: condition = "true" }: Job | Step, run: Run): boolean {
  return evaluate(condition, run) === true;
}

class JobRun {
  readonly #host: Host;
  readonly #run: Run;
  readonly #temporary: string;
  readonly #workspace: string;
  /** The actions' last steps, which run only if the job has succeeded. */
  readonly #posts: (() => Promise<void>)[] = [];

  constructor(host: Host, run: Run, temporary: string) {
    this.#host = host;
    this.#run = run;
    this.#temporary = temporary;
    this.#workspace = join(temporary, "work", "shop");
  }

  async run(job: Job, variables: Variables): Promise<Omit<RunResult, "jobs">> {
    await mkdir(this.#workspace, { recursive: true });
    for (const name of ["path", "env"]) await writeFile(join(this.#temporary, name), "");
    let output = "";
    for (const step of job.steps.filter((each) => applies(each, this.#run))) {
      if (step.run === undefined) {
        await this.#imitate(step);
        continue;
      }
      const env = await this.#environment({ ...variables, ...job.env, ...step.env });
      const options = { env, cwd: this.#workspace, timeoutMs: 300_000 };
      const { code, stdout, stderr } = await this.#host.attempt([...SHELL, step.run], options);
      output += stdout + stderr;
      if (code !== 0) return { code, output };
    }
    for (const post of this.#posts) await post();
    return { code: 0, output };
  }

  async #environment(variables: Variables): Promise<Variables> {
    const { socketPath, directory } = this.#host;
    const file = (name: string): string => join(this.#temporary, name);
    const lines = async (name: string): Promise<string[]> =>
      (await readFile(file(name), "utf8")).split("\n").filter(Boolean);
    return {
      ...(Object.fromEntries((await lines("env")).map((line) => line.split("="))) as Variables),
      ...this.#expand(variables),
      PATH: [...(await lines("path")), dirname(process.execPath), process.env["PATH"]].join(":"),
      RUNNER_TEMP: this.#temporary,
      GITHUB_PATH: file("path"),
      GITHUB_ENV: file("env"),
      GITHUB_STEP_SUMMARY: file("summary"),
      DOCKER_HOST: `unix://${socketPath}`,
      DOCKER_CONFIG: join(directory, "docker-config"),
    };
  }

  #expand(texts: NonNullable<Step["with"]>): Variables {
    const contexts = { ...this.#run, runner: { temp: this.#temporary } };
    const expand = (text: string): string =>
      text.replace(/\$\{\{(.*?)\}\}/g, (_, inner: string) =>
        String(evaluate(inner, contexts) ?? ""),
      );
    return Object.fromEntries(
      Object.entries(texts).map(([name, text]) => [name, expand(String(text))]),
    );
  }

  async #imitate({ uses = "", with: inputs = {} }: Step): Promise<void> {
    const { path = "", "daemon-config": settings = "{}" } = this.#expand(inputs);
    const [action] = uses.split("@");
    const { directory } = this.#host;
    if (action === "actions/checkout")
      await writeFolder(this.#host, this.#workspace.slice(directory.length), this.#run.files);
    else if (action === "docker/setup-docker-action") await this.#replaceEngine(settings);
    else if (action === "actions/cache") await this.#restoreCache(path);
    else if (action !== "docker/setup-qemu-action") throw new Error(`Unknown action ${uses}`);
  }

  async #replaceEngine(settings: string): Promise<void> {
    const host = this.#host;
    const file = join(this.#temporary, "daemon.json");
    await writeFile(file, settings);
    await host.stopEngine();
    await rm(join(host.directory, "data"), { recursive: true });
    await host.startEngine([], ["--config-file", file]);
    await importImages([host], this.#run.images ?? []);
  }

  async #restoreCache(path: string): Promise<void> {
    const stored = join(this.#host.directory, "actions-cache");
    if (existsSync(stored)) await cp(stored, path, { recursive: true });
    this.#posts.push(async () => {
      await rm(stored, { recursive: true, force: true });
      await cp(path, stored, { recursive: true });
    });
  }
}
