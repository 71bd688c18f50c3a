// Ports, routes and DNS names, with which a service could receive traffic that is meant for others.

import type { NetworkAttachmentConfig, ServiceSpec } from "../../generated/types.ts";
import { routeKey, routesOf, MAX_ROUTES } from "../../proxy/routes.ts";
import {
  deny,
  isShared,
  nameProblem,
  quoted,
  requireShare,
  stackOf,
  type StackScope,
} from "./scope.ts";
import { CONTAINER, isOwnOverlay } from "./task-rules.ts";
import { isAutomaticAlias } from "../../labels/stack-labels.ts";
import { MAX_PROTECTION_ENTRIES, entryCount, protectionOf } from "../../proxy/protection.ts";
import { isBelow } from "./patterns.ts";
import { hostBridgeOf } from "../../host-bridge.ts";

/** The routing mesh takes a port from the programs of every host, such as sshd. */
const FREE_PORTS = [
  [8000, 8999],
  [30_000, 32_767],
] as const;
const DEPLOYERS_SHARE = 0.8;
/** Templates whose values a deployer cannot choose. */
const PLAIN_TEMPLATE = /\{\{\s*\.(Task\.Slot|Task\.ID|Node\.ID|Node\.Hostname|Service\.ID)\s*\}\}/g;

/** Ports that the service already has may stay. */
export function checkPorts(scope: StackScope, spec: ServiceSpec, stored?: ServiceSpec): void {
  for (const { publishedPort: port, protocol } of spec.endpoint?.ports ?? []) {
    if (port === 0 || FREE_PORTS.some(([first, last]) => port >= first && port <= last)) continue;
    const kept = stored?.endpoint?.ports ?? [];
    if (kept.some((each) => each.publishedPort === port && each.protocol === protocol)) continue;
    const rule = `a deployer can publish ${FREE_PORTS.map((each) => each.join("-")).join(" and ")}`;
    requireShare(scope, ["port", String(port)], "EndpointSpec.Ports.PublishedPort", rule);
  }
}

/** A longer path or an exact name would take requests from another stack's route. */
export function checkRoutes(scope: StackScope, spec: ServiceSpec, stored?: ServiceSpec): void {
  const kept = routesOf(stored).map(routeKey);
  const added = routesOf(spec).filter((route) => !kept.includes(routeKey(route)));
  if (added.length === 0) return;
  if (scope.facts.isPreview(scope.stack)) for (const { host } of added) checkDomain(scope, host);
  const foreign = scope.facts.services
    .all()
    .filter((other) => stackOf(other.spec.annotations) !== scope.stack)
    .flatMap((other) => routesOf(other.spec).map(({ host }) => host));
  for (const { host } of added) {
    const wildcard = host.replace(/^[^.]+/, "*");
    if (host !== wildcard && !foreign.includes(host) && !foreign.includes(wildcard)) continue;
    const problem = host === wildcard ? "is a wildcard" : "is routed to another stack";
    requireShare(scope, ["route", host], "Labels[skein.route]", `${host} ${problem}`);
  }
}

/** Any other name may be production's, even while no service routes it. */
function checkDomain({ stack, domain }: StackScope, host: string): void {
  const field = "Labels[skein.route]";
  if (domain === undefined)
    deny(field, "this token has no domain for previews: an admin can create one with --domain");
  if (!isBelow(domain, host))
    deny(field, `a preview cannot route ${host}: use a name such as ${stack}.${domain}`);
}

/** Keeps a fifth of the cluster's routes, and of their users and addresses, for admins. */
export function checkRouteReserve(
  { facts }: StackScope,
  spec: ServiceSpec,
  stored?: ServiceSpec,
): void {
  const routeCountOf = (each: ServiceSpec): number => routesOf(each).length;
  const entriesOf = (each: ServiceSpec): number =>
    routeCountOf(each) * entryCount(protectionOf(each, facts.secrets));
  for (const [countOf, max, what] of [
    [routeCountOf, MAX_ROUTES, "routes"],
    [entriesOf, MAX_PROTECTION_ENTRIES, "users and allowed addresses"],
  ] as const) {
    const added = countOf(spec) - (stored ? countOf(stored) : 0);
    if (added <= 0) continue;
    const total = facts.services.all().reduce((sum, each) => sum + countOf(each.spec), added);
    if (total > DEPLOYERS_SHARE * max)
      deny(
        "Labels[skein.route]",
        `the cluster would have ${total} ${what}, and those beyond ${DEPLOYERS_SHARE * max} need an admin`,
      );
  }
}

/**
 * Checks the service's DNS names on a network. On a shared network, it drops the automatic aliases,
 * because another stack may have a `db` too. On a host's bridge it keeps and checks them, because a proxy
 * outside the cluster may use them.
 */
export function confinedAttachment(
  scope: StackScope,
  { annotations, task }: ServiceSpec,
  attachment: NetworkAttachmentConfig,
): NetworkAttachmentConfig {
  const network = scope.facts.networks.get(attachment.target);
  const isOwn = isOwnOverlay(scope, network);
  const aliases = attachment.aliases.filter(
    (alias) =>
      isOwn ||
      hostBridgeOf(network?.spec.annotations.labels) !== undefined ||
      !isAutomaticAlias(scope.stack, annotations.name, alias) ||
      isShared(scope, "alias", alias),
  );
  const check = (field: string, name: string): void => {
    const problem = dnsProblem(scope, name) ?? (isOwn ? undefined : nameProblem(scope, name));
    if (problem !== undefined) requireShare(scope, ["alias", name], field, problem);
  };
  for (const alias of aliases) check("TaskTemplate.Networks.Aliases", alias);
  const hostname = task.container?.hostname.replace(PLAIN_TEMPLATE, "0") ?? "";
  if (hostname.includes("{{"))
    deny(
      `${CONTAINER}Hostname`,
      "a deployer's template can use only .Task.Slot, .Node.Hostname and IDs",
    );
  if (hostname !== "") check(`${CONTAINER}Hostname`, hostname);
  return { ...attachment, aliases };
}

/** The proxy joins the networks of all stacks, and looks up `tasks.SERVICE.NETWORK` on them. */
function dnsProblem({ stack, facts }: StackScope, name: string): string | undefined {
  if (!/^[\w-]+$/.test(name)) return `${quoted(name)} must have only letters, digits, _ and -`;
  const service = name.includes("_") ? facts.services.byName(name) : undefined;
  if (!service || stackOf(service.spec.annotations) === stack) return undefined;
  return `${name} is a service of another stack`;
}
