import { OperationalError } from "../../../base/errors.ts";
import type { Result } from "../../../base/result.ts";
import { TemplateBudget } from "../../../base/template/budget.ts";
import type {
  LogSubscriptionOptions,
  NodeDescription,
  Task,
} from "../../../model/generated/types.ts";
import { needsLease } from "../../../model/node/leases.ts";
import type { AgentPools } from "../volumes/carry-out.ts";
import { checkConvertedExist, checkVolumes } from "../volumes/check-volumes.ts";
import type { TaskFile } from "../../../model/task/task-file.ts";
import { holdsLease, isTemporary, type ProbeAnswer, type WriteCheck } from "../../engine/engine.ts";
import type {
  Engine,
  Exit,
  EngineTask,
  EngineVolume,
  EngineVolumes,
  LogLine,
  RestartPermits,
  RunListener,
  RunStatus,
  StartListener,
  StopListener,
  TroubleListener,
  Watchdog,
} from "../../engine/engine.ts";
import { expandTask } from "../../task/expand-task.ts";
import { networkIdsOf, type AgentNetworks } from "../agent-networks.ts";
import { taskFiles, type DependencyReader } from "./task-files.ts";
import { isReservation } from "../../../model/labels/reservation.ts";
import { untilAborted } from "../../../system/async/deadline.ts";
import { Semaphore } from "../../../system/async/semaphore.ts";
import { keptNetworks } from "../../../model/proxy/reload.ts";
import { LEASE_EXPIRED } from "../../../model/status/stored-texts.ts";
import type { HomeConfirmations } from "../volumes/home-confirmations.ts";

interface StandbyHooks {
  readonly pools: Pick<AgentPools, "prepare" | "markUsed"> | undefined;
  readonly homes: HomeConfirmations;
}

/**
 * Wraps an engine. Before a task is prepared or started, it waits for the task's networks, expands
 * its templates and writes its secrets and configs. It removes those files when the task ends,
 * unless it may restart in place. Reservations never reach the engine: they run until they are released.
 */
export class ExpandingEngine implements Engine {
  readonly #engine: Engine;
  readonly #describe: (signal: AbortSignal) => Promise<NodeDescription>;
  readonly #dependencies: DependencyReader;
  readonly #networks: Pick<AgentNetworks, "ready"> | undefined;
  readonly #standby: StandbyHooks | undefined;
  /** Tasks that start together wait for the first one's description. */
  readonly #describing = new Semaphore(1);
  #node: NodeDescription | undefined;

  /**
   * `describe` returns the description sent to the managers, which may differ from the engine's
   * own.
   */
  constructor(
    engine: Engine,
    describe: (signal: AbortSignal) => Promise<NodeDescription>,
    dependencies: DependencyReader,
    networks?: Pick<AgentNetworks, "ready">,
    standby?: StandbyHooks,
  ) {
    this.#standby = standby;
    this.#engine = engine;
    this.#describe = describe;
    this.#dependencies = dependencies;
    this.#networks = networks;
  }

  get watchdog(): Watchdog | undefined {
    return this.#engine.watchdog;
  }

  get volumes(): EngineVolumes | undefined {
    return this.#engine.volumes;
  }

  get restartPermits(): RestartPermits | undefined {
    return this.#engine.restartPermits;
  }

  async prepare(task: Task, signal: AbortSignal): Promise<void> {
    await this.#withFiles(task, signal, (expanded) => this.#engine.prepare(expanded, signal));
  }

  async start(task: Task, signal: AbortSignal, onUnchecked?: RunListener): Promise<void> {
    await this.#withFiles(task, signal, async (expanded, volumes) => {
      await this.#standby?.homes.confirm(task, volumes, signal);
      for (const { poolId } of volumes)
        if (poolId) await this.#standby?.pools?.markUsed(poolId, signal);
      await this.#engine.start(expanded, signal, onUnchecked).catch((cause: unknown) => {
        // The watchdog also stops a container that is not healthy yet.
        const hasFailed = cause instanceof OperationalError && !isTemporary(cause);
        if (!hasFailed || !this.watchdog?.get(task.id) || holdsLease(this.watchdog, task.id))
          throw cause;
        throw new OperationalError("failedPrecondition", `not started: ${LEASE_EXPIRED}`, {
          cause,
        });
      });
    });
  }

  /** Uses the files of the last run, because a restarted daemon has no secrets without a leader. */
  async restart(task: Task, signal: AbortSignal): Promise<void> {
    await this.#networks?.ready(networkIdsOf({ ...task, networks: keptNetworks(task) }), signal);
    const node = await this.#readNode(signal);
    await checkVolumes(this.volumes, task, signal);
    await this.#engine.restart?.(
      valueOrThrow(expandTask(task, node, new TemplateBudget())),
      signal,
    );
  }

  async reload(task: Task, config: Uint8Array, signal: AbortSignal): Promise<boolean> {
    await this.#networks?.ready(networkIdsOf({ ...task, networks: keptNetworks(task) }), signal);
    return this.#engine.reload?.(task, config, signal) ?? false;
  }

  describe(signal: AbortSignal): Promise<NodeDescription> {
    return this.#engine.describe(signal);
  }

  async wait(task: Task, signal: AbortSignal, onUnhealthy?: TroubleListener): Promise<Exit> {
    if (isReservation(task)) {
      await untilAborted(signal);
      throw signal.reason;
    }
    const exit = await this.#engine.wait(task, signal, onUnhealthy);
    // A program may exit with 0 on the watchdog's signal, but it has not finished its work.
    const hasExpired = needsLease(task) && !holdsLease(this.watchdog, task.id);
    await this.#release(task);
    return hasExpired ? { ...exit, error: `stopped: ${LEASE_EXPIRED}` } : exit;
  }

  async shutDown(task: Task, signal: AbortSignal): Promise<void> {
    if (isReservation(task)) return;
    await this.#engine.shutDown(task, signal);
    await this.#release(task);
  }

  remove(taskId: string, signal: AbortSignal): Promise<void> {
    return this.#engine.remove(taskId, signal);
  }

  inspect(task: Task, signal: AbortSignal): Promise<RunStatus | undefined> {
    if (isReservation(task)) return Promise.resolve(undefined);
    return this.#engine.inspect(task, signal);
  }

  cachedStatus(taskId: string): RunStatus | undefined {
    return this.#engine.cachedStatus?.(taskId);
  }

  list(signal: AbortSignal): Promise<readonly EngineTask[]> {
    return this.#engine.list(signal);
  }

  logs(task: Task, options: LogSubscriptionOptions, signal: AbortSignal): AsyncIterable<LogLine> {
    return this.#engine.logs(task, options, signal);
  }

  provide(task: Task, files: readonly TaskFile[], signal: AbortSignal): Promise<void> {
    return this.#engine.provide(task, files, signal);
  }

  withdraw(taskId: string): Promise<void> {
    return this.#engine.withdraw(taskId);
  }

  provided(): Promise<readonly string[]> {
    return this.#engine.provided();
  }

  async warnings(task: Task, signal: AbortSignal): Promise<readonly string[]> {
    if (this.#engine.warnings === undefined || this.#node === undefined) return [];
    const expanded = expandTask(task, this.#node, new TemplateBudget());
    return expanded.ok ? this.#engine.warnings(expanded.value, signal) : [];
  }

  async watchAnswers(task: Task, onSilence: TroubleListener, signal: AbortSignal): Promise<void> {
    await this.#engine.watchAnswers?.(task, onSilence, signal);
  }

  async probe(...args: Parameters<NonNullable<Engine["probe"]>>): Promise<ProbeAnswer | undefined> {
    return this.#engine.probe?.(...args);
  }

  async watchWrites(task: Task, signal: AbortSignal): Promise<WriteCheck | undefined> {
    const expanded = expandTask(task, await this.#readNode(signal), new TemplateBudget());
    return this.#engine.watchWrites?.(valueOrThrow(expanded), signal);
  }

  watchStops(listener: StopListener): () => void {
    return this.#engine.watchStops?.(listener) ?? (() => undefined);
  }

  watchStarts(listener: StartListener): () => void {
    return this.#engine.watchStarts?.(listener) ?? (() => undefined);
  }

  close(): Promise<void> {
    return this.#engine.close();
  }

  async #release({ id }: Task): Promise<void> {
    if (!this.restartPermits?.get(id)) await this.#engine.withdraw(id);
  }

  #readNode(signal: AbortSignal): Promise<NodeDescription> {
    return this.#describing.run(signal, async () => (this.#node ??= await this.#describe(signal)));
  }

  /** Runs `step` on the expanded task. Removes the task's files if the step fails permanently. */
  async #withFiles(
    task: Task,
    signal: AbortSignal,
    step: (expanded: Task, volumes: readonly EngineVolume[]) => Promise<void>,
  ): Promise<void> {
    try {
      await this.#networks?.ready(networkIdsOf(task), signal);
      if (isReservation(task)) return;
      const node = this.#node ?? (await this.#readNode(signal));
      // All templates of the task share one budget, because expansion blocks the event loop.
      const budget = new TemplateBudget();
      const expanded = valueOrThrow(expandTask(task, node, budget));
      const files = valueOrThrow(taskFiles(expanded, node, this.#dependencies, budget));
      if (files.length > 0) await this.#engine.provide(expanded, files, signal);
      const origins = this.volumes?.origins;
      // Otherwise a pool or the engine would create an empty one.
      if (origins) await checkConvertedExist(this.volumes, task, signal);
      await this.#standby?.pools?.prepare(task, signal);
      const volumes = await checkVolumes(this.#engine.volumes, task, signal);
      await step(origins ? await origins.prepare(expanded, signal) : expanded, volumes);
    } catch (error) {
      if (!signal.aborted && !isTemporary(error)) await this.#engine.withdraw(task.id);
      throw error;
    }
  }
}

function valueOrThrow<T>(result: Result<T, string>): T {
  if (result.ok) return result.value;
  throw new OperationalError("invalidArgument", result.error);
}
