import { itemAt } from "../../base/assert.ts";
import type { CommandContext } from "../command.ts";
import { isExternal, type ComposeSecretOrConfig } from "../compose/read-resources.ts";
import { findingText, Report, type Finding } from "../compose/report.ts";
import { scopedName } from "../compose/model.ts";
import type { Service, ServiceSpec } from "../engine-api/service.ts";
import type { Config, Secret } from "../engine-api/stored-data.ts";
import { ExitError } from "../exit.ts";
import { filterQuery } from "../flags/filter-flag.ts";
import { pinImage } from "../client/image-digest.ts";
import { registryAuthHeader } from "../spec/registry-auth.ts";
import { servicePath, updateService } from "../client/services.ts";
import { dryRun } from "./check/dry-run.ts";
import { validateStack } from "./check/validate-stack.ts";
import type { StackContext, StoredId } from "./container-spec.ts";
import { stackPublication, stackServiceSpec } from "./service-spec.ts";
import { readStackData } from "./stack-data.ts";
import type { StackFiles } from "./stack-files.ts";
import { IMAGE_LABEL, listStackObjects } from "./stack-labels.ts";
import { createNetworks, missingExternalNetworks, networkNames } from "./stack-networks.ts";
import { hasSameContainer, isSameSpec } from "./same-spec.ts";
import { applyVersions, removeUnused, type AppliedVersions } from "./stored-versions.ts";
import { checkFeatureSupport } from "../spec/feature-support.ts";
import { labelWarnings } from "../../model/labels/schema/checks.ts";

export interface DeployOptions {
  /** Remove objects that are no longer in the Compose files. */
  readonly prune: boolean;
  readonly resolveImage: "always" | "changed" | "never";
  readonly withRegistryAuth: boolean;
}

type Headers = Readonly<Record<string, string>>;

/** Service names become part of hostnames. Source: swarmkit, api/validation. */
const MAX_NAME = 63;

/**
 * Deploys networks, secrets and configs, then services. The files are fully validated before
 * anything is changed.
 */
export async function deployStack(
  context: CommandContext,
  stack: string,
  files: StackFiles,
  options: DeployOptions,
): Promise<void> {
  const { client, stdout, stderr } = context;
  const say = (line: string): void => stdout.write(`${line}\n`);
  const warn = (line: string): void => stderr.write(`${line}\n`);
  checkNames(stack, files);
  const data = await readStackData(context, stack, files);
  throwErrors(validateStack(stack, files, data));
  const existing = await listStackObjects<Service>(client, "services", stack);
  const externals = await findExternals(context, stack, files);
  const { model, merged, folder } = files;
  const names = new Set([...model.services.keys()].map((name) => `${stack}_${name}`));
  const pruned = existing.filter(({ Spec: spec }) => options.prune && !names.has(spec.Name ?? ""));
  const planned: StackContext = {
    stack,
    model,
    folder,
    cli: context,
    environments: data.environments,
    ...externals,
    missingNetworks: new Set(),
  };
  await checkFeatures(client, planned, existing);
  const removedServiceIds = pruned.map(({ ID: id }) => id);
  throwErrors(await dryRun(context, { context: planned, merged, data, removedServiceIds }));
  // Credential helpers can fail, so they also run before the first write.
  const logins = new Map<string, Headers>();
  for (const [name, { image = "" }] of options.withRegistryAuth ? model.services : []) {
    logins.set(name, await registryAuthHeader(image, context));
  }

  await pruneServices(context, pruned);
  const missingNetworks = await createNetworks(client, stack, files.model, { say, warn });
  const secrets = await applyVersions(client, "secrets", stack, { specs: data.secrets, say });
  const configs = await applyVersions(client, "configs", stack, { specs: data.configs, say });
  const stackContext: StackContext = {
    ...planned,
    secrets: new Map([...externals.secrets, ...secrets.byKey]),
    configs: new Map([...externals.configs, ...configs.byKey]),
    missingNetworks,
  };
  const namesOfNetworks = await networkNames(client);
  for (const [name, service] of files.model.services) {
    const spec = stackServiceSpec(name, service, stackContext);
    const current = existing.find((each) => each.Spec.Name === spec.Name);
    const headers = logins.get(name) ?? {};
    await deployService(context, spec, current, { ...options, headers, namesOfNetworks });
  }
  await removeOld(context, data, { secrets, configs, prune: options.prune });
}

async function checkFeatures(
  client: CommandContext["client"],
  { stack, model }: StackContext,
  existing: readonly Service[],
): Promise<void> {
  for (const [name, service] of model.services) {
    const stored = existing.find(({ Spec: spec }) => spec.Name === `${stack}_${name}`)?.Spec;
    const { labels, ports } = stackPublication(stack, service);
    const TaskTemplate = { ContainerSpec: { Labels: Object.fromEntries(service.labels ?? []) } };
    const spec = { Labels: labels, EndpointSpec: { Ports: ports }, TaskTemplate };
    await checkFeatureSupport(client, spec, stored);
  }
}

function throwErrors(errors: readonly Finding[]): void {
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

async function pruneServices(
  { client, stdout }: CommandContext,
  services: readonly Service[],
): Promise<void> {
  for (const { ID: id, Spec: spec } of services) {
    const { Name: name = id } = spec;
    stdout.write(`Removing service ${name}\n`);
    await client.delete(servicePath(id));
  }
}

/** Creates or updates a service. Skips the update if the spec is unchanged. */
async function deployService(
  context: CommandContext,
  spec: ServiceSpec,
  current: Service | undefined,
  options: DeployOptions & {
    readonly headers: Headers;
    readonly namesOfNetworks: ReadonlyMap<string, string>;
  },
): Promise<void> {
  const { client, stdout, stderr } = context;
  const { headers } = options;
  const isImageUnchanged = current?.Spec.Labels?.[IMAGE_LABEL] === spec.Labels?.[IMAGE_LABEL];
  const shouldResolve =
    options.resolveImage === "always" || (options.resolveImage === "changed" && !isImageUnchanged);
  const pinned = shouldResolve
    ? await pinImage(context, spec, headers)
    : { spec: current && isImageUnchanged ? withImageOf(spec, current.Spec) : spec, warnings: [] };
  // Reading the files has already warned about the labels, with their positions.
  const known = [
    ...labelWarnings("service", spec.Labels),
    ...labelWarnings("container", spec.TaskTemplate.ContainerSpec?.Labels),
  ];
  const warn = (warnings: readonly string[]): void => {
    const others = warnings.filter((warning) => !known.some((each) => warning.endsWith(each)));
    for (const warning of others) stderr.write(`${warning}\n`);
  };
  warn(pinned.warnings);
  if (!current) {
    stdout.write(`Creating service ${spec.Name ?? ""}\n`);
    const created = await client.post<CreateResponse>("/services/create", pinned.spec, { headers });
    warn(created.Warnings ?? []);
    return;
  }
  const nextSpec = keepTasks(pinned.spec, current.Spec);
  const isSame = isSameSpec(nextSpec, current.Spec, options.namesOfNetworks);
  if (!options.withRegistryAuth && isSame) {
    stdout.write(`Service ${spec.Name ?? ""} is up to date\n`);
    return;
  }
  stdout.write(`Updating service ${spec.Name ?? ""} (id: ${current.ID})\n`);
  const query = { registryAuthFrom: "spec" };
  warn(await updateService(client, current, nextSpec, { query, headers }));
}

interface CreateResponse {
  readonly Warnings?: readonly string[] | null;
}

/** Reuses the digest and platforms that an earlier deployment resolved for the same image. */
function withImageOf(spec: ServiceSpec, current: ServiceSpec): ServiceSpec {
  const { TaskTemplate: task } = spec;
  const { ContainerSpec: container, Placement: placement } = current.TaskTemplate;
  return {
    ...spec,
    TaskTemplate: {
      ...task,
      ContainerSpec: { ...task.ContainerSpec, Image: container?.Image ?? "" },
      Placement: {
        ...task.Placement,
        ...(placement?.Platforms && { Platforms: placement.Platforms }),
      },
    },
  };
}

/** Avoids restarts: keeps the ForceUpdate counter, and the stored spelling of an unchanged container. */
function keepTasks(spec: ServiceSpec, current: ServiceSpec): ServiceSpec {
  const { ForceUpdate: force = 0, ContainerSpec: container } = current.TaskTemplate;
  const unchanged = container && hasSameContainer(spec, current) && { ContainerSpec: container };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ...unchanged, ForceUpdate: force } };
}

async function removeOld(
  { client, stdout }: CommandContext,
  data: {
    readonly secrets: readonly { base: string }[];
    readonly configs: readonly { base: string }[];
  },
  {
    prune,
    ...applied
  }: {
    readonly secrets: AppliedVersions;
    readonly configs: AppliedVersions;
    readonly prune: boolean;
  },
): Promise<void> {
  for (const kind of ["secrets", "configs"] as const) {
    const baseNames = new Set(data[kind].map(({ base }) => base));
    const old = applied[kind].old.filter(({ base }) => prune || baseNames.has(base));
    for (const name of await removeUnused(client, kind, old)) {
      stdout.write(`Removing ${kind.slice(0, -1)} ${name}\n`);
    }
  }
}
