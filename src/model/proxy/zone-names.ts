import type { Labels } from "../labels/schema/label.ts";
import { LABELS } from "../labels/table.ts";
import { MAX_ROUTES, covers } from "./routes.ts";
import { isBelow } from "../access/rules/patterns.ts";

/** Leaves room for names whose routes are gone for a while. */
const MAX_ALLOWED = MAX_ROUTES + 50;

export interface ZoneNames {
  /** The names that the job keeps up to date, sorted. */
  readonly names: readonly string[];
  /** The names that an admin has routed, now or earlier. */
  readonly allowed: readonly string[];
  /** The names that only a deployer has routed. */
  readonly refused: readonly string[];
}

/** The names that a CDN must not take over yet, or at all. */
export interface UnservedNames {
  /** They may lead to a published port, which a CDN would not pass on. */
  readonly unrouted: readonly string[];
  /** A CDN that insists on HTTPS would keep the CA's challenge from the proxy. */
  readonly uncertified: readonly string[];
}

export function isInZone(name: string, job: Labels | undefined): boolean {
  return (LABELS.entryZone.read(job) ?? []).some((zone) => `.${name}`.endsWith(`.${zone}`));
}

export function routedNames(services: readonly (Labels | undefined)[]): readonly string[] {
  const routes = services.flatMap((labels) => LABELS.route.read(labels) ?? []);
  return [...new Set(routes.map(({ host }) => host))].sort();
}

/**
 * Selects an entry job's names. A deployer may route any name that no other stack has, such as the
 * mail server's, so its specs add none. Previews share one wildcard, which leaves no records behind.
 */
export function zoneNames(
  job: Labels | undefined,
  services: readonly (Labels | undefined)[],
  allowedBefore: readonly string[],
): ZoneNames {
  const inZone = (name: string): boolean => isInZone(name, job);
  const routed = routedNames(services).filter(inZone);
  const ofAdmins = routedNames(services.filter((labels) => !LABELS.confined.isSet(labels)));
  const trusted = new Set([...ofAdmins, ...allowedBefore]);
  const followed = routed.filter((name) => trusted.has(name));
  const domains = services.flatMap((labels) => LABELS.preview.read(labels) ?? []).filter(inZone);
  const added = [...(LABELS.entryNames.read(job) ?? []), ...domains.map((each) => `*.${each}`)];
  const names = new Set([...followed, ...added.filter(inZone)]);
  return {
    names: [...names].sort(),
    allowed: [...new Set([...followed, ...allowedBefore])].slice(0, MAX_ALLOWED),
    refused: routed.filter(
      (name) => !names.has(name) && !domains.some((each) => isBelow(each, name)),
    ),
  };
}

/** `certified` are the names of the proxy's certificates. */
export function unservedNames(
  names: readonly string[],
  services: readonly (Labels | undefined)[],
  certified: readonly string[],
): UnservedNames {
  const routed = routedNames(services);
  const secured = routedNames(services.filter((each) => LABELS.routeHttp.read(each) !== "only"));
  return {
    unrouted: names.filter((name) => !covers(routed, name)),
    uncertified: names.filter((name) => covers(secured, name) && !covers(certified, name)),
  };
}

export function unservedVariables({
  unrouted,
  uncertified,
}: UnservedNames): Readonly<Record<string, readonly string[]>> {
  return { SKEIN_UNROUTED_NAMES: unrouted, SKEIN_UNCERTIFIED_NAMES: uncertified };
}
