import { messageOf } from "../../../../base/errors.ts";
import { servicePath } from "../../../../cli/client/services.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { canaryOf } from "../../../../cli/engine-api/service.ts";
import { EXIT, ExitError } from "../../../../cli/exit.ts";
import {
  STACK_STALL_MS,
  StallDetector,
  type Observation,
} from "../../../../cli/progress/stall-detector.ts";
import { waitForSurplus } from "../../../../cli/progress/wait-surplus.ts";
import type { Step } from "../project/plan-project.ts";
import type { HeldProject } from "../project/held-project.ts";
import { Condition } from "../../../../system/async/condition.ts";
import { runConcurrently } from "../../../../system/async/run-concurrently.ts";
import type { Requirement } from "../../core/up/plan-rollout.ts";
import { awaitJobWrites } from "./await-job-writes.ts";
import { checkPlacement } from "./check-placement.ts";
import { describeProgress, isUnstable, startTracker } from "../project/service-state.ts";
import type { StackObserver } from "../project/stack-observer.ts";
import { UnstartedError, mayHaveStarted } from "./release-point.ts";
import { startPulls } from "./start-pulls.ts";
import { applyStep } from "./start-service.ts";
import { EXITED, type ReadyOptions, waitUntilReady } from "./wait-ready.ts";
import { wantsPool } from "../../../../model/task/history.ts";

export interface RolloutOptions extends Pick<ReadyOptions, "isQuick"> {
  readonly observer: StackObserver;
  readonly held: HeldProject;
  /** For the whole rollout, in nanoseconds. If undefined, the wait ends when a service stalls. */
  readonly timeout: number | undefined;
  /** The command that finishes an incomplete rollout, such as "up". */
  readonly command: string;
  /** Promote each canary once it is ready, as a rollback does. */
  readonly promotes: boolean;
  /** Limits the time for which a crash is put down to another service's start. */
  readonly patienceMs?: number | undefined;
}

/** A service is "trying" until its canary awaits promotion. Its dependents are then "deferred". */
type Stage = "deployed" | "trying" | "started" | "ready" | "failed" | "canary" | "deferred";

const VERBS = { create: "creating", update: "updating", restart: "restarting" } as const;

/**
 * Executes each step as soon as its dependencies allow it, and waits until all are ready. The first
 * failure stops the rollout, unless the service is only an optional dependency. Returns the services
 * that wait for a promotion.
 */
export async function rollOut(
  context: CommandContext,
  steps: readonly Step[],
  options: RolloutOptions,
): Promise<ReadonlySet<string>> {
  await startPulls(context, steps, options.observer.nodes);
  return new Rollout(context, steps, options).run();
}

class Rollout {
  readonly #context: CommandContext;
  readonly #steps: readonly Step[];
  readonly #options: RolloutOptions;
  /** A service that still waits for its dependencies has no entry. */
  readonly #stages = new Map<string, Stage>();
  /** Each line is printed once, so that a crash loop does not flood the output. */
  readonly #printed = new Set<string>();
  readonly #condition = new Condition();
  readonly #stalls = new StallDetector(STACK_STALL_MS);
  readonly #failures: unknown[] = [];
  readonly #startMs: number;
  readonly #width: number;
  #hasStartedAny = false;

  constructor(context: CommandContext, steps: readonly Step[], options: RolloutOptions) {
    this.#context = context;
    this.#steps = steps;
    this.#options = options;
    this.#startMs = context.clock.monotonicMs();
    this.#width = Math.max(...steps.map(({ key }) => key.length));
  }

  async run(): Promise<ReadonlySet<string>> {
    const { interrupt, program, stderr } = this.#context;
    const work = this.#steps.map((step) => (signal: AbortSignal) => this.#runStep(step, signal));
    await runConcurrently(interrupt, work)
      .then(() => this.#awaitSurplus())
      .catch((error: unknown) => this.#failures.push(error));
    const waiting = this.#keysAt(undefined, "deferred");
    const skipped = waiting.length > 0 ? [`Not deployed: ${waiting.join(", ")}`] : [];
    const again = `'${program} ${this.#options.command}' again to finish.`;
    const [cause] = this.#failures;
    if (cause === undefined) {
      const unfinished = new Set(this.#keysAt("canary", "deferred"));
      if (unfinished.size > 0)
        stderr.write([...skipped, `After the promotion, run ${again}\n`].join("\n"));
      return unfinished;
    }
    const [lines, code] = interrupt.aborted
      ? [[...skipped, `Started updates continue in the background. Run ${again}`], EXIT.interrupted]
      : [[...this.#failures.map(messageOf), ...skipped], EXIT.failed];
    throw new (this.#hasStartedAny ? ExitError : UnstartedError)(lines.join("\n"), code, { cause });
  }

  /**
   * Waits until the tasks that scaling down removes have stopped. Includes unchanged services,
   * which an interrupted command may have scaled.
   */
  #awaitSurplus(): Promise<void> {
    const { observer, timeout } = this.#options;
    let readCount = 0;
    const read = async () => {
      // The last poll has seen every change of this rollout.
      const polled =
        readCount++ === 0 ? (await observer.latest()).services : (await observer.all()).values();
      const services = [...polled]
        .map(({ service }) => service)
        .filter(({ Spec }) => this.#steps.some(({ name }) => name === Spec.Name));
      return { services, tasks: await observer.allTasks() };
    };
    return waitForSurplus(this.#context, {
      read,
      timeout,
      startMs: this.#startMs,
      psCommand: `${this.#context.program} stack ps ${observer.stack}`,
    });
  }

  async #runStep(step: Step, signal: AbortSignal): Promise<void> {
    const { key, action, dependencies, after } = step;
    const unmet = (): string[] =>
      [...dependencies].flatMap(([other, each]) => (this.#isMet(other, each) ? [] : other));
    if (unmet().length > 0) this.#say(key, `waiting for ${unmet().join(", ")}`);
    await this.#condition.until(() => unmet().length === 0, signal);
    const canaries = this.#keysAt("canary").filter((other) => after.has(other));
    if (canaries.length > 0 && action !== "keep") {
      this.#say(key, `waiting for the promotion of ${canaries.join(", ")}`);
      this.#advance(key, "deferred");
      return;
    }
    try {
      await this.#deploy(step, { ...this.#context, interrupt: signal });
    } catch (error) {
      if (signal.aborted) throw error;
      this.#say(key, "failed");
      const dependents = this.#requirementsOn(key);
      if (dependents.length === 0 || dependents.some(({ required }) => required)) {
        this.#stages.set(key, "deployed");
        throw error;
      }
      this.#failures.push(error);
      this.#advance(key, "failed");
    }
  }

  async #deploy(step: Step, context: CommandContext): Promise<void> {
    const { observer, held, promotes } = this.#options;
    const { key, name, action } = step;
    if (action !== "keep") this.#say(key, VERBS[action]);
    await held.confirm();
    if (step.isApplied !== true) await applyStep(context, observer, step);
    if (step.pool?.mode === "auto" && step.before && !wantsPool(step.before.service.Spec.Labels))
      this.#say(key, "moving its data into a pool, with one restart");
    this.#advance(key, "deployed");
    let state = await this.#wait(step, context);
    if (promotes && this.#stages.get(key) === "trying") {
      await context.client.post(`${servicePath(name)}/promote`, {});
      observer.changed(name);
      state = await this.#wait(step, context);
    }
    if (state.endsWith(EXITED) && this.#isAwaitedHealthy(key)) {
      throw new ExitError(
        `service ${name} ${EXITED}, but others wait for it to be healthy: ` +
          "keep it running, or use condition: service_completed_successfully",
      );
    }
    this.#say(key, action === "keep" ? `${state}, unchanged` : state);
    if (this.#needsCopy(step)) await awaitJobWrites(context, observer.stack, key);
    this.#advance(key, this.#stages.get(key) === "trying" ? "canary" : "ready");
  }

  #wait(step: Step, context: CommandContext): Promise<string> {
    const { key, name, action, before } = step;
    const unchanged = action === "keep" ? before : undefined;
    const { observer, command } = this.#options;
    const hasStarted = startTracker();
    return waitUntilReady(context, name, {
      timeout: this.#options.timeout,
      promotes: this.#options.promotes,
      isQuick: this.#options.isQuick,
      undoCommand: `skein rollback -p ${observer.stack}${command === "up" ? "" : " --to RELEASE"}`,
      unchanged: unchanged?.service,
      isStable: !!unchanged && !step.isUnverified && !isUnstable(unchanged, context.clock.wallMs()),
      startMs: this.#startMs,
      stalls: this.#stalls,
      observe: (mustBeNew) => this.#observe(step, mustBeNew),
      mayRecover: () => this.#mayRecover(step),
      onProgress: (observation, isHealthy) => {
        const { converged } = observation.assessment;
        const text = unchanged && converged ? undefined : describeProgress(observation);
        const status = observation.service.UpdateStatus;
        const isRollback = !unchanged && status?.State?.startsWith("rollback") === true;
        if (text !== undefined) this.#say(key, isRollback ? "returning to the old version" : text);
        // The old tasks of a service that rolls back must not admit its dependents.
        if (isRollback) this.#advance(key, "deployed");
        else if (canaryOf(status) !== undefined) this.#advance(key, "trying");
        // Without a health check, only the monitor period shows that a task does not exit at once.
        else if (isHealthy) this.#advance(key, "ready");
        else
          this.#advance(
            key,
            hasStarted(observation, context.clock.monotonicMs()) ? "started" : "deployed",
          );
      },
    });
  }

  async #observe(step: Step, mustBeNew: boolean): Promise<Observation> {
    const { observer, timeout } = this.#options;
    const observation = await observer.next(step.name, mustBeNew);
    if (!this.#hasStartedAny && (await mayHaveStarted(this.#context, step, observation)))
      this.#hasStartedAny = true;
    if (timeout === undefined) checkPlacement(this.#context, observation, observer.nodes);
    return observation;
  }

  /**
   * True if a crash may be due to another changed service, which can initialize for long after it is
   * ready. A service that holds others back gets that patience only for its own dependencies.
   */
  #mayRecover(step: Step): boolean {
    const { patienceMs = Infinity } = this.#options;
    if (this.#context.clock.monotonicMs() - this.#startMs > patienceMs) return false;
    const isAwaited = this.#isAwaitedHealthy(step.key);
    return this.#steps.some(({ key, action }) => {
      const stage = this.#stages.get(key);
      if (key === step.key || action === "keep" || stage === undefined) return false;
      return !isAwaited || step.after.has(key) || stage === "deployed" || stage === "started";
    });
  }

  #needsCopy({ key, kind, action, isUnverified }: Step): boolean {
    const hasRun = kind === "job" && (action !== "keep" || isUnverified);
    return hasRun && this.#requirementsOn(key).length > 0 && this.#steps.some(({ pool }) => pool);
  }

  #isAwaitedHealthy(key: string): boolean {
    return this.#requirementsOn(key).some(({ condition }) => condition === "service_healthy");
  }

  #isMet(key: string, { condition }: Requirement): boolean {
    const stage = this.#stages.get(key);
    if (stage === "started") return condition === "service_started";
    return stage !== undefined && stage !== "deployed" && stage !== "trying";
  }

  #requirementsOn(key: string): readonly Requirement[] {
    return this.#steps.flatMap(({ dependencies }) => dependencies.get(key) ?? []);
  }

  #keysAt(...stages: readonly (Stage | undefined)[]): readonly string[] {
    return this.#steps.flatMap(({ key }) => (stages.includes(this.#stages.get(key)) ? key : []));
  }

  #advance(key: string, stage: Stage): void {
    if (this.#stages.get(key) === stage) return;
    this.#stages.set(key, stage);
    this.#condition.changed();
  }

  #say(key: string, text: string): void {
    const line = `${key.padEnd(this.#width)}  ${text}\n`;
    if (!this.#printed.has(line)) this.#context.stdout.write(line);
    this.#printed.add(line);
  }
}
