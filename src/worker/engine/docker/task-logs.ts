import { OperationalError } from "../../../base/errors.ts";
import {
  TaskState,
  type LogSubscriptionOptions,
  type Task,
} from "../../../model/generated/types.ts";
import { logLines, logsQuery } from "../docker-logs.ts";
import { containerSpecOf, type LogLine } from "../engine.ts";
import { SavedLogs } from "../saved-logs.ts";
import type { ContainerWatch } from "./container-watch.ts";
import { pathOf, type DockerHttp } from "./docker-http.ts";
import type { DockerOptions } from "./docker-options.ts";

/** Reads a task's output from its container, or from the copy that was saved at its removal. */
export class TaskLogs {
  readonly saved: SavedLogs | undefined;
  readonly #http: DockerHttp;
  readonly #containers: ContainerWatch;

  constructor(options: DockerOptions, http: DockerHttp, containers: ContainerWatch) {
    const { savedLogsDirectory: directory } = options;
    this.saved =
      directory === undefined ? undefined : new SavedLogs({ ...options, http, directory });
    this.#http = http;
    this.#containers = containers;
  }

  async *read(
    task: Task,
    options: LogSubscriptionOptions,
    signal: AbortSignal,
  ): AsyncGenerator<LogLine> {
    const saved = await this.saved?.read(task.id, containerSpecOf(task).tty, options);
    if (saved && !(await this.#containers.find(task, signal))) return yield* saved;
    const query = logsQuery(options);
    const id = options.follow
      ? await this.#containers.awaitStart(task, signal)
      : (await this.#containers.find(task, signal))?.id;
    if (id === undefined) {
      // A task that has not started has no output.
      if (task.status.state < TaskState.STARTING) return;
      throw new OperationalError("notFound", "its container is gone, along with its logs");
    }
    const path = pathOf(`/containers/${id}/logs`, query);
    const bytes = await this.#http.bytes({ path }, signal);
    yield* logLines(bytes, containerSpecOf(task).tty);
  }
}
