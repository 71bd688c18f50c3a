import { resolve } from "node:path";
import type { CliEnvironment } from "../../cli/cli-environment.ts";
import { refuse, type CommandContext } from "../../cli/command.ts";
import type { ServiceSpec } from "../../cli/engine-api/service.ts";
import { withProgress } from "../../features/compose/cli/commands/output.ts";
import { readProject, type Project } from "../../features/compose/cli/files/read-project.ts";
import { planService } from "../../features/compose/cli/stack/service-change.ts";
import { downProject } from "../../features/compose/cli/down/down-project.ts";
import { upProject, withUpPlan } from "../../features/compose/cli/up/up-project.ts";
import { recipeFile } from "../../features/hosts/cli/package/installation.ts";
import type { Labels } from "../../model/labels/schema/label.ts";
import type { Recipe } from "./providers.ts";
import { prepareUp } from "../../features/compose/cli/up/apply-up.ts";

const MAX_CREDENTIALS_LENGTH = 16_384;

export async function readCredentials(
  context: CommandContext,
  path: string,
  { secret }: Recipe,
): Promise<string> {
  const bytes = await (
    path === "-" ? context.readInput() : context.readFile(resolve(context.folder, path))
  ).catch(() =>
    refuse("--credentials-file: cannot read the file: check that it exists and is readable"),
  );
  // Windows PowerShell redirects into UTF-16.
  const text = new TextDecoder(bytes[0] === 0xff ? "utf-16le" : "utf-8")
    .decode(bytes)
    .replaceAll("\r", "")
    .trim();
  if (text === "" || text.length > MAX_CREDENTIALS_LENGTH)
    refuse(`--credentials-file: the file must have 1 to ${MAX_CREDENTIALS_LENGTH} characters`);
  // BIND's programs would quote a bare secret in their error.
  if (secret === "key" && !(/^\s*key\s/m.test(text) && /\bsecret\s/.test(text)))
    refuse("--credentials-file: expected a whole key statement, as tsig-keygen prints it");
  if (secret === "token" && !/^[\w.~+/-]+=*$/.test(text))
    refuse("--credentials-file: the file must have only the token, without a name or quotes");
  return `${text}\n`;
}

/** Reads the shipped files. The user's variables, and a `.env` beside those files, do not apply. */
export function readRecipe(
  context: CliEnvironment,
  recipe: Recipe,
  labels: Labels,
  credentials: string,
): Promise<Project> {
  const override = [
    `services: ${JSON.stringify({ [recipe.service]: { deploy: { labels } } })}`,
    ...(recipe.secret
      ? [`secrets: !override { ${recipe.secret}: { environment: CREDENTIALS } }`]
      : []),
  ];
  return readProject(
    {
      ...context,
      env: { ...recipe.variables, CREDENTIALS: credentials },
      readInput: async () => Buffer.from(override.join("\n")),
    },
    { file: [recipeFile(recipe.provider), "-"], projectName: recipe.project, envFile: [] },
  );
}

/** Builds the image and stores the secret. `use` gets the service's spec, which is not deployed. */
export function withRecipeSpec(
  context: CommandContext,
  project: Project,
  key: string,
  use: (spec: ServiceSpec) => Promise<void>,
): Promise<void> {
  const options = { services: [key], run: key };
  return withUpPlan(quietly(context), project, options, async (locked, held, plan) => {
    const prepared = await prepareUp(locked, held, plan);
    const change = { current: undefined, resolveImage: "never", trust: held.trust } as const;
    await use((await planService(context, prepared, key, change)).spec);
  });
}

export function deployRecipe(
  context: CommandContext,
  project: Project,
  isBuilt: boolean,
): Promise<void> {
  return upProject(quietly(context), project, { services: [], noBuild: isBuilt });
}

export function removeRecipe(context: CommandContext, project: string): Promise<void> {
  return downProject(quietly(context), project, undefined, { removeOrphans: true, volumes: false });
}

function quietly(context: CommandContext): CommandContext {
  return withProgress(context, { progress: "quiet" });
}
