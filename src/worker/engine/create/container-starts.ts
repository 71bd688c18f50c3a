import { OperationalError, errorCodeOf, messageOf } from "../../../base/errors.ts";
import type { Task } from "../../../model/generated/types.ts";
import type { Log } from "../../../system/log.ts";
import type { ContainerWatch } from "../docker/container-watch.ts";
import type { DockerHttp } from "../docker/docker-http.ts";
import type { ContainerView } from "../docker/docker-views.ts";
import { checkPermit, type RestartPermits } from "../engine.ts";
import { HostsFiles } from "./hosts-file.ts";
import { hasReplicaAddress, withoutReplicaAddress } from "../../../model/task/replica-address.ts";

export interface ContainerStartsDeps {
  readonly http: DockerHttp;
  readonly containers: ContainerWatch;
  readonly log: Log;
  /** Creates and connects the task's container. */
  readonly create: (task: Task, signal: AbortSignal) => Promise<void>;
  /** Removes the task's container, but not its files. */
  readonly discard: (taskId: string, signal: AbortSignal) => Promise<void>;
  /** Throws if the container must not start now. */
  readonly checkStart: (task: Task, signal: AbortSignal) => Promise<void>;
  readonly restartPermits: RestartPermits | undefined;
  /** Returns the current host paths of the task's secrets and configs. */
  readonly filesOf: (task: Task) => readonly string[];
}

/** The task fails if its container is removed this many times in one step. */
const MAX_ATTEMPTS = 3;
/** The texts are Docker's. Their HTTP statuses differ between versions. */
const REMOVED = /No such container|marked for removal|network \S+ not found/;
/** The text for a port begins in lower case. */
const ADDRESS_TAKEN = "Address already in use";

/**
 * Creates and starts containers. A prepared container can wait for minutes, and a prune removes it
 * or its networks in that time. It is then created again, unless it may have run.
 */
export class ContainerStarts {
  readonly #deps: ContainerStartsDeps;
  readonly #hosts: HostsFiles;
  /** Tasks whose container has certainly not run. An outdated one must be created again. */
  readonly #unstarted = new Map<string, "prepared" | "outdated">();

  constructor(deps: ContainerStartsDeps) {
    this.#deps = deps;
    this.#hosts = new HostsFiles(deps.http, deps.log);
  }

  async prepare(task: Task, signal: AbortSignal): Promise<void> {
    await this.#withRetries(task, signal, () => this.#create(task, signal));
  }

  /** Returns the container's id, or undefined if it was started before. */
  async start(task: Task, signal: AbortSignal): Promise<string | undefined> {
    try {
      return await this.#start(task, signal);
    } catch (error) {
      if (!hasReplicaAddress(task) || !messageOf(error).includes(ADDRESS_TAKEN)) throw error;
      // An earlier task of the service still runs on this node.
      this.#deps.log.info("the replica address is in use, using the task's", { taskId: task.id });
      this.#unstarted.set(task.id, "outdated");
      return this.#start(withoutReplicaAddress(task), signal);
    }
  }

  #start(task: Task, signal: AbortSignal): Promise<string | undefined> {
    return this.#withRetries(task, signal, async () => {
      if (this.#unstarted.get(task.id) === "outdated") await this.#create(task, signal);
      let container = await this.#read(task, signal);
      if (container.phase === "created" && this.#hasMovedFiles(task, container)) {
        this.#unstarted.set(task.id, "outdated");
        await this.#create(task, signal);
        container = await this.#read(task, signal);
      }
      if (container.phase === "created") await this.#deps.checkStart(task, signal);
      this.forget(task.id);
      this.#deps.containers.forget(task.id);
      if (container.phase !== "created") return undefined;
      await this.#requestStart(task, container, signal);
      return container.id;
    });
  }

  /** Starts a container that has ended, and returns its id. It is never created again. */
  async restart(task: Task, signal: AbortSignal): Promise<string> {
    const { containers, checkStart, restartPermits } = this.#deps;
    const container = await containers.get(task, signal);
    containers.forget(task.id);
    if (container.phase === "running") return container.id;
    await checkStart(task, signal);
    checkPermit(restartPermits, task);
    await this.#requestStart(task, container, signal).finally(() => this.forget(task.id));
    return container.id;
  }

  forget(taskId: string): void {
    this.#unstarted.delete(taskId);
  }

  async #withRetries<T>(task: Task, signal: AbortSignal, step: () => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await step();
      } catch (error) {
        const reason = messageOf(error);
        const mayRetry = attempt < MAX_ATTEMPTS && this.#unstarted.has(task.id) && !signal.aborted;
        if (!mayRetry || !REMOVED.test(reason)) throw error;
        this.#deps.log.info("creating the container again", { taskId: task.id, reason });
        this.#unstarted.set(task.id, "outdated");
      }
    }
  }

  async #create(task: Task, signal: AbortSignal): Promise<void> {
    if (this.#unstarted.get(task.id) === "outdated") await this.#deps.discard(task.id, signal);
    else this.#unstarted.set(task.id, "prepared");
    await this.#deps.create(task, signal);
    this.#unstarted.set(task.id, "prepared");
  }

  async #read(task: Task, signal: AbortSignal): Promise<ContainerView> {
    const { containers } = this.#deps;
    return containers.cached(task.id) ?? containers.get(task, signal);
  }

  /** After a reboot, the files may be in another directory than when the container was created. */
  #hasMovedFiles(task: Task, { mountSources }: ContainerView): boolean {
    if (mountSources === undefined) return false;
    return this.#deps.filesOf(task).some((path) => !mountSources.includes(path));
  }

  async #requestStart(task: Task, { id }: ContainerView, signal: AbortSignal): Promise<void> {
    const stopWatching = await this.#hosts.watch(task, id, signal);
    try {
      await this.#deps.http.change({ method: "POST", path: `/containers/${id}/start` }, signal);
    } catch (error) {
      if (signal.aborted) throw error;
      if (REMOVED.test(messageOf(error))) this.#unstarted.set(task.id, "outdated");
      const text = `starting container failed: ${messageOf(error)}`;
      throw new OperationalError(errorCodeOf(error), text, { cause: error });
    } finally {
      stopWatching();
    }
  }
}
