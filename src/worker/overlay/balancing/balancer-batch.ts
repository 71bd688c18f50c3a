import { deepEqual } from "../../../base/object/deep-equal.ts";
import {
  onlyAddsBackends,
  onlyRemovesSources,
  translationsGone,
  type Balancer,
} from "../balancers.ts";
import type { OverlayPlan, PlanChange } from "../overlay-plan.ts";
import { mergeDifference, serviceKey, type Difference } from "../overlay-tables.ts";

/** The part of the plan that containers' rules are built from. */
export type RulesPlan = Pick<OverlayPlan, "balancers" | "meshNetwork" | "names" | "serviceAt">;

/** Pause after a batch, and so the longest time that a new backend waits for the next one. */
export const BATCH_INTERVAL_MS = 2_000;

/** With fewer new services still starting, a batch would save little. */
const MIN_STARTING_SERVICES = 4;

/**
 * Batches the new backends of a deployment, because each change of a virtual IP runs a program in
 * every container on its network. The first and the last backend, removals and all other changes are
 * applied immediately, together with the backends that are waiting. While many new services start, their
 * first backends wait too, until a container of this node resolves one of them. The source translation
 * of an ended task is removed with the next change, so that it does not delay the task's replacement.
 */
export class BalancerBatch {
  readonly #plan: OverlayPlan;
  readonly #waiting = new Map<string, Difference<Balancer>>();
  /** New services without backends in the rules, by each virtual address that no container has resolved. */
  readonly #unresolved = new Map<string, Balancer>();
  /** Virtual addresses whose first backend is waiting or being applied. */
  #withheld: ReadonlySet<string> = new Set();
  #pauseUntilMs: number | undefined;

  constructor(plan: OverlayPlan) {
    this.#plan = plan;
  }

  /** Time until `take` must be called again, or undefined if the pause was over at the last call. */
  pauseMs(nowMs: number): number | undefined {
    return this.#pauseUntilMs === undefined ? undefined : Math.max(1, this.#pauseUntilMs - nowMs);
  }

  /** The plan without the waiting backends. New containers get it too, so that all share one state. */
  get applied(): RulesPlan {
    const balancers = (networkIds: readonly string[]): readonly Balancer[] =>
      this.#plan
        .balancers(networkIds)
        .map((each) => this.#waiting.get(serviceKey(each))?.before ?? each);
    const serviceAt = this.#plan.serviceAt.bind(this.#plan);
    return { meshNetwork: this.#plan.meshNetwork, names: this.#plan.names, balancers, serviceAt };
  }

  /** Call it as soon as DNS can answer with the addresses in `changes`. */
  onPlanned(changes: PlanChange["balancers"]): void {
    for (const { before, after } of changes) {
      for (const address of before?.addresses ?? [])
        if (after?.addresses.includes(address) !== true) this.#unresolved.delete(address);
      if (before === undefined && after?.backends.length === 0)
        for (const address of after.addresses) this.#unresolved.set(address, after);
    }
  }

  /** Records a DNS answer. Returns false if it must wait for another `take`. */
  onResolved(addresses: readonly string[]): boolean {
    if (this.#unresolved.size + this.#withheld.size === 0) return true;
    for (const address of addresses) this.#unresolved.delete(address);
    return !addresses.some((address) => this.#withheld.has(address));
  }

  /** Adds `changes`, and returns all changes that are due. They are then part of `applied`. */
  take(changes: PlanChange["balancers"], nowMs: number): PlanChange["balancers"] {
    for (const each of changes) mergeDifference(this.#waiting, each);
    if (nowMs >= (this.#pauseUntilMs ?? Infinity)) this.#pauseUntilMs = undefined;
    const all = [...this.#waiting.values()].filter(
      ({ before, after }) => !deepEqual(before, after),
    );
    const first = all.flatMap((each) =>
      addsFirstBackend(each) ? (each.after?.addresses ?? []) : [],
    );
    const needed = all.filter((each) => !this.#isCleanup(each));
    const waits =
      (this.#pauseUntilMs !== undefined || needed.length === 0) &&
      needed.every((each) => addsFirstBackend(each) || this.#canWait(each)) &&
      this.#canWithhold(first);
    if (all.length === 0) this.#waiting.clear();
    if (waits) {
      this.#withheld = new Set(first);
      return [];
    }
    for (const { after } of all.filter((each) => each.after?.backends.length))
      for (const address of after?.addresses ?? []) this.#unresolved.delete(address);
    this.#waiting.clear();
    return all;
  }

  /** Call it once a batch is applied, so that a slow batch does not use up its own pause. */
  startPause(nowMs: number): void {
    this.#pauseUntilMs = nowMs + BATCH_INTERVAL_MS;
    this.#withheld = new Set();
  }

  #canWithhold(addresses: readonly string[]): boolean {
    if (addresses.length === 0) return true;
    if (!addresses.every((address) => this.#unresolved.has(address))) return false;
    const starting = [...this.#unresolved.values()].filter((each) => this.#plan.isConverging(each));
    return new Set(starting.map(({ serviceId }) => serviceId)).size >= MIN_STARTING_SERVICES;
  }

  /** True if it only ends the translation of unused addresses, in a service that awaits a replacement task. */
  #isCleanup({ before, after }: Difference<Balancer>): boolean {
    if (before === undefined || after?.backends.length !== 0) return false;
    const isFree = (address: string): boolean =>
      !this.#plan.addresses.has(after.networkId, address);
    return (
      onlyRemovesSources(before, after) &&
      translationsGone(before, after).every(isFree) &&
      this.#plan.isConverging(after)
    );
  }

  #canWait({ before, after }: Difference<Balancer>): boolean {
    if (before === undefined || after === undefined) return false;
    return onlyAddsBackends(before, after) && this.#plan.isConverging(after);
  }
}

function addsFirstBackend({ before, after }: Difference<Balancer>): boolean {
  if (after === undefined) return false;
  const { isStarting: _isStarting, ...rest } = after;
  return deepEqual(before, { ...rest, backends: [] });
}
