import { OperationalError } from "../../base/errors.ts";
import type { DataView } from "../../manager/board/data/copies.ts";
import { backupsText, shownVolumes, volumeRow } from "../../manager/board/data/volume-rows.ts";
import {
  isHarmlessInPreview,
  isPreviewService,
} from "../../manager/board/problems/preview-problems.ts";
import { findRisks } from "../../manager/board/risks/find-risks.ts";
import { Forecast, type Fate } from "../../manager/board/risks/forecast.ts";
import { nodeFailure } from "../../manager/board/risks/node-failure.ts";
import type { FoundRisk, RiskView } from "../../manager/board/risks/risk-view.ts";
import { oldCopyAdvice } from "../../manager/board/risks/old-copy-advice.ts";
import { newerImageAdvice } from "../../manager/board/problems/newer-images.ts";
import { tagFindings } from "../../manager/replicated-store/records/tag-checks.ts";
import { upkeepAdvice } from "../../manager/board/risks/upkeep-advice.ts";
import { watchingAdvice } from "../../manager/board/risks/watching-advice.ts";
import { readEntryStatus } from "../../manager/control-api/services/entry.ts";
import { dependenciesOf } from "../../manager/orchestrator/health/dependencies.ts";
import { isJob } from "../../manager/orchestrator/mode.ts";
import { declaredDependencies } from "../../manager/replicated-store/records/project-records.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import { BACKUP_SETTINGS } from "../../manager/volumes/backup-records.ts";
import { volumeView } from "../../manager/volumes/volume-records.ts";
import type { BoardVolume, BoardVolumes } from "../../model/board/details.ts";
import type { NodeFailure, RiskReport } from "../../model/board/risks.ts";
import { compareNames } from "../../model/board/text.ts";
import { isDown } from "../../model/node/condition.ts";
import { unlessAborted } from "../../system/async/deadline.ts";
import { TASKS_PER_TURN, TimeSlice, forEachInTurns } from "../../system/async/pacing.ts";
import type { BoardDeps } from "./board-deps.ts";
import { readManagers } from "./live-facts.ts";
import { VolumeSizes } from "./volume-sizes.ts";
import { keptView } from "../../manager/replicated-store/records/kept-images.ts";
import { alertRisks, type AlertFacts } from "../../manager/board/risks/alert-risks.ts";
import { alertsOf } from "../../manager/replicated-store/records/alert-records.ts";
import { ORIGIN } from "../../manager/replicated-store/records/origin-record.ts";
import { classifyRisks } from "../../manager/board/risks/risk-kinds.ts";
import { LABELS } from "../../model/labels/table.ts";
import { hostRows } from "../../manager/board/host-usage.ts";
import type { HostGauges } from "../../model/board/hosts.ts";

const MAX_VOLUMES = 500;
const VOLUMES_PER_TURN = 20;

/** Computes the reports on data and risks from this manager's store, in short turns. */
export class Reports {
  readonly #deps: BoardDeps;
  readonly #sizes: VolumeSizes;
  /** Shared by concurrent readers, so that their number does not add work. */
  #running: Promise<RiskReport> | undefined;

  constructor(deps: BoardDeps) {
    this.#deps = deps;
    this.#sizes = new VolumeSizes(deps);
  }

  /** The sizes are those known so far. */
  dataView(tx: ReadTx): DataView {
    return {
      volumes: volumeView(tx),
      backups: BACKUP_SETTINGS.get(tx, ""),
      measuredBytes: this.#sizes.bytesOf,
      nowMs: this.#deps.clock.wallMs(),
    };
  }

  refreshSizes(): Promise<void> {
    return this.#sizes.refresh();
  }

  /** Describes all hosts, or only one. */
  async hosts(nodeId?: string): Promise<readonly HostGauges[]> {
    const { manager, clock } = this.#deps;
    await this.refreshSizes();
    const totals = manager.usage.nodes(clock.wallMs()).filter(({ id }) => id === (nodeId ?? id));
    return manager.store.view((tx) => hostRows(tx, this.dataView(tx), totals));
  }

  async volumes(signal: AbortSignal): Promise<BoardVolumes> {
    const {
      manager: { store },
      clock,
    } = this.#deps;
    await this.refreshSizes();
    const all = store.view((tx) => shownVolumes(this.dataView(tx)));
    const volumes: BoardVolume[] = [];
    const add = ([name, uses]: (typeof all)[number]): void =>
      void volumes.push(store.view((tx) => volumeRow(this.dataView(tx), name, uses)));
    await forEachInTurns(clock, all.slice(0, MAX_VOLUMES), VOLUMES_PER_TURN, add, signal);
    const backups = store.view((tx) => backupsText(this.dataView(tx)));
    return { volumes, omitted: all.length - volumes.length, backups };
  }

  risks(signal: AbortSignal): Promise<RiskReport> {
    this.#running ??= this.#findRisks().finally(() => (this.#running = undefined));
    return unlessAborted(this.#running, signal);
  }

  /** A change between two turns can make one report inexact, and the next one corrects it. */
  async #findRisks(): Promise<RiskReport> {
    const {
      manager: { store },
      clock,
    } = this.#deps;
    const { signal } = new AbortController();
    const [managers] = await Promise.all([readManagers(this.#deps, signal), this.refreshSizes()]);
    // Only a leader marks nodes as down, so the store would show the failed ones as ready.
    if (!managers.some(({ isLeader }) => isLeader)) {
      throw new OperationalError(
        "unavailable",
        'The cluster has no leader, so no failed task is replaced, and nothing can be predicted: see "skein status"',
      );
    }
    const entry = store.view((tx) => readEntryStatus(tx, clock.wallMs()));
    const read = <T>(use: (view: RiskView) => T): T =>
      store.view((tx) => use({ ...this.dataView(tx), tx, managers, entry, kept: keptView(tx) }));
    const [forecast, tasks, nodes] = read(
      ({ tx, nowMs }) => [new Forecast(tx, nowMs), tx.tasks.all(), tx.nodes.all()] as const,
    );
    await forEachInTurns(clock, tasks, TASKS_PER_TURN, (task) =>
      store.view((tx) => forecast.add(tx, task, volumeView(tx).leaseOf?.(task.id))),
    );
    const fates: (readonly Fate[])[] = [];
    const failures: NodeFailure[] = [];
    const slice = new TimeSlice(clock);
    for (const service of store.view((tx) => tx.services.all())) {
      if (forecast.running.get(service.id) === 0 || isJob(service)) continue;
      if (slice.isExpired) await slice.renew();
      const needed = store.view((tx) =>
        dependenciesOf(tx, service, declaredDependencies(tx, service)),
      );
      forecast.dependents.add(service, needed);
    }
    for (const node of nodes.filter((each) => !isDown(each))) {
      if (slice.isExpired) await slice.renew();
      read((view) => {
        const own = forecast.fail(view, node);
        fates.push(own);
        failures.push(nodeFailure(view, forecast, node, own));
      });
    }
    await slice.renew();
    const found = read((view) => [
      ...findRisks(
        view,
        fates.flat().filter(({ service }) => !isPreviewService(service)),
        forecast.stuckJobs,
      ),
      ...alertRisks(view, alertFacts(view.tx)),
      ...oldCopyAdvice(view),
      ...newerImageAdvice(tagFindings(view.tx)),
      ...upkeepAdvice(view.tx),
      ...watchingAdvice(view, alertsOf(view.tx).pingUrl !== ""),
    ]);
    return {
      ...store.view((tx) => classified(tx, found)),
      nodes: failures.sort((left, right) => compareNames(left.name, right.name)),
    };
  }
}

function alertFacts(tx: ReadTx): AlertFacts {
  const { url, postError } = alertsOf(tx);
  return { hasUrl: url !== "", hasFailed: postError !== "" };
}

function classified(tx: ReadTx, found: readonly FoundRisk[]): Pick<RiskReport, "risks" | "advice"> {
  const accepted = LABELS.acceptedRisks.read(tx.clusters.all()[0]?.spec.annotations.labels) ?? [];
  const relevant = found.filter((each) => !isHarmlessInPreview(tx, each));
  return classifyRisks(relevant, accepted, ORIGIN.get(tx, "")?.protocolLevel ?? 0);
}
