import type { CommandContext } from "../command.ts";
import { checkStack } from "./deploy/check-stack.ts";
import { applyChange, planService, type ResolveImage } from "./deploy/service-change.ts";
import { prepareStack, removeOldVersions } from "./deploy/stack-objects.ts";
import type { StackFiles } from "./files/stack-files.ts";

export interface DeployOptions {
  /** Remove objects that are no longer in the Compose files. */
  readonly prune: boolean;
  readonly resolveImage: ResolveImage;
  readonly withRegistryAuth: boolean;
}

/**
 * Deploys networks, secrets and configs, then services. The files are fully validated before
 * anything is changed.
 */
export async function deployStack(
  context: CommandContext,
  stack: string,
  files: StackFiles,
  { prune, resolveImage, withRegistryAuth }: DeployOptions,
): Promise<void> {
  const { stdout } = context;
  const keys = creationOrder(files);
  const names = new Set(keys.map((key) => `${stack}_${key}`));
  const checked = await checkStack(context, stack, files, {
    isRemoved: ({ Spec: spec }) => prune && !names.has(spec.Name ?? ""),
    withRegistryAuth,
  });
  const prepared = await prepareStack(context, checked);
  for (const key of keys) {
    const name = `${stack}_${key}`;
    const current = checked.existing.find(({ Spec: spec }) => spec.Name === name);
    const change = await planService(context, prepared, key, { current, resolveImage });
    if (change.isSame && !withRegistryAuth) {
      stdout.write(`Service ${name} is up to date\n`);
      continue;
    }
    stdout.write(
      current ? `Updating service ${name} (id: ${current.ID})\n` : `Creating service ${name}\n`,
    );
    await applyChange(context, change);
  }
  await removeOldVersions(context, prepared, prune);
}

/**
 * Keeps the order of the file, but several replicas come after a single one whose volume they share.
 * Placed before it, they would create an empty copy on each node.
 */
function creationOrder({ model: { services } }: StackFiles): readonly string[] {
  const all = [...services].map(([key, { deploy, volumes = [] }]) => ({
    key,
    isSingle: (deploy?.replicas ?? 1) <= 1,
    names: volumes.flatMap(({ type, source }) => (type === "volume" ? (source ?? []) : [])),
  }));
  const homed = new Set(all.flatMap(({ isSingle, names }) => (isSingle ? names : [])));
  const late = all.filter(
    ({ isSingle, names }) => !isSingle && names.some((name) => homed.has(name)),
  );
  return [...all.filter((each) => !late.includes(each)), ...late].map(({ key }) => key);
}
