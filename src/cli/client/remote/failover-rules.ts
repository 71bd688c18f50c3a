import type { KnownManagers } from "./known-managers.ts";
import type { Identity } from "./manager-probe.ts";

/** Longer than a healthy login, so that most commands log in once. */
const HEAD_START_MS = 3_000;
/** For a host that has just failed. If it is back, it still wins. */
const SHORT_HEAD_START_MS = 300;
const REMEMBER_FAILURE_MS = 5 * 60_000;

/**
 * For a host that the cluster has named, not the user. Its key must be known already, and it gets no
 * password, agent, display, Kerberos ticket or forwarded port, whatever the user's configuration says.
 */
export const LEARNED_HOST = [
  ...["-oStrictHostKeyChecking=yes", "-oBatchMode=yes", "-oClearAllForwardings=yes"],
  ...["-oPermitLocalCommand=no", "-a", "-x", "-k"],
];

export function othersOf(known: KnownManagers | undefined): readonly string[] {
  const hosts = known?.Managers.flatMap(({ Host }) => (Host === known.Host ? [] : Host));
  return [...new Set(hosts)];
}

/** Omits the context's host once it is demoted or removed: it could still claim to be a manager. */
export function loginOrder(
  known: KnownManagers | undefined,
  host: string,
  lostHost: string | undefined,
): readonly string[] {
  const others = othersOf(known);
  const isListed = others.length === 0 || known?.Managers.some(({ Host }) => Host === host);
  const rank = (each: string): number => {
    if (each === lostHost) return 4;
    if (each === host) return 0;
    // A build runs on the manager that answers.
    if (known?.Managers.some(({ Host, IsWitness }) => Host === each && IsWitness)) return 3;
    return each === known?.Substitute?.Host ? 1 : 2;
  };
  return [...(isListed ? [host] : []), ...others].sort((a, b) => rank(a) - rank(b));
}

export function hasFailedRecently(known: KnownManagers | undefined, nowMs: number): boolean {
  return Math.abs(nowMs - (known?.Substitute?.SinceMs ?? -Infinity)) < REMEMBER_FAILURE_MS;
}

export function headStartMs(known: KnownManagers | undefined, nowMs: number): number {
  return hasFailedRecently(known, nowMs) ? SHORT_HEAD_START_MS : HEAD_START_MS;
}

export function sshOptionsFor(
  known: KnownManagers | undefined,
  { isOwn, mayPrompt }: { readonly isOwn: boolean; readonly mayPrompt: boolean },
): readonly string[] {
  // A silent connection ends after 8 s if another manager can take over.
  const keepAlive =
    othersOf(known).length > 0
      ? ["-oServerAliveInterval=2", "-oServerAliveCountMax=3"]
      : ["-oServerAliveInterval=15"];
  return [...keepAlive, ...(isOwn ? (mayPrompt ? [] : ["-oBatchMode=yes"]) : LEARNED_HOST)];
}

/** The context's own host may also be locked or starting: its own error is then the best advice. */
export function refusalOf(
  known: KnownManagers | undefined,
  isOwn: boolean,
  { state, clusterId }: Identity,
): string | undefined {
  if (!known) return undefined;
  if (clusterId !== "" && clusterId !== known.Cluster) return "belongs to another cluster";
  if (isOwn && othersOf(known).length === 0) return undefined;
  if (state === "inactive") return "is in no cluster";
  if (state === "active/worker") return "is not a manager";
  if (isOwn) return undefined;
  if (state === "locked") return "is locked";
  return state === "active/manager" && clusterId !== "" ? undefined : "is not ready";
}
