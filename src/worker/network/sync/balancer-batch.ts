import { deepEqual } from "../../../base/object/deep-equal.ts";
import type { Clock } from "../../../system/clock.ts";
import { onlyAddsBackends, type Balancer } from "../../overlay/balancers.ts";
import type { OverlayPlan, PlanChange } from "../../overlay/overlay-plan.ts";
import { serviceKey, type Difference } from "../../overlay/overlay-tables.ts";
import { mergeDifference } from "./pending-changes.ts";
import type { RulesPlan, RulesSync } from "./rules-sync.ts";

/** Pause after a batch, and so the longest time that a new backend waits for the next one. */
export const BATCH_INTERVAL_MS = 2_000;

/**
 * Batches the new backends of a deployment, because each change of a virtual IP runs a program in
 * every container on its network. The first and the last backend, removals and all other changes are
 * applied immediately, together with the backends that are waiting.
 */
export class BalancerBatch {
  readonly #plan: OverlayPlan;
  readonly #rules: RulesSync;
  readonly #clock: Clock;
  readonly #waiting = new Map<string, Difference<Balancer>>();
  #pauseUntilMs = 0;

  constructor(plan: OverlayPlan, rules: RulesSync, clock: Clock) {
    this.#plan = plan;
    this.#rules = rules;
    this.#clock = clock;
  }

  /** Time until `apply` must be called again, or undefined if the pause was over at the last call. */
  get pauseMs(): number | undefined {
    if (this.#pauseUntilMs === 0) return undefined;
    return Math.max(1, this.#pauseUntilMs - this.#clock.monotonicMs());
  }

  /** The plan without the waiting backends. New containers get it too, so that all share one state. */
  get applied(): RulesPlan {
    const balancers = (networkIds: readonly string[]): readonly Balancer[] =>
      this.#plan
        .balancers(networkIds)
        .map((each) => this.#waiting.get(serviceKey(each))?.before ?? each);
    return { meshNetwork: this.#plan.meshNetwork, balancers };
  }

  async apply(changes: PlanChange["balancers"], signal: AbortSignal): Promise<void> {
    for (const each of changes) mergeDifference(this.#waiting, each);
    if (this.#clock.monotonicMs() >= this.#pauseUntilMs) this.#pauseUntilMs = 0;
    const all = [...this.#waiting.values()].filter(
      ({ before, after }) => !deepEqual(before, after),
    );
    if (this.#pauseUntilMs > 0 && all.every((each) => this.#canWait(each)))
      return this.#rules.apply(this.applied, [], signal);
    this.#waiting.clear();
    await this.#rules.apply(this.#plan, all, signal);
    if (all.length > 0) this.#pauseUntilMs = this.#clock.monotonicMs() + BATCH_INTERVAL_MS;
  }

  #canWait({ before, after }: Difference<Balancer>): boolean {
    if (before === undefined || after === undefined) return false;
    return onlyAddsBackends(before, after) && this.#plan.isConverging(after);
  }
}
