import { kill } from "node:process";
import { ignoreNotFound } from "../../base/errors.ts";
import type { Deadline } from "../../model/node/leases.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Clock } from "../../system/clock.ts";
import { hasProcess } from "../engine/container-process.ts";
import { TASK_ID_LABEL } from "../engine/docker/docker-events.ts";
import { pathOf, type DockerHttp, type DockerRequest } from "../engine/docker/docker-http.ts";
import { containerView, type ContainerView } from "../engine/docker/docker-views.ts";
import type { JsonView } from "../engine/json-view.ts";
import { bootTimeMs, type DeadlineFiles } from "./deadline-files.ts";

const REQUEST_TIMEOUT_MS = 2_000;

export interface GuardDeps {
  readonly http: DockerHttp;
  readonly files: DeadlineFiles;
  readonly clock: Clock;
}

/** Enforces the deadline of one task. */
export class Guard {
  readonly #deps: GuardDeps;
  readonly #taskId: string;
  #deadline: Deadline;
  #hasExpired = false;
  /** The container as it was last seen running. Its process can be killed without the engine. */
  #running: ContainerView | undefined;
  #isAsking = false;
  #hasSentStop = false;
  #isDone = false;

  constructor(deps: GuardDeps, taskId: string, deadline: Deadline) {
    this.#deps = deps;
    this.#taskId = taskId;
    this.#deadline = deadline;
  }

  /** True once the deadline has passed, and the engine has confirmed that no container can run. */
  get isDone(): boolean {
    return this.#isDone;
  }

  /** Takes the next step, without waiting for the engine. `deadline` is undefined to stop the task now. */
  poll(deadline: Deadline | undefined): void {
    const nowMs = bootTimeMs();
    if (!this.#hasExpired) {
      this.#deadline = deadline ?? broughtForward(this.#deadline, nowMs);
      this.#hasExpired = nowMs >= this.#deadline.stopAtMs;
      if (this.#hasExpired) this.#markExpired();
    }
    if (this.#isDone) return;
    if (nowMs >= this.#deadline.killAtMs) this.#killProcess();
    if (this.#isAsking || (this.#running && !this.#hasExpired)) return;
    this.#isAsking = true;
    void this.#askEngine()
      .catch(() => undefined) // The next poll tries again.
      .finally(() => (this.#isAsking = false));
  }

  #markExpired(): void {
    try {
      this.#deps.files.markExpired(this.#taskId, this.#deadline);
    } catch {
      // A full tmpfs must not keep the task running.
    }
  }

  async #askEngine(): Promise<void> {
    // Only a list from after the deadline shows every container that the daemon could still start.
    const hadExpired = this.#hasExpired;
    const filters = JSON.stringify({ label: [`${TASK_ID_LABEL}=${this.#taskId}`] });
    const listed = await this.#call({ path: pathOf("/containers/json", { all: "true", filters }) });
    let isOver = hadExpired;
    for (const item of listed.items()) {
      const json = await this.#call({ path: `/containers/${item.at("Id").text()}/json` });
      const container = containerView(json, TASK_ID_LABEL);
      if (container.phase === "ended") continue;
      isOver = false;
      if (container.phase === "running") this.#running = container;
      if (hadExpired) await this.#end(container).catch(ignoreNotFound);
    }
    this.#isDone = isOver;
  }

  async #end({ id, phase }: ContainerView): Promise<void> {
    const graceSeconds = Math.floor((this.#deadline.killAtMs - bootTimeMs()) / 1000);
    if (phase === "created") {
      // A frozen daemon may be about to start it.
      const path = pathOf(`/containers/${id}`, { v: "true", force: "true" });
      await this.#call({ method: "DELETE", path });
    } else if (graceSeconds < 0) {
      await this.#call({ method: "POST", path: `/containers/${id}/kill` });
    } else if (!this.#hasSentStop) {
      this.#hasSentStop = true;
      // Not awaited, because it lasts until the container ends. `poll` keeps the time of the kill.
      const path = pathOf(`/containers/${id}/stop`, { t: String(graceSeconds + 1) });
      const request = { method: "POST", path, extraMs: graceSeconds * 1000 } as const;
      this.#deps.http
        .call(request, new AbortController().signal)
        .catch(() => (this.#hasSentStop = false));
    }
  }

  /** The end of a container's first process ends all others in its PID namespace. */
  #killProcess(): void {
    if (!this.#running || hasProcess(this.#running) !== true) return;
    try {
      kill(this.#running.status.container.pid, "SIGKILL");
    } catch {
      // It has just ended, or only the engine may signal it.
    }
  }

  #call(request: DockerRequest): Promise<JsonView> {
    const { clock, http } = this.#deps;
    return withDeadline(clock, REQUEST_TIMEOUT_MS, new AbortController().signal, (deadline) =>
      http.call(request, deadline),
    );
  }
}

function broughtForward({ stopAtMs, killAtMs }: Deadline, nowMs: number): Deadline {
  const earlierMs = Math.max(0, stopAtMs - nowMs);
  return { stopAtMs: Math.min(stopAtMs, nowMs), killAtMs: killAtMs - earlierMs };
}
