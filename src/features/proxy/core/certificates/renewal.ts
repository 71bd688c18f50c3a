// Decides which names need a certificate, and when new certificates go into service.

import { makeManagedName, type ManagedName } from "../../../../model/generated/types.ts";
import { DAY_MS, MINUTE_MS, isWaiting } from "./failures.ts";
import { obstacleOf, wantedIssuers, type CertificateState } from "./state.ts";
import { isBelow } from "../../../../model/access/rules/patterns.ts";

/** A route that returns within this time needs no new order. Limits on duplicates last a week. */
const KEEP_UNUSED_MS = 14 * DAY_MS;
/** The name of a preview seldom returns, and each pull request has its own. */
const KEEP_PREVIEW_MS = 60 * MINUTE_MS;
/** A renewal takes along the certificates that are due within this part of their lifetime. */
const BATCH_SHARE = 1 / 12;
/** The longest wait of a new certificate for the rest of its batch. */
const BATCH_WAIT_MS = { first: 10_000, renewed: 10 * MINUTE_MS };

/** Renews after two thirds of the lifetime, or earlier if the directory advises it. */
export function renewAtMs({ current, advice }: ManagedName): number {
  if (!current) return 0;
  const afterShare = (share: number): number =>
    Math.round(current.storedMs + (current.notAfterMs - current.storedMs) * share);
  if (!advice || advice.endMs === 0) return afterShare(2 / 3);
  const advisedMs = Math.round((advice.startMs + advice.endMs) / 2);
  // The lower limit prevents a loop if every certificate gets a window in the past.
  return Math.min(afterShare(2 / 3), Math.max(advisedMs, afterShare(1 / 100)));
}

/** Returns the time at which `next` goes into service, even if its batch is unfinished. */
export function batchEndMs({ current, next }: ManagedName): number {
  if (!next) return Infinity;
  const leftMs = (current?.notAfterMs ?? 0) - next.storedMs;
  return next.storedMs + Math.max(BATCH_WAIT_MS.first, Math.min(BATCH_WAIT_MS.renewed, leftMs / 4));
}

/** Returns all records as they should be. A name that is left out loses its record. */
export function planRecords(state: CertificateState, nowMs: number): readonly ManagedName[] {
  const issuers = wantedIssuers(state);
  const unused = [...state.managed.values()]
    .filter(({ name }) => !issuers.has(name))
    .map((each) => ({ ...each, unusedSinceMs: each.unusedSinceMs || nowMs }))
    .filter((each) => isWorthKeeping(state, each, nowMs));
  const used = Array.from(issuers, ([name, issuer]) => {
    const record = state.managed.get(name);
    return record?.issuer === issuer
      ? { ...record, unusedSinceMs: 0 }
      : makeManagedName({ name, issuer, current: record?.current });
  });
  return [...withBatchServed(state, withRequests(used, nowMs), nowMs), ...unused];
}

/** The failure is kept too, or deploying a stack again would end its backoff. */
function isWorthKeeping(state: CertificateState, record: ManagedName, nowMs: number): boolean {
  const { current, next, order, failure, unusedSinceMs } = record;
  const hasContent = ((next ?? current)?.notAfterMs ?? 0) > nowMs || (order ?? failure);
  const isPreview = state.previewDomains.some((domain) => isBelow(domain, record.name));
  return (
    Boolean(hasContent) && nowMs - unusedSinceMs < (isPreview ? KEEP_PREVIEW_MS : KEEP_UNUSED_MS)
  );
}

function withRequests(records: readonly ManagedName[], nowMs: number): readonly ManagedName[] {
  const idle = records.filter(({ isRequested, next }) => !isRequested && !next);
  const startsBatch = idle.some((each) => each.current && renewAtMs(each) <= nowMs);
  const isDue = (record: ManagedName): boolean => {
    const { current, issuer } = record;
    if (current?.issuer !== issuer) return true;
    const earlyMs = startsBatch ? (current.notAfterMs - current.storedMs) * BATCH_SHARE : 0;
    return renewAtMs(record) - earlyMs <= nowMs;
  };
  const due = new Set(idle.filter(isDue));
  return records.map((each) => (due.has(each) ? { ...each, isRequested: true } : each));
}

/** Every change of the served certificates reloads the proxies, so a batch changes at once. */
function withBatchServed(
  state: CertificateState,
  records: readonly ManagedName[],
  nowMs: number,
): readonly ManagedName[] {
  const isInProgress = (record: ManagedName): boolean =>
    record.isRequested && !record.failure && !isWaiting(obstacleOf(state, record, nowMs), nowMs);
  if (records.some(isInProgress) && records.every((each) => batchEndMs(each) > nowMs)) {
    return records;
  }
  return records.map((each) =>
    each.next ? { ...each, current: each.next, next: undefined, advice: undefined } : each,
  );
}
