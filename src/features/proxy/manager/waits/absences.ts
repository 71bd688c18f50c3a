import { memoize } from "../../../../base/object/memoize.ts";
import { judgeSites } from "../../../../manager/orchestrator/health/judge-sites.ts";
import {
  awaitedLock,
  isStoppedByDeployment,
  stackNameOf,
} from "../../../../manager/board/outages/maintenance.ts";
import {
  outageOf,
  type Outage,
  findsNoNode,
} from "../../../../manager/orchestrator/health/service-outage.ts";
import { isJob } from "../../../../manager/orchestrator/mode.ts";
import { createdAtMs, newestOf } from "../../../../manager/orchestrator/task-order.ts";
import { isUpdating } from "../../../../manager/orchestrator/update/update-slots.ts";
import { declaredDependencies } from "../../../../manager/replicated-store/records/project-records.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import { volumeView } from "../../../../manager/volumes/volume-records.ts";
import type { Service } from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { poolModeOf } from "../../../../model/task/pool-mode.ts";
import { writesStorage } from "../../../../model/task/shared-storage.ts";
import { timestampMs } from "../../../../model/time.ts";
import { allProxiesWait } from "../../core/plan/route-table.ts";
import { servingTasks } from "../../core/plan/proxy-state.ts";
import { findProxy } from "../../../../model/proxy/proxy-service.ts";
import { reloadReportOf } from "../../../../model/proxy/reload.ts";
import { cannotMove } from "../../../../manager/board/outages/outlook.ts";
import { currentOf } from "../../../../manager/orchestrator/health/failures.ts";

/** A site may work without a service that does not return, so requests wait for it no longer. */
export const ABSENCE_LIMIT_MS = 120_000;

export interface SiteAbsence {
  readonly site: Service;
  /** The services whose tasks matter to the site, including itself. */
  readonly watched: readonly Service[];
  /** Those that do not work, and that Skein is bringing back. */
  readonly absent: readonly Service[];
}

/** Returns one entry for each routed service. */
export function findAbsences(tx: ReadTx, nowMs: number): readonly SiteAbsence[] {
  // Otherwise the verdict would announce waits that do not happen.
  const canWait =
    allProxiesWait(tx) &&
    servingTasks(tx, findProxy(tx.services)).some(({ status }) => reloadReportOf(status));
  const reasonOf = memoize((service: Service) => {
    const outage = canWait ? outageOf(tx, service) : undefined;
    return outage && waitReason(tx, outage, nowMs);
  });
  const pooled = Map.groupBy(
    tx.services.all().filter((each) => !isJob(each) && poolModeOf(each.spec.annotations.labels)),
    stackNameOf,
  );
  const sites = judgeSites(tx, { dependencies: declaredDependencies }).filter(({ host }) => host);
  const needs = new Map(sites.map(({ service, needed }) => [service, [service, ...needed]]));
  return [...needs].map(([site, needed]) => {
    // An application may name its database only in its code.
    const data = stackNameOf(site) === "" ? [] : (pooled.get(stackNameOf(site)) ?? []);
    const watched = [...new Set([...needed, ...data])];
    const absent = watched.filter((each) =>
      needed.includes(each) ? reasonOf(each) !== undefined : reasonOf(each) === "data",
    );
    return { site, watched, absent };
  });
}

function waitReason(tx: ReadTx, outage: Outage, nowMs: number): "data" | "replacement" | undefined {
  const { cause, service } = outage;
  const view = volumeView(tx);
  if (awaitedLock(view, service) || isStoppedByDeployment(view, service)) return "data";
  if (nowMs - startMsOf(tx, outage) > ABSENCE_LIMIT_MS) return undefined;
  if (cause === "restarting" || (cause === "release" && isUpdating(service))) return "replacement";
  // After a stop or a scale to 0, no earlier task may be left.
  if (cause === "new" && (service.specVersion?.index ?? 0) > 0) return "replacement";
  if (cause !== "hostDown" && cause !== "hostSick") return undefined;
  if (!writesStorage(service.spec.task)) return isStuck(tx, service) ? undefined : "replacement";
  return LABELS.standby.read(service.spec.annotations.labels) === "auto" ? "data" : undefined;
}

function isStuck(tx: ReadTx, service: Service): boolean {
  const task = currentOf(tx.tasks.ofService(service.id));
  return task !== undefined && (findsNoNode(task) || cannotMove(tx, service, task));
}

/** Comes from the store, so that an election does not begin a long absence again. */
function startMsOf(tx: ReadTx, { service, nodeId }: Outage): number {
  const task = newestOf(tx.tasks.ofService(service.id));
  const node = tx.nodes.get(nodeId);
  const sinceMs = task ? createdAtMs(task) : timestampMs(service.meta.updatedAt);
  return Math.max(sinceMs, node ? timestampMs(node.meta.updatedAt) : 0);
}
