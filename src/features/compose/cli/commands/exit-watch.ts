import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { timeOrder } from "../../../../cli/format/ago.ts";
import { isScheduled } from "../../../../cli/progress/assess.ts";
import { isLive } from "../stack/remove-stack.ts";
import { exitCodeOfTask, replicasOf } from "./project-tasks.ts";

export interface ProjectView {
  /** By their names in the files. */
  readonly services: ReadonlyMap<string, Service>;
  /** The tasks with their services' current specs. */
  readonly tasks: readonly Task[];
}

export interface Exit {
  readonly key: string;
  readonly task: Task;
  readonly code: number;
}

/** Tells the exits of this command's containers from those of an earlier deployment. */
export class ExitWatch {
  readonly #before: ProjectView;
  readonly #endedIds: ReadonlySet<string>;

  constructor(before: ProjectView) {
    this.#before = before;
    this.#endedIds = new Set(before.tasks.flatMap((task) => (isLive(task) ? [] : task.ID)));
  }

  /** True for a task that ran, or was to run, after the deployment began. */
  isRecent({ ID: id }: Task): boolean {
    return !this.#endedIds.has(id);
  }

  existed({ ID: id }: Task): boolean {
    return this.#before.tasks.some((task) => task.ID === id);
  }

  /** Returns the exits so far, oldest first. Omits tasks that an update or a drain replaces. */
  exits({ services, tasks }: ProjectView, isDeployed: boolean): readonly Exit[] {
    const found = [...services].flatMap(([key, service]) => {
      const old = this.#before.services.get(key);
      // The former version may crash while the service waits for its turn.
      const isPending =
        !isDeployed &&
        old?.ID === service.ID &&
        deepEqual(old.Spec, service.Spec) &&
        deepEqual(old.JobStatus, service.JobStatus);
      if (isPending || isScheduled(service)) return [];
      const last = replicasOf(service, tasks);
      const hasExited = (task: Task): boolean =>
        ["complete", "failed"].includes(task.Status.State) ||
        (isDeployed &&
          task.Status.State === "shutdown" &&
          !last.some(isLive) &&
          last.includes(task));
      const own = tasks.filter((task) => task.ServiceID === service.ID && this.isRecent(task));
      return own.filter(hasExited).map((task) => ({ key, task, code: exitCodeOfTask(task) }));
    });
    return found.sort((a, b) =>
      timeOrder(a.task.Status.Timestamp ?? "", b.task.Status.Timestamp ?? ""),
    );
  }
}
