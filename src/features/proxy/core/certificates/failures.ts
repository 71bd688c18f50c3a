// Classifies failed attempts and sets the time of the next one. That time is stored, so it also binds the next leader.

import { backoffMs, type Backoff } from "../../../../base/backoff.ts";
import { ownValue } from "../../../../base/object/own-value.ts";
import { shortened } from "../../../../base/text.ts";
import type { IssuanceFailure } from "../../../../model/generated/types.ts";

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** Let's Encrypt allows five failed validations per name and hour. */
const VALIDATION: Backoff = { firstMs: 2 * MINUTE_MS, maxMs: 6 * HOUR_MS };
const OUTAGE: Backoff = { firstMs: 5000, maxMs: 10 * MINUTE_MS };
const RATE_LIMIT: Backoff = { firstMs: HOUR_MS, maxMs: DAY_MS };
const TRANSIENT: Backoff = { firstMs: 30_000, maxMs: HOUR_MS };

const BACKOFFS = {
  /** The name has no address. */
  dns: VALIDATION,
  /** Port 80 at the name's address cannot be reached. */
  connection: VALIDATION,
  /** Another server answers at the name's address. */
  elsewhere: VALIDATION,
  caa: VALIDATION,
  refused: VALIDATION,
  /** The order is unfinished, and may still succeed. */
  stalled: TRANSIENT,
  rateLimit: RATE_LIMIT,
  /** The account's limit of new orders. */
  orderLimit: RATE_LIMIT,
  unavailable: OUTAGE,
  account: TRANSIENT,
} as const;

export type FailureKind = keyof typeof BACKOFFS;

/** The longest limit of Let's Encrypt lasts a week. */
const MAX_WAIT_MS = 8 * DAY_MS;
const MAX_DETAIL_LENGTH = 500;

export interface Failure {
  readonly kind: FailureKind;
  readonly detail: string;
  /** The wait that the server asked for. */
  readonly retryAfterMs?: number | undefined;
}

/** An ACME error. Source: RFC 8555, 6.7. */
export interface AcmeProblem {
  /** Without the URN's prefix, or "" if the response was no problem document. */
  readonly type: string;
  readonly detail: string;
}

const CHALLENGE_KINDS: Readonly<Record<string, FailureKind>> = {
  dns: "dns",
  connection: "connection",
  tls: "elsewhere",
  unauthorized: "elsewhere",
  incorrectResponse: "elsewhere",
  caa: "caa",
};

export function challengeFailureKind({ type, detail }: AcmeProblem): FailureKind {
  // Some servers report a failed lookup as a failed connection.
  if (/NXDOMAIN|no such host|could not resolve|no valid (A|IP)/i.test(detail)) return "dns";
  return ownValue(CHALLENGE_KINDS, type) ?? "refused";
}

export function responseFailureKind(status: number, { type, detail }: AcmeProblem): FailureKind {
  if (status > 500 || (status === 500 && type === "")) return "unavailable";
  if (type === "rateLimited") return /new orders/i.test(detail) ? "orderLimit" : "rateLimit";
  if (status === 429) return "unavailable";
  // An internal error may concern only this name, so it must not delay the others.
  if (status === 500 || type === "badNonce" || type === "orderNotReady") return "stalled";
  if (type === "accountDoesNotExist" || type === "userActionRequired") return "account";
  if (status === 404) return "stalled";
  return type === "caa" ? "caa" : "refused";
}

export function isRateLimit(failure: Pick<IssuanceFailure, "kind"> | undefined): boolean {
  return failure?.kind === "rateLimit" || failure?.kind === "orderLimit";
}

/** Ignores a time beyond the longest wait, which a leader with a wrong clock has stored. */
export function retryAtMs(failure: IssuanceFailure | undefined, nowMs: number): number {
  return failure && failure.retryAtMs <= nowMs + MAX_WAIT_MS + DAY_MS ? failure.retryAtMs : 0;
}

export function isWaiting(failure: IssuanceFailure | undefined, nowMs: number): boolean {
  return retryAtMs(failure, nowMs) > nowMs;
}

export function nextFailure(
  before: IssuanceFailure | undefined,
  { kind, detail, retryAfterMs }: Failure,
  nowMs: number,
): IssuanceFailure {
  const backoff = BACKOFFS[kind];
  const isRepeated = before && ownValue<Backoff>(BACKOFFS, before.kind) === backoff;
  // Concurrent requests that fail in one outage count once.
  const count = isRepeated ? before.count + Number(!isWaiting(before, nowMs)) : 1;
  const isExact = retryAfterMs !== undefined && backoff === RATE_LIMIT;
  const leastMs = backoffMs(isExact ? TRANSIENT : backoff, count);
  const waitMs = Math.min(Math.max(leastMs, retryAfterMs ?? 0), MAX_WAIT_MS);
  return {
    kind,
    // The text comes from another server, and goes to terminals.
    detail: shortened(detail, MAX_DETAIL_LENGTH).replace(/[\p{C}\s]+/gu, " "),
    count,
    retryAtMs: Math.ceil(Math.max(nowMs + waitMs, retryAtMs(before, nowMs))),
  };
}
