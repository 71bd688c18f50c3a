import type { Labels } from "../engine-api/common.ts";
import type { ContainerSpec, Mount, Ulimit } from "../engine-api/container.ts";
import type { PortConfig } from "../engine-api/network.ts";
import type { GenericResource, Preference } from "../engine-api/task.ts";

/** If a key is both added and removed, adding wins. */
export function changedLabels(
  current: Labels | undefined,
  added: readonly (readonly [key: string, value: string])[] = [],
  removed: readonly string[] = [],
): Labels | undefined {
  if (added.length === 0 && removed.length === 0) return current;
  const remaining = Object.entries(current ?? {}).filter(([key]) => !removed.includes(key));
  return Object.fromEntries([...remaining, ...added]);
}

/** New values are appended, and duplicates are dropped. */
export function changedStrings(
  current: readonly string[] = [],
  added: readonly string[] = [],
  removed: readonly string[] = [],
): readonly string[] {
  return [...new Set([...current, ...added])].filter((text) => !removed.includes(text));
}

/** An added mount replaces an existing mount with the same target. */
export function changedMounts(
  current: readonly Mount[] = [],
  added: readonly Mount[] = [],
  removed: readonly string[] = [],
): readonly Mount[] {
  const byTarget = new Map([...current, ...added].map((mount) => [mount.Target, mount]));
  for (const target of removed) byTarget.delete(target);
  return [...byTarget.values()];
}

export function changedPreferences(
  current: readonly Preference[] = [],
  added: readonly string[] = [],
  removed: readonly string[] = [],
): readonly Preference[] {
  const remaining = current.filter(
    ({ Spread: spread }) => spread === undefined || !removed.includes(spread.SpreadDescriptor),
  );
  return [...remaining, ...added.map((SpreadDescriptor) => ({ Spread: { SpreadDescriptor } }))];
}

/**
 * Removals match on target, protocol and mode, and ignore the published port.
 * Source: docker, cli/command/service/update.go updatePorts.
 */
export function changedPorts(
  current: readonly PortConfig[] = [],
  added: readonly PortConfig[] = [],
  removed: readonly PortConfig[] = [],
): readonly PortConfig[] {
  const remaining = current.filter(
    (port) => !removed.some((other) => targetKey(other) === targetKey(port)),
  );
  const keys = new Set(current.map(fullKey));
  return [...remaining, ...added.filter((port) => !keys.has(fullKey(port)))];
}

function targetKey(port: PortConfig): string {
  const {
    TargetPort: target = 0,
    Protocol: protocol = "tcp",
    PublishMode: mode = "ingress",
  } = port;
  return `${target}/${protocol}/${mode}`;
}

function fullKey(port: PortConfig): string {
  return `${port.PublishedPort ?? 0}:${targetKey(port)}`;
}

export function changedUlimits(
  current: readonly Ulimit[] = [],
  added: readonly Ulimit[] = [],
  removed: readonly string[] = [],
): readonly Ulimit[] {
  const byName = new Map([...current, ...added].map((limit) => [limit.Name, limit]));
  for (const name of removed) byName.delete(name);
  return [...byName.values()].sort((a, b) => (a.Name < b.Name ? -1 : 1));
}

/**
 * Updates `ip host` entries. A removal is `host:ip`, or `host` for all its addresses, and does not
 * affect entries added in the same update.
 */
export function changedHosts(
  current: readonly string[] = [],
  added: readonly string[] = [],
  removed: readonly string[] = [],
): readonly string[] {
  const remaining = current.filter((entry) => {
    const [ip = "", ...names] = entry.split(/\s+/);
    return !names.some((name) => removed.includes(name) || removed.includes(`${name}:${ip}`));
  });
  return [...new Set([...remaining, ...added])];
}

type Dns = NonNullable<ContainerSpec["DNSConfig"]>;

/** Empty lists are omitted from the result. */
export function changedDns(current: Dns, changes: DnsChanges): Dns {
  const lists = {
    Nameservers: changedStrings(current.Nameservers, changes.dnsAdd, changes.dnsRm),
    Search: changedStrings(current.Search, changes.dnsSearchAdd, changes.dnsSearchRm),
    Options: changedStrings(current.Options, changes.dnsOptionAdd, changes.dnsOptionRm),
  };
  return Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0));
}

interface DnsChanges {
  readonly dnsAdd?: readonly string[];
  readonly dnsRm?: readonly string[];
  readonly dnsSearchAdd?: readonly string[];
  readonly dnsSearchRm?: readonly string[];
  readonly dnsOptionAdd?: readonly string[];
  readonly dnsOptionRm?: readonly string[];
}

/** Added resources replace all existing resources of the same kind. */
export function changedGenericResources(
  current: readonly GenericResource[] = [],
  added: readonly GenericResource[] = [],
  removed: readonly string[] = [],
): readonly GenericResource[] {
  const byKind = new Map([...groupedByKind(current), ...groupedByKind(added)]);
  for (const kind of removed) byKind.delete(kind);
  return [...byKind.values()].flat();
}

/** A kind may have several named units, but only its last count is kept. */
function groupedByKind(
  resources: readonly GenericResource[],
): ReadonlyMap<string, readonly GenericResource[]> {
  const groups = new Map<string, readonly GenericResource[]>();
  for (const resource of resources) {
    const others = (groups.get(kindOf(resource)) ?? []).filter(
      ({ DiscreteResourceSpec: discrete }) => !discrete || !resource.DiscreteResourceSpec,
    );
    groups.set(kindOf(resource), [...others, resource]);
  }
  return groups;
}

function kindOf({
  DiscreteResourceSpec: discrete,
  NamedResourceSpec: named,
}: GenericResource): string {
  return discrete?.Kind ?? named?.Kind ?? "";
}
