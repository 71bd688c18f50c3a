import {
  makeScalingChange,
  makeScalingRecord,
  type ScalingRecord,
  type Service,
  type Task,
  type TaskUsage,
} from "../../../model/generated/types.ts";
import {
  LOAD_INTERVAL_MS,
  autoscaledIds,
  replicaCountOf,
  replicaRangeOf,
} from "../../../model/labels/autoscaling.ts";
import { TimeSlice } from "../../../system/async/pacing.ts";
import { watchStore } from "../../../system/async/watch-store.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { DemandHistory, demandOf, type Demand } from "../../orchestrator/modes/autoscaling.ts";
import { SCALING_RECORDS } from "../../replicated-store/records/balancing-records.ts";
import type { ReadTx, WriteTx } from "../../store/store.ts";
import type { LeaderDeps } from "../loop-deps.ts";
import { LoadSamples } from "./load-samples.ts";
import { changeSpec } from "../../specs/change-spec.ts";
import { timestampOf } from "../../../model/time.ts";
import { listNames } from "../../../base/text.ts";

const KEPT_CHANGES = 10;
/** An obstacle is recorded, and cleared, after this long. An agent may take 60 s to start sampling. */
const OBSTACLE_DELAY_MS = 90_000;

type Obstacle = Pick<ScalingRecord, "obstacle" | "obstacleDetail">;
const NO_OBSTACLE: Obstacle = { obstacle: "", obstacleDetail: "" };

/** What this leader has observed of a service since its count last changed. */
interface Observation {
  readonly history: DemandHistory;
  readonly sinceMs: number;
  obstacle: string;
  obstacleSinceMs: number;
}

/** Adjusts the replica counts of autoscaled services. Without one, it sets no timer. */
export class Autoscaler {
  readonly #deps: LeaderDeps;
  readonly #samples: LoadSamples;
  readonly #observations = new Map<string, Observation>();

  constructor(deps: LeaderDeps) {
    this.#deps = deps;
    this.#samples = new LoadSamples(deps.clock);
  }

  report(nodeId: string, usages: readonly TaskUsage[]): void {
    this.#deps.store.view((tx) => this.#samples.add(tx, nodeId, usages));
  }

  /** Runs for one term of leadership. */
  async run(signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#deps;
    /** Includes services that only have a record left. */
    const ids = new Set(
      store.view((tx) => [...autoscaledIds(tx.services.all()), ...SCALING_RECORDS.keys(tx)]),
    );
    using changed = watchStore(store, ({ kind, object }) => {
      if (kind !== "service" || !replicaRangeOf(object.spec)) return false;
      ids.add(object.id);
      return true;
    });
    try {
      while (!signal.aborted) {
        await this.#pass(ids, signal);
        if (ids.size > 0) await clock.sleep(LOAD_INTERVAL_MS, signal);
        else await changed.wait(signal);
      }
    } finally {
      this.#observations.clear();
      this.#samples.clear();
    }
  }

  async #pass(ids: Set<string>, signal: AbortSignal): Promise<void> {
    const { store, clock, log } = this.#deps;
    const slice = new TimeSlice(clock);
    const writes: Promise<void>[] = [];
    this.#samples.dropExpired();
    for (const serviceId of [...ids]) {
      if (slice.isExpired) await slice.renew();
      const reconcile = async (): Promise<void> => {
        const write = store.view((tx) => this.#decide(tx, serviceId, ids));
        if (write) await store.update(write, { divisible: true });
      };
      writes.push(
        reconcile().catch((error: unknown) => {
          if (!signal.aborted) log.warn("autoscaling failed", { serviceId, error });
        }),
      );
    }
    await Promise.all(writes);
  }

  /** Returns the write that the service needs, if any. */
  #decide(tx: ReadTx, id: string, ids: Set<string>): ((tx: WriteTx) => void) | undefined {
    const service = tx.services.get(id);
    const range = service && replicaRangeOf(service.spec);
    const replicas = replicaCountOf(service?.spec);
    const record = SCALING_RECORDS.get(tx, id);
    if (!service || !range || replicas === 0) {
      this.#observations.delete(id);
      if (record) return (writable) => SCALING_RECORDS.remove(writable, id);
      ids.delete(id);
      return undefined;
    }
    const nowMs = this.#deps.clock.monotonicMs();
    const seen = this.#observe(id, replicas, nowMs);
    const { samples, silent, unplacedCount } = this.#samples.loadOf(tx, service, seen.sinceMs);
    seen.history.add(demandOf(service, samples, unplacedCount), nowMs);
    const step = seen.history.nextStep(service, range);
    if (step) return (writable) => this.#scale(writable, service, step);

    const found = obstacleOf(tx, seen.history, silent);
    if (found.obstacle !== seen.obstacle) {
      seen.obstacle = found.obstacle;
      seen.obstacleSinceMs = nowMs;
    }
    if (found.obstacle === (record?.obstacle ?? "")) return undefined;
    if (nowMs - seen.obstacleSinceMs < OBSTACLE_DELAY_MS) return undefined;
    return (writable) =>
      SCALING_RECORDS.put(writable, id, makeScalingRecord({ ...record, ...found }));
  }

  #observe(id: string, replicas: number, nowMs: number): Observation {
    const known = this.#observations.get(id);
    if (known?.history.replicas === replicas) return known;
    const history = new DemandHistory(replicas, nowMs);
    const seen = { history, sinceMs: nowMs, obstacle: "", obstacleSinceMs: nowMs };
    this.#observations.set(id, seen);
    return seen;
  }

  #scale(tx: WriteTx, decided: Service, { count, reason }: Demand): void {
    const service = tx.services.get(decided.id);
    if (service?.spec !== decided.spec) return;
    const atMs = Math.floor(this.#deps.clock.wallMs());
    const scaled = changeSpec(tx, service, { kind: "autoscale", count }, timestampOf(atMs));
    const change = makeScalingChange({
      atMs,
      from: replicaCountOf(service.spec),
      to: count,
      reason,
    });
    const earlier = SCALING_RECORDS.get(tx, service.id)?.changes ?? [];
    const changes = [...earlier, change].slice(-KEPT_CHANGES);
    SCALING_RECORDS.put(tx, service.id, makeScalingRecord({ changes }));
    tx.update("service", scaled);
  }
}

function obstacleOf(
  tx: ReadTx,
  { sustained, replicas }: DemandHistory,
  silent: readonly Task[],
): Obstacle {
  if (sustained && sustained.count > replicas) {
    const obstacleDetail = `the load needs more than the maximum of ${replicas} replicas: ${sustained.reason}`;
    return { obstacle: "maximum", obstacleDetail };
  }
  if (silent.length === 0) return NO_OBSTACLE;
  const names = [...new Set(silent.map(({ nodeId }) => nodeName(tx, nodeId)))].sort();
  const obstacleDetail = `no samples arrive from ${listNames(names)}, so those tasks count as idle and the service is not scaled down`;
  return { obstacle: "samples", obstacleDetail };
}
