import { errorCodeOf, OperationalError } from "../../base/errors.ts";
import { formatDuration } from "../../base/notation/duration.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import { LABELS } from "../../model/labels/table.ts";
import type { EngineClient } from "../client/client.ts";
import { servicePath } from "../client/services.ts";
import type { CommandContext } from "../command.ts";
import type { Node } from "../engine-api/node.ts";
import { canaryOf, type Service } from "../engine-api/service.ts";
import type { Task } from "../engine-api/task.ts";
import { EXIT, ExitError } from "../exit.ts";
import { filterQuery } from "../flags/filter-flag.ts";
import type { TextOutput } from "../cli-environment.ts";
import {
  assess,
  describeDownNodes,
  describePulls,
  isScheduled,
  slotProblem,
  type Assessment,
} from "./assess.ts";
import { MonitorPeriod } from "./monitor-period.ts";
import { ProgressDisplay } from "./progress-display.ts";
import { SERVICE_STALL_MS, StallDetector, type Observation } from "./stall-detector.ts";
import { pausedError, stalledError } from "./wait-errors.ts";
import { waitForSurplus } from "./wait-surplus.ts";
import { POLL_MS, inBackground, outageTolerance, type OutageTolerance } from "./poll.ts";

/** A job with no active task for this long has failed. Shorter gaps between tasks are normal. */
const STUCK_MS = 5000;
const NS_PER_MS = 1e6;

export interface WaitOptions {
  readonly quiet: boolean;
  /** In nanoseconds. If undefined, the wait ends when the service stalls. */
  readonly timeout: number | undefined;
  /** True if the user requested the rollback, so that it is not a failure. */
  readonly rollbackAsked?: boolean;
  /** Advised instead of `service rollback`, which after two failed updates restores a broken spec. */
  readonly undoCommand?: string;
  /** Shared by services that are deployed together. */
  readonly stalls?: StallDetector;
  /** Monotonic time from which `timeout` counts. Defaults to the start of the wait. */
  readonly startMs?: number;
  /** The service, if the command did not change it. */
  readonly unchanged?: Service | undefined;
  /** Skips the monitor period. Defaults to true for an unchanged service. */
  readonly isStable?: boolean;
  /** Replaces the fixed pause between polls, except during the monitor period. */
  readonly pauseMs?: (waitedMs: number) => number;
  /**
   * Replaces the requests of each poll. At the end of the monitor period, it must not reuse a
   * response. The caller then also waits for the surplus tasks.
   */
  readonly observe?: (mustBeNew: boolean) => Promise<Observation>;
  /** Receives every observation first. Returns true to end the wait. */
  readonly isDone?: (observation: Observation) => boolean;
}

/**
 * Shows progress until a service has converged and stayed stable for its monitor period, and its
 * surplus tasks have stopped. Rejects if the update is paused or rolled back, on a stall, on timeout
 * and on Ctrl-C.
 */
export async function waitForService(
  context: CommandContext,
  reference: string,
  options: WaitOptions,
): Promise<void> {
  const watch = new ServiceWatcher(context, reference, options);
  try {
    while (!(await watch.poll())) await context.clock.sleep(watch.pauseMs, context.interrupt);
    if (options.observe === undefined) await watch.awaitSurplus();
  } catch (error) {
    if (errorCodeOf(error) !== "cancelled") throw error;
    const message = inBackground(`${context.program} service ps ${watch.name}`);
    throw new ExitError(message, EXIT.interrupted, { cause: error });
  }
}

class ServiceWatcher {
  readonly #context: CommandContext;
  readonly #reference: string;
  readonly #options: WaitOptions;
  readonly #display: ProgressDisplay;
  readonly #stalls: StallDetector;
  readonly #startMs: number;
  readonly #tolerate: OutageTolerance;
  readonly #createdMs: number;
  readonly #monitor = new MonitorPeriod();
  #hasConverged = false;
  #stuckMs: number | undefined;
  #last: Assessment | undefined;
  #name: string;
  /** First rollback message. The final status no longer includes the cause. */
  #rollbackReason = "";
  #canary = "";

  constructor(context: CommandContext, reference: string, options: WaitOptions) {
    this.#context = context;
    this.#reference = reference;
    this.#name = reference;
    this.#options = options;
    this.#display = new ProgressDisplay(options.quiet ? NULL_OUTPUT : context.stdout);
    this.#stalls = options.stalls ?? new StallDetector(SERVICE_STALL_MS);
    this.#tolerate = outageTolerance(context.clock);
    this.#createdMs = context.clock.monotonicMs();
    this.#startMs = options.startMs ?? this.#createdMs;
  }

  /** Service name for use in messages. */
  get name(): string {
    return this.#name;
  }

  /** Time until the next poll. One of them falls on the end of the monitor period. */
  get pauseMs(): number {
    const waitedMs = this.#context.clock.monotonicMs() - (this.#monitor.endMs ?? this.#createdMs);
    if (waitedMs < 0) return Math.min(POLL_MS, Math.ceil(-waitedMs));
    return this.#options.pauseMs?.(waitedMs) ?? POLL_MS;
  }

  /** Returns true when the wait is over. */
  async poll(): Promise<boolean> {
    if (this.#context.interrupt.aborted) throw new OperationalError("cancelled", "Interrupted");
    this.#checkTimeout();
    const mustBeNew = this.#context.clock.monotonicMs() >= (this.#monitor.endMs ?? Infinity);
    const observation = await this.#tolerate(
      this.#options.observe?.(mustBeNew) ?? observe(this.#context.client, this.#reference),
    );
    if (observation === undefined) return false;
    const { service, assessment } = observation;
    this.#last = assessment;
    this.#name = service.Spec.Name ?? this.#reference;
    if (isScheduled(service)) {
      const { program } = this.#context;
      this.#display.end(`job scheduled: use '${program} job run ${this.#name}' to run it now`);
      return true;
    }
    if (this.#options.isDone?.(observation) === true) return true;
    const { State: actual, Message: canary = "" } = service.UpdateStatus ?? {};
    if (canaryOf(service.UpdateStatus) === "ready") {
      if (canary !== this.#canary) this.#display.end(canary);
      this.#canary = canary;
      return actual === "paused";
    }
    const { State: state = "", Message: message = "" } = this.#updateStatus(service) ?? {};
    if (state.startsWith("rollback")) this.#rollbackReason ||= message;
    if (state === "paused" || state === "rollback_paused")
      throw pausedError(observation, this.#options.undoCommand);
    if (state === "completed" && this.#monitor.endMs === undefined && !assessment.converged) {
      // An update does not wait for the replicas that were added with it.
      const isStarting = assessment.slots.some((slot) => slot.share < 1 && !slotProblem(slot));
      if (!isStarting) return true; // Trust the orchestrator: it also counts tasks that our filter hides.
    }
    this.#checkStalled(observation);
    return this.#checkConverged(observation, state);
  }

  awaitSurplus(): Promise<void> {
    const { client, program, stdout } = this.#context;
    const { quiet, timeout } = this.#options;
    const read = async () => {
      const service = await client.get<Service>(servicePath(this.#reference));
      const filters = filterQuery([["service", service.ID]]);
      return { services: [service], tasks: await client.get<Task[]>("/tasks", { filters }) };
    };
    return waitForSurplus(
      { ...this.#context, stdout: quiet ? NULL_OUTPUT : stdout },
      { read, timeout, startMs: this.#startMs, psCommand: `${program} service ps ${this.#name}` },
    );
  }

  /** Ignores the outcome of an earlier command's update. */
  #updateStatus({ UpdateStatus: status }: Service): Service["UpdateStatus"] {
    if (canaryOf(status) !== undefined) return status;
    const isOver = !["updating", "rollback_started"].includes(status?.State ?? "");
    return isOver && deepEqual(status, this.#options.unchanged?.UpdateStatus) ? undefined : status;
  }

  #checkStalled(observation: Observation): void {
    if (this.#options.timeout !== undefined) return;
    if (this.#stalls.observe(observation, this.#context.clock.monotonicMs())) {
      throw stalledError(
        observation,
        this.#stalls.limitMs,
        this.#context.waitFlag,
        this.#options.undoCommand,
      );
    }
  }

  #checkConverged(observation: Observation, state: string): boolean {
    const { service, assessment } = observation;
    const nowMs = this.#context.clock.monotonicMs();
    const rollingBack = state.startsWith("rollback");
    const rolledBack = rollingBack && this.#options.rollbackAsked !== true;
    if (!assessment.converged) {
      this.#monitor.reset();
      const verify = this.#hasConverged ? { verify: "Detected task failure" } : {};
      this.#display.show(assessment, { rollingBack, ...verify });
      this.#checkStuck(assessment, nowMs);
      return false;
    }
    if (assessment.isJob) {
      this.#display.show(assessment, { rollingBack });
      this.#display.end("job complete");
      return true;
    }
    this.#hasConverged = true;
    const leftMs = this.#monitor.record(observation, nowMs);
    const { unchanged, isStable = unchanged !== undefined } = this.#options;
    if (!isStable && leftMs > 0) {
      const seconds = Math.ceil(Math.round(leftMs) / 1000);
      const verify = `Waiting ${seconds} seconds to verify that tasks are stable...`;
      this.#display.show(assessment, { rollingBack, verify });
      return false;
    }
    // The orchestrator runs its own monitor period, which may end later.
    if (state === "updating" || state === "rollback_started") return false;
    this.#display.show(assessment, { rollingBack, verify: `Service ${service.ID} converged` });
    if (rolledBack) throw new ExitError(`service update rolled back: ${this.#rollbackReason}`);
    return true;
  }

  /** Fails the wait if a job's tasks have failed permanently. */
  #checkStuck(assessment: Assessment, nowMs: number): void {
    if (!assessment.isStuck) this.#stuckMs = undefined;
    else this.#stuckMs ??= nowMs;
    if (this.#stuckMs === undefined || nowMs - this.#stuckMs < STUCK_MS) return;
    throw new ExitError(`job ${this.#name} will not complete: ${describeShortfall(assessment)}`);
  }

  #checkTimeout(): void {
    const { timeout } = this.#options;
    const elapsedMs = this.#context.clock.monotonicMs() - this.#startMs;
    if (timeout === undefined || elapsedMs < timeout / NS_PER_MS) return;
    throw new ExitError(
      `service ${this.#name} has not converged after ${formatDuration(timeout)}: ${describeShortfall(this.#last)}\n` +
        `The operation continues in background: use '${this.#context.program} service ps ${this.#name}' to check progress.`,
    );
  }
}

export const NULL_OUTPUT: TextOutput = {
  write: () => undefined,
  writeBytes: () => Promise.resolve(),
  isTerminal: false,
  columns: 80,
};

export async function observe(client: EngineClient, reference: string): Promise<Observation> {
  const service = await client.get<Service>(`/services/${encodeURIComponent(reference)}`);
  const filters = filterQuery([
    ["service", service.ID],
    ["_up-to-date", "true"],
  ]);
  const tasks = await client.get<Task[]>("/tasks", { filters });
  const nodes = await client.get<Node[]>("/nodes");
  return withPulls(client, { service, tasks, assessment: assess(service, tasks, nodes) }, nodes);
}

/** Makes a request only while an update is between batches. */
export async function withPulls(
  client: EngineClient,
  { service, tasks, assessment }: Observation,
  nodes: readonly Node[],
): Promise<Observation> {
  const isUpdating = ["updating", "rollback_started"].includes(service.UpdateStatus?.State ?? "");
  if (!isUpdating || assessment.converged || assessment.slots.length > assessment.done)
    return { service, tasks, assessment };
  const labelled = filterQuery([
    ["service", service.ID],
    ["label", LABELS.pull.key],
    ["desired-state", "running"],
  ]);
  const pulls = describePulls(await client.get<Task[]>("/tasks", { filters: labelled }), nodes);
  return { service, tasks, assessment: { ...assessment, pulls } };
}

function describeShortfall(assessment: Assessment | undefined): string {
  if (assessment === undefined) return "the daemon did not answer";
  const { done, wanted, slots, converged, isJob } = assessment;
  if (converged) return "all tasks run, but not yet for the whole monitor period";
  if (wanted === undefined) return "no tasks were created: does a node meet the constraints?";
  const count = `${done} out of ${wanted} tasks ${isJob ? "complete" : "running"}`;
  const reasons = new Set(slots.flatMap((slot) => slotProblem(slot) ?? []));
  return [count, ...reasons, describeDownNodes(assessment) ?? []].flat().join("; ");
}
