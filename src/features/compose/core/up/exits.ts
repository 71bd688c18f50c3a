import { deepEqual } from "../../../../base/object/deep-equal.ts";

export interface TaskRun {
  readonly id: string;
  readonly state: string;
  readonly isLive: boolean;
  /** True for the task that stands for a replica: the current one, or else the newest. */
  readonly isReplica: boolean;
  /** Exit code. Meaningless while the task is live. */
  readonly code: number;
  readonly changedMs: number;
}

/** A deployed service with its tasks. */
export interface ServiceRun {
  /** The name in the files. */
  readonly key: string;
  /** Differs once a deployment has created, changed or rerun the service. */
  readonly version: unknown;
  readonly isStopped: boolean;
  readonly isScheduled: boolean;
  readonly isAlwaysRestarted: boolean;
  /** Oldest first. */
  readonly tasks: readonly TaskRun[];
}

export interface Exit {
  readonly key: string;
  readonly code: number;
}

/** False for a service that only waits: for its schedule, a node or a restart. */
export function hasEnded({
  tasks,
  isStopped,
  isScheduled,
  isAlwaysRestarted,
}: ServiceRun): boolean {
  if (tasks.some(({ isLive }) => isLive)) return false;
  if (isStopped) return true;
  if (isScheduled || isAlwaysRestarted) return false;
  return ["complete", "failed", "rejected"].includes(tasks.at(-1)?.state ?? "");
}

/** Tells the exits of one command's containers from those of an earlier deployment. */
export class ExitWatch {
  readonly #versions: ReadonlyMap<string, unknown>;
  readonly #earlierTasks: ReadonlyMap<string, TaskRun>;

  constructor(before: readonly ServiceRun[]) {
    this.#versions = new Map(before.map(({ key, version }) => [key, version]));
    this.#earlierTasks = new Map(
      before.flatMap(({ tasks }) => tasks.map((each) => [each.id, each])),
    );
  }

  /** Returns the tasks that ran, or were to run, after the deployment began. */
  recentTasks({ tasks }: ServiceRun): readonly TaskRun[] {
    return tasks.filter(({ id }) => this.#earlierTasks.get(id)?.isLive ?? true);
  }

  existed(taskId: string): boolean {
    return this.#earlierTasks.has(taskId);
  }

  /** Returns the exits so far, oldest first. Omits tasks that an update or a drain replaces. */
  exits(services: readonly ServiceRun[], isDeployed: boolean): readonly Exit[] {
    const found = services.flatMap((service) => {
      const { key, version, isScheduled, tasks } = service;
      // The former version may crash while the service waits for its turn.
      const isPending = !isDeployed && deepEqual(this.#versions.get(key), version);
      if (isPending || isScheduled) return [];
      const isIdle = isDeployed && !tasks.some(({ isReplica, isLive }) => isReplica && isLive);
      const hasExited = ({ state, isReplica }: TaskRun): boolean =>
        state === "complete" || state === "failed" || (state === "shutdown" && isIdle && isReplica);
      return this.recentTasks(service)
        .filter(hasExited)
        .map((task) => ({ key, task }));
    });
    return found
      .sort((a, b) => a.task.changedMs - b.task.changedMs)
      .map(({ key, task }) => ({ key, code: task.code }));
  }

  /** Returns the first exit code of a replica that is not 0, or undefined if none has run. */
  codeOf(service: ServiceRun): number | undefined {
    const replicas = this.recentTasks(service).filter(({ isReplica }) => isReplica);
    return (replicas.find(({ code }) => code !== 0) ?? replicas[0])?.code;
  }
}
