import type { Deadline } from "../../model/node/leases.ts";
import { signalProcess } from "../engine/container-process.ts";
import { TASK_ID_LABEL } from "../engine/docker/docker-events.ts";
import { pathOf, type DockerHttp, type DockerRequest } from "../engine/docker/docker-http.ts";
import { containerView, type ContainerView } from "../engine/docker/docker-views.ts";
import type { JsonView } from "../engine/json-view.ts";
import { bootTimeMs, type DeadlineFiles } from "./deadline-files.ts";
import { awakeTimeMs, isClosed } from "./gate-state.ts";

type Step = "check" | "stop" | "kill";

/** `docker restart` leaves no process for a moment, and then one without a gate. */
const RESTART_MS = 30_000;
/** A daemon of an earlier release renews the lease, but does not open the gate. */
const NEGLECT_MS = 15_000;

export interface GuardDeps {
  readonly http: DockerHttp;
  readonly files: DeadlineFiles;
}

/** Enforces the deadline of one task. */
export class Guard {
  readonly #deps: GuardDeps;
  readonly #taskId: string;
  #deadline: Deadline;
  #hasExpired = false;
  /** The container as it was last seen running. Its process can be killed without the engine. */
  #running: ContainerView | undefined;
  readonly #inFlight = new Set<Step>();
  #isDone = false;
  #watchUntilMs = 0;
  #neglectedSinceMs: number | undefined;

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
    if (!this.#hasExpired) this.#follow(deadline, nowMs);
    if (this.#isDone) return;
    if (this.#running && this.#hasExpired) this.#stop(this.#running, nowMs);
    if (!this.#running || this.#hasExpired) this.#once("check", () => this.#check());
  }

  #follow(deadline: Deadline | undefined, nowMs: number): void {
    this.#deadline =
      deadline && !this.#isGateNeglected(deadline, nowMs)
        ? deadline
        : broughtForward(this.#deadline, nowMs);
    const { stopAtMs, isGated } = this.#deadline;
    if (nowMs < stopAtMs) return;
    if (isGated) {
      const { files } = this.#deps;
      if (isClosed(files.readGate(this.#taskId))) return;
      // The daemon extends the deadline before it opens the gate.
      if (files.readAll().get(this.#taskId)?.stopAtMs !== stopAtMs) return;
      this.#deadline = { stopAtMs, killAtMs: stopAtMs };
      this.#watchUntilMs = nowMs + RESTART_MS;
    }
    this.#hasExpired = true;
    this.#markExpired();
  }

  #isGateNeglected({ isGated }: Deadline, nowMs: number): boolean {
    const { files } = this.#deps;
    const gate = !isGated && files.hasGate(this.#taskId) && files.readGate(this.#taskId);
    const isShut = gate && gate.closesAtMs < awakeTimeMs();
    this.#neglectedSinceMs = isShut ? (this.#neglectedSinceMs ?? nowMs) : undefined;
    return nowMs - (this.#neglectedSinceMs ?? nowMs) > NEGLECT_MS;
  }

  #markExpired(): void {
    try {
      this.#deps.files.markExpired(this.#taskId, this.#deadline);
    } catch {
      // A full tmpfs must not keep the task running.
    }
  }

  async #check(): Promise<void> {
    // Only a list from after the deadline shows every container that the daemon could still start.
    const hadExpired = this.#hasExpired;
    const filters = JSON.stringify({ label: [`${TASK_ID_LABEL}=${this.#taskId}`] });
    const listed = await this.#call({ path: pathOf("/containers/json", { all: "true", filters }) });
    let isOver = hadExpired && bootTimeMs() >= this.#watchUntilMs;
    for (const item of listed.items()) {
      const path = `/containers/${item.at("Id").text()}`;
      const container = containerView(await this.#call({ path: `${path}/json` }), TASK_ID_LABEL);
      if (container.phase === "ended") continue;
      isOver = false;
      if (container.phase === "running") this.#running = container;
      // A frozen daemon may be about to start it.
      else if (hadExpired)
        await this.#call({ method: "DELETE", path: `${path}?v=true&force=true` });
    }
    this.#isDone = isOver;
  }

  #stop(container: ContainerView, nowMs: number): void {
    const path = `/containers/${container.id}`;
    const extraMs = this.#deadline.killAtMs - nowMs;
    if (extraMs > 0) {
      const t = Math.ceil(extraMs / 1000);
      this.#once("stop", () =>
        this.#call({ method: "POST", path: `${path}/stop?t=${t}`, extraMs }),
      );
    } else {
      // The end of a container's first process ends all others in its PID namespace.
      signalProcess(container, "SIGKILL");
      this.#once("kill", () => this.#call({ method: "POST", path: `${path}/kill` }));
    }
  }

  /** Starts `work` unless its last attempt is in flight. A slow engine must not delay other steps. */
  #once(step: Step, work: () => Promise<unknown>): void {
    if (this.#inFlight.has(step)) return;
    this.#inFlight.add(step);
    void work()
      .catch(() => undefined) // The next poll tries again.
      .finally(() => this.#inFlight.delete(step));
  }

  #call(request: DockerRequest): Promise<JsonView> {
    return this.#deps.http.call(request, new AbortController().signal);
  }
}

function broughtForward({ stopAtMs, killAtMs, isGated }: Deadline, nowMs: number): Deadline {
  // A task behind a closed gate has not used its grace period yet.
  if (isGated) return { stopAtMs: nowMs, killAtMs: nowMs + killAtMs - stopAtMs };
  const earlierMs = Math.max(0, stopAtMs - nowMs);
  return { stopAtMs: Math.min(stopAtMs, nowMs), killAtMs: killAtMs - earlierMs };
}
