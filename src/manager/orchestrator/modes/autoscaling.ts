import { bytesText, counted, cpusText } from "../../../model/board/text.ts";
import { durationText } from "../../../model/duration-text.ts";
import type { Service } from "../../../model/generated/types.ts";
import {
  LOAD_INTERVAL_MS,
  loadTargetsOf,
  replicaCountOf,
  type LoadTarget,
} from "../../../model/labels/autoscaling.ts";
import type { ReplicaRange } from "../../../model/labels/schema/scaling-types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { canaryPhaseOf } from "../update/canary-specs.ts";
import { isUpdating } from "../update/update-slots.ts";

/**
 * Usage may exceed the target by this factor, whereas a step down must leave it below the target.
 * The gap keeps a steady load from reversing a step.
 */
const TOLERANCE = 1.1;
/** A task that uses this share of its CPU limit is throttled, which hides the real demand. */
const SATURATION = 0.95;
/** Two intervals, so that one sample cannot decide, and samples from before a change have expired. */
const MIN_WINDOW_MS = 2 * LOAD_INTERVAL_MS;

export type LoadSample = Readonly<Record<LoadTarget["metric"], number>>;

/** A number of replicas, with a clause that completes "because". */
export interface Demand {
  readonly count: number;
  readonly reason: string;
}

/**
 * Returns the replicas that the sampled load needs, regardless of the range. `samples` has at most
 * one entry per slot. A slot without one counts as idle for a step up, and prevents a step down,
 * unless it is one of `unplacedCount` slots that wait for a node: those have no load to miss.
 */
export function demandOf(
  service: Service,
  samples: readonly LoadSample[],
  unplacedCount: number,
): Demand {
  const current = replicaCountOf(service.spec);
  const [highest] = loadTargetsOf(service.spec)
    .filter(({ amount }) => amount > 0 && samples.length > 0)
    .map((target) => demandFor(target, samples, current))
    .sort((left, right) => right.count - left.count);
  const isRolling = isUpdating(service) && canaryPhaseOf(service) !== "ready";
  const mayShrink = samples.length + unplacedCount >= current && !isRolling;
  return highest && (mayShrink || highest.count > current)
    ? highest
    : { count: current, reason: "" };
}

function demandFor(
  { metric, amount, limit }: LoadTarget,
  samples: readonly LoadSample[],
  current: number,
): Demand {
  const total = samples.reduce((sum, sample) => sum + sample[metric], 0);
  const mean = total / samples.length;
  const text = (value: number): string =>
    metric === "cpus" ? `${cpusText(value)} CPUs` : bytesText(value);
  const subject =
    samples.length < current
      ? `${samples.length} of ${current} tasks`
      : counted(samples.length, "task");
  const reason = `${subject} used ${text(mean)} on average, with a target of ${text(amount)}`;
  const needed = Math.ceil(total / amount);
  const count = total > current * amount * TOLERANCE ? needed : Math.min(needed, current);
  const isSaturated = metric === "cpus" && limit > 0 && mean >= SATURATION * limit;
  return isSaturated && 2 * samples.length > count
    ? { count: 2 * samples.length, reason: `${reason}, and reached the CPU limit` }
    : { count, reason };
}

/**
 * The recent demands of one service at one replica count. A step needs a whole window of demands
 * that agree, so a new leader and a changed count both start by waiting.
 */
export class DemandHistory {
  readonly replicas: number;
  readonly #startMs: number;
  #recent: readonly { readonly atMs: number; readonly demand: Demand }[] = [];
  /** The last time of each count, which bounds the memory for a long window. */
  readonly #lastSeen = new Map<number, { readonly atMs: number; readonly demand: Demand }>();
  #lastMs: number;

  constructor(replicas: number, nowMs: number) {
    this.replicas = replicas;
    this.#startMs = this.#lastMs = nowMs;
    this.#noteUnknown(nowMs);
  }

  add(demand: Demand, nowMs: number): void {
    if (nowMs - this.#lastMs > 2 * MIN_WINDOW_MS) this.#noteUnknown(nowMs); // The leader stalled.
    this.#lastMs = nowMs;
    const entry = { atMs: nowMs, demand };
    this.#recent = [...this.#recent, entry].slice(-(MIN_WINDOW_MS / LOAD_INTERVAL_MS + 1));
    this.#lastSeen.set(Math.min(demand.count, this.replicas), entry);
  }

  /** The lowest demand of the last few seconds. */
  get sustained(): Demand | undefined {
    if (this.#lastMs - this.#startMs < MIN_WINDOW_MS) return undefined;
    return this.#recent.map(({ demand }) => demand).sort((a, b) => a.count - b.count)[0];
  }

  /** Steps up to the sustained demand at once, and down to the window's peak by at most half. */
  nextStep({ spec }: Service, { min, max }: ReplicaRange): Demand | undefined {
    const { replicas, sustained } = this;
    if (replicas < min || replicas > max) {
      return { count: replicas < min ? min : max, reason: `its range is ${min} to ${max}` };
    }
    if (sustained && sustained.count > replicas) {
      return replicas < max ? { ...sustained, count: Math.min(max, sustained.count) } : undefined;
    }
    const windowMs = Math.max(MIN_WINDOW_MS, LABELS.scaleDownAfter.read(spec.annotations.labels));
    const [peak] = [...this.#lastSeen.values()]
      .filter(({ atMs }) => this.#lastMs - atMs <= windowMs)
      .map(({ demand }) => demand)
      .sort((left, right) => right.count - left.count);
    const count = Math.max(min, Math.ceil(replicas / 2), peak?.count ?? replicas);
    if (!peak || count >= replicas) return undefined;
    return { count, reason: `at the peak of the last ${durationText(windowMs)}, ${peak.reason}` };
  }

  #noteUnknown(atMs: number): void {
    this.#lastSeen.set(this.replicas, { atMs, demand: { count: this.replicas, reason: "" } });
  }
}
