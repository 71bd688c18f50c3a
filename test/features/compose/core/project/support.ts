import { join } from "node:path";
import { withLifecycles } from "../../../../../src/features/compose/core/up/lifecycle.ts";
import { withPreStartJobs } from "../../../../../src/features/compose/core/up/pre-start-jobs.ts";
import type { ServiceSpec } from "../../../../../src/cli/engine-api/service.ts";
import { validateStack } from "../../../../../src/features/compose/cli/stack/validate-stack.ts";
import { throwErrors } from "../../../../../src/features/compose/cli/stack/check-stack.ts";
import { readStackData } from "../../../../../src/features/compose/cli/files/stack-data.ts";
import {
  readProject,
  type Project,
} from "../../../../../src/features/compose/cli/files/read-project.ts";
import { stackServiceSpec } from "../../../../../src/features/compose/cli/stack/service-spec.ts";
import {
  inProcessCli,
  skein,
  type Outcome,
  type RunOptions,
} from "../../../../cli/run-in-process.ts";
import { DIRECTORY, type Sample } from "./samples.ts";

export const HOME = "/home/anna";

/** Places a sample in `root`. */
export function runOptions({ files, env, cwd = "" }: Sample, root = `/${DIRECTORY}`): RunOptions {
  const entries = Object.entries(files).map(([path, text]) => [`${root}/${path}`, text] as const);
  return { files: Object.fromEntries(entries), folder: join(root, cwd), env: { HOME, ...env } };
}

export function composeConfig(sample: Sample, root?: string): Promise<Outcome> {
  const args = ["compose", "config", "--format", "json", ...(sample.flags ?? [])];
  return skein(args, runOptions(sample, root));
}

export interface Translated {
  readonly project: Project;
  readonly stderr: string;
  /** Returns the spec of a service, by default of `web`. */
  readonly spec: (name?: string) => ServiceSpec;
}

/** Translates the project "shop". Rejects if the loader or the managers' validation refuses it. */
export async function translate(text: string, others: Sample["files"] = {}): Promise<Translated> {
  const cli = inProcessCli(runOptions({ files: { "compose.yaml": text, ...others } }, "/shop"));
  const project = await readProject(cli, {});
  const { model, folder } = project;
  const services = withLifecycles(withPreStartJobs(model.services));
  const data = await readStackData(cli, project.name, {
    ...project,
    model: { ...model, services },
  });
  throwErrors(validateStack(project.name, project, data));
  const ids = (keys: Iterable<string>) => new Map([...keys].map((id) => [id, { id, name: id }]));
  const spec = (name = "web"): ServiceSpec =>
    stackServiceSpec(name, services.get(name)!, {
      stack: project.name,
      model,
      folder,
      cli,
      environments: data.environments,
      secrets: ids(model.secrets.keys()),
      configs: ids(model.configs.keys()),
      missingNetworks: new Set(),
    });
  return { project, spec, stderr: cli.stderr.text };
}
