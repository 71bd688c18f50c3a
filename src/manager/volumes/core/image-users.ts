import type { Service } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isProxy } from "../../../model/proxy/proxy-service.ts";
import { isOfProject } from "../../../model/task/project-habits.ts";
import { isEntryJob } from "../../../model/task/service-mode.ts";
import { standbyRecordOf } from "./standby.ts";
import { usesByName } from "./summaries.ts";
import type { VolumeView } from "./volume-view.ts";

/** Maps each service that follows a failover to the nodes with its standby copies. */
export function standbyNodeIds(view: VolumeView): ReadonlyMap<Service, readonly string[]> {
  const found = new Map<Service, readonly string[]>();
  if (!view.standbys?.().length) return found;
  for (const [name, uses] of usesByName(view)) {
    const record = standbyRecordOf(view, name);
    if (!record) continue;
    for (const { service } of uses)
      found.set(service, [...(found.get(service) ?? []), record.nodeId]);
  }
  return found;
}

/** Returns the services that must start without a registry. Those that a failover needs most come first. */
export function keptServices(view: VolumeView): readonly Service[] {
  const all = view.services.all();
  const services = new Set([
    ...all.filter(({ spec }) => LABELS.standby.isSet(spec.annotations.labels)),
    ...standbyNodeIds(view).keys(),
    ...all.filter(({ spec }) => isEntryJob(spec)),
    ...all.filter(({ spec }) => isOfProject(spec.annotations)),
  ]);
  if (services.size === 0) return [];
  return [...services, ...all.filter(({ spec }) => isProxy(spec.annotations))];
}
