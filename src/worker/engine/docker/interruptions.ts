import { stat } from "node:fs/promises";
import { parseIsoTime } from "../../../base/iso-time.ts";
import { isTemporary } from "../engine.ts";
import type { ContainerEvent, DockerEvents } from "./docker-events.ts";
import type { DockerHttp } from "./docker-http.ts";
import type { ContainerView } from "./docker-views.ts";

export interface InterruptionsDeps {
  readonly http: DockerHttp;
  readonly events: DockerEvents;
  readonly socketPath: string;
}

/** A starting engine gives this exit code to the containers that have vanished, as in a power cut. */
const VANISHED_EXIT_CODE = 255;

interface LastEvent {
  /** `die` only if no `kill` preceded it. */
  readonly action: "start" | "kill" | "die";
  readonly streamNumber: number;
}

/**
 * Distinguishes a container that exited from one that ended with its engine or host. An inspect shows
 * no difference. As in Docker, `docker stop` is not an interruption.
 */
export class Interruptions {
  readonly #deps: InterruptionsDeps;
  /** Indexed by task id. */
  readonly #lastEvents = new Map<string, LastEvent>();

  constructor(deps: InterruptionsDeps) {
    this.#deps = deps;
  }

  onEvent({ taskId, action }: ContainerEvent): void {
    const { streamNumber } = this.#deps.events;
    const last = this.#lastEvents.get(taskId);
    const isSignalled = last?.action === "kill" && last.streamNumber === streamNumber;
    if (action === "destroy") this.forget(taskId);
    else if (action === "start" || action === "kill" || (action === "die" && !isSignalled))
      this.#lastEvents.set(taskId, { action, streamNumber });
  }

  forget(taskId: string): void {
    this.#lastEvents.delete(taskId);
  }

  /**
   * True if a shutdown of the engine may have ended this container. Without events, an exit before
   * the shutdown looks the same: repeating work is safer than losing it. Throws a temporary error if
   * only the next engine can answer.
   */
  async includes(ended: ContainerView, signal: AbortSignal): Promise<boolean> {
    const { http } = this.#deps;
    const lastEvent = (): LastEvent | undefined => this.#lastEvents.get(ended.taskId);
    if (lastEvent()?.action === "die") return false;
    let hasLiveRestore: boolean;
    try {
      // An engine closes its listeners before it stops containers.
      const info = await http.call({ path: "/info", needsNewConnection: true }, signal);
      hasLiveRestore = info.at("LiveRestoreEnabled").isTrue();
    } catch (error) {
      if (signal.aborted) throw error;
      if (!isTemporary(error)) return false; // A socket proxy may deny this route.
      if (lastEvent()?.action === "kill") return true;
      throw error;
    }
    if (this.#wasWatched(ended)) return false;
    if (lastEvent()?.action === "kill") return true;
    // With live restore, an engine leaves containers running and reports their own exit later.
    return !hasLiveRestore && this.#predatesEngine(ended, signal);
  }

  /** True if the engine found the container gone when it started. A program can exit with the same code. */
  async hasVanished(ended: ContainerView, signal: AbortSignal): Promise<boolean> {
    if (ended.exitCode !== VANISHED_EXIT_CODE || this.#wasWatched(ended)) return false;
    return this.#predatesEngine(ended, signal);
  }

  /** True if the events show an exit of its own, or that the engine has not restarted. */
  #wasWatched({ taskId }: ContainerView): boolean {
    const last = this.#lastEvents.get(taskId);
    return last?.action === "die" || last?.streamNumber === this.#deps.events.streamNumber;
  }

  async #predatesEngine({ startedAtMs }: ContainerView, signal: AbortSignal): Promise<boolean> {
    return (await this.#engineStartMs(signal)) > (startedAtMs ?? Infinity);
  }

  /**
   * The API reports no uptime, but the engine creates its default network at each start. Without
   * that network, uses the socket, which systemd creates only at boot.
   */
  async #engineStartMs(signal: AbortSignal): Promise<number> {
    const { http, socketPath } = this.#deps;
    try {
      const bridge = await http.call({ path: "/networks/bridge" }, signal);
      return parseIsoTime(bridge.at("Created").text()) ?? 0;
    } catch (error) {
      if (signal.aborted || isTemporary(error)) throw error;
      return stat(socketPath).then(
        ({ mtimeMs }) => mtimeMs,
        () => 0,
      );
    }
  }
}
