import { resolve } from "node:path";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import { isExternal, type ComposeSecretOrConfig } from "../../core/fields/read-resources.ts";
import type { ProjectModel } from "../../core/project/project-service.ts";
import { expandHome, type DataSpec } from "./stack-data.ts";
import type { DataKind, Scope } from "./project-loader.ts";

/** Managers reject a secret or config without data, but a template can expand to an empty file. */
const EMPTY = { data: new TextEncoder().encode('{{""}}'), template_driver: "golang" };

export function isEmptyData({ data, templateDriver }: DataSpec): boolean {
  return (
    templateDriver === EMPTY.template_driver && !!data && Buffer.compare(data, EMPTY.data) === 0
  );
}

/**
 * Makes empty secrets and configs deployable: projects use them as placeholders. Keeps the data of
 * the others, so that all steps see the same. One without a source is
 * left out, unless a deployed service uses it.
 */
export async function withEmptyData(
  cli: CliEnvironment,
  model: ProjectModel,
  deployed: ReadonlySet<string>,
  scopeOf: (kind: DataKind, key: string) => Scope,
): Promise<ProjectModel> {
  const convert = async (kind: DataKind): Promise<ProjectModel["secrets"]> => {
    const converted = new Map(model[kind]);
    const uses = [...deployed].flatMap((name) => model.services.get(name)?.[kind] ?? []);
    for (const [key, object] of model[kind]) {
      const data = await dataOf(cli, object, scopeOf(kind, key));
      if (data) converted.set(key, { ...object, ...(data.length > 0 ? { data } : EMPTY) });
      else if (!isExternal(object) && uses.every(({ source }) => source !== key))
        converted.delete(key);
    }
    return converted;
  };
  const buildSecrets = new Map(model.buildSecrets);
  for (const [key, secret] of model.buildSecrets) {
    const content = secret.environment && scopeOf("secrets", key).lookup(secret.environment);
    if (content !== undefined) buildSecrets.set(key, { ...secret, content });
  }
  const [secrets, configs] = [await convert("secrets"), await convert("configs")];
  return { ...model, secrets, configs, buildSecrets };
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
