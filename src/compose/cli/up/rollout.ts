import { must } from "../../../base/assert.ts";
import { messageOf } from "../../../base/errors.ts";
import { Condition } from "../../../system/async/condition.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { Dependency } from "../../core/project/depends-on.ts";
import { dependenciesOf, dependenciesOn, type Services } from "../../core/up/order.ts";
import { EXIT, ExitError } from "../../../cli/exit.ts";
import { STACK_STALL_MS, StallDetector } from "../../../cli/progress/stall-detector.ts";
import type { ResolveImage } from "../stack/service-change.ts";
import type { PreparedStack } from "../stack/stack-objects.ts";
import { describeProgress, startTracker } from "./service-state.ts";
import { deployService } from "./start-service.ts";
import { EXITED, waitUntilReady } from "./wait-ready.ts";

export interface RolloutOptions {
  /** Services whose tasks are replaced even if they are unchanged. */
  readonly recreated: ReadonlySet<string>;
  /** Overrides each service's `pull_policy`. */
  readonly pull: string | undefined;
  readonly withRegistryAuth: boolean;
  /** For the whole rollout, in nanoseconds. If undefined, the wait ends when a service stalls. */
  readonly timeout: number | undefined;
}

interface Progress {
  stage: "waiting" | "deployed" | "started" | "ready" | "failed";
  isChanged: boolean;
  /** Each line is printed once, so that a crash loop does not flood the output. */
  readonly printed: Set<string>;
}

/**
 * Deploys each service as soon as its dependencies allow it, and waits until all are ready. The
 * first failure stops the rollout, unless the service is only an optional dependency.
 */
export function rollOut(
  context: CommandContext,
  prepared: PreparedStack,
  services: Services,
  options: RolloutOptions,
): Promise<void> {
  return new Rollout(context, prepared, services, options).run();
}

/** Only a tag that is looked up again can change the image. Every `up` counts as due for a periodic policy. */
export function resolutionOf(pullPolicy = "missing"): ResolveImage {
  return /^(always|daily|weekly|every_)/.test(pullPolicy) ? "always" : "changed";
}

class Rollout {
  readonly #context: CommandContext;
  readonly #prepared: PreparedStack;
  readonly #services: Services;
  readonly #options: RolloutOptions;
  readonly #progress = new Map<string, Progress>();
  readonly #condition = new Condition();
  readonly #stalls = new StallDetector(STACK_STALL_MS);
  readonly #failures: unknown[] = [];
  readonly #startMs: number;
  readonly #width: number;

  constructor(
    context: CommandContext,
    prepared: PreparedStack,
    services: Services,
    options: RolloutOptions,
  ) {
    this.#context = context;
    this.#prepared = prepared;
    this.#services = services;
    this.#options = options;
    this.#startMs = context.clock.monotonicMs();
    this.#width = Math.max(...[...services.keys()].map((key) => key.length));
    for (const key of services.keys()) {
      this.#progress.set(key, { stage: "waiting", isChanged: false, printed: new Set() });
    }
  }

  async run(): Promise<void> {
    const { interrupt, program } = this.#context;
    const work = [...this.#services.keys()].map(
      (key) => (signal: AbortSignal) => this.#runService(key, signal),
    );
    await runConcurrently(interrupt, work).catch((error: unknown) => this.#failures.push(error));
    const [cause] = this.#failures;
    if (cause === undefined) return;
    const waiting = [...this.#progress].flatMap(([key, { stage }]) =>
      stage === "waiting" ? key : [],
    );
    const skipped = waiting.length > 0 ? [`Not deployed: ${waiting.join(", ")}`] : [];
    if (!interrupt.aborted) {
      throw new ExitError([...this.#failures.map(messageOf), ...skipped].join("\n"), EXIT.failed, {
        cause,
      });
    }
    const advice = `Started updates continue in the background. Run '${program} up' again to finish.`;
    throw new ExitError([...skipped, advice].join("\n"), EXIT.interrupted, { cause });
  }

  async #runService(key: string, signal: AbortSignal): Promise<void> {
    const dependencies = [...dependenciesOf(this.#services, key)];
    const unmet = (): string[] =>
      dependencies.flatMap(([other, each]) => (this.#isMet(other, each) ? [] : other));
    if (unmet().length > 0) this.#say(key, `waiting for ${unmet().join(", ")}`);
    await this.#condition.until(() => unmet().length === 0, signal);
    const restarts = dependencies.some(
      ([other, { restart }]) => restart && this.#of(other).isChanged,
    );
    try {
      await this.#deploy(key, restarts, { ...this.#context, interrupt: signal });
    } catch (error) {
      if (signal.aborted) throw error;
      this.#say(key, "failed");
      const dependents = dependenciesOn(this.#services, key);
      if (dependents.length === 0 || dependents.some(({ required }) => required)) {
        this.#of(key).stage = "deployed";
        throw error;
      }
      this.#failures.push(error);
      this.#advance(key, "failed");
    }
  }

  async #deploy(key: string, restarts: boolean, context: CommandContext): Promise<void> {
    const { recreated, timeout, pull, withRegistryAuth } = this.#options;
    const resolveImage = resolutionOf(pull ?? this.#services.get(key)?.pull_policy);
    const say = (text: string): void => this.#say(key, text);
    const force = recreated.has(key) || restarts;
    const unchanged = await deployService(context, this.#prepared, {
      key,
      force,
      resolveImage,
      withRegistryAuth,
      say,
    });
    this.#of(key).isChanged = unchanged === undefined;
    this.#advance(key, "deployed");
    const name = `${this.#prepared.stackContext.stack}_${key}`;
    const hasStarted = startTracker();
    const state = await waitUntilReady(context, name, {
      timeout,
      unchanged,
      startMs: this.#startMs,
      stalls: this.#stalls,
      mayRecover: () =>
        [...this.#progress].some(([other, { isChanged }]) => other !== key && isChanged),
      onProgress: (observation) => {
        const { converged } = observation.assessment;
        const text = unchanged && converged ? undefined : describeProgress(observation);
        if (text !== undefined) say(text);
        if (converged) this.#advance(key, "ready");
        else
          this.#advance(
            key,
            hasStarted(observation, context.clock.monotonicMs()) ? "started" : "deployed",
          );
      },
    });
    const dependents = dependenciesOn(this.#services, key);
    if (state === EXITED && dependents.some((each) => each.condition === "service_healthy")) {
      throw new ExitError(
        `service ${name} ${EXITED}, but others wait for it to be healthy: ` +
          "keep it running, or use condition: service_completed_successfully",
      );
    }
    say(unchanged ? `${state}, unchanged` : state);
    this.#advance(key, "ready");
  }

  #isMet(key: string, { condition }: Dependency): boolean {
    const { stage } = this.#of(key);
    if (stage === "started") return condition === "service_started";
    return stage === "ready" || stage === "failed";
  }

  #advance(key: string, stage: Progress["stage"]): void {
    this.#of(key).stage = stage;
    this.#condition.changed();
  }

  #say(key: string, text: string): void {
    const { printed } = this.#of(key);
    if (!printed.has(text)) this.#context.stdout.write(`${key.padEnd(this.#width)}  ${text}\n`);
    printed.add(text);
  }

  #of(key: string): Progress {
    return must(this.#progress.get(key), "every service has a progress");
  }
}
