import { writeFile } from "node:fs/promises";
import { OperationalError, errorCodeOf, ignoreNotFound } from "../../../base/errors.ts";
import type { Task } from "../../../model/generated/types.ts";
import type { DockerHttp } from "./docker-http.ts";
import type { DockerNetworks } from "./docker-networks.ts";
import type { Exit } from "../engine.ts";
import { ownNameservers } from "./joined-networks.ts";
import type { JsonView } from "../json-view.ts";

/** Timeout of one wait request. The request is repeated after a timeout. */
const WAIT_MS = 3_600_000;
const COMPLETED: Exit = { exitCode: 0 };

/**
 * Runs attachment tasks. Each connects a standalone container to a network and lasts as long as the
 * container runs. The container itself is never stopped.
 */
export class AttachedContainers {
  readonly #http: DockerHttp;
  readonly #networks: DockerNetworks;

  constructor(http: DockerHttp, networks: DockerNetworks) {
    this.#http = http;
    this.#networks = networks;
  }

  /** Returns the container id of an attachment task, or undefined for other tasks. */
  static idOf({ spec }: Task): string | undefined {
    return spec.attachment?.containerId;
  }

  /**
   * Joins the container to the task's networks, with the addresses that the manager chose. Does nothing
   * if the container has ended: `wait` then completes the task.
   */
  async join(id: string, task: Task, signal: AbortSignal): Promise<void> {
    const container = await this.#inspectRunning(id, signal);
    if (container === undefined) return;
    try {
      const joined = await this.#networks.joinedBy(task, signal);
      await this.#networks.join(id, joined, signal);
      await this.#writeResolvConf(container, ownNameservers(joined));
    } catch (error) {
      // The container may have ended since it was inspected.
      if (await this.isRunning(id, signal)) throw error;
    }
  }

  /** False if the container has ended or was removed; throws if it was never started. */
  async isRunning(id: string, signal: AbortSignal): Promise<boolean> {
    return (await this.#inspectRunning(id, signal)) !== undefined;
  }

  /**
   * Waits until the container exits. The attachment completes regardless of the exit code.
   * Source: moby daemon/cluster/executor/container/attachment.go.
   */
  async wait(id: string, signal: AbortSignal): Promise<Exit> {
    for (;;) {
      try {
        const request = {
          method: "POST",
          path: `/containers/${id}/wait`,
          extraMs: WAIT_MS,
        } as const;
        await this.#http.call(request, signal);
        return COMPLETED;
      } catch (error) {
        signal.throwIfAborted();
        if (errorCodeOf(error) === "notFound") return COMPLETED;
        if (errorCodeOf(error) !== "deadlineExceeded") throw error;
      }
    }
  }

  /** Disconnects the container from the task's networks. */
  async leave(id: string, task: Task, signal: AbortSignal): Promise<void> {
    for (const { engineId } of await this.#networks.joinedBy(task, signal)) {
      const body = { Container: id, Force: true };
      const path = `/networks/${engineId}/disconnect`;
      try {
        await this.#http.change({ method: "POST", path, body }, signal);
      } catch (error) {
        // The container may already be disconnected or removed.
        const code = errorCodeOf(error);
        if (code !== "notFound" && code !== "permissionDenied" && code !== "unknown") throw error;
      }
    }
  }

  /** Returns undefined if the container has exited or was removed. */
  async #inspectRunning(id: string, signal: AbortSignal): Promise<JsonView | undefined> {
    const container = await this.#inspect(id, signal);
    if (container?.at("State", "Running").isTrue()) return container;
    if (container?.at("State", "Status").text() !== "created") return undefined;
    const text = `Container ${id.slice(0, 12)} was not started`;
    throw new OperationalError("failedPrecondition", text);
  }

  async #inspect(id: string, signal: AbortSignal): Promise<JsonView | undefined> {
    return this.#http.call({ path: `/containers/${id}/json` }, signal).catch(ignoreNotFound);
  }

  /**
   * Points the container's /etc/resolv.conf at this node. The engine's resolver forwards only to
   * the nameservers set at container start, which cannot resolve swarm names. The engine does not
   * overwrite a modified file.
   */
  async #writeResolvConf(container: JsonView, nameservers: readonly string[]): Promise<void> {
    const path = container.at("ResolvConfPath").text();
    if (path === "" || nameservers.length === 0) return;
    const lines = nameservers.map((address) => `nameserver ${address}`);
    await writeFile(path, `${lines.join("\n")}\noptions ndots:0\n`);
  }
}
