import { errorCodeOf, ignoreNotFound, messageOf } from "../../../base/errors.ts";
import { durationText } from "../../../model/duration-text.ts";
import type { Task } from "../../../model/generated/types.ts";
import type { Hook } from "../../../model/labels/schema/hook-types.ts";
import { hookName } from "../../../model/status/stored-texts.ts";
import {
  HOOK_STORAGE,
  hookLimitMs,
  hookVariables,
  type HookKind,
} from "../../../model/task/hooks.ts";
import type { Clock } from "../../../system/clock.ts";
import type { Log } from "../../../system/log.ts";
import { containerSpecOf, isTemporary } from "../engine.ts";
import type { MemoryFiles } from "../memory-files.ts";
import type { ContainerWatch } from "./container-watch.ts";
import type { DockerHttp } from "./docker-http.ts";
import { HookProgress, type Progress } from "./hook-progress.ts";

export interface ContainerHooksDeps {
  readonly http: DockerHttp;
  readonly containers: ContainerWatch;
  readonly files: MemoryFiles;
  readonly clock: Clock;
  readonly log: Log;
}

interface Run {
  readonly task: Task;
  readonly kind: HookKind;
  readonly containerId: string;
}

const FIRST_POLL_MS = 20;
const MAX_POLL_MS = 500;

/**
 * Runs a task's hooks in its container, in order, up to the first failure. Their output may hold
 * secrets, so it is never read. A call continues where an interrupted one has stopped.
 */
export class ContainerHooks {
  readonly progress: HookProgress;
  readonly #deps: ContainerHooksDeps;

  constructor(deps: ContainerHooksDeps) {
    this.#deps = deps;
    this.progress = new HookProgress(deps.files, deps.log);
  }

  /** Returns the failure of a hook. If the container ends first, its own exit counts instead. */
  async run(task: Task, kind: HookKind, signal: AbortSignal): Promise<string | undefined> {
    const { containers, clock, log } = this.#deps;
    const hooks = HOOK_STORAGE[kind].label.read(task.spec.container?.labels) ?? [];
    const container = hooks.length > 0 ? await containers.find(task, signal) : undefined;
    if (!container) return undefined;
    const run = { task, kind, containerId: container.id };
    const [limitMs, startMs] = [hookLimitMs(task, kind), clock.monotonicMs()];
    let progress = await this.progress.read(task.id, kind, container.startedAtMs ?? 0);
    for (let pauseMs = FIRST_POLL_MS; progress.error === "";) {
      const hook = hooks[progress.done];
      if (!hook) return undefined;
      const isOverdue = clock.monotonicMs() - startMs > limitMs;
      const next = isOverdue
        ? failed(kind, progress, `did not end within ${durationText(limitMs)}`)
        : await this.#advance(run, hook, progress, signal);
      const isWaiting = next === progress;
      if (isWaiting || next.error !== "") {
        // The end of a container kills its hooks, and the engine reports it only after theirs.
        await clock.sleep(isWaiting ? pauseMs : MAX_POLL_MS, signal);
        if ((await containers.find(task, signal))?.phase !== "running") return undefined;
      }
      if (!isWaiting) await this.progress.write(task.id, kind, next);
      signal.throwIfAborted();
      pauseMs = isWaiting ? Math.min(2 * pauseMs, MAX_POLL_MS) : FIRST_POLL_MS;
      progress = next;
    }
    log.warn("hook failed", { taskId: task.id, reason: progress.error });
    return progress.error;
  }

  /** Takes one step. Returns `progress` itself while the hook runs or waits. */
  async #advance(run: Run, hook: Hook, progress: Progress, signal: AbortSignal): Promise<Progress> {
    const { http } = this.#deps;
    try {
      if (progress.execId === "") return await this.#create(run, hook, progress, signal);
      const path = `/exec/${encodeURIComponent(progress.execId)}`;
      const exec = await http.call({ path: `${path}/json` }, signal).catch(ignoreNotFound);
      // The engine forgets an exec when it restarts. The result is unknown, so the hook runs again.
      if (!exec) return { ...progress, execId: "" };
      if (exec.at("Running").isTrue()) return progress;
      const code = exec.at("ExitCode");
      if (code.number() !== 0)
        return failed(run.kind, progress, `exited with code ${code.number()}`);
      if (code.exists) return { ...progress, done: progress.done + 1, execId: "" };
      await http.change({ method: "POST", path: `${path}/start`, body: { Detach: true } }, signal);
      return progress;
    } catch (error) {
      if (signal.aborted || isTemporary(error)) throw error;
      // The container has ended, or a backup has paused it.
      if (errorCodeOf(error) === "alreadyExists") return progress;
      return failed(run.kind, progress, `could not start: ${messageOf(error)}`);
    }
  }

  async #create(run: Run, hook: Hook, progress: Progress, signal: AbortSignal): Promise<Progress> {
    const { task, kind, containerId } = run;
    const variables = hookVariables(containerSpecOf(task), kind, progress.done);
    if (!variables) {
      const fix = `${HOOK_STORAGE[kind].variable} must be a JSON list with a list of NAME=value for each hook`;
      return failed(kind, progress, `has invalid variables: ${fix}`);
    }
    const body = {
      Cmd: hook.command,
      Env: variables,
      User: hook.user,
      WorkingDir: hook.working_dir,
      Privileged: hook.privileged,
    };
    const path = `/containers/${containerId}/exec`;
    const created = await this.#deps.http.call({ method: "POST", path, body }, signal);
    return { ...progress, execId: created.at("Id").text() };
  }
}

function failed(kind: HookKind, progress: Progress, cause: string): Progress {
  return { ...progress, error: `${hookName(kind, progress.done)} ${cause}` };
}
