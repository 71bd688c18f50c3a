import { listNames } from "../../../../base/text.ts";
import { createdAtMs, stateOf } from "../../../../manager/orchestrator/task-order.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import {
  TaskState,
  makeProxyProblem,
  type FindListenersRequest,
  type NamespaceListeners,
  type ProxyProblem,
  type Service,
  type Task,
} from "../../../../model/generated/types.ts";
import { publicationOf } from "../../../../model/labels/restricted-ports.ts";
import { isDown } from "../../../../model/node/condition.ts";
import { isLoopback, portConflicts } from "../../../../model/node/listeners.ts";
import { displayName } from "../../../../model/node/node-name.ts";
import { PUBLISHED_PORTS, findProxy } from "../../../../model/proxy/proxy-service.ts";
import { loadedConfigId } from "../../../../model/proxy/reload.ts";
import { routeName, routesOf } from "../../../../model/proxy/routes.ts";
import type { ConfigContents } from "../../core/plan/config-contents.ts";
import { INITIAL_SPEC } from "../../core/plan/proxy-spec.ts";
import { servingTasks } from "../../core/plan/proxy-state.ts";
import type { PlannedRoute } from "../../core/plan/route-table.ts";
import { contentsOf } from "./revisions.ts";

/** Without names, it covers all services and the hosts. */
export function listenerRequest(tx: ReadTx, names: readonly string[]): FindListenersRequest {
  const isAll = names.length === 0;
  const services = isAll
    ? tx.services.all()
    : names.flatMap((name) => tx.services.byName(name) ?? []);
  const routed = [...new Set(services)].filter(({ spec }) => routesOf(spec).length > 0);
  const taskIds = routed.flatMap((service) => sampleOf(tx, service)).map(({ id }) => id);
  return {
    hostPorts: isAll ? Object.values(PUBLISHED_PORTS) : [],
    taskIds,
    subnets: [],
    ignoredDevices: [],
  };
}

/** The oldest and the newest task cover both specs of an update. */
function sampleOf(tx: ReadTx, service: Service): readonly Task[] {
  return servingTasks(tx, service)
    .toSorted((left, right) => createdAtMs(left) - createdAtMs(right))
    .filter((_, index, all) => index === 0 || index === all.length - 1);
}

/** Returns undefined unless every sampled task is known not to listen. */
export function closedPortProblem(
  tx: ReadTx,
  {
    service,
    port,
    earlierPort,
    redirect,
  }: Pick<PlannedRoute, "service" | "port" | "earlierPort" | "redirect">,
  observed: readonly NamespaceListeners[],
): string | undefined {
  const containers = observed.filter(({ containerId }) => containerId !== "");
  if (redirect !== undefined || containers.length === 0) return undefined;
  const sample = sampleOf(tx, service).map(({ status }) =>
    containers.find(({ containerId }) => containerId === status.container?.containerId),
  );
  if (sample.length === 0 || sample.includes(undefined)) return undefined;
  const listeners = sample.flatMap((each) => each?.listeners ?? []);
  const open = new Set(listeners.flatMap((each) => (isLoopback(each) ? [] : each.port)));
  if (open.has(port) || open.has(earlierPort ?? port)) return undefined;
  const { name } = service.spec.annotations;
  const local = listeners.find((each) => each.port === port);
  if (local)
    return `${name} listens on port ${port} only at ${local.address}. Make it listen on 0.0.0.0.`;
  const others = [...open].sort((left, right) => left - right).map(String);
  const advice =
    others.length > 0
      ? `It listens on ${listNames(others)}: write the route as HOST:PORT.`
      : `If it is not still starting, see "skein service logs ${name}".`;
  return `Nothing listens on port ${port} in ${name}. ${advice}`;
}

export function hostPortProblems(
  tx: ReadTx,
  observed: readonly NamespaceListeners[],
): readonly ProxyProblem[] {
  const proxy = findProxy(tx.services);
  return portConflicts(publicationOf(proxy?.spec ?? INITIAL_SPEC), observed).map((text, index) =>
    makeProxyProblem({
      key: `host-port/${index}`,
      serviceIds: proxy ? [proxy.id] : [],
      title: `The proxy's ${text}`,
      advice: "Stop the program, or return the port to it:",
      command: "skein proxy disable",
    }),
  );
}

/** A node that is down may only have lost the managers, and still serve clients. */
export function strandedConfigs(
  tx: ReadTx,
): readonly { readonly nodeName: string; readonly config: ConfigContents }[] {
  return tx.tasks.ofService(findProxy(tx.services)?.id ?? "").flatMap((task) => {
    const node = tx.nodes.get(task.nodeId);
    const secret = tx.secrets.get(loadedConfigId(task) ?? "");
    if (!node || !secret || !isDown(node) || stateOf(task) !== TaskState.RUNNING) return [];
    return { nodeName: displayName(node), config: contentsOf(secret) };
  });
}

export function exposureProblem(
  route: PlannedRoute,
  stranded: ReturnType<typeof strandedConfigs>,
): ProxyProblem | undefined {
  const names = stranded.flatMap(({ nodeName, config }) => (config.exposes(route) ? nodeName : []));
  if (!route.isIncluded || names.length === 0) return undefined;
  return makeProxyProblem({
    key: `route-open/${routeName(route)}`,
    serviceIds: [route.service.id],
    title: `The route ${routeName(route)} may still be open on ${listNames([...new Set(names)].sort())}`,
    detail:
      "A node without contact to the managers does not get a new password or allowed addresses. Reconnect it, shut it down, or block its ports 80 and 443.",
    isUrgent: true,
  });
}
