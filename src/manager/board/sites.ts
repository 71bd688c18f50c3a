import type { BoardSites } from "../../model/board/details.ts";
import { counted, figure } from "../../model/board/text.ts";
import type { EntryStatus, ProxyStatus, RouteStatus } from "../../model/generated/types.ts";
import { isBroken, routeUrl, settingsNote } from "../../model/proxy/status-text.ts";
import type { ReadTx } from "../store/store.ts";
import { addressesText, publishedPorts } from "./published-ports.ts";
import { serviceName } from "./rows.ts";

/** Lists the ways into the cluster: routes, published ports and the nodes that get visitors. */
export function sitesOf(tx: ReadTx, proxy: ProxyStatus, entry: EntryStatus): BoardSites {
  const ports = tx.services
    .all()
    .flatMap((service) => publishedPorts(service).map((each) => ({ service, each })))
    .sort((left, right) => left.each.port.publishedPort - right.each.port.publishedPort);
  const jobs = entry.jobs.map(({ name, isApplied, detail }) =>
    isApplied ? `${name} has applied this list.` : `${name} has not applied this list: ${detail}.`,
  );
  return {
    proxy: proxy.summary,
    routes: proxy.routes.map((route) => ({
      url: routeUrl(route),
      serviceId: route.serviceId,
      target: route.redirect || `${route.serviceName}:${route.port}`,
      ...stateOf(proxy, route),
      certificate: route.certificate,
    })),
    ports: ports.map(({ service, each }) => ({
      port: each.name,
      serviceId: service.id,
      target: `${serviceName(service)}:${each.port.targetPort}`,
      addresses: addressesText(each),
    })),
    entry: jobs.join(" ") || "No job applies this list to DNS or to a floating address.",
    entryNodes: entry.nodes.map(({ nodeId, hostname: name, addresses, isListed, reason }) => ({
      nodeId,
      name,
      addresses,
      isListed,
      reason,
    })),
  };
}

function stateOf(proxy: ProxyStatus, route: RouteStatus): { state: string; isWorking: boolean } {
  if (isBroken(proxy, route)) return { state: "broken", isWorking: false };
  if (route.redirect !== "") return { state: "redirects", isWorking: true };
  const { healthyTasks, desiredTasks } = route;
  return {
    state: `${figure(healthyTasks)} of ${counted(desiredTasks, "task")} healthy${settingsNote(route)}`,
    isWorking: healthyTasks > 0,
  };
}
