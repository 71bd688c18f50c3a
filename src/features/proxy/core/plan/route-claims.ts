import { deepEqual } from "../../../../base/object/deep-equal.ts";
import { isDirty } from "../../../../manager/orchestrator/dirty.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import {
  type PendingChange,
  type Service,
  type ServiceSpec,
  type Task,
} from "../../../../model/generated/types.ts";
import type { Route } from "../../../../model/labels/schema/proxy-types.ts";
import { STACK_LABEL, serviceNameOf } from "../../../../model/labels/stack-labels.ts";
import { protectionOf } from "../../../../model/proxy/protection.ts";
import {
  isSameStack,
  redirectOf,
  routeKey,
  routesOf,
  routeKeysOf,
} from "../../../../model/proxy/routes.ts";
import { hasReadiness } from "../../../../model/task/readiness.ts";
import { timestampMs } from "../../../../model/time.ts";
import type { ConfigContents } from "./config-contents.ts";
import { servingTasks } from "./proxy-state.ts";
import { isProtected } from "./site.ts";

export interface Claim {
  readonly route: Route;
  readonly service: Service;
  /** Has the route and its settings. It is an earlier spec while the route moves away. */
  readonly spec: ServiceSpec;
  /** The service that gets the requests instead. */
  readonly owner?: Service | undefined;
  /** The name of the service to which the route moves. */
  readonly successor?: string;
}

export interface MoveRecords {
  /** Returns the unfinished changes of a project's deployment that may affect this service. */
  readonly pending: (stack: string, service: Service) => readonly PendingChange[];
  /** Returns the service's specs that have routes, oldest first. */
  readonly routedSpecs: (service: Service) => readonly ServiceSpec[];
}

/**
 * Lists the routes of all services, oldest service first. The service that serves a route keeps it
 * while its spec has it, and then until the successor has a serving task, or its own old tasks have stopped.
 */
export function routeClaims(
  tx: ReadTx,
  current: ConfigContents | undefined,
  { pending, routedSpecs }: MoveRecords,
): readonly Claim[] {
  const createdMs = ({ meta }: Service): number => timestampMs(meta.createdAt);
  const services = tx.services
    .all()
    .filter((service) => routedSpecs(service).length > 0)
    .toSorted((left, right) => createdMs(left) - createdMs(right));
  const isServed = ({ route, service, spec }: Claim): boolean =>
    current?.leadsTo(route, { ...service, spec }) === true;
  const wanted = services.flatMap((service) => claimsOf(service, service.spec));
  const moving = services
    .flatMap((service) => droppedClaims(service, routedSpecs(service)))
    .filter(isServed)
    .flatMap((claim) => {
      const successor = awaitedSuccessor(tx, claim, wanted, pending);
      return successor === undefined ? [] : { ...claim, successor };
    });
  // A closed route and a new proxy name no service. An open rival must not win then.
  const rank = (claim: Claim): number =>
    isServed(claim) ? 2 : Number(isProtected({ protection: protectionOf(claim.spec, tx.secrets) }));
  const winners = new Map<string, Claim>();
  for (const claim of [...wanted, ...moving]) {
    const rival = winners.get(routeKey(claim.route));
    if (!rival || rank(claim) > rank(rival)) winners.set(routeKey(claim.route), claim);
  }
  return [...wanted, ...moving].flatMap((claim) => {
    const winner = winners.get(routeKey(claim.route));
    if (winner === claim) return claim;
    return (winner?.successor ?? claim.successor) === undefined
      ? { ...claim, owner: winner?.service }
      : [];
  });
}

function claimsOf(service: Service, spec: ServiceSpec): readonly Claim[] {
  return routesOf(spec).map((route) => ({ route, service, spec }));
}

/** Each claim has the last spec with its route. */
function droppedClaims(service: Service, specs: readonly ServiceSpec[]): readonly Claim[] {
  const claims = specs.flatMap((spec) => claimsOf(service, spec));
  const latest = new Map(claims.map((claim) => [routeKey(claim.route), claim]));
  return [...latest.values()].filter(({ spec }) => spec !== service.spec);
}

function awaitedSuccessor(
  tx: ReadTx,
  { route, spec, service: former }: Claim,
  wanted: readonly Claim[],
  pending: MoveRecords["pending"],
): string | undefined {
  const key = routeKey(route);
  const next = wanted.find((each) => routeKey(each.route) === key);
  if (next) {
    const { service } = next;
    // An outdated task may lack the route's port or network.
    const isReady =
      redirectOf(next.spec, route.host) !== undefined ||
      servingTasks(tx, service).some((task) => !isDirty(service, task, tx.nodes.get(task.nodeId)));
    return isReady || !isSameStack(spec, next.spec) ? undefined : next.spec.annotations.name;
  }
  const stack = spec.annotations.labels[STACK_LABEL];
  if (stack === undefined) return undefined;
  const { name } = spec.annotations;
  const isOutgoing = routeKeysOf(outgoingSpecOf(tx, former)?.annotations.labels).includes(key);
  return (
    pending(stack, former)
      .filter(({ routes }) => routes.includes(key))
      .map(({ service }) => serviceNameOf(stack, service))
      .find((other) => other !== name) ?? (isOutgoing ? name : undefined)
  );
}

/** Returns the previous spec while its containers serve in a project's update, which may yet fail. */
export function outgoingSpecOf(tx: ReadTx, service: Service): ServiceSpec | undefined {
  const { spec, previousSpec } = service;
  if (!previousSpec || !hasReadiness(spec)) return undefined;
  const isOutgoing = (task: Task): boolean =>
    isDirty(service, task, tx.nodes.get(task.nodeId)) &&
    deepEqual(task.spec.container, previousSpec.task.container);
  return servingTasks(tx, service).some(isOutgoing) ? previousSpec : undefined;
}
