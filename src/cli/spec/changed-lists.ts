import { posix } from "node:path";
import { parseConstraint } from "../../model/constraint.ts";
import { canonicalIp } from "../../model/ip-address.ts";
import type { Labels } from "../engine-api/common.ts";
import type { ContainerSpec, Mount, Ulimit } from "../engine-api/container.ts";
import type { PortConfig } from "../engine-api/network.ts";
import type { GenericResource, Preference } from "../engine-api/task.ts";

// Removals apply first, so `--x-rm KEY --x-add KEY` replaces the entry in any order of the flags.

export function changedLabels(
  current: Labels | undefined,
  added: readonly (readonly [key: string, value: string])[] = [],
  removed: readonly string[] = [],
): Labels | undefined {
  if (added.length === 0 && removed.length === 0) return current;
  const remaining = Object.entries(current ?? {}).filter(([key]) => !removed.includes(key));
  return Object.fromEntries([...remaining, ...added]);
}

/** New values are appended, and duplicates are dropped. Removals match after `normalize`. */
export function changedStrings(
  current: readonly string[] = [],
  added: readonly string[] = [],
  removed: readonly string[] = [],
  normalize: (text: string) => string = (text) => text,
): readonly string[] {
  const keys = new Set(removed.map(normalize));
  return [...new Set([...current.filter((text) => !keys.has(normalize(text))), ...added])];
}

export function normalizeConstraint(text: string): string {
  const parsed = parseConstraint(text);
  return parsed.ok ? `${parsed.value.key}${parsed.value.operator}${parsed.value.value}` : text;
}

/** The engine treats `/data`, `/data/` and `//data/.` as one mount point. */
function normalizePath(path: string): string {
  return posix.normalize(path).replace(/(?<=.)\/$/, "");
}

function normalizeIp(text: string): string {
  const ip = text.trim().replace(/^\[(.*)\]$/, "$1");
  return canonicalIp(ip) ?? ip;
}

function normalizeDomain(name: string): string {
  return name.toLowerCase().replace(/(?<=.)\.$/, "");
}

/** An added mount replaces an existing mount with the same target. */
export function changedMounts(
  current: readonly Mount[] = [],
  added: readonly Mount[] = [],
  removed: readonly string[] = [],
): readonly Mount[] {
  const targets = removed.map(normalizePath);
  return changedByKey(current, added, targets, (mount) => normalizePath(mount.Target));
}

/** An added item replaces the item with the same key. */
function changedByKey<T>(
  current: readonly T[],
  added: readonly T[],
  removed: readonly string[],
  keyOf: (item: T) => string,
): readonly T[] {
  const remaining = current.filter((item) => !removed.includes(keyOf(item)));
  return [...new Map([...remaining, ...added].map((item) => [keyOf(item), item])).values()];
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
  const keys = new Set(remaining.map(fullKey));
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
  const limits = changedByKey(current, added, removed, (limit) => limit.Name);
  return limits.toSorted((a, b) => (a.Name < b.Name ? -1 : 1));
}

/** Updates `ip host` entries. A removal is `host:ip`, `host=ip`, or `host` for all its addresses. */
export function changedHosts(
  current: readonly string[] = [],
  added: readonly string[] = [],
  removed: readonly string[] = [],
): readonly string[] {
  const keys = new Set(
    removed.map((text) => {
      const [, name = text, ip] = /^([^:=]+)[:=](.*)$/.exec(text) ?? [];
      return hostKey(name, ip);
    }),
  );
  const remaining = current.filter((entry) => {
    const [ip = "", ...names] = entry.split(/\s+/);
    return !names.some((name) => keys.has(hostKey(name)) || keys.has(hostKey(name, ip)));
  });
  return [...new Set([...remaining, ...added])];
}

function hostKey(name: string, ip?: string): string {
  return ip === undefined ? name.toLowerCase() : `${name.toLowerCase()} ${normalizeIp(ip)}`;
}

type Dns = NonNullable<ContainerSpec["DNSConfig"]>;

/** Empty lists are omitted from the result. */
export function changedDns(current: Dns, changes: DnsChanges): Dns {
  const lists = {
    Nameservers: changedStrings(current.Nameservers, changes.dnsAdd, changes.dnsRm, normalizeIp),
    Search: changedStrings(
      current.Search,
      changes.dnsSearchAdd,
      changes.dnsSearchRm,
      normalizeDomain,
    ),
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
  const remaining = current.filter((resource) => !removed.includes(kindOf(resource)));
  const byKind = new Map([...groupedByKind(remaining), ...groupedByKind(added)]);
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
