import { listNames } from "../../../base/text.ts";
import { durationText } from "../../../model/duration-text.ts";
import type {
  EntryJobStatus,
  EntryList,
  EntryNodeStatus,
  EntryStatus,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { ENTRY_RETURN_MS } from "../../../model/node/timers.ts";
import { hasStop } from "../../../model/task/stopped.ts";
import { runText } from "../schedules/run-text.ts";
import { lastRun } from "../schedules/runs.ts";
import { OBSTACLES, type Candidate } from "./candidates.ts";
import type { EntryJob } from "./names.ts";
import { EMPTY_LIST, MAX_ENTRY_NODES, addressesIn, nextEntryList } from "./next-list.ts";
import { appliedSinceMs, hasApplied } from "./runs.ts";
import { pauseText, type WriterPause } from "../../../model/status/writer-pause.ts";

const PAUSED = { isApplied: false, detail: "it is paused" };

export interface EntryView {
  /** Undefined while no job uses the list. */
  readonly stored: EntryList | undefined;
  readonly candidates: readonly Candidate[];
  readonly jobs: readonly EntryJob[];
  readonly pause: WriterPause | undefined;
  readonly nowMs: number;
}

/** Describes the list and its jobs. Without a job, the list is the one that a first job would get. */
export function entryStatus(view: EntryView): EntryStatus {
  const { stored, candidates, pause } = view;
  // A reboot or a drain does not wait for a paused job.
  const jobs = pause ? [] : view.jobs;
  const list = stored ?? nextEntryList(EMPTY_LIST, candidates, () => 0).list;
  const addresses = addressesIn(list);
  const byId = new Map(candidates.map((each) => [each.nodeId, each]));
  const listedIds = new Set(list.nodes.map(({ nodeId }) => nodeId));
  const hasOthers = candidates.some(({ obstacle }) => !obstacle || obstacle === "unknown");
  const listed = list.nodes.map(({ nodeId, addresses: own }): EntryNodeStatus => {
    const { hostname = nodeId, obstacle } = byId.get(nodeId) ?? {};
    const cause = byId.has(nodeId) ? obstacle && OBSTACLES[obstacle] : "it was removed";
    const reason = cause && !hasOthers ? `${cause}, but no other node qualifies` : (cause ?? "");
    const wait = jobs.length > 0 && (hasOthers || !cause) ? "it is still on the entry list" : "";
    return { nodeId, hostname, addresses: own, isListed: true, reason, wait };
  });
  const pending =
    list.nodes.length < MAX_ENTRY_NODES
      ? `it is added once it has been healthy for ${durationText(ENTRY_RETURN_MS)}`
      : `the list has its limit of ${MAX_ENTRY_NODES} nodes`;
  const others = candidates
    .filter(({ nodeId }) => !listedIds.has(nodeId))
    .map(({ obstacle, ...node }): EntryNodeStatus => {
      const removed = node.addresses.filter((each) => !addresses.includes(each));
      const wait = jobs.flatMap((job) => waitFor(job, removed, view.nowMs) ?? [])[0] ?? "";
      return { ...node, isListed: false, reason: obstacle ? OBSTACLES[obstacle] : pending, wait };
    });
  return {
    addresses,
    nodes: [...listed, ...others],
    jobs: view.jobs.map((job) => ({ ...jobStatus(job, addresses), ...(pause && PAUSED) })),
    pause: pause ? pauseText(pause) : "",
  };
}

/** Returns the sentences that `skein explain` adds for such a job. */
export function explainEntry(
  { addresses, jobs, pause }: EntryStatus,
  name: string,
): readonly string[] {
  if (pause !== "") return [`It is paused: ${pause}.`];
  if (addresses.length === 0)
    return ['No node has qualified for the entry list yet. "skein entry" names the reasons.'];
  const { isApplied = false, names = [] } = jobs.find((job) => job.name === name) ?? {};
  return [
    `It has ${isApplied ? "" : "not yet "}applied the addresses ${addresses.join(", ")}.`,
    ...(names.length > 0 ? [`It follows ${listNames(names)}.`] : []),
  ];
}

/** Returns the reason why the job's clients may still use one of the `removed` addresses. */
function waitFor(job: EntryJob, removed: readonly string[], nowMs: number): string | undefined {
  const { name, labels } = job.service.spec.annotations;
  if (removed.length === 0) return undefined;
  const sinceMs = appliedSinceMs(job.history, (each) => !removed.some((own) => each.includes(own)));
  if (sinceMs === undefined) return `${name} has not removed its address: ${detailOf(job)}`;
  const [waitMs, ageMs] = [LABELS.entryWait.read(labels), nowMs - sinceMs];
  // A clock that was set back must not prolong the wait by more than its length.
  return Math.abs(ageMs) < waitMs
    ? `${name} has removed its address, which clients may use for up to ${durationText(waitMs)}`
    : undefined;
}

function jobStatus(job: EntryJob, addresses: readonly string[]): EntryJobStatus {
  const isApplied = hasApplied(job, addresses);
  const detail = addresses.length > 0 ? detailOf(job) : "it does not run while no node is listed";
  const { name, labels } = job.service.spec.annotations;
  return {
    name,
    isApplied,
    detail,
    waitSeconds: Math.ceil(LABELS.entryWait.read(labels) / 1000),
    names: job.zone?.names ?? [],
    refusedNames: job.zone?.refused ?? [],
  };
}

function detailOf({ service, history }: EntryJob): string {
  if (hasStop(service.spec)) return "it is stopped";
  const run = lastRun(history);
  return run ? runText(run) : "it has not run yet";
}
