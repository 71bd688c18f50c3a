import type { Prng } from "../../base/prng.ts";
import { OperationalError, notLeading } from "../../base/errors.ts";
import type { Duration, TaskStatus } from "../../model/generated/types.ts";
import { withShortTexts } from "../../model/task/task-status.ts";
import { durationOf } from "../../model/time.ts";
import { newId } from "../../system/entropy.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import { TaskStatusCodec } from "../../wire/generated/codecs.ts";
import type { Change } from "../store/store.ts";
import { STREAMS_PER_TURN, TurnLimit, forEachInTurns } from "../../system/async/pacing.ts";
import { followStore } from "../../system/async/watch-store.ts";
import { ClusterUpdates } from "./cluster-updates.ts";
import type { DispatcherDeps } from "./dispatcher-deps.ts";
import { FailureDetector } from "./failure-detector.ts";
import { FindingWriter } from "./finding-writer.ts";
import { requireNode, refreshReady, writeReady, type Registration } from "./node-writes.ts";
import type { DispatcherOptions } from "./core/options.ts";
import { RegistrationLimit } from "./registration-limit.ts";
import { Session, invalidSession } from "./session.ts";
import { StatusWriter } from "./status-writer.ts";
import { Incumbent, type Machine } from "./core/incumbent.ts";
import { refuseRival } from "./rivals.ts";

/**
 * Larger statuses are rejected, because they could push a batched write over the transaction limit.
 */
const MAX_STATUS_BYTES = 64 * 1024;
/** Each message causes calls in return. Changes for a waiting session merge into one message. */
const MESSAGES_PER_TURN = 12;

/**
 * Dispatcher state for one leadership term: sessions, pending task statuses and failure detection.
 * It is discarded when leadership ends, and agents register again with the next leader.
 */
export class LeadingDispatcher {
  /** One commit can concern hundreds of sessions. */
  readonly sendLimit: TurnLimit;
  /** For a session's first message, which would time out behind a deployment's assignments. */
  readonly openLimit: TurnLimit;
  readonly findings: FindingWriter;
  readonly #deps: DispatcherDeps;
  readonly #options: DispatcherOptions;
  readonly #prng: Prng;
  readonly #sessions = new Map<string, Session>();
  readonly #failureDetector: FailureDetector;
  readonly #registrations: RegistrationLimit;
  readonly #statuses: StatusWriter;
  readonly #clusterUpdates: ClusterUpdates;

  constructor(deps: DispatcherDeps, options: DispatcherOptions) {
    const { store, clock, log, nodeId, managers, stallMs } = deps;
    this.#deps = deps;
    this.#options = options;
    this.sendLimit = new TurnLimit(clock, MESSAGES_PER_TURN);
    this.openLimit = new TurnLimit(clock, MESSAGES_PER_TURN);
    this.findings = new FindingWriter(deps);
    this.#prng = deps.entropy.prng();
    this.#registrations = new RegistrationLimit(clock, {
      maxCount: options.maxRegistrations,
      windowMs: options.registrationWindowMs,
    });
    this.#clusterUpdates = new ClusterUpdates(store, clock, managers, () =>
      this.#onClusterUpdate(),
    );
    const periodMs = (): number => this.#periodMs();
    const onDown = (downId: string): void => this.#onDown(downId);
    this.#failureDetector = new FailureDetector({
      store,
      clock,
      log,
      nodeId,
      managers,
      stallMs,
      isLost: deps.isLost,
      lastContactMs: deps.lastContactMs,
      wasInterrupted: deps.wasInterrupted,
      leaderlessMs: deps.leaderlessMs,
      tookOver: deps.tookOver,
      options,
      periodMs,
      onDown,
    });
    this.#statuses = new StatusWriter({
      store,
      clock,
      log,
      managerId: nodeId,
      flushMs: options.statusFlushMs,
      maxPending: options.maxPendingStatuses,
      maxPerWrite: options.maxStatusesPerWrite,
    });
  }

  get clusterUpdates(): ClusterUpdates {
    return this.#clusterUpdates;
  }

  get sessionCount(): number {
    return this.#sessions.size;
  }

  isMissing(nodeId: string): boolean {
    return this.#failureDetector.isMissing(nodeId);
  }

  /** Runs until `signal` aborts, then ends all sessions. */
  async run(signal: AbortSignal): Promise<void> {
    const { store, stops } = this.#deps;
    using _commits = followStore(store, (changes) => {
      for (const change of changes) this.#onChange(change);
    });
    const stopWaiting = stops?.onRelease((taskId) => {
      const task = store.view((tx) => tx.tasks.get(taskId));
      if (task) this.#sessions.get(task.nodeId)?.taskChanged(taskId);
    });
    try {
      await runConcurrently(signal, [
        (inner) => this.#failureDetector.run(inner),
        (inner) => this.findings.run(inner),
        (inner) => this.#statuses.run(inner),
        (inner) => this.#clusterUpdates.run(inner),
      ]);
    } finally {
      stopWaiting?.();
      const reason = notLeading();
      this.#forEachSession((session) => session.end(reason));
      this.#sessions.clear();
    }
  }

  /**
   * Resumes the session `sessionId` if it is still open, or opens a new one. Resolves once the node
   * is READY.
   */
  async open(registration: Registration, sessionId: string, machine: Machine): Promise<Session> {
    const { store, clock } = this.#deps;
    const { nodeId, forwardedBy } = registration;
    store.view((tx) => requireNode(tx, nodeId));
    const existing = this.#sessions.get(nodeId);
    const incumbent = existing?.attachedCount ? existing.incumbent : undefined;
    const verdict = incumbent?.judge(machine, clock.monotonicMs(), this.#periodMs()) ?? "admit";
    if (incumbent && verdict !== "admit")
      await refuseRival(this.#deps, nodeId, { verdict, connected: incumbent.machine, machine });
    const isResumed = existing?.id === sessionId;
    const session = isResumed ? existing : this.#register(nodeId);
    session.incumbent = new Incumbent(machine, clock.monotonicMs());
    this.#failureDetector.onSessionOpened(nodeId);
    this.findings.setStopping(nodeId, false);
    this.#failureDetector.onHeartbeat(nodeId, forwardedBy);
    try {
      await (isResumed ? refreshReady(store, registration) : writeReady(store, registration));
    } catch (error) {
      // The node's timeout keeps running, so it is marked down unless it registers again.
      session.end(invalidSession());
      if (this.#sessions.get(nodeId) === session) this.#sessions.delete(nodeId);
      throw error;
    }
    session.check();
    this.#failureDetector.onHeartbeat(nodeId, forwardedBy);
    return session;
  }

  /** Starts the reconnect grace period when the agent's last Session stream closes. */
  onStreamClosed(session: Session): void {
    if (session.hasEnded || session.attachedCount > 0) return;
    this.#failureDetector.onDisconnected(session.nodeId);
  }

  /** Handles a daemon's shutdown announcement. */
  onStopping(nodeId: string, isLasting: boolean): void {
    this.#failureDetector.onStopping(nodeId, isLasting);
    this.findings.setStopping(nodeId, true);
  }

  /** Throws if the session is not current, which makes the agent register again. */
  sessionOf(nodeId: string, sessionId: string): Session {
    const session = this.#sessions.get(nodeId);
    if (session === undefined) {
      throw new OperationalError("notFound", `Node ${nodeId} is not registered`);
    }
    if (session.id !== sessionId) throw invalidSession();
    return session;
  }

  /** Records a heartbeat and returns the jittered delay until the next one. */
  heartbeat({ nodeId, incumbent }: Session, forwardedBy?: string): Duration {
    incumbent?.onHeartbeat(this.#deps.clock.monotonicMs());
    this.#failureDetector.onHeartbeat(nodeId, forwardedBy);
    const factor = 1 + this.#options.heartbeatJitter * (2 * this.#prng.unit() - 1);
    return durationOf(Math.round(this.#periodMs() * factor));
  }

  /** Queues a task status from an agent. Throws if the task belongs to another node. */
  report(session: Session, taskId: string, status: TaskStatus): void {
    const task = this.#deps.store.view((tx) => tx.tasks.get(taskId));
    if (task === undefined) return; // Already deleted; the agent will receive the removal.
    if (task.nodeId !== session.nodeId) {
      throw new OperationalError("permissionDenied", "cannot update a task not assigned this node");
    }
    const truncated = withShortTexts(status);
    const { length } = TaskStatusCodec.encode(truncated);
    if (length > MAX_STATUS_BYTES) {
      throw new OperationalError(
        "invalidArgument",
        `The status of task ${taskId} is too large: ${length} bytes of at most ${MAX_STATUS_BYTES}`,
      );
    }
    this.#statuses.add(taskId, truncated);
  }

  #periodMs(): number {
    return this.#clusterUpdates.heartbeatPeriodMs(this.#options.heartbeatPeriodMs);
  }

  #register(nodeId: string): Session {
    if (!this.#registrations.admits(nodeId)) {
      throw new OperationalError(
        "unavailable",
        `Node ${nodeId} registered too often: try again later`,
      );
    }
    const older = this.#sessions.get(nodeId);
    older?.end(new OperationalError("aborted", "The node opened another session"));
    const session = new Session(newId(this.#deps.entropy), nodeId);
    this.#sessions.set(nodeId, session);
    this.#deps.log.info("node registered", { nodeId, sessionId: session.id });
    return session;
  }

  #endSession(nodeId: string, reason: OperationalError): void {
    this.#sessions.get(nodeId)?.end(reason);
    this.#sessions.delete(nodeId);
  }

  #onDown(nodeId: string): void {
    const reason = `Node ${nodeId} is not registered: its heartbeat timed out`;
    this.#endSession(nodeId, new OperationalError("notFound", reason));
  }

  #onClusterUpdate(): void {
    this.#forEachSession((session) => session.wakeSessionFeeds());
  }

  #forEachSession(visit: (session: Session) => void): void {
    void forEachInTurns(this.#deps.clock, [...this.#sessions.values()], STREAMS_PER_TURN, visit);
  }

  #onChange(change: Change): void {
    this.findings.onChange(change);
    switch (change.kind) {
      case "task": {
        const { id, nodeId } = change.object;
        this.#sessions.get(nodeId)?.taskChanged(id);
        if (change.action === "update" && change.previous.nodeId !== nodeId) {
          this.#sessions.get(change.previous.nodeId)?.taskChanged(id);
        }
        return;
      }
      case "node":
        if (change.action === "remove") this.#onNodeRemoved(change.object.id);
        else this.#sessions.get(change.object.id)?.wakeSessionFeeds();
        this.#clusterUpdates.refresh();
        return;
      case "cluster":
        this.#clusterUpdates.refresh();
        return;
      default:
        return; // Secrets and configs are immutable and are sent with their tasks.
    }
  }

  #onNodeRemoved(nodeId: string): void {
    const message = `Node ${nodeId} is not part of this cluster`;
    this.#endSession(nodeId, new OperationalError("notFound", message, { reason: "unknownNode" }));
    this.#failureDetector.forget(nodeId);
    this.#registrations.forget(nodeId);
  }
}
