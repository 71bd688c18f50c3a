import type { ClusterHistory } from "../../api/history/cluster-history.ts";
import { Archive } from "../../manager/history/archive.ts";
import {
  BUDGETS,
  EVENTS_KEPT_MS,
  FILE_SPAN_MS,
  SAMPLES_KEPT_MS,
} from "../../manager/history/core/retention.ts";
import { IncidentRecorder } from "../../manager/history/incident-recorder.ts";
import { KeptSamples } from "../../manager/history/kept-samples.ts";
import { KeptLogs } from "../../manager/history/logs/kept-logs.ts";
import { LOGS } from "../../manager/history/logs/log-format.ts";
import { LogKeeper } from "../../manager/history/logs/log-keeper.ts";
import {
  changesLogSettings,
  keepLogsMs,
  purgedMs,
} from "../../manager/history/logs/log-settings.ts";
import { Mirror } from "../../manager/history/mirror.ts";
import { runPruner } from "../../manager/history/pruner.ts";
import { supervised, type Loop } from "../../manager/leader/supervise.ts";
import type { LogBroker } from "../../manager/logbroker/log-broker.ts";
import { incidentsOf } from "../../manager/replicated-store/records/incident-records.ts";
import { type Incident, type UsageTotal, type SiteTraffic } from "../../model/generated/types.ts";
import type { RaftStatus } from "../../raft/status.ts";
import { unlessAborted, untilAborted, withDeadline } from "../../system/async/deadline.ts";
import { Wake } from "../../system/async/wake.ts";
import { gauge, type MetricFamily, counter } from "../../system/metrics.ts";
import { serve, type Route } from "../../system/rpc.ts";
import type { HistoryFiles } from "../../system/storage/history-files.ts";
import { followStore } from "../../system/async/watch-store.ts";
import { HistoryService } from "../../wire/generated/services.ts";
import type { ManagerDeps } from "../manager/manager-deps.ts";
import { KeptEvents } from "./kept-events.ts";
import { LeaderContact } from "./leader-contact.ts";
import { keepUsage } from "../../manager/history/kept-usage.ts";
import { routeNames } from "../../model/proxy/routes.ts";

/** A hung disk delays the end of a term, or of the manager, by no more than this. */
const LAST_WRITES_MS = 2000;

/** One manager's part in keeping incidents, events, samples and logs. */
export class History implements ClusterHistory {
  readonly samples: KeptSamples;
  readonly events: KeptEvents;
  readonly logs: KeptLogs;
  readonly peerRoutes: readonly Route[];
  readonly leaderRoutes: readonly Route[];
  /** Set while this manager leads. */
  #recorder: IncidentRecorder | undefined;
  readonly #deps: ManagerDeps & { readonly files: HistoryFiles; readonly archive: Archive };
  readonly #mirror: Mirror;
  readonly #keeper: LogKeeper;
  readonly #contact: LeaderContact;
  readonly #prune = new Wake();
  /** By route. */
  readonly #waits = new Map<string, number>();
  #hasLed = false;

  constructor(manager: ManagerDeps, files: HistoryFiles, broker: LogBroker) {
    const archive = new Archive({ ...manager, files, cutoffMs: (each) => this.#cutoffMs(each) });
    const deps = { ...manager, files, archive, log: manager.log.child("history") };
    this.#deps = deps;
    this.samples = new KeptSamples({ ...deps, isLeader: () => deps.raft.leading });
    this.events = new KeptEvents(deps);
    this.logs = new KeptLogs(deps);
    this.#mirror = new Mirror(deps);
    this.#keeper = new LogKeeper({ ...deps, broker, onFailure: () => this.#prune.set() });
    this.#contact = new LeaderContact(deps.clock, files);
    this.peerRoutes = this.#mirror.routes;
    this.leaderRoutes = [
      serve(HistoryService.PurgeLogs, ({ serviceName }) => this.#keeper.purge(serviceName)),
    ];
  }

  incidents(): readonly Incident[] {
    return this.#deps.store.view(incidentsOf);
  }

  /** Takes the cluster's usage, which arrives a few times a minute. */
  onUsage(totals: readonly UsageTotal[]): void {
    keepUsage(this.samples, this.#deps.clock.wallMs(), totals);
    const routes = new Set(this.#deps.store.view((tx) => routeNames(tx.services.all())));
    for (const name of this.#waits.keys()) if (!routes.has(name)) this.#waits.delete(name);
    this.#recorder?.reviewSites();
    this.#recorder?.countRequests();
  }

  /** Takes the proxies' counts while this manager leads. */
  onTraffic(parts: readonly SiteTraffic[]): void {
    this.#recorder?.requests.add(parts);
    for (const { name, waits } of parts)
      this.#waits.set(name, (this.#waits.get(name) ?? 0) + waits);
  }

  metrics(): readonly MetricFamily[] {
    const { archive } = this.#deps;
    const sizes = Object.keys(BUDGETS).map((kind) => {
      const files = archive.stored(archive.folders(kind));
      return [{ kind }, files.reduce((sum, { size }) => sum + size, 0)] as const;
    });
    const ongoing = this.incidents().filter(({ endMs }) => endMs === 0);
    return [
      gauge("skein_history_bytes", "Size of this manager's kept files.", sizes),
      gauge("skein_incidents_ongoing", "Incidents that have not ended.", ongoing.length),
      counter(
        "skein_site_waits_total",
        "Requests that waited while their site was away, as reported to this manager while it led.",
        [...this.#waits].map(([site, count]) => [{ site }, count] as const),
      ),
      ...this.#keeper.metrics(),
    ];
  }

  async run(signal: AbortSignal): Promise<void> {
    const { raft, store } = this.#deps;
    const unsubscribe = raft.observe((status) => this.#observe(status));
    using _commits = followStore(store, (changes) => {
      if (!changes.some(changesLogSettings)) return;
      this.#prune.set();
      this.#mirror.restart();
    });
    this.#observe(raft.status());
    const barrier = (inner: AbortSignal): Promise<void> => raft.readIndex(inner);
    await this.#runLoops(signal, [
      (inner) => this.events.run({ store, status: () => raft.status() }, inner),
      (inner) => this.#mirror.run(inner),
      (inner) => this.#contact.run(inner),
      (inner) => runPruner({ ...this.#deps, barrier }, this.#prune, inner),
      (inner) => untilAborted(inner).then(() => this.samples.flush()),
    ]);
    unsubscribe();
  }

  async lead(signal: AbortSignal): Promise<void> {
    const { raft, clock } = this.#deps;
    const electedMs = clock.wallMs();
    const isForced = this.#deps.forceNewCluster && !this.#hasLed;
    this.#hasLed = true;
    const record: Loop = async (inner) => {
      const lostLeader = raft.tookOver ? undefined : await this.#contact.lastLoss();
      this.#recorder = new IncidentRecorder({ ...this.#deps, lostLeader, electedMs, isForced });
      await this.#recorder.run(inner);
    };
    await this.#runLoops(signal, [record, (inner) => this.#keeper.run(inner)]);
    this.#recorder = undefined;
  }

  async #runLoops(signal: AbortSignal, loops: readonly Loop[]): Promise<void> {
    const ended = Promise.all(loops.map((each) => supervised(this.#deps, "history", each)(signal)));
    await untilAborted(signal);
    await withDeadline(this.#deps.clock, LAST_WRITES_MS, new AbortController().signal, (deadline) =>
      unlessAborted(ended, deadline),
    ).catch(() => undefined);
  }

  #observe({ members }: RaftStatus): void {
    const others = members.filter(({ nodeId }) => nodeId !== this.#deps.nodeId);
    this.#mirror.setPeers(others.map(({ address }) => address));
    this.#contact.observe(members.find(({ leader }) => leader)?.nodeId);
  }

  #cutoffMs(folder: string): number {
    const { clock, store } = this.#deps;
    const startMs = clock.wallMs() - FILE_SPAN_MS;
    if (folder.startsWith("samples/")) return startMs - SAMPLES_KEPT_MS;
    if (!folder.startsWith(LOGS)) return startMs - EVENTS_KEPT_MS;
    return store.view((tx) => {
      const keepMs = keepLogsMs(tx);
      return keepMs === 0 ? Infinity : Math.max(startMs - keepMs, purgedMs(tx, folder));
    });
  }
}
