import { messageOf } from "../../../base/errors.ts";
import { HOOK_KINDS, type HookKind } from "../../../model/task/hooks.ts";
import type { Log } from "../../../system/log.ts";
import { JsonView } from "../json-view.ts";
import type { MemoryFiles } from "../memory-files.ts";

/** How far a task's hooks of one kind have come. */
export interface Progress {
  /** Start time of the container that this refers to. */
  readonly startedAtMs: number;
  /** Number of hooks that have succeeded. */
  readonly done: number;
  /** The engine's exec for the next hook, or "". */
  readonly execId: string;
  readonly error: string;
}

/** Keeps the progress on tmpfs too, so that a restarted daemon repeats and skips no hook. */
export class HookProgress {
  readonly #files: MemoryFiles;
  readonly #log: Log;
  readonly #known = new Map<string, Progress>();

  constructor(files: MemoryFiles, log: Log) {
    this.#files = files;
    this.#log = log;
  }

  async read(taskId: string, kind: HookKind, startedAtMs: number): Promise<Progress> {
    const progress = this.#known.get(`${taskId}/${kind}`) ?? (await this.#readNote(taskId, kind));
    const isCurrent = progress.startedAtMs === startedAtMs;
    return isCurrent ? progress : { startedAtMs, done: 0, execId: "", error: "" };
  }

  async write(taskId: string, kind: HookKind, progress: Progress): Promise<void> {
    this.#known.set(`${taskId}/${kind}`, progress);
    await this.#files.writeNote(taskId, kind, JSON.stringify(progress)).catch((error: unknown) => {
      const reason = messageOf(error);
      this.#log.warn("a restart of the daemon may repeat a hook", { taskId, reason });
    });
  }

  /** Returns the failure that this daemon has recorded. */
  errorOf(taskId: string, kind: HookKind): string | undefined {
    const error = this.#known.get(`${taskId}/${kind}`)?.error;
    return error === "" ? undefined : error;
  }

  forget(taskId: string): void {
    for (const kind of HOOK_KINDS) this.#known.delete(`${taskId}/${kind}`);
  }

  async #readNote(taskId: string, kind: HookKind): Promise<Progress> {
    const note = JsonView.parse(await this.#files.readNote(taskId, kind));
    return {
      startedAtMs: note.at("startedAtMs").number(),
      done: note.at("done").number(),
      execId: note.at("execId").text(),
      error: note.at("error").text(),
    };
  }
}
