import { itemAt } from "../../../../base/assert.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { scopedName } from "../../core/model.ts";
import { isExternal, type ComposeSecretOrConfig } from "../../core/fields/read-resources.ts";
import { findingText, Report, type Finding } from "../../core/report.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Config, Secret } from "../../../../cli/engine-api/stored-data.ts";
import { ExitError } from "../../../../cli/exit.ts";
import { filterQuery } from "../../../../cli/flags/filter-flag.ts";
import { checkFeatureSupport } from "../../../../cli/spec/feature-support.ts";
import { registryAuthHeader } from "../../../../cli/spec/registry-auth.ts";
import { dryRun } from "./dry-run.ts";
import { validateStack } from "./validate-stack.ts";
import type { StackContext, StoredId } from "./container-spec.ts";
import { stackPublication } from "./service-spec.ts";
import { readStackData, type StackData } from "../files/stack-data.ts";
import type { StackFiles } from "../files/stack-files.ts";
import { listStackObjects } from "./stack-labels.ts";
import { missingExternalNetworks } from "./stack-networks.ts";
import { serviceNameOf } from "../../../../model/labels/stack-labels.ts";

export interface CheckOptions {
  /** Selects the stack's existing services that the deployment removes first. */
  readonly isRemoved: (service: Service) => boolean;
  readonly sendsLogin: (image: string) => boolean;
  /** Set if the command has already read them for the same services. */
  readonly inputs?: StackInputs | undefined;
}

/** The files and the external objects that a stack refers to. */
export interface StackInputs {
  /** Holds only the external secrets and configs. */
  readonly planned: StackContext;
  readonly data: StackData;
}

/** A deployment that has passed all checks, and has changed nothing yet. */
export interface CheckedStack extends StackInputs {
  readonly existing: readonly Service[];
  readonly removed: readonly Service[];
  /** Request headers with registry credentials, by service key. */
  readonly logins: ReadonlyMap<string, Readonly<Record<string, string>>>;
}

/** Service names become part of hostnames. Source: swarmkit, api/validation. */
const MAX_NAME = 63;

/** Reads the referenced files and checks the stack against the cluster. Rejects with all errors. */
export async function checkStack(
  context: CommandContext,
  stack: string,
  files: StackFiles,
  options: CheckOptions,
): Promise<CheckedStack> {
  const { client } = context;
  if (!files.model.isProject) checkNames(stack, files);
  const { model, merged } = files;
  const { data, planned: read } = options.inputs ?? (await readInputs(context, stack, files));
  if (options.inputs) throwErrors(validateStack(stack, files, data));
  const planned = { ...read, model };
  const existing = await listStackObjects<Service>(client, "services", stack);
  const removed = existing.filter(options.isRemoved);
  await checkFeatures(client, planned, existing);
  const removedServiceIds = removed.map(({ ID: id }) => id);
  throwErrors(await dryRun(context, { context: planned, merged, data, removedServiceIds }));
  // Credential helpers can fail, so they also run before the first write.
  const logins = new Map<string, Readonly<Record<string, string>>>();
  for (const [name, { image = "" }] of model.services) {
    if (options.sendsLogin(image)) logins.set(name, await registryAuthHeader(image, context));
  }
  return { planned, data, existing, removed, logins };
}

/** Rejects with all errors in the files, or else with all missing external objects. */
export async function readInputs(
  context: CommandContext,
  stack: string,
  files: StackFiles,
): Promise<StackInputs> {
  const { model, folder } = files;
  const data = await readStackData(context, stack, files);
  throwErrors(validateStack(stack, files, data));
  const planned = {
    stack,
    model,
    folder,
    cli: { env: context.env },
    environments: data.environments,
    ...(await findExternals(context, stack, files)),
    missingNetworks: new Set<string>(),
  };
  return { planned, data };
}

async function checkFeatures(
  client: CommandContext["client"],
  { stack, model }: StackContext,
  existing: readonly Service[],
): Promise<void> {
  for (const [name, service] of model.services) {
    const stored = existing.find(
      ({ Spec: spec }) => spec.Name === serviceNameOf(stack, name),
    )?.Spec;
    const { labels, ports } = stackPublication(stack, service);
    const TaskTemplate = { ContainerSpec: { Labels: Object.fromEntries(service.labels ?? []) } };
    const spec = { Labels: labels, EndpointSpec: { Ports: ports }, TaskTemplate };
    await checkFeatureSupport(client, spec, stored);
  }
}

export function throwErrors(errors: readonly Finding[]): void {
  if (errors.length > 0) throw new ExitError(errors.map(findingText).join("\n"));
}

function checkNames(stack: string, { model }: StackFiles): void {
  const report = new Report();
  for (const [name, { at }] of model.services) {
    const length = stack.length + 1 + name.length;
    const message = `${stack}_${name} has ${length} characters, ${MAX_NAME} are allowed: shorten it`;
    if (length > MAX_NAME) report.error(at, `services.${name}`, message);
  }
  throwErrors(report.errors);
}

interface Externals {
  readonly secrets: ReadonlyMap<string, StoredId>;
  readonly configs: ReadonlyMap<string, StoredId>;
}

/** Looks up the stack's external resources. Rejects with a list of all missing ones. */
async function findExternals(
  { client }: CommandContext,
  stack: string,
  { model }: StackFiles,
): Promise<Externals> {
  const report = new Report();
  const find = async (kind: "secrets" | "configs"): Promise<ReadonlyMap<string, StoredId>> => {
    const found = new Map<string, StoredId>();
    const externals = [...model[kind]].filter(([, stored]) => isExternal(stored));
    if (externals.length === 0) return found;
    const names = externals.map(([key, stored]) => scopedName(stack, key, stored));
    const filters = filterQuery(names.map((name) => ["name", name]));
    const stored = await client.get<(Secret | Config)[]>(`/${kind}`, { filters });
    for (const [index, [key, desired]] of externals.entries()) {
      const name = itemAt(names, index);
      const match = stored.find(({ Spec: spec }) => spec.Name === name);
      if (match) found.set(key, { id: match.ID, name });
      else reportMissing(report, kind, key, { name, desired });
    }
    return found;
  };
  const found = { secrets: await find("secrets"), configs: await find("configs") };
  for (const name of await missingExternalNetworks(client, stack, model)) {
    const [key = "", network] =
      [...model.networks].find(([each, one]) => scopedName(stack, each, one) === name) ?? [];
    const message = `network ${name} does not exist: create it with skein network create -d overlay`;
    if (network) report.error(network.at, `networks.${key}`, message);
  }
  throwErrors(report.errors);
  return found;
}

function reportMissing(
  report: Report,
  kind: "secrets" | "configs",
  key: string,
  { name, desired }: { readonly name: string; readonly desired: ComposeSecretOrConfig },
): void {
  const one = kind.slice(0, -1);
  const message = `${one} ${name} does not exist: create it with skein ${one} create ${name} FILE`;
  report.error(desired.at, `${kind}.${key}`, message);
}
