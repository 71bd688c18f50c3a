import { deepEqual } from "../../../../base/object/deep-equal.ts";
import {
  type SiteVerdict,
  judgeSites,
} from "../../../../manager/orchestrator/health/judge-sites.ts";
import type { LeaderDeps } from "../../../../manager/leader/loop-deps.ts";
import { byAge } from "../../../../manager/orchestrator/task-order.ts";
import { declaredDependencies } from "../../../../manager/replicated-store/records/project-records.ts";
import { SITE_CHECKS } from "../../../../manager/replicated-store/records/site-checks.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import type { Route } from "../../../../model/labels/schema/proxy-types.ts";
import type { Service, SiteCheck, SiteTraffic } from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isProbed } from "../../../../model/proxy/probes.ts";
import { routesOf, routeName } from "../../../../model/proxy/routes.ts";
import { unlessAborted, withDeadline } from "../../../../system/async/deadline.ts";
import { followStore } from "../../../../system/async/watch-store.ts";
import { SiteEvidence } from "../../core/checks/site-evidence.ts";
import { type SiteProbeDeps, probeSite } from "./probe-site.ts";
import { answers } from "../../../../manager/orchestrator/health/outages.ts";

const TICK_MS = 1000;
/** Spreads the probes of a new leader. */
const PROBES_PER_TICK = 25;
/** Longest delay of a deployment by a slow page. */
const FIRST_PROBE_WAIT_MS = 250;

interface Watched {
  readonly key: string;
  readonly evidence: SiteEvidence;
  readonly route: Route;
  service: Service;
  /** Counts the failed probes. */
  turn: number;
  isNew: boolean;
  probing?: Promise<void> | undefined;
}

/** Judges the sites whose tasks run, during one term. It stores a verdict only when that changes. */
export class SiteWatch {
  readonly #deps: SiteProbeDeps & Pick<LeaderDeps, "log">;
  /** By name. Undefined while the state of the tasks explains a failure. */
  #sites = new Map<string, Watched | undefined>();
  #isStale = true;
  #signal: AbortSignal | undefined;

  constructor(deps: SiteProbeDeps & Pick<LeaderDeps, "log">) {
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#deps;
    using _commits = followStore(store, (changes) => {
      this.#isStale ||= changes.some(({ kind }) => kind !== "resource");
    });
    this.#signal = signal;
    const stored = new Set(store.view((tx) => SITE_CHECKS.keys(tx)));
    while (!signal.aborted) {
      this.#startProbes(signal);
      await this.#write(stored);
      await clock.sleep(TICK_MS, signal);
    }
  }

  addTraffic(parts: readonly SiteTraffic[]): void {
    const { clock } = this.#deps;
    // A node's clock may be ahead.
    const monotonic = (atMs: number): number =>
      clock.monotonicMs() - Math.max(0, clock.wallMs() - atMs);
    for (const { name, visits } of parts) {
      const { evidence } = this.#sites.get(name) ?? {};
      evidence?.addVisits(visits.map((each) => ({ ...each, atMs: monotonic(each.atMs) })));
    }
  }

  /** Waits briefly for the first probes of new tasks. Returns a lookup by the site's name. */
  async firstVerdicts(signal: AbortSignal): Promise<(name: string) => SiteCheck | undefined> {
    const { clock } = this.#deps;
    if (this.#signal) this.#startProbes(this.#signal);
    const first = [...this.#sites.values()].flatMap((site) =>
      site?.isNew ? (site.probing ?? []) : [],
    );
    await withDeadline(clock, FIRST_PROBE_WAIT_MS, signal, (deadline) =>
      unlessAborted(Promise.all(first), deadline),
    ).catch(() => undefined);
    return (name) => this.#sites.get(name)?.evidence.firstVerdict(clock.monotonicMs());
  }

  #startProbes(signal: AbortSignal): void {
    const { store, clock, log } = this.#deps;
    if (this.#isStale) store.view((tx) => this.#readSites(tx));
    const nowMs = clock.monotonicMs();
    const due = [...this.#sites.values()]
      .flatMap((site) => (site && !site.probing && site.evidence.isProbeDue(nowMs) ? site : []))
      .sort((left, right) => left.evidence.probedMs - right.evidence.probedMs || 0);
    for (const site of due.slice(0, PROBES_PER_TICK)) {
      site.probing = this.#probe(site, signal)
        .catch((error: unknown) => log.debug("cannot probe a site", { error }))
        .finally(() => Object.assign(site, { probing: undefined, isNew: false }));
    }
  }

  async #probe(site: Watched, signal: AbortSignal): Promise<void> {
    const { evidence, service } = site;
    const startMs = this.#deps.clock.monotonicMs();
    const result = isProbed(service.spec)
      ? await probeSite(this.#deps, { ...site, deadlineMs: evidence.deadlineMs }, signal)
      : ({ kind: "guarded" } as const);
    if (result.kind === "failed") site.turn++;
    evidence.addProbe(startMs, result);
  }

  #readSites(tx: ReadTx): void {
    this.#isStale = false;
    const routes = judgeSites(tx, { dependencies: declaredDependencies }).filter(
      ({ host }) => host,
    );
    this.#sites = new Map(routes.map((site) => [site.name, this.#watch(tx, site)]));
  }

  #watch(tx: ReadTx, site: SiteVerdict): Watched | undefined {
    const { name, service, state } = site;
    const route = routesOf(service.spec).find((each) => routeName(each) === name);
    if (!route || state !== "working") return undefined;
    const key = evidenceKey(tx, site, route);
    const known = this.#sites.get(name);
    if (known?.key === key) return Object.assign(known, { service });
    const stored = SITE_CHECKS.get(tx, name);
    // A new leader keeps every verdict. New tasks keep only one that the next probe can end.
    const isKept = !this.#sites.has(name) || (stored?.fault !== "" && !stored?.isFromVisitors);
    const evidence = new SiteEvidence(this.#deps.clock.monotonicMs(), isKept ? stored : undefined);
    return { key, evidence, route, service, turn: 0, isNew: true };
  }

  /** `stored` has the names that may have a record. */
  async #write(stored: Set<string>): Promise<void> {
    const { store, clock } = this.#deps;
    for (const name of new Set([...stored, ...this.#sites.keys()])) {
      const site = this.#sites.get(name);
      if (this.#sites.has(name) && (!site || site.isNew)) continue;
      const check = site?.evidence.verdict(clock.monotonicMs());
      if (
        deepEqual(
          check,
          store.view((tx) => SITE_CHECKS.get(tx, name)),
        )
      )
        continue;
      await store.update((tx) =>
        check ? SITE_CHECKS.put(tx, name, check) : SITE_CHECKS.remove(tx, name),
      );
      if (check) stored.add(name);
      else stored.delete(name);
    }
  }
}

/** Changes when earlier requests no longer apply. One replica in a restart loop does not change it. */
function evidenceKey(tx: ReadTx, { service, needed }: SiteVerdict, route: Route): string {
  const oldest = [service, ...needed].map(
    ({ id }) =>
      tx.tasks
        .ofService(id)
        .filter((task) => answers(tx, task))
        .sort(byAge)[0]?.id,
  );
  return [...oldest, route.port, LABELS.probe.read(service.spec.annotations.labels)].join();
}
