import { resolve } from "node:path";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import type { ComposeSecretOrConfig } from "../../core/fields/read-resources.ts";
import type { ProjectModel } from "../../core/project/project-service.ts";
import { expandHome } from "./stack-data.ts";
import type { Scope } from "./project-loader.ts";

/** Managers reject a secret or config without data, but a template can expand to an empty file. */
const EMPTY = { data: new TextEncoder().encode('{{""}}'), template_driver: "golang" };

/**
 * Makes empty secrets and configs deployable: projects use them as placeholders. Keeps the data of
 * the others, because a file can be a pipe that is readable only once.
 */
export async function withEmptyData(
  cli: CliEnvironment,
  model: ProjectModel,
  scope: Scope,
): Promise<ProjectModel> {
  const convert = async (objects: ProjectModel["secrets"]): Promise<ProjectModel["secrets"]> => {
    const converted = new Map(objects);
    for (const [key, object] of objects) {
      const data = await dataOf(cli, object, scope);
      if (data) converted.set(key, { ...object, ...(data.length > 0 ? { data } : EMPTY) });
    }
    return converted;
  };
  return { ...model, secrets: await convert(model.secrets), configs: await convert(model.configs) };
}

/** Returns undefined for a missing file or variable, which the deployment reports. */
async function dataOf(
  cli: CliEnvironment,
  { file, environment, content }: ComposeSecretOrConfig,
  { folder, lookup }: Scope,
): Promise<Uint8Array | undefined> {
  if (file !== undefined)
    return cli.readFile(resolve(folder, expandHome(file, cli))).catch(() => undefined);
  const text = environment === undefined ? content : lookup(environment);
  return text === undefined ? undefined : new TextEncoder().encode(text);
}
