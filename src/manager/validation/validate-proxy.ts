import { deepEqual } from "../../base/object/deep-equal.ts";
import { satisfiesAll } from "../../model/constraint.ts";
import {
  NodeSpec_Availability,
  PortConfig_Protocol,
  TaskState,
  type Cluster,
  type Node,
  type ServiceSpec,
} from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { isDown } from "../../model/node/condition.ts";
import { PROXY_NAME, PUBLISHED_PORTS, findProxy } from "../../model/proxy/proxy-service.ts";
import {
  MAX_ROUTES,
  routeKey,
  routeName,
  routesOf,
  takenRouteText,
  isSameStack,
} from "../../model/proxy/routes.ts";
import { proxySettings } from "../../model/proxy/settings.ts";
import type { ReadTx } from "../store/store.ts";
import { invalid, precondition } from "./refuse.ts";
import { STACK_LABEL } from "../../model/labels/stack-labels.ts";
import { hasCaddy } from "../../model/proxy/caddy-version.ts";

/**
 * Checks new and changed routes. `stored` is the spec before an update. With `allowsMove`, the spec may
 * have another service's route, and waits for it. Outside a stack, a new service may not: it is probably a copy.
 */
export function checkRoutes(
  tx: { readonly services: Pick<ReadTx["services"], "all"> },
  spec: ServiceSpec,
  stored?: ServiceSpec,
  { allowsMove = false } = {},
): void {
  const routes = routesOf(spec);
  if (routes.length === 0 || deepEqual(routes, routesOf(stored))) return;
  const owners = new Map<string, ServiceSpec>();
  const mayMove = allowsMove && (stored ?? spec.annotations.labels[STACK_LABEL]) !== undefined;
  for (const { spec: other } of tx.services.all()) {
    if (other.annotations.name === spec.annotations.name) continue;
    for (const route of routesOf(other)) owners.set(routeKey(route), other);
  }
  const own = new Set<string>();
  const refuse = (reason: string): never => invalid(`label ${LABELS.route.key}: ${reason}`);
  for (const route of routes) {
    const owner = owners.get(routeKey(route));
    if (owner && !(mayMove && isSameStack(owner, spec))) {
      const stack = spec.annotations.labels[STACK_LABEL];
      if (stack !== undefined && !isSameStack(owner, spec))
        refuse(takenRouteText(route, owner.annotations.name, stack));
      refuse(
        `${routeName(route)} is already routed to the service ${owner.annotations.name}. Remove it there first`,
      );
    }
    if (own.has(routeKey(route))) refuse(`${routeName(route)} is listed twice`);
    own.add(routeKey(route));
  }
  if (new Set([...owners.keys(), ...own]).size > MAX_ROUTES && own.size > routesOf(stored).length) {
    refuse(`a cluster can have ${MAX_ROUTES} routes, and other services have ${owners.size}`);
  }
}

/** Refuses to enable a proxy that could not be created, and to leave a running one without a node. */
export function checkProxySettings(tx: ReadTx, cluster: Cluster, stored: Cluster): void {
  const obstacle = proxySettings(cluster) && !proxySettings(stored) ? proxyObstacle(tx) : undefined;
  if (obstacle !== undefined) precondition(`cannot enable the proxy: ${obstacle}`);
  const constraints = proxySettings(cluster)?.constraints ?? [];
  if (!deepEqual(constraints, proxySettings(stored)?.constraints))
    checkConstraints(tx, constraints);
  if (proxySettings(cluster)?.image !== proxySettings(stored)?.image)
    for (const { spec } of tx.services.all()) checkCaddyConfirms(cluster, spec);
}

/**
 * Before 2.11.6, Caddy can mix up the connections of one request's two proxy handlers, and each
 * confirmed form has two. Source: Caddy's pull request 7859. A service that has the label can still be updated.
 */
export function checkCaddyConfirms(
  cluster: Cluster | undefined,
  { annotations }: ServiceSpec,
  old?: ServiceSpec,
): void {
  const image = proxySettings(cluster)?.image;
  const isAdded =
    LABELS.confirm.isSet(annotations.labels) && !LABELS.confirm.isSet(old?.annotations.labels);
  if (!image || !isAdded || hasCaddy(image, "11.6")) return;
  precondition(
    `${LABELS.confirm.key} of ${annotations.name} needs Caddy 2.11.6 or newer, not ${image}: remove the label, or use "skein proxy enable --image default"`,
  );
}

/** A global service stops at once on the nodes that it excludes, and nothing rolls that back. */
function checkConstraints(tx: ReadTx, constraints: readonly string[]): void {
  const tasks = tx.tasks.ofService(findProxy(tx.services)?.id ?? "");
  const isRunning = tasks.some(({ desiredState }) => desiredState <= TaskState.RUNNING);
  if (constraints.length === 0 || !isRunning) return;
  const isUsable = (node: Node): boolean =>
    node.spec.availability === NodeSpec_Availability.ACTIVE && !isDown(node);
  if (tx.nodes.all().some((node) => isUsable(node) && satisfiesAll(node, constraints))) return;
  precondition(
    `no node that is up and active has ${constraints.join(" and ")}, so the proxy would stop serving all routes. ` +
      'Correct the constraint, or label a node first with "skein node update --label-add"',
  );
}

/** The leader would create the service again, without the user's changes. */
export function checkProxyRemoval(tx: ReadTx, serviceId: string): void {
  if (findProxy(tx.services)?.id !== serviceId || !proxySettings(tx.clusters.all()[0])) return;
  precondition(
    `${PROXY_NAME} is the HTTPS proxy. Remove it with "skein proxy disable", or restart it with "skein service update --force ${PROXY_NAME}"`,
  );
}

/** Returns the reason why the proxy's service does not exist and cannot be created. */
export function proxyObstacle(tx: ReadTx): string | undefined {
  if (findProxy(tx.services)) return undefined;
  if (tx.services.byName(PROXY_NAME)) return `another service is named ${PROXY_NAME}. Remove it`;
  for (const port of Object.values(PUBLISHED_PORTS)) {
    const name = tx.services.publishing(PortConfig_Protocol.TCP, port)[0]?.spec.annotations.name;
    if (name === undefined) continue;
    return `the service ${name} publishes port ${port}. Remove that port, and give the service a route instead`;
  }
  if (tx.networks.all().some(({ spec }) => spec.ingress)) return undefined;
  return 'there is no ingress network. Run "skein network create --ingress ingress"';
}
