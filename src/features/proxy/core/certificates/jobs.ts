import type { ManagedName } from "../../../../model/generated/types.ts";
import { retryAtMs } from "./failures.ts";
import { CLUSTER_CA } from "./issuers.ts";
import { batchEndMs, renewAtMs } from "./renewal.ts";
import { currentAccount, obstacleOf, type CertificateState } from "./state.ts";

/** Work that needs keys or the network. Only one job runs for each name; the account's is "". */
export interface Job {
  readonly kind: "createKey" | "register" | "order" | "sign" | "advise";
  readonly name: string;
}

export interface JobPlan {
  /** The most urgent first. */
  readonly jobs: readonly Job[];
  /** The next time at which the plan changes without a commit. */
  readonly wakeAtMs: number;
}

interface TimedJob extends Job {
  readonly atMs: number;
}

export function planJobs(state: CertificateState, nowMs: number): JobPlan {
  const records = [...state.managed.values()]
    .filter(({ unusedSinceMs }) => unusedSinceMs === 0)
    .sort(byUrgency);
  const timed: readonly TimedJob[] = [
    // The proxies need the key's thumbprint from their start, or the first route would reload them twice.
    ...(state.account ? [] : [{ kind: "createKey", name: "", atMs: 0 } as const]),
    ...records.flatMap((record) => jobOf(state, record, nowMs) ?? []),
  ];
  const timesMs = [
    ...timed.map(({ atMs }) => atMs),
    ...records.flatMap((record) => [renewAtMs(record), batchEndMs(record)]),
  ];
  return {
    jobs: timed.filter(({ atMs }) => atMs <= nowMs),
    wakeAtMs: Math.min(...timesMs.filter((ms) => ms > nowMs)),
  };
}

/** Names that fail go last, so that they cannot starve the others. */
function byUrgency(left: ManagedName, right: ManagedName): number {
  return (
    Number(right.isRequested) - Number(left.isRequested) ||
    (left.failure?.count ?? 0) - (right.failure?.count ?? 0) ||
    (left.current?.notAfterMs ?? 0) - (right.current?.notAfterMs ?? 0)
  );
}

function jobOf(state: CertificateState, record: ManagedName, nowMs: number): TimedJob | undefined {
  const { name, issuer, isRequested, current, next, advice } = record;
  const atMs = retryAtMs(obstacleOf(state, record, nowMs), nowMs);
  if (issuer === CLUSTER_CA) return isRequested ? { kind: "sign", name, atMs } : undefined;
  if (!isRequested) {
    if (next || !current?.renewalId) return undefined;
    return { kind: "advise", name, atMs: Math.max(atMs, advice?.nextCheckMs ?? 0) };
  }
  // A validation that cannot succeed would still count against the rate limit.
  const awaitsDns = state.awaitingDns.some(
    (each) => each === name || (each.startsWith("*.") && name.endsWith(each.slice(1))),
  );
  if (!state.answersChallenges || (!current && awaitsDns)) return undefined;
  return currentAccount(state)?.url
    ? { kind: "order", name, atMs }
    : { kind: "register", name: "", atMs };
}
