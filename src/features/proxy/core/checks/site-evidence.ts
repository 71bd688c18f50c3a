import { addVisits, stepEndMs } from "../../../../model/board/traffic.ts";
import { makeSiteCheck, type SiteCheck, type Visits } from "../../../../model/generated/types.ts";

/** A site is probed after this long without an answer. Longer than the interval of the nodes' reports. */
const QUIET_MS = 25_000;
/** New tasks may need this long to listen, and a new leader to notice a dead host. */
const GRACE_MS = 20_000;
const RETRY_MS = { inGrace: 2000, inDoubt: 5000, failing: 10_000 };
/** A slow page passes at the second attempt. */
const DEADLINE_MS = { first: 5000, repeated: 10_000 };
/** Visitors outweigh a probe if they agree in `MIN_SECONDS` seconds that span this long. */
const SPAN_MS = 30_000;
const MIN_SECONDS = 3;
const OUTWEIGH_MS = 600_000;
/** Limits the memory of a site. It covers more than `SPAN_MS`. */
const MAX_SECONDS = 120;
/** The last visits are those within this time of the latest. */
const LAST_VISITS_MS = 5000;

const VISITORS_FAULT = makeSiteCheck({
  fault: "its visitors get only errors or no answer",
  isFromVisitors: true,
});

export type ProbeResult =
  /** "guarded": the proxy refused it, or probes are off. "unreached": no proxy took it. */
  | { readonly kind: "answered" | "guarded" | "unreached" }
  | { readonly kind: "failed"; readonly fault: string };

/** The requests to a site since its tasks started. All times are monotonic. */
export class SiteEvidence {
  readonly #sinceMs: number;
  /** Oldest first. */
  #visits: readonly Visits[] = [];
  #probedMs = -Infinity;
  #probe: ProbeResult | undefined;
  /** Start of the first probe that has failed since the last good one. */
  #failingSinceMs = Infinity;
  /** An earlier verdict, which holds until requests contradict it. */
  #inherited: SiteCheck | undefined;

  constructor(sinceMs: number, inherited?: SiteCheck) {
    this.#sinceMs = sinceMs;
    this.#inherited = inherited;
  }

  get probedMs(): number {
    return this.#probedMs;
  }

  get deadlineMs(): number {
    return this.#probe?.kind === "failed" ? DEADLINE_MS.repeated : DEADLINE_MS.first;
  }

  addVisits(added: readonly Visits[]): void {
    const seconds = new Map(this.#visits.map((each) => [each.atMs, each]));
    for (const each of added.filter(({ atMs }) => atMs >= this.#sinceMs)) {
      const atMs = stepEndMs(each.atMs, 1000);
      seconds.set(atMs, addVisits({ ...each, atMs }, seconds.get(atMs)));
      if (each.answers > 0 && this.#inherited?.isFromVisitors) this.#inherited = undefined;
    }
    this.#visits = [...seconds.values()].sort((a, b) => a.atMs - b.atMs).slice(-MAX_SECONDS);
  }

  addProbe(startMs: number, result: ProbeResult): void {
    const earlier = this.#probeFault();
    this.#probedMs = startMs;
    this.#probe = result;
    this.#failingSinceMs =
      result.kind === "failed" ? Math.min(this.#failingSinceMs, startMs) : Infinity;
    if (this.#inherited?.isFromVisitors) return;
    const isCleared = result.kind === "answered" || result.kind === "guarded";
    if (earlier || this.#inherited?.fault) this.#inherited = isCleared ? undefined : earlier;
  }

  isProbeDue(nowMs: number): boolean {
    if (!this.#probe) return true;
    const { kind } = this.#probe;
    const ageMs = nowMs - this.#probedMs;
    if ((kind === "failed" || kind === "unreached") && !this.#doVisitorsSucceed()) {
      if (this.#isInGrace()) return ageMs >= RETRY_MS.inGrace;
      return ageMs >= (this.#probeFault() ? RETRY_MS.failing : RETRY_MS.inDoubt);
    }
    const visitedMs = this.#visits.at(-1)?.atMs ?? -Infinity;
    if (!this.#areLastVisitsBad()) return Math.min(ageMs, nowMs - visitedMs) >= QUIET_MS;
    return ageMs >= (visitedMs > this.#probedMs ? RETRY_MS.inDoubt : QUIET_MS);
  }

  /** Returns undefined without evidence. */
  verdict(nowMs: number): SiteCheck | undefined {
    const fault = this.#probeFault();
    if (fault) return fault;
    const isAnswered = this.#probe?.kind === "answered";
    const failedMs = this.#visitorsFailedMs() ?? -Infinity;
    if (nowMs - failedMs < OUTWEIGH_MS) return VISITORS_FAULT;
    // One failed probe changes no verdict.
    const isUnconfirmed = this.#probe?.kind === "failed" && !this.#isInGrace();
    if (isAnswered || isUnconfirmed) return makeSiteCheck();
    if (failedMs > -Infinity) return VISITORS_FAULT;
    const hasAnswer = this.#inherited?.fault === "" || this.#visits.some((each) => each.answers);
    return hasAnswer ? makeSiteCheck() : undefined;
  }

  /** Like `verdict`, but new tasks get no time to start, and inherit nothing. */
  firstVerdict(nowMs: number): SiteCheck | undefined {
    if (!this.#isInGrace()) return this.verdict(nowMs);
    if (this.#probe?.kind === "failed") return makeSiteCheck({ fault: this.#probe.fault });
    return this.#probe?.kind === "answered" ? makeSiteCheck() : undefined;
  }

  #isInGrace(): boolean {
    return this.#probedMs - this.#sinceMs < GRACE_MS;
  }

  #probeFault(): SiteCheck | undefined {
    if (this.#doVisitorsSucceed()) return undefined;
    const visitedMs = this.#visits.at(-1)?.atMs ?? -Infinity;
    const isVisited = this.#probedMs - visitedMs < SPAN_MS;
    const isRepeated = this.#probedMs > this.#failingSinceMs;
    const isConfirmed = this.#areLastVisitsBad()
      ? isRepeated || isVisited
      : isRepeated && !(isVisited && visitedMs > this.#failingSinceMs);
    if (this.#probe?.kind === "failed" && isConfirmed && !this.#isInGrace())
      return makeSiteCheck({ fault: this.#probe.fault });
    return this.#inherited?.fault && !this.#inherited.isFromVisitors ? this.#inherited : undefined;
  }

  #areLastVisitsBad(): boolean {
    const fromMs = (this.#visits.at(-1)?.atMs ?? 0) - LAST_VISITS_MS;
    const last = this.#visits.filter(({ atMs }) => atMs >= fromMs);
    return last.length > 0 && !areGood(last);
  }

  /** Then only the probed page is broken. A scanner's burst of 404s is too short to show that. */
  #doVisitorsSucceed(): boolean {
    const startMs = this.#probe?.kind === "failed" ? this.#failingSinceMs : this.#sinceMs;
    const fromMs = Math.max(startMs, this.#probedMs - OUTWEIGH_MS);
    const since = this.#visits.filter(({ atMs }) => atMs >= fromMs);
    return isLasting(since) && areGood(since) && !this.#areLastVisitsBad();
  }

  /** Returns the time of the last failure, if visitors have got nothing else for `SPAN_MS`. */
  #visitorsFailedMs(): number | undefined {
    const failures = this.#visits.slice(this.#visits.findLastIndex((each) => each.answers) + 1);
    const last = failures.findLast(({ atMs }, index) =>
      isLasting(failures.slice(0, index + 1).filter((each) => atMs - each.atMs < OUTWEIGH_MS)),
    );
    return last?.atMs ?? (this.#inherited?.isFromVisitors ? this.#sinceMs : undefined);
  }
}

function areGood(visits: readonly Visits[]): boolean {
  return visits.reduce((lead, { answers, failures }) => lead + answers - failures, 0) > 0;
}

function isLasting(visits: readonly Visits[]): boolean {
  const spanMs = (visits.at(-1)?.atMs ?? 0) - (visits[0]?.atMs ?? 0);
  return visits.length >= MIN_SECONDS && spanMs >= SPAN_MS;
}
