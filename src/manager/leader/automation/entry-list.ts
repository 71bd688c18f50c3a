import { deepEqual } from "../../../base/object/deep-equal.ts";
import { isProxy } from "../../../model/proxy/proxy-service.ts";
import { isEntryJob } from "../../../model/task/service-mode.ts";
import { entryCandidates, type Candidate } from "../../orchestrator/entry/candidates.ts";
import { EMPTY_LIST, hasFailed, nextEntryList } from "../../orchestrator/entry/next-list.ts";
import {
  ENTRY_KEY,
  ENTRY_LISTS,
  storedEntryList,
} from "../../replicated-store/records/entry-records.ts";
import type { Change, ReadTx } from "../../store/store.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import { ENTRY_LEAVE_MS } from "../../../model/node/timers.ts";

/** Nodes often fail or return together, and each change of the list starts a run. */
const BATCH_DELAY_MS = 200;
/** Allowance for the time from a change of the list to the start of its run. */
const RUN_START_MS = 3_000;

/** Keeps the entry list while a job uses it. The loop "schedules" runs the jobs. */
export function entryList({ clock, entryGate }: LoopDeps): Reconciler {
  const times = new SteadyTimes();
  return {
    name: "entry",
    batchDelayMs: BATCH_DELAY_MS,

    allKeys: (tx) => (storedEntryList(tx) || isUsed(tx) ? [ENTRY_KEY] : []),

    keysFor: (change, tx) => (affectsList(change, tx) ? [ENTRY_KEY] : []),

    reconcile(tx) {
      if (!isUsed(tx)) {
        ENTRY_LISTS.remove(tx, ENTRY_KEY);
        times.observe([], 0);
        return undefined;
      }
      const stored = storedEntryList(tx);
      const candidates = entryCandidates(tx, stored);
      const steadyMs = times.observe(candidates, clock.monotonicMs());
      const { list, inMs } = nextEntryList(stored ?? EMPTY_LIST, candidates, steadyMs);
      if (inMs <= ENTRY_LEAVE_MS) entryGate?.prepare(inMs + RUN_START_MS);
      if (deepEqual(list, stored)) return inMs === Infinity ? undefined : Math.ceil(inMs);
      ENTRY_LISTS.put(tx, ENTRY_KEY, list);
      // The candidates depend on the stored list.
      return 0;
    },
  };
}

function isUsed(tx: ReadTx): boolean {
  return tx.services.all().some(({ spec }) => isEntryJob(spec));
}

function affectsList(change: Change, tx: ReadTx): boolean {
  if (change.kind === "service") {
    const before = change.action === "update" ? change.previous : change.object;
    if (isEntryJob(change.object.spec) || isEntryJob(before.spec)) return true;
  }
  const isRelevant =
    change.kind === "node" ||
    (change.kind === "task" && isProxy(change.object.serviceAnnotations)) ||
    (change.kind === "service" && isProxy(change.object.spec.annotations));
  return isRelevant && storedEntryList(tx) !== undefined;
}

/**
 * Measures for how long each node has been failed or healthy. A new leader starts at zero, because
 * it does not know what happened while the cluster had none.
 */
class SteadyTimes {
  #since = new Map<string, { readonly state: string; readonly atMs: number }>();

  observe(candidates: readonly Candidate[], nowMs: number): (nodeId: string) => number {
    const since = new Map(
      candidates.map((each) => {
        const state = hasFailed(each) ? "failed" : (each.obstacle ?? "healthy");
        const last = this.#since.get(each.nodeId);
        return [each.nodeId, last?.state === state ? last : { state, atMs: nowMs }];
      }),
    );
    this.#since = since;
    return (nodeId) => nowMs - (since.get(nodeId)?.atMs ?? nowMs);
  }
}
