import { deepEqual } from "../../../base/object/deep-equal.ts";
import { onlyAddsBackends, type Balancer } from "../balancers.ts";
import type { OverlayPlan, PlanChange } from "../overlay-plan.ts";
import { mergeDifference, serviceKey, type Difference } from "../overlay-tables.ts";

/** The part of the plan that containers' rules are built from. */
export type RulesPlan = Pick<OverlayPlan, "balancers" | "meshNetwork" | "serviceAt">;

/** Pause after a batch, and so the longest time that a new backend waits for the next one. */
export const BATCH_INTERVAL_MS = 2_000;

/**
 * Batches the new backends of a deployment, because each change of a virtual IP runs a program in
 * every container on its network. The first and the last backend, removals and all other changes are
 * applied immediately, together with the backends that are waiting.
 */
export class BalancerBatch {
  readonly #plan: OverlayPlan;
  readonly #waiting = new Map<string, Difference<Balancer>>();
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
    return { meshNetwork: this.#plan.meshNetwork, balancers, serviceAt };
  }

  /** Adds `changes`, and returns all changes that are due. They are then part of `applied`. */
  take(changes: PlanChange["balancers"], nowMs: number): PlanChange["balancers"] {
    for (const each of changes) mergeDifference(this.#waiting, each);
    if (nowMs >= (this.#pauseUntilMs ?? Infinity)) this.#pauseUntilMs = undefined;
    const all = [...this.#waiting.values()].filter(
      ({ before, after }) => !deepEqual(before, after),
    );
    if (this.#pauseUntilMs !== undefined && all.every((each) => this.#canWait(each))) return [];
    this.#waiting.clear();
    return all;
  }

  /** Call it once a batch is applied, so that a slow batch does not use up its own pause. */
  startPause(nowMs: number): void {
    this.#pauseUntilMs = nowMs + BATCH_INTERVAL_MS;
  }

  #canWait({ before, after }: Difference<Balancer>): boolean {
    if (before === undefined || after === undefined) return false;
    return onlyAddsBackends(before, after) && this.#plan.isConverging(after);
  }
}
