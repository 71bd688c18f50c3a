import type { EntryList, EntryNode } from "../../../model/generated/types.ts";
import { ENTRY_LEAVE_MS, ENTRY_RETURN_MS } from "../../../model/node/timers.ts";
import type { Candidate } from "./candidates.ts";

/** Bounds the record, the job's environment and the DNS answer. */
export const MAX_ENTRY_NODES = 32;

export const EMPTY_LIST: EntryList = { nodes: [], isCopy: false };

export interface ListStep {
  readonly list: EntryList;
  /** Time until the list changes if the nodes do not, or Infinity. */
  readonly inMs: number;
}

export function addressesIn({ nodes }: EntryList): readonly string[] {
  // Several nodes may share the address of one router.
  return [...new Set(nodes.flatMap(({ addresses }) => addresses))];
}

/** True for an obstacle that may pass, as opposed to one that an operator has chosen. */
export function hasFailed({ obstacle }: Candidate): boolean {
  return obstacle === "down" || obstacle === "noProxy";
}

/**
 * Removes the nodes that should leave, and appends those that may return, so the first node stays
 * first for as long as it is listed. `steadyMs` is the time for which a node has been failed or
 * healthy. Idempotent, and never empties the list.
 */
export function nextEntryList(
  list: EntryList,
  candidates: readonly Candidate[],
  steadyMs: (nodeId: string) => number,
): ListStep {
  const byId = new Map(candidates.map((each) => [each.nodeId, each]));
  const listed = list.nodes.flatMap(({ nodeId }) => byId.get(nodeId) ?? []);
  const leavesInMs = (each: Candidate): number => {
    if (each.obstacle === undefined || each.obstacle === "unknown") return Infinity;
    return hasFailed(each) ? ENTRY_LEAVE_MS - steadyMs(each.nodeId) : 0;
  };
  const returnsInMs = ({ nodeId }: Candidate): number => ENTRY_RETURN_MS - steadyMs(nodeId);
  const kept = listed.filter((each) => leavesInMs(each) > 0);
  const waiting = candidates.filter((each) => !each.obstacle && !listed.includes(each));
  const added = kept.length > 0 ? waiting.filter((each) => returnsInMs(each) <= 0) : waiting;
  const chosen = [...kept, ...added].slice(0, MAX_ENTRY_NODES);
  const nodes = (chosen.length > 0 ? chosen : lastResort(listed, candidates)).map(
    ({ nodeId, addresses }): EntryNode => ({
      nodeId,
      // A node that is down may have lost its address.
      addresses: addresses.length > 0 ? addresses : storedAddresses(list, nodeId),
    }),
  );
  const delaysMs = [...kept.map(leavesInMs), ...waiting.map(returnsInMs)].filter((ms) => ms > 0);
  return { list: nodes.length > 0 ? { nodes, isCopy: false } : list, inMs: Math.min(...delaysMs) };
}

/** A withdrawn or unfit node still serves, so it is better than the failed ones that would otherwise stay. */
function lastResort(
  listed: readonly Candidate[],
  candidates: readonly Candidate[],
): readonly Candidate[] {
  const best = candidates.some(({ obstacle }) => obstacle === "withdrawn") ? "withdrawn" : "unfit";
  const isBest = ({ obstacle }: Candidate): boolean => obstacle === best;
  return (listed.some(isBest) ? listed : candidates).filter(isBest).slice(0, MAX_ENTRY_NODES);
}

function storedAddresses({ nodes }: EntryList, nodeId: string): readonly string[] {
  return nodes.find((each) => each.nodeId === nodeId)?.addresses ?? [];
}
