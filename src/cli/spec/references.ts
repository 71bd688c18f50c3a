import type { EngineClient } from "../client/client.ts";
import { refuse } from "../command.ts";
import type { ConfigReference, SecretReference } from "../engine-api/container.ts";
import type { NetworkAttachment, NetworkSummary } from "../engine-api/network.ts";
import type { ServiceSpec } from "../engine-api/service.ts";
import type { FileFlag, NetworkFlag } from "../notation/attachment.ts";
import { filterQuery } from "../flags/filter-flag.ts";
import { nonEmpty } from "./create-spec.ts";

interface NamedObject {
  readonly ID: string;
  readonly Spec: { readonly Name: string };
}

interface References {
  readonly networks: readonly NetworkAttachment[];
  readonly secrets: readonly SecretReference[];
  readonly configs: readonly ConfigReference[];
}

/** Resolves network, secret and config names to IDs and adds them to a new spec. */
export async function addReferences(
  client: EngineClient,
  spec: ServiceSpec,
  flags: {
    readonly network?: readonly NetworkFlag[];
    readonly secret?: readonly FileFlag[];
    readonly config?: readonly FileFlag[];
  },
): Promise<ServiceSpec> {
  return withReferences(spec, {
    networks: sortByTarget(await resolveNetworks(client, flags.network ?? [])),
    secrets: await resolveSecrets(client, flags.secret ?? []),
    configs: await resolveConfigs(client, flags.config ?? []),
  });
}

/** Applies the add and remove flags for networks, secrets and configs. */
export async function changeReferences(
  client: EngineClient,
  spec: ServiceSpec,
  flags: {
    readonly networkAdd?: readonly NetworkFlag[];
    readonly networkRm?: readonly string[];
    readonly secretAdd?: readonly FileFlag[];
    readonly secretRm?: readonly string[];
    readonly configAdd?: readonly FileFlag[];
    readonly configRm?: readonly string[];
  },
): Promise<ServiceSpec> {
  const { Networks: networks, ContainerSpec: container = {} } = spec.TaskTemplate;
  const { secretRm = [], configRm = [] } = flags;
  const secrets = (container.Secrets ?? []).filter((each) => !secretRm.includes(each.SecretName));
  const configs = (container.Configs ?? []).filter((each) => !configRm.includes(each.ConfigName));
  return withReferences(spec, {
    networks: await changedNetworks(client, networks ?? spec.Networks ?? [], flags),
    secrets: [...secrets, ...(await resolveSecrets(client, flags.secretAdd ?? []))],
    configs: [...configs, ...(await resolveConfigs(client, flags.configAdd ?? []))],
  });
}

function withReferences(spec: ServiceSpec, references: References): ServiceSpec {
  const { Networks: _networks, ContainerSpec: container, ...task } = spec.TaskTemplate;
  const { Secrets: _secrets, Configs: _configs, ...rest } = container ?? {};
  return {
    ...spec,
    TaskTemplate: {
      ...task,
      ContainerSpec: {
        ...rest,
        ...nonEmpty({ Secrets: references.secrets, Configs: references.configs }),
      },
      ...nonEmpty({ Networks: references.networks }),
    },
  };
}

async function changedNetworks(
  client: EngineClient,
  current: readonly NetworkAttachment[],
  {
    networkAdd = [],
    networkRm = [],
  }: { networkAdd?: readonly NetworkFlag[]; networkRm?: readonly string[] },
): Promise<readonly NetworkAttachment[]> {
  if (networkAdd.length + networkRm.length === 0) return current;
  const removed = new Set<string>();
  for (const name of networkRm) removed.add(await networkId(client, name));
  const remaining = current.filter(({ Target: target }) => !removed.has(target));
  const added = await resolveNetworks(client, networkAdd);
  for (const [index, { Target: target }] of added.entries()) {
    if (remaining.some((each) => each.Target === target)) {
      refuse(`service is already attached to network ${networkAdd[index]?.name ?? target}`);
    }
  }
  return sortByTarget([...remaining, ...added]);
}

async function networkId(client: EngineClient, name: string): Promise<string> {
  const path = `/networks/${encodeURIComponent(name)}`;
  const { Id: id } = await client.get<NetworkSummary>(path, { scope: "swarm" });
  return id;
}

async function resolveNetworks(
  client: EngineClient,
  flags: readonly NetworkFlag[],
): Promise<readonly NetworkAttachment[]> {
  const attachments: NetworkAttachment[] = [];
  for (const { name, aliases, driverOptions } of flags) {
    attachments.push({
      Target: await networkId(client, name),
      ...nonEmpty({ Aliases: aliases, DriverOpts: driverOptions }),
    });
  }
  return attachments;
}

/** Matches Docker's order, so that an update with the same networks does not change the spec. */
function sortByTarget(attachments: readonly NetworkAttachment[]): readonly NetworkAttachment[] {
  return [...attachments].sort((a, b) => (a.Target < b.Target ? -1 : 1));
}

async function resolveSecrets(
  client: EngineClient,
  flags: readonly FileFlag[],
): Promise<readonly SecretReference[]> {
  const ids = await idsByName(client, "secret", flags);
  return flags.map((flag) => ({
    File: fileOf(flag),
    SecretID: ids.get(flag.source) ?? "",
    SecretName: flag.source,
  }));
}

async function resolveConfigs(
  client: EngineClient,
  flags: readonly FileFlag[],
): Promise<readonly ConfigReference[]> {
  const ids = await idsByName(client, "config", flags);
  return flags.map((flag) => ({
    File: fileOf(flag),
    ConfigID: ids.get(flag.source) ?? "",
    ConfigName: flag.source,
  }));
}

function fileOf({ target, uid, gid, mode }: FileFlag): NonNullable<SecretReference["File"]> {
  return { Name: target, UID: uid, GID: gid, Mode: mode };
}

/** Resolves sources to IDs. Rejects unknown sources and duplicate targets. */
async function idsByName(
  client: EngineClient,
  kind: "secret" | "config",
  flags: readonly FileFlag[],
): Promise<ReadonlyMap<string, string>> {
  if (flags.length === 0) return new Map();
  const targets = flags.map(({ target }) => target);
  const duplicate = flags.find(({ target }, index) => targets.indexOf(target) !== index);
  if (duplicate)
    refuse(
      `duplicate ${kind} target for ${duplicate.source} not allowed: give each its own target=`,
    );

  return idsOf(
    client,
    kind,
    flags.map(({ source }) => source),
  );
}

/** Resolves secret or config names to IDs. Rejects unknown names. */
export async function idsOf(
  client: EngineClient,
  kind: "secret" | "config",
  names: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const filters = filterQuery(names.map((name) => ["name", name]));
  // The filter matches prefixes, so check for exact names below.
  const stored = await client.get<NamedObject[]>(`/${kind}s`, { filters });
  const ids = new Map(stored.map(({ ID: id, Spec: spec }) => [spec.Name, id]));
  for (const name of names) {
    if (!ids.has(name)) refuse(`${kind} not found: ${name}`);
  }
  return ids;
}
