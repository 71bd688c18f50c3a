import {
  JobRun_State,
  type EntryNames,
  type JobHistory,
  type Service,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import {
  unservedNames,
  zoneNames,
  type UnservedNames,
  type ZoneNames,
} from "../../../model/proxy/zone-names.ts";
import { hasStop } from "../../../model/task/stopped.ts";
import { lastRun } from "../schedules/runs.ts";

/** Two full lists of nodes with four addresses each. */
const MAX_FORMER_ADDRESSES = 256;

export interface EntryJob {
  readonly service: Service;
  readonly history: JobHistory | undefined;
  /** Undefined for a job without a zone. */
  readonly zone?: (ZoneNames & UnservedNames) | undefined;
}

export function zoneOf(
  { spec }: Service,
  history: JobHistory | undefined,
  services: readonly Service[],
  certified: readonly string[],
): EntryJob["zone"] {
  const { labels } = spec.annotations;
  if (!LABELS.entryZone.isSet(labels)) return undefined;
  const all = services.map((each) => each.spec.annotations.labels);
  const zone = zoneNames(labels, all, lastRun(history)?.entry?.zone?.allowed ?? []);
  return { ...zone, ...unservedNames(zone.names, all, certified) };
}

/** Returns the names of a run that would start now. */
export function namesInput({ history, zone }: EntryJob): EntryNames | undefined {
  if (!zone) return undefined;
  const last = lastRun(history)?.entry;
  const former = new Set([...(last?.addresses ?? []), ...(last?.zone?.formerAddresses ?? [])]);
  const formerAddresses = [...former].slice(0, MAX_FORMER_ADDRESSES);
  const { names, allowed, unrouted, uncertified } = zone;
  return { names, allowed, formerAddresses, unrouted, uncertified };
}

/** Returns the names that the job is about to write for the first time. A failed run ends the wait too. */
export function unwrittenNames({ service, history, zone }: EntryJob): readonly string[] {
  if (!zone || hasStop(service.spec)) return [];
  const { SUCCEEDED, FAILED } = JobRun_State;
  const ended = history?.runs.findLast(({ state }) => state === SUCCEEDED || state === FAILED);
  return zone.names.filter((name) => ended?.entry?.zone?.names.includes(name) !== true);
}
