import { must } from "../../../base/assert.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { type Task, TaskState, type TaskStatus } from "../../../model/generated/types.ts";
import { PAGE_TEXTS, type Page, isWorse, pageOf } from "../../../model/proxy/page.ts";
import { CLOSED_PORT, PAGE_WAIT } from "../../../model/status/stored-texts.ts";
import {
  ANSWERS,
  type Answer,
  type ProbeReport,
  type Readiness,
  type TaskProbe,
  answerOf,
  bestAnswerTo,
  hasMainAnswers,
  isTrial,
  lesserAnswer,
  probeReportOf,
  readinessOf,
  reportedPage,
  withProbeReport,
  watchedProbes,
} from "../../../model/task/readiness.ts";
import { writesStorage } from "../../../model/task/shared-storage.ts";
import { childController, withDeadline } from "../../../system/async/deadline.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { Context } from "../../../system/context.ts";
import {
  type Engine,
  type Exit,
  type ProbeAnswer,
  type WriteCheck,
  exitOf,
} from "../../engine/engine.ts";
import type { Observation } from "../../task/task-status.ts";
import { observeCached } from "./observe.ts";

interface Deps extends Pick<Context, "clock"> {
  readonly engine: Engine;
}

interface Runner {
  readonly task: Task | undefined;
  setStatus(status: TaskStatus): void;
  reportWait(error: string, observation?: Observation): void;
}

/** By port. */
type Results = ReadonlyMap<number, ProbeAnswer>;

/** A new program may compile its first page. */
const FIRST_PAGE_MS = 60_000;
/** An update waits for this answer of the old task. */
const PAGE_MS = 5000;
/** A published port has this long to open, once the routes or another port answer. */
const SIDE_PORT_MS = 10_000;
/** A shorter wait is not worth a message. */
const QUIET_MS = 2000;
/** A running task that does not work is asked again after pauses that double up to this one. */
const LAST_RETRY_MS = 256_000;
/** An update is paused until such a task answers, however long its migration takes. */
const LATE_RETRY_MS = 15_000;
/** Pause between the requests while the leader watches the pages of a new release. */
const WATCH_MS = 1000;
/** The report of a crash waits for the search for changed files. */
const SEARCH_MS = 15_000;

/** Asks one task's container what the leader wants to know. */
export class TaskProbes {
  /** One for each published port that was still closed when the task began to run. */
  warnings: readonly string[] = [];
  readonly #deps: Deps;
  readonly #runner: Runner;
  readonly #changed = new Wake();
  readonly #watchChanged = new Wake();
  /** Unknown after a restart of the daemon. */
  #hasWritten: WriteCheck | undefined;
  #isUnstarted = false;

  constructor(deps: Deps, runner: Runner) {
    this.#deps = deps;
    this.#runner = runner;
  }

  /** True if the report of an exit needs `afterEnd`. */
  get watchesData(): boolean {
    return isTrial(this.#task) && writesStorage(this.#task.spec);
  }

  get #task(): Task {
    return must(this.#runner.task, "only an assigned task is probed");
  }

  onAssigned(before: Task | undefined, task: Task): void {
    if (!before) this.#isUnstarted = task.status.state <= TaskState.ASSIGNED;
    else if (!deepEqual(questionOf(before), questionOf(task))) this.#changed.set();
    if (before && readinessOf(before).watchRound !== readinessOf(task).watchRound)
      this.#watchChanged.set();
  }

  async beforeStart(signal: AbortSignal): Promise<void> {
    if (this.#isUnstarted && this.watchesData)
      this.#hasWritten = await this.#deps.engine.watchWrites?.(this.#task, signal);
    this.#isUnstarted = false;
  }

  /** Waits for the answers that let the task run. Returns a failure if the container exits first. */
  async untilReady(signal: AbortSignal): Promise<Exit | undefined> {
    const { engine } = this.#deps;
    // With the process, peers can reach the task while no other serves.
    this.#runner.reportWait("", await observeCached(engine, this.#task, signal));
    let exit: Exit | undefined;
    let isReady = false;
    const operations = [
      async (inner: AbortSignal): Promise<void> => {
        exit = await engine.wait(this.#task, inner, () => undefined);
      },
      async (inner: AbortSignal): Promise<void> => {
        await this.#awaitAnswers(inner);
        isReady = true;
      },
      (inner: AbortSignal) => this.watch(inner),
    ];
    await runConcurrently(signal, operations, { untilFirst: true }).catch((error: unknown) => {
      if (!exit && !isReady) throw error; // Otherwise one operation has interrupted the other.
    });
    signal.throwIfAborted();
    return exit && (exit.error === undefined ? exitOf(0, "exited before it answered") : exit);
  }

  /** Keeps the report of a running task up to date, until `signal` aborts. */
  async follow(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    for (let retryMs = 500; !signal.aborted; retryMs *= 2) {
      const { probes, round = 0 } = readinessOf(this.#task);
      const allWork = (): boolean =>
        probes.every((each) => answerOf(this.#task, each) >= bestAnswerTo(each));
      if (!allWork() || (probes.length > 0 && probeReportOf(this.#task.status).round !== round)) {
        const results = new Map<number, ProbeAnswer>();
        const ask = async (probe: TaskProbe): Promise<void> => {
          const first = await this.#ask(probe, PAGE_MS, signal);
          // One slow or failed page must not lower the bar for the next release.
          const isLower =
            first.answer < answerOf(this.#task, probe) ||
            isWorse(reportedPage(this.#task, probe), pageOf(first.status));
          results.set(probe.port, isLower ? await this.#ask(probe, PAGE_MS, signal) : first);
        };
        await Promise.all(probes.map(ask));
        this.#reportAnswers(round, probes, results);
      }
      const ms = readinessOf(this.#task).isLate ? Math.min(retryMs, LATE_RETRY_MS) : retryMs;
      await this.#changed.wait(signal, allWork() || ms > LAST_RETRY_MS ? undefined : { clock, ms });
    }
  }

  /** Reports the present pages while the leader watches the task, until `signal` aborts. */
  async watch(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    while (!signal.aborted) {
      const { probes, watchRound: round } = readinessOf(this.#task);
      const ask = async (probe: TaskProbe): Promise<Page> => {
        const { answer, status } = await this.#ask(probe, PAGE_MS, signal);
        return !probe.request && answer >= ANSWERS.listens ? "answer" : pageOf(status);
      };
      if (round) {
        const pages = await Promise.all(watchedProbes(probes).map(ask));
        this.#report({ watch: { round, pages } });
      } else if (probeReportOf(this.#task.status).watch) this.#report({ watch: undefined });
      await this.#watchChanged.wait(signal, round ? { clock, ms: WATCH_MS } : undefined);
    }
  }

  /** Reports whether a trial has written to its volumes. Call it before reporting the task's end. */
  async afterEnd(signal: AbortSignal): Promise<void> {
    const check = this.#hasWritten;
    const hasWritten =
      check && (await withDeadline(this.#deps.clock, SEARCH_MS, signal, check).catch(() => true));
    this.#report({ wroteNothing: hasWritten === false });
  }

  #report(change: Partial<ProbeReport>): void {
    const report = { ...probeReportOf(this.#task.status), ...change };
    const status = withProbeReport(this.#task.status, report);
    if (!deepEqual(status, this.#task.status)) this.#runner.setStatus(status);
  }

  #reportAnswers(round: number, probes: readonly TaskProbe[], results: Results): void {
    const answers: Record<number, number> = {};
    const pages: Record<number, Page> = {};
    for (const { port } of probes) {
      const { answer = ANSWERS.none, status } = results.get(port) ?? {};
      answers[port] = answer;
      if (status !== undefined) pages[port] = pageOf(status);
    }
    this.#report({ round, answers, pages });
  }

  async #awaitAnswers(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const startMs = clock.monotonicMs();
    const results = new Map<number, ProbeAnswer>();
    const answerTo = ({ port }: TaskProbe): Answer => results.get(port)?.answer ?? ANSWERS.none;
    for (let endMs = Infinity; ;) {
      const { probes, isLate } = readinessOf(this.#task);
      const unmet = probes.filter((each) => answerTo(each) < each.needs);
      const nowMs = clock.monotonicMs();
      endMs = hasMainAnswers(probes, answerTo) ? Math.min(endMs, nowMs + SIDE_PORT_MS) : Infinity;
      const [probe, ...others] = unmet;
      if (!probe || isLate || nowMs >= endMs) {
        this.warnings = isLate ? [] : unmet.map(({ port }) => `port ${port} ${CLOSED_PORT}`);
        this.#reportAnswers(0, probes, results);
        return;
      }
      // The routes come first, so these are all published ports.
      for (const each of probe.request ? [] : others)
        results.set(each.port, await this.#ask(each, QUIET_MS, signal));
      const onSlow = (): void =>
        this.#runner.reportWait(waitText(probe, { answer: ANSWERS.listens }));
      const result = await this.#askPatiently(probe, onSlow, signal);
      results.set(probe.port, result);
      if (result.answer >= probe.needs) continue;
      const ageMs = clock.monotonicMs() - startMs;
      if (ageMs >= QUIET_MS) this.#runner.reportWait(waitText(probe, result));
      // The application logs each request, but no refused connection.
      const factor = result.answer === ANSWERS.none ? 1 : 10;
      await clock.sleep(factor * Math.min(500, 50 + ageMs / 50), signal);
    }
  }

  async #askPatiently(
    probe: TaskProbe,
    onSlow: () => void,
    signal: AbortSignal,
  ): Promise<ProbeAnswer> {
    const { controller, release } = childController(signal);
    const notice = this.#deps.clock.sleep(QUIET_MS, controller.signal).then(() => {
      if (!controller.signal.aborted) onSlow();
    });
    try {
      return await this.#ask(
        probe,
        probe.needs > ANSWERS.listens ? FIRST_PAGE_MS : QUIET_MS,
        signal,
      );
    } finally {
      controller.abort();
      await notice;
      release();
    }
  }

  async #ask(probe: TaskProbe, limitMs: number, signal: AbortSignal): Promise<ProbeAnswer> {
    const { engine } = this.#deps;
    const result = await engine.probe?.(this.#task, probe, limitMs, signal);
    signal.throwIfAborted();
    // A task of an engine without probes waits for nothing.
    if (!result) return { answer: probe.needs };
    const isRefused = isWorse(probe.before, pageOf(result.status));
    return isRefused
      ? { ...result, answer: lesserAnswer(result.answer, ANSWERS.responds) }
      : result;
  }
}

function questionOf(task: Task): Readiness {
  return { ...readinessOf(task), isTrial: undefined, watchRound: undefined };
}

function waitText({ port, request }: TaskProbe, { answer, status }: ProbeAnswer): string {
  if (!request || answer === ANSWERS.none)
    return `waiting for it to listen${port ? ` on port ${port}` : ""}`;
  const page = `${request.host}${request.path}`;
  if (status === undefined) return `waiting for an answer to ${page} on port ${port}`;
  const fault = pageOf(status) === "loop" ? PAGE_TEXTS.loop : `answers ${status}`;
  return `${PAGE_WAIT}: ${page} ${fault}`;
}
