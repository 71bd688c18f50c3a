import { memoize } from "../../base/object/memoize.ts";
import type { Node, Service, VolumeHome } from "../../model/generated/types.ts";
import { conditionOf } from "../../model/node/condition.ts";
import { isProxy } from "../../model/proxy/proxy-service.ts";
import { routeNames } from "../../model/proxy/routes.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Clock } from "../../system/clock.ts";
import { followStore } from "../../system/async/watch-store.ts";
import { judgeSites, type SiteVerdict } from "../orchestrator/health/judge-sites.ts";
import { isPreviewService } from "../board/problems/preview-problems.ts";
import { maintenanceOf } from "../board/outages/maintenance.ts";
import { dependenciesOf } from "../orchestrator/health/dependencies.ts";
import { INCIDENTS, incidentsOf } from "../replicated-store/records/incident-records.ts";
import { TASK_LEASES } from "../replicated-store/records/lease-records.ts";
import { declaredDependencies } from "../replicated-store/records/project-records.ts";
import { SITE_CHECKS, SITE_FACTS } from "../replicated-store/records/site-checks.ts";
import type { Change, ReadTx, Store } from "../store/store.ts";
import { VOLUME_HOMES, volumeView } from "../volumes/volume-records.ts";
import { endIncidents, reviewHome, reviewHost } from "./core/host-incidents.ts";
import { IncidentBook } from "./core/incident-book.ts";
import { recordLeaderless } from "./core/leaderless-incident.ts";
import { reviewLoss } from "./core/maintenance-incidents.ts";
import type { Review } from "./core/review.ts";
import { ServiceIncidents } from "./core/service-incidents.ts";
import { reviewTwins } from "./core/twin-incidents.ts";
import { RequestCounts } from "./core/incident-requests.ts";

/** Least time between two reviews, and so the precision of the recorded times. */
const PAUSE_MS = 500;
const SERVICES_PER_REVIEW = 500;
const WRITES_PER_ENTRY = 20;
/** Longer than an election, or a restart of the only manager. */
const LEADERLESS_MS = 20_000;
/** A new leader has marked a dead predecessor as down by then. */
const EARLY_TERM_MS = 20_000;

export interface RecorderDeps {
  readonly store: Store;
  readonly clock: Clock;
  /** The last contact with a leader that did not hand over. `nodeId` is empty after a restart. */
  readonly lostLeader: Review["lostLeader"];
  readonly electedMs: number;
  /** True in the first term of a forced cluster. */
  readonly isForced?: boolean;
}

/** Writes the incidents during one term. It sleeps while nothing changes. */
export class IncidentRecorder {
  readonly requests = new RequestCounts();
  readonly #deps: RecorderDeps;
  readonly #book: IncidentBook;
  readonly #services = new ServiceIncidents();
  readonly #homes = new Map<string, VolumeHome>();
  readonly #changed = {
    nodes: new Set<string>(),
    services: new Set<string>(),
    homes: new Set<string>(),
  };
  /** Nodes that this leader has waited for, and that have not connected since. */
  readonly #missingIds = new Set<string>();
  #leaderlessSinceMs: number | undefined;
  readonly #wake = new Wake();
  #erringIds: ReadonlySet<string> = new Set();

  constructor(deps: RecorderDeps) {
    this.#deps = deps;
    this.#book = new IncidentBook(deps.store.view(incidentsOf));
  }

  /** Call it regularly: a site may keep failing after the incident that explained it. */
  reviewSites(): void {
    const sites = this.#deps.store.view((tx) => {
      const hasFault = routeNames(tx.services.all()).some(
        (name) => SITE_CHECKS.get(tx, name)?.fault,
      );
      return hasFault ? judgeSites(tx, SITE_FACTS) : [];
    });
    const ids = sites.flatMap(({ service, outages }) =>
      outages[0]?.cause === "errors" ? service.id : [],
    );
    for (const id of [...ids, ...this.#erringIds]) this.#mark("services", id);
    this.#erringIds = new Set(ids);
  }

  /** Call it a few times a minute. Each call may cause a write, so the nodes' reports must not. */
  countRequests(): void {
    if (this.requests.assign(this.#book, this.#deps.clock.wallMs())) this.#wake.set();
  }

  async run(signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#deps;
    using _commits = followStore(store, (changes) => {
      for (const change of changes) this.#onChange(change);
      if (changes.some((change) => SITE_CHECKS.isChangedBy(change))) this.reviewSites();
    });
    store.view((tx) => this.#begin(tx));
    this.reviewSites();
    while (!signal.aborted) {
      store.view((tx) => this.#review(this.#reviewOf(tx)));
      await this.#write();
      await clock.sleep(PAUSE_MS, signal);
      if (this.#changed.services.size === 0) await this.#wake.wait(signal);
    }
  }

  #begin(tx: ReadTx): void {
    const { services, homes } = this.#changed;
    for (const node of tx.nodes.all()) this.#onNode(node);
    for (const { id } of tx.services.all()) services.add(id);
    for (const name of VOLUME_HOMES.keys(tx)) homes.add(name);
    for (const { outages } of this.#book.filter(({ endMs }) => endMs === 0))
      for (const { serviceId } of outages) services.add(serviceId);
    const { lostLeader, electedMs, isForced = false } = this.#deps;
    if (!lostLeader || electedMs - lostLeader.atMs < LEADERLESS_MS) return;
    this.#leaderlessSinceMs = lostLeader.atMs;
    const time = { startMs: lostLeader.atMs, electedMs, isForced };
    recordLeaderless(this.#reviewOf(tx), time, (id) => TASK_LEASES.get(tx, id));
  }

  #onNode(node: Node): void {
    const condition = conditionOf(node);
    if (condition === "unknown") this.#missingIds.add(node.id);
    else if (condition !== "silent") this.#missingIds.delete(node.id);
    this.#mark("nodes", node.id);
  }

  #onChange(change: Change): void {
    if (change.kind === "task") this.#mark("services", change.object.serviceId);
    else if (change.kind === "service") this.#mark("services", change.object.id);
    else if (change.kind === "node") this.#onNode(change.object);
    else this.#mark("homes", VOLUME_HOMES.keyChangedBy(change));
  }

  #mark(kind: "nodes" | "services" | "homes", key = ""): void {
    if (key === "") return;
    this.#changed[kind].add(key);
    this.#wake.set();
  }

  #review(review: Review): void {
    const { tx } = review;
    const { nodes, services, homes } = this.#changed;
    for (const id of nodes) {
      reviewHost(review, id);
      reviewTwins(review, id);
      for (const { serviceId } of tx.tasks.onNode(id)) services.add(serviceId);
    }
    for (const name of homes) {
      const home = VOLUME_HOMES.get(tx, name);
      if (home) reviewHome(review, home, this.#homes.get(name));
      if (home) reviewLoss(review, home, this.#homes.get(name));
      if (home) this.#homes.set(name, home);
      else this.#homes.delete(name);
    }
    nodes.clear();
    homes.clear();
    // In the order of their changes, so that a database usually precedes its clients.
    for (const id of [...services].slice(0, SERVICES_PER_REVIEW)) {
      services.delete(id);
      if (this.#services.review(review, id, this.#erringIds.has(id))) services.add(id);
    }
    endIncidents(review);
  }

  #reviewOf(tx: ReadTx): Review {
    const { clock, lostLeader, electedMs } = this.#deps;
    const nowMs = Math.round(clock.wallMs());
    const needsOf = memoize((service: Service) =>
      dependenciesOf(tx, service, declaredDependencies(tx, service)),
    );
    let sites: readonly SiteVerdict[] | undefined;
    const isAffected = (
      { service, needed, outages }: SiteVerdict,
      ids: ReadonlySet<string>,
    ): boolean =>
      [service, ...needed].some(({ id }) => ids.has(id)) ||
      outages.some((each) => ids.has(each.service.id) && isProxy(each.service.spec.annotations));
    return {
      tx,
      nowMs,
      book: this.#book,
      dependenciesOf: needsOf,
      maintenanceOf: (service) => maintenanceOf(volumeView(tx), service),
      lostLeader: nowMs - electedMs < EARLY_TERM_MS ? lostLeader : undefined,
      missingSinceMs: (id) => (this.#missingIds.has(id) ? this.#leaderlessSinceMs : undefined),
      sitesOf: (ids) =>
        (sites ??= judgeSites(tx, { dependencies: declaredDependencies }))
          .filter(({ service }) => !isPreviewService(service))
          .filter(
            (site) =>
              ids.has(site.service.id) || (site.state !== "stopped" && isAffected(site, ids)),
          )
          .map(({ name }) => name),
    };
  }

  async #write(): Promise<void> {
    const { store, clock } = this.#deps;
    const { written, removedIds } = this.#book.takeChanges(clock.wallMs());
    for (let at = 0; at < Math.max(written.length, removedIds.length); at += WRITES_PER_ENTRY) {
      await store.update((tx) => {
        for (const id of removedIds.slice(at, at + WRITES_PER_ENTRY)) INCIDENTS.remove(tx, id);
        for (const each of written.slice(at, at + WRITES_PER_ENTRY))
          INCIDENTS.put(tx, each.id, each);
      });
    }
  }
}
