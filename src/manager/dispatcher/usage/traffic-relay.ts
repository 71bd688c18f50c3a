import { MAX_TRAFFIC_ROWS, addTraffic } from "../../../model/board/traffic.ts";
import { NodeRole, type SiteTraffic } from "../../../model/generated/types.ts";
import { isProxy } from "../../../model/proxy/proxy-service.ts";
import { routeNames } from "../../../model/proxy/routes.ts";
import type { ReadTx } from "../../store/store.ts";

/** Keeps the nodes' counts on the leader until each manager has fetched them. */
export class TrafficRelay {
  /** By manager, and then by minute and site. */
  #pending = new Map<string, Map<string, SiteTraffic>>();

  /** Accepts only existing routes, from a node that has a proxy. Returns the accepted counts. */
  add(tx: ReadTx, nodeId: string, reported: readonly SiteTraffic[]): readonly SiteTraffic[] {
    if (reported.length === 0) return [];
    if (!tx.tasks.onNode(nodeId).some((task) => isProxy(task.serviceAnnotations))) return [];
    const names = new Set(routeNames(tx.services.all()));
    const parts = reported
      .slice(0, MAX_TRAFFIC_ROWS)
      .filter((part) => names.has(part.name) && isValid(part));
    const managers = tx.nodes.all().filter(({ role }) => role === NodeRole.MANAGER);
    this.#pending = new Map(
      managers.map(({ id }) => [id, this.#pending.get(id) ?? new Map<string, SiteTraffic>()]),
    );
    for (const sums of this.#pending.values()) {
      for (const part of parts) {
        const key = `${part.atMs} ${part.name}`;
        if (sums.size < MAX_TRAFFIC_ROWS)
          sums.set(key, addTraffic({ ...part, visits: [] }, sums.get(key)));
      }
    }
    return parts;
  }

  take(managerId: string): readonly SiteTraffic[] {
    const parts = [...(this.#pending.get(managerId)?.values() ?? [])];
    this.#pending.delete(managerId);
    return parts;
  }
}

function isValid({ atMs, requests, errors, waitMs, waits, visits }: SiteTraffic): boolean {
  const ofVisits = visits.flatMap((each) => [
    each.atMs,
    each.answers,
    each.failures,
    each.waits,
    each.longestWaitMs,
  ]);
  return [atMs, requests - errors, errors, waitMs, waits, ...ofVisits].every(
    (value) => value >= 0 && value < 2 ** 50,
  );
}
