import { messageOf } from "../../../../base/errors.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { childController } from "../../../../system/async/deadline.ts";
import { WaitGroup } from "../../../../system/async/wait-group.ts";
import { containerIdOf } from "../project/containers.ts";
import { printLines, type LogOptions } from "./logs.ts";

/** Follows single tasks, because such a stream ends after the task's last line. */
export class AttachedLogs {
  readonly #context: CommandContext;
  readonly #options: LogOptions;
  readonly #readers = new WaitGroup();
  readonly #controllers = new Map<string, AbortController>();

  constructor(context: CommandContext, options: LogOptions) {
    this.#context = context;
    this.#options = options;
  }

  /** Ignores a task that is already followed, or has no container yet. */
  follow(task: Task, tail: "0" | "all"): void {
    if (this.#controllers.has(task.ID) || containerIdOf(task) === "") return;
    const { controller, release } = childController(this.#context.interrupt);
    this.#controllers.set(task.ID, controller);
    const context = { ...this.#context, interrupt: controller.signal };
    const options = { ...this.#options, follow: true, tail };
    const reading = printLines(context, options, task.ID, task.Spec).catch((error: unknown) => {
      if (!controller.signal.aborted) context.stderr.write(`WARNING: ${messageOf(error)}\n`);
    });
    this.#readers.start(reading.finally(release));
  }

  /** Waits for the last lines of the tasks that have ended, and leaves the others. */
  async finish(ended: readonly Task[]): Promise<void> {
    for (const [id, controller] of this.#controllers)
      if (!ended.some((task) => task.ID === id)) controller.abort();
    await this.#readers.settled();
  }
}
