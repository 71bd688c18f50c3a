import type { AdoptedContainer, ComposeContainer } from "../../model/generated/types.ts";

/** An engine's containers and networks of Docker Compose. Every method can be repeated. */
export interface EngineCompose {
  tag(container: ComposeContainer, signal: AbortSignal): Promise<void>;
  /**
   * Replaces the project's stopped containers by stand-ins, which cannot start and have only the
   * anonymous volumes. Those of `wanted` take precedence. Throws if a container runs.
   */
  leave(project: string, wanted: readonly ComposeContainer[], signal: AbortSignal): Promise<void>;
  /** Returns the names of the networks that carry overlays. */
  overlays(signal: AbortSignal): Promise<readonly string[]>;
  /** Returns the names of the project's running containers, of Compose or of its services. */
  running(
    project: string,
    of: "compose" | "services",
    signal: AbortSignal,
  ): Promise<readonly string[]>;
  readonly adopted: AdoptedContainers;
}

export interface AdoptedContainers {
  /** Runs the work of one order after that of earlier ones, whose last request may still be in flight. */
  inTurn<T>(work: () => Promise<T>, signal: AbortSignal): Promise<T>;
  /** Also clears the restart policy, so that a restart of the engine does not start the container. */
  stop(container: AdoptedContainer, signal: AbortSignal): Promise<void>;
  /** Keeps its files outside volumes. Returns the path of their archive, or "" without any. */
  remove(container: AdoptedContainer, signal: AbortSignal): Promise<string>;
  /**
   * Brings the container back, with the existing `copies` in place of its anonymous volumes, and
   * starts it if it ran before.
   */
  restore(
    container: AdoptedContainer,
    copies: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<void>;
  /** Waits for the first result of its health check, within a limit. */
  untilChecked(container: AdoptedContainer, signal: AbortSignal): Promise<void>;
  /** Here and below, `details` is the engine's JSON for the network. */
  removeNetwork(details: string, signal: AbortSignal): Promise<void>;
  restoreNetwork(details: string, signal: AbortSignal): Promise<void>;
}
