import type { CommandContext } from "../../../../cli/command.ts";
import { checkOtherStacks } from "./check-other-stacks.ts";
import { confirmStackEffects } from "./list-effects.ts";
import { checkStack } from "../stack/check-stack.ts";
import { writersQuestions } from "../stack/confirm-writers.ts";
import { stackTrust } from "../stack/review-stack.ts";
import {
  applyChange,
  planService,
  sendLogin,
  type ResolveImage,
  type ServiceChange,
  type SpecInputs,
} from "../stack/service-change.ts";
import { prepareStack, removeOldVersions } from "../stack/stack-objects.ts";
import type { StackFiles } from "../files/stack-files.ts";
import { planStack } from "./plan-stack.ts";
import { routeKeysOf } from "../../../../model/proxy/routes.ts";
import { confirmStackSchedules } from "./confirm-schedules.ts";
import { ask } from "../stack/ask.ts";

export interface DeployOptions {
  /** Remove objects that are no longer in the Compose files. */
  readonly prune: boolean;
  readonly resolveImage: ResolveImage;
  readonly withRegistryAuth: boolean;
  /** Prints the changes instead of making them. */
  readonly plan?: boolean;
}

/**
 * Deploys networks, secrets and configs, then services. The files are fully validated before
 * anything is changed.
 */
export async function deployStack(
  context: CommandContext,
  stack: string,
  files: StackFiles,
  { prune, resolveImage, withRegistryAuth, plan = false }: DeployOptions,
): Promise<void> {
  const { stdout } = context;
  const keys = creationOrder(files);
  const names = new Set(keys.map((key) => `${stack}_${key}`));
  const checked = await checkStack(context, stack, files, {
    isRemoved: ({ Spec: spec }) => prune && !names.has(spec.Name ?? ""),
    sendsLogin: () => withRegistryAuth,
  });
  const scope = {
    ...checked,
    selected: new Set(keys),
    record: undefined,
    plan,
    onlyProjects: true,
  };
  await ask(context, await checkOtherStacks(context, { ...files, name: stack }, scope));
  await confirmStackEffects(context, checked, { plan });
  const trust = resolveImage === "always" ? undefined : await stackTrust(context.client, checked);
  const changeOf = (inputs: SpecInputs, key: string): Promise<ServiceChange> => {
    const current = checked.existing.find(({ Spec: spec }) => spec.Name === `${stack}_${key}`);
    return planService(context, inputs, key, { current, resolveImage, trust });
  };
  if (plan) {
    const changesOf = async (inputs: SpecInputs): Promise<readonly ServiceChange[]> => {
      const changes: ServiceChange[] = [];
      for (const key of keys) changes.push(await changeOf(inputs, key));
      return changes.filter(({ isSame }) => !isSame);
    };
    return planStack(context, checked, { changesOf, prune });
  }
  await confirmStackSchedules(context, stack, files.model, checked.existing);
  await ask(context, await writersQuestions(context, checked));
  const prepared = await prepareStack(context, checked);
  const deploy = async (change: ServiceChange): Promise<void> => {
    const name = change.spec.Name ?? "";
    const { current } = change;
    if (change.isSame) {
      await sendLogin(context, change);
      stdout.write(`Service ${name} is up to date\n`);
      return;
    }
    stdout.write(
      current ? `Updating service ${name} (id: ${current.ID})\n` : `Creating service ${name}\n`,
    );
    await applyChange(context, change);
  };
  // A route that moves must reach its new service before it leaves the old one.
  const late: ServiceChange[] = [];
  for (const key of keys) {
    const change = await changeOf(prepared, key);
    if (dropsRoute(change)) late.push(change);
    else await deploy(change);
  }
  for (const change of late) await deploy(change);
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

function dropsRoute({ spec, current }: ServiceChange): boolean {
  const kept = routeKeysOf(spec.Labels);
  return routeKeysOf(current?.Spec.Labels).some((key) => !kept.includes(key));
}
