import { backoffMs } from "../../base/backoff.ts";
import { OperationalError, messageOf, reasonOf } from "../../base/errors.ts";
import type { Prng } from "../../base/prng.ts";
import type {
  NodeDescription,
  SessionMessage,
  Task,
  SessionRequestExtension,
} from "../../model/generated/types.ts";
import { isShutDown } from "../../model/node/condition.ts";
import { attemptTimeoutMs } from "../../model/node/reconnect.ts";
import { isTerminal } from "../../model/task/task-state.ts";
import type { Log } from "../../system/log.ts";
import type { Channel } from "../../system/rpc.ts";
import { Wake } from "../../system/async/wake.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import type { Engine } from "../engine/engine.ts";
import { AGENT_DEFAULTS, type AgentDeps, type AgentOptions } from "./agent-deps.ts";
import { SessionBackoff, retry } from "../../system/async/retry.ts";
import { requestAttachments } from "./attachments.ts";
import { followOverlays } from "./agent-networks.ts";
import { EarlyPulls } from "./early-pulls.ts";
import { EarlierTasks } from "./tasks/earlier-tasks.ts";
import { ExpandingEngine } from "./tasks/expanding-engine.ts";
import { HostReader } from "./host-reader.ts";
import { KnownManagers } from "./known-managers.ts";
import { dialForData, findLeader, runUntilSkeinManager } from "./leader-search.ts";
import { NodeDescriber } from "./node-describer.ts";
import { LogPublisher } from "./log-publisher.ts";
import { PassageAcceptor } from "./passages.ts";
import { Reporter } from "./tasks/reporter.ts";
import { DescriptionChanged, runSession } from "./session.ts";
import { VolumeOrders } from "./volumes/volume-orders.ts";
import { reportVolumes } from "./volumes/volume-reports.ts";
import { TaskJournal } from "./tasks/task-journal.ts";
import { TaskSet } from "./tasks/task-set.ts";
import { EndpointJournal } from "./standalone/endpoint-journal.ts";
import { StandaloneNetworks } from "./standalone/standalone-networks.ts";
import { reportStuckStarts } from "./tasks/stuck-starts.ts";
import { shutDown } from "./shut-down.ts";
import { HomeConfirmations } from "./volumes/home-confirmations.ts";

/**
 * Runs the tasks assigned to this node until `signal` aborts. Containers keep running afterwards.
 * While no manager is reachable, tasks keep their last desired state. Throws if the disk fails.
 * Source of the behaviour: swarmkit agent.
 */
export async function runAgent(deps: AgentDeps, signal: AbortSignal): Promise<void> {
  const { clock, storage, dependencies, networks, pools } = deps;
  const earlier = new EarlierTasks(clock, deps.onEarlierTasksRejected);
  const standby = { pools, homes: new HomeConfirmations(clock) };
  const engine = new ExpandingEngine(deps.engine, deps.describe, dependencies, networks, standby);
  const log = deps.log.child("agent");
  const options = { ...AGENT_DEFAULTS, ...deps.options };
  const journal = new TaskJournal(storage, clock);
  const reporter = new Reporter({ clock, log, rpcTimeoutMs: options.rpcTimeoutMs });
  const tasks = new TaskSet({ ...deps, engine, log, journal, reporter, dependencies, earlier });
  const logs = new LogPublisher({ engine, clock, log, tasks });
  const pulls = new EarlyPulls({ ...options, engine: deps.engine, clock, log });
  const { passages: server } = deps;
  const passages = server && new PassageAcceptor({ server, clock, log, tasks });
  const { volumes } = deps.engine;
  const mayRead = deps.keepsVolumesPrivate !== true;
  const orders = volumes && new VolumeOrders({ ...deps, volumes, mayRead, log });
  if (orders) orders.onCount = (count) => tasks.restarts.setVolumeOrders(count);
  const managers = new KnownManagers([...(await journal.readManagers()), ...deps.managers]);
  deps.onManagersLoaded((address) => {
    if (managers.add(address)) journal.putManagers(managers.addresses);
  });
  const journaledTasks = await journal.readTasks();
  await removeLeftoverFiles(engine, journaledTasks, log, signal);
  const endpoints = networks?.containers.endpoints;
  const replaced = new EndpointJournal(storage);
  if (endpoints) await replaced.load();
  tasks.adopt(journaledTasks);
  deps.onTasksLoaded(() => tasks.tasks);
  const standalone =
    endpoints &&
    new StandaloneNetworks({
      ...options,
      engine: endpoints,
      journal: replaced,
      networks,
      tasks,
      clock,
      log,
    });
  if (standalone) deps.onStandalone(standalone);
  const sessions = new Sessions(
    { ...deps, log, options },
    { journal, reporter, tasks, pulls, logs, passages, orders, managers, standalone, ...standby },
  );
  deps.onStarted?.(
    (hooks) => shutDown({ ...deps, tasks, reporter, sessions, pools, log }, hooks, signal),
    () => tasks.leases.prolong(signal),
  );
  await runConcurrently(signal, [
    (inner) => journal.run(inner),
    (inner) => tasks.run(inner),
    (inner) => reportStuckStarts({ tasks, networks, clock }, inner),
    (inner) => pulls.run(inner),
    async (inner) => orders?.run(inner),
    (inner) => sessions.run(inner),
    async (inner) => standalone?.run(inner),
    (inner) => deps.networks?.run(inner, () => managers.addresses) ?? Promise.resolve(),
  ]);
}

/**
 * Removes the files of tasks that ended or were removed while the daemon was down. If the journal was
 * lost, every container keeps its files, because the engine may be starting it. The sweep after the
 * first complete assignment list handles those.
 */
async function removeLeftoverFiles(
  engine: Engine,
  journaledTasks: readonly Task[],
  log: Log,
  signal: AbortSignal,
): Promise<void> {
  const taskIds = await engine.provided();
  if (taskIds.length === 0) return;
  const alive = new Map(journaledTasks.map(({ id, status }) => [id, !isTerminal(status.state)]));
  const hasUnknownTask = taskIds.some((taskId) => !alive.has(taskId));
  const existing = hasUnknownTask ? await containerTaskIds(engine, signal) : undefined;
  for (const taskId of taskIds) {
    if (alive.get(taskId) ?? existing?.has(taskId) ?? true) continue;
    if (alive.has(taskId) && engine.restartPermits?.get(taskId)) continue;
    log.info("removed the files of a finished task", { taskId });
    await engine.withdraw(taskId);
  }
}

/** Returns undefined if the engine is unreachable or fails. */
async function containerTaskIds(
  engine: Engine,
  signal: AbortSignal,
): Promise<ReadonlySet<string> | undefined> {
  try {
    const tasks = await engine.list(signal);
    return new Set(tasks.map(({ taskId }) => taskId));
  } catch (error) {
    if (signal.aborted || !(error instanceof OperationalError)) throw error;
    return undefined;
  }
}

interface AgentComponents {
  readonly journal: TaskJournal;
  readonly reporter: Reporter;
  readonly tasks: TaskSet;
  readonly pulls: EarlyPulls;
  readonly logs: LogPublisher;
  readonly passages: PassageAcceptor | undefined;
  readonly orders: VolumeOrders | undefined;
  readonly homes: HomeConfirmations;
  readonly managers: KnownManagers;
  readonly standalone: StandaloneNetworks | undefined;
}

type SessionsDeps = AgentDeps & { readonly options: AgentOptions };

/** A session that lasts this long resets the reconnect backoff. */
const STABLE_SESSION_MS = 1_000;
const MAX_OPEN_MS = attemptTimeoutMs(Infinity);
const DESCRIBE_RETRY_MS = 1_000;
/** Longest wait for the engine before a restarted agent opens its session. */
const FIRST_DESCRIPTION_MS = 100;
const WARN_FROM_MS = 500;

/** Keeps a session open, reconnecting after every failure. */
class Sessions {
  /** True if the leader has marked this node down for its host's shutdown. */
  isShutdownStored = false;
  readonly #deps: SessionsDeps;
  readonly #components: AgentComponents;
  readonly #prng: Prng;
  readonly #backoff: SessionBackoff;
  readonly #descriptionChanged: Wake;
  readonly #describer: NodeDescriber;
  readonly #machine: SessionRequestExtension;
  readonly #usageReader = new HostReader();
  readonly #volumeReader = new HostReader();
  #description: NodeDescription | undefined;
  #sessionId = "";
  #lastAddress: string | undefined;
  #failedOpens = 0;
  /** Monotonic time at which the latest session opened. Undefined if it failed to open. */
  #openedAtMs: number | undefined;
  /** Time at which the last stable session ended, or the agent started. */
  #lostAtMs: number;

  constructor(deps: SessionsDeps, components: AgentComponents) {
    this.#deps = deps;
    this.#components = components;
    this.#prng = deps.entropy.prng();
    this.#backoff = new SessionBackoff(this.#prng);
    this.#descriptionChanged = deps.described ?? new Wake();
    this.#describer = new NodeDescriber({ ...deps, described: this.#descriptionChanged });
    this.#lastAddress = deps.ownAddress;
    this.#machine = { instance: String(deps.clock.wallMs()), address: deps.ownAddress ?? "" };
    this.#lostAtMs = deps.clock.monotonicMs();
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#awaitFirstDescription(signal);
    while (!signal.aborted) {
      try {
        await this.#runSession(this.#description, signal);
      } catch (error) {
        if (signal.aborted) return;
        this.#components.tasks.restarts.setLeader(false);
        if (error instanceof DescriptionChanged) {
          this.#description = error.description;
          this.#lastAddress = undefined;
          this.#lostAtMs = this.#deps.clock.monotonicMs();
          continue;
        }
        this.#recordFailure();
        this.#onNoSession(error);
        const retryInMs = Math.round(this.#backoff.nextMs());
        const { log, clock } = this.#deps;
        const fields = { address: this.#lastAddress, retryInMs, reason: messageOf(error) };
        if (retryInMs < WARN_FROM_MS) log.info("no session", fields);
        else log.warn("no session", fields);
        await clock.sleep(retryInMs, signal);
      }
    }
  }

  announceShutdown(isPoweringOff: boolean): void {
    this.#description = this.#describer.enterShutdown(isPoweringOff);
  }

  /** Opens and runs one session. Throws when the session is lost. */
  async #runSession(description: NodeDescription | undefined, signal: AbortSignal): Promise<void> {
    const { clock, log, options, symptoms, followSites } = this.#deps;
    const { managers, reporter, tasks, pulls, logs, passages, orders, homes } = this.#components;
    this.#openedAtMs = undefined;
    const lastSession = { lostAtMs: this.#lostAtMs, justTried: this.#lastAddress };
    const search = { ...this.#deps, managers, prng: this.#prng, onNoSession: this.#onNoSession };
    const target = await findLeader(search, lastSession, signal);
    if (target === undefined) throw new Error("No manager is known");
    const { channel, address } = target;
    this.#lastAddress = address;
    const onMessage = (message: SessionMessage): void => {
      if (this.#openedAtMs === undefined) {
        this.#openedAtMs = clock.monotonicMs();
        managers.observe(address, "success");
        tasks.restarts.setLeader(true);
        log.info("session opened", { sessionId: message.sessionId, address });
      }
      this.#onMessage(message, channel);
    };
    try {
      await runSession(
        {
          ...{ channel, clock, log, options, symptoms, followSites },
          describe: (inner) => this.#describer.describe(inner),
          described: this.#descriptionChanged,
          description,
          sessionId: this.#sessionId,
          machine: this.#machine,
          openTimeoutMs: this.#openTimeoutMs(),
          onMessage,
          onAssignments: (message) => {
            tasks.apply(message);
            pulls.onAssignments(message);
          },
          answerLogs: (inner) => logs.run(channel, inner),
          reportUsage: this.#reportUsage,
          answerPassages: async (inner) => passages?.run(channel, inner),
          followNetworks: (sessionId, inner) =>
            runUntilSkeinManager(
              search,
              address,
              (each) => this.#followNetworks(channel, sessionId, each),
              inner,
            ),
          report: (sessionId, inner) =>
            runConcurrently(inner, [
              (each) => reporter.run(channel, sessionId, each),
              (each) => pulls.sync(channel, each),
              (each) => tasks.leases.renew(channel, each),
              (each) => homes.use(channel, each),
              (each) => this.#reportVolumes(channel, each),
              async (own) => orders?.listen(channel, () => dialForData(search, target, own), own),
            ]),
        },
        signal,
      );
    } finally {
      channel.close();
    }
  }

  readonly #reportUsage = (channel: Channel, signal: AbortSignal): Promise<void> =>
    this.#usageReader.run(async () => this.#deps.reportUsage?.(channel, signal), signal);

  #reportVolumes(channel: Channel, signal: AbortSignal): Promise<void> {
    return this.#volumeReader.run(() => reportVolumes({ ...this.#deps, channel }, signal), signal);
  }

  readonly #onNoSession = (error: unknown): void => {
    if (reasonOf(error) === "nodeRemoved") this.#components.tasks.restarts.revokeAll();
    this.#deps.onNoSession?.(error);
  };

  async #followNetworks(channel: Channel, sessionId: string, signal: AbortSignal): Promise<void> {
    const { networks, findListeners, clock, log, options } = this.#deps;
    if (networks === undefined) return;
    const { containers } = networks;
    const { rpcTimeoutMs } = options;
    const call = { channel, networks, containers, sessionId, clock, log, rpcTimeoutMs };
    await runConcurrently(signal, [
      (inner) => followOverlays({ ...call, findListeners }, inner),
      (inner) => requestAttachments(call, inner),
      async (inner) => this.#components.standalone?.serve(channel, inner),
    ]);
  }

  /** The manager may be overloaded, so each attempt gets more time. */
  #openTimeoutMs(): number {
    const firstMs = this.#deps.options.openTimeoutMs;
    const maxMs = Math.max(firstMs, MAX_OPEN_MS);
    return backoffMs({ firstMs, maxMs, factor: 1.5 }, this.#failedOpens + 1);
  }

  #onMessage(message: SessionMessage, channel: Channel): void {
    const { managers, journal, tasks } = this.#components;
    if (message.node?.description) tasks.setNode(message.node.description);
    this.#sessionId = message.sessionId;
    this.isShutdownStored = isShutDown(message.node);
    if (managers.replace(message.managers)) journal.putManagers(managers.addresses);
    this.#deps.onSession(message, channel);
  }

  /** Updates the manager's weight, the open timeout and the backoff after a session fails. */
  #recordFailure(): void {
    const { clock } = this.#deps;
    if (this.#lastAddress !== undefined)
      this.#components.managers.observe(this.#lastAddress, "failure");
    if (this.#openedAtMs === undefined) {
      this.#failedOpens++;
    } else if (clock.monotonicMs() - this.#openedAtMs >= STABLE_SESSION_MS) {
      this.#failedOpens = 0;
      this.#lostAtMs = clock.monotonicMs();
      this.#backoff.reset();
    }
  }

  /**
   * A busy Docker Engine can take longer to describe its node than the leader waits for a restart.
   * A node with tasks therefore registers without a description, and sends any change later.
   */
  async #awaitFirstDescription(signal: AbortSignal): Promise<void> {
    const wake = new Wake();
    let isLate = false;
    void this.#describe(signal).then((description) => {
      this.#description ??= description;
      (isLate ? this.#descriptionChanged : wake).set();
    });
    const cancel = this.#deps.clock.after(FIRST_DESCRIPTION_MS, () => {
      isLate = this.#components.tasks.tasks.length > 0;
      if (isLate) wake.set();
    });
    await wake.wait(signal);
    cancel();
  }

  /** Retries until it succeeds, because the engine may start after this daemon. */
  async #describe(signal: AbortSignal): Promise<NodeDescription | undefined> {
    const { clock, log } = this.#deps;
    if (signal.aborted) return undefined;
    const backoff = (error: unknown): number => {
      log.warn("cannot read the node description from the engine", {
        retryInMs: DESCRIBE_RETRY_MS,
        error,
      });
      return DESCRIBE_RETRY_MS;
    };
    // `backoff` never gives up, so only an abort rejects.
    return retry({ clock, signal, backoff }, () => this.#describer.describe(signal)).catch(
      () => undefined,
    );
  }
}
