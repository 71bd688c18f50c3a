import { shortened } from "../../../base/text.ts";
import {
  LogStream,
  type LogMessage,
  type Task,
  type Timestamp,
} from "../../../model/generated/types.ts";
import { compareTimes } from "../../../model/log-position.ts";
import { isConnected } from "../../../model/node/condition.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { timestampOf } from "../../../model/time.ts";
import { childController } from "../../../system/async/deadline.ts";
import type { Clock } from "../../../system/clock.ts";
import type { LogBroker } from "../../logbroker/log-broker.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import type { Store } from "../../store/store.ts";
import { LineMarks } from "../core/line-marks.ts";
import type { FolderWriter } from "./folder-writer.ts";
import { folderOf, type LineSource } from "./log-format.ts";
import { keepLogsMs, purgedMs } from "./log-settings.ts";

/** A line costs about as much CPU time as this many bytes of text. */
const LINE_COST = 100;
/** For one task: 500 lines of 100 bytes a second, after a burst of 20,000. */
const COST_PER_MS = 100;
const BURST_COST = 4_000_000;
/** A flooding task is not read for this long, so its lines do not even leave its node. */
const SKIP_MS = 30_000;
/** An ended task has sent its last line after this long without one. */
const QUIET_MS = 10_000;
const RETRY_MS = 1000;
const MAX_ORIGIN_CHARS = 200;
/** The year 5000. A later time could not be printed. */
const MAX_SECONDS = 1e11;

export interface TailDeps {
  readonly store: Store;
  readonly clock: Clock;
  readonly broker: Pick<LogBroker, "tap">;
  /** Reports added lines. Resolves when more may be read. */
  readonly pace: (cost: number, signal: AbortSignal) => Promise<void>;
  readonly onGap: () => void;
}

/** Reads one task's output into its service's files, until the task has ended. */
export class TaskTail {
  readonly folder: string;
  readonly #deps: TailDeps;
  readonly #source: LineSource;
  #request: AbortController | undefined;
  #cancelTimer: (() => void) | undefined;
  #isDone = false;
  #isPacing = false;
  #hasNewLines = false;
  #allowance = BURST_COST;
  /** The time of the newest line, on the task's clock. */
  #lineMs = 0;
  #skippedToMs = 0;

  constructor(deps: TailDeps, task: Task) {
    const { id: taskId, serviceId, nodeId, slot, serviceAnnotations } = task;
    const host = deps.store.view((tx) => nodeName(tx, nodeId));
    const origin = shortened(`${serviceAnnotations.name}.${slot}@${host}`, MAX_ORIGIN_CHARS);
    this.folder = folderOf(serviceAnnotations);
    this.#deps = deps;
    this.#source = { taskId, serviceId, nodeId, origin };
  }

  /** A restart in place ends the engine's stream. */
  renew(): void {
    this.#request?.abort();
  }

  /** Call it when the task changes. */
  checkEnd(): void {
    const task = this.#deps.store.view((tx) => tx.tasks.get(this.#source.taskId));
    if (this.#cancelTimer || (task && !isTerminal(task.status.state))) return;
    const wasReadable = this.#isReadable();
    this.#hasNewLines = false;
    this.#cancelTimer = this.#deps.clock.after(QUIET_MS, () => {
      this.#cancelTimer = undefined;
      this.#isDone = wasReadable && this.#isReadable() && !this.#hasNewLines && !this.#isPacing;
      if (this.#isDone) this.#request?.abort();
      else this.checkEnd();
    });
  }

  async run(writer: FolderWriter, signal: AbortSignal): Promise<void> {
    const { clock, store } = this.#deps;
    const { taskId } = this.#source;
    try {
      const marks = new LineMarks(await writer.marksOf(taskId));
      while (!signal.aborted && !this.#isDone && store.view((tx) => tx.tasks.get(taskId))) {
        const { controller, release } = childController(signal);
        this.#request = controller;
        this.checkEnd();
        const isFlood = await this.#read(writer, marks, controller.signal).finally(release);
        this.#request = undefined;
        await clock.sleep(isFlood ? SKIP_MS : RETRY_MS, signal);
        // A second earlier than needed. Lines that are known are dropped.
        if (isFlood) this.#skippedToMs = clock.wallMs() - RETRY_MS;
      }
    } finally {
      this.#cancelTimer?.();
    }
  }

  /** False while the task's node may have lines that it could not send yet. */
  #isReadable(): boolean {
    const { taskId, nodeId } = this.#source;
    return this.#deps.store.view((tx) => {
      const node = tx.nodes.get(nodeId);
      return !node || !tx.tasks.get(taskId) || (isConnected(node) && this.#request !== undefined);
    });
  }

  /** Returns true if the task has exceeded its rate. */
  async #read(writer: FolderWriter, marks: LineMarks, signal: AbortSignal): Promise<boolean> {
    const { broker, pace, onGap } = this.#deps;
    const since = this.#since(marks.resume());
    for await (const messages of broker.tap(this.#source, since, signal)) {
      let [cost, isFlood] = [0, false];
      for (const message of messages) {
        cost += LINE_COST + message.data.length;
        const mark = this.#isOwn(message, since) ? marks.next(message) : undefined;
        if (!mark) continue;
        this.#hasNewLines = true;
        isFlood = !this.#allows(mark[0] * 1000, LINE_COST + message.data.length);
        writer.add(this.#source, mark, isFlood ? this.#gapNotice() : message);
        if (isFlood) break;
      }
      if (isFlood) onGap();
      this.#isPacing = true;
      await pace(cost, signal);
      this.#isPacing = false;
      if (isFlood) return true;
    }
    return false;
  }

  #since(resumed: Timestamp | undefined): Timestamp {
    const { store, clock } = this.#deps;
    const wantedMs = store.view((tx) =>
      Math.max(clock.wallMs() - keepLogsMs(tx), purgedMs(tx, this.folder) + 1),
    );
    return timestampOf(Math.max(wantedMs, this.#skippedToMs, (resumed?.seconds ?? 0) * 1000));
  }

  /** A node can send anything, and is trusted only with the task that it was asked for. */
  #isOwn({ context, stream, timestamp }: LogMessage, since: Timestamp): boolean {
    if (context?.taskId !== this.#source.taskId || !timestamp) return false;
    if (stream !== LogStream.LOG_STREAM_STDOUT && stream !== LogStream.LOG_STREAM_STDERR)
      return false;
    const isTime = timestamp.seconds < MAX_SECONDS && timestamp.nanos >= 0 && timestamp.nanos < 1e9;
    return isTime && compareTimes(timestamp, since) >= 0;
  }

  /** A token bucket on the lines' own times, so that the backlog of an outage is no flood. */
  #allows(atMs: number, cost: number): boolean {
    const earned = Math.max(0, atMs - this.#lineMs) * COST_PER_MS;
    this.#lineMs = atMs;
    this.#allowance = Math.min(BURST_COST, this.#allowance + earned) - cost;
    return this.#allowance >= 0;
  }

  #gapNotice(): Pick<LogMessage, "stream" | "data"> {
    const until = new Date(this.#deps.clock.wallMs() + SKIP_MS).toISOString();
    const text = `warning: incomplete log stream: ${this.#source.origin} printed too much, so its lines were not kept until about ${until}\n`;
    return { stream: LogStream.LOG_STREAM_UNKNOWN, data: Buffer.from(text) };
  }
}
