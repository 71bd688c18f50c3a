import type { Task } from "../../src/model/generated/types.ts";

/** 128 + SIGTERM: the program did not handle the signal. */
const STOPPED_EXIT_CODE = 143;

/** Scripted behaviour of a task's container. Durations are unaffected by clock skew. */
export interface Fate {
  /** Permanent error from `prepare`, such as a missing image. */
  readonly prepareError?: string;
  /** Permanent error from `start`, such as a missing executable. */
  readonly startError?: string;
  /** Time until the container exits. By default it runs until stopped. */
  readonly runsMs?: number;
  readonly exitCode?: number;
  /** Time until the health check passes. `start` waits for it. */
  readonly healthyAfterMs?: number;
  /** Time until the health check fails, which kills the container. */
  readonly unhealthyAfterMs?: number;
  /** Its web server. With the status 0, that accepts requests and never answers. */
  readonly server?: {
    readonly port: number;
    readonly sidePort?: number;
    readonly afterMs: number;
    readonly status: number;
  };
  /** Lines printed at startup, each with its stream. */
  readonly prints?: readonly (readonly ["stdout" | "stderr", string])[];
  /** Ignores the stop signal and is killed after the grace period. */
  readonly stubborn?: boolean;
  /** Exit code when the container is stopped. */
  readonly stopCode?: number;
}

/**
 * Derives a container's behaviour from its command:
 * - `sleep MS [CODE]` exits after MS;
 * - `flaky MS` exits after MS, with code 1 for about half of the tasks;
 * - `exit` exits immediately with $EXIT_CODE;
 * - `talk` prints one line to each stream;
 * - `healthy MS` and `unhealthy MS` reach that health state after MS;
 * - `serve MS [STATUS]` listens on port 80 after MS;
 * - `stubborn` ignores the stop signal;
 * - `unpullable` and `unstartable` fail in `prepare` and `start`.
 *
 * Any other command runs until stopped.
 */
export function fateByCommand({ id, spec }: Task): Fate {
  const [program, ms, code] = spec?.container?.command ?? [];
  switch (program) {
    case "sleep":
      return { runsMs: Number(ms), exitCode: Number(code ?? 0), stopCode: STOPPED_EXIT_CODE };
    case "flaky":
      return { runsMs: Number(ms), exitCode: id.charCodeAt(0) % 2, stopCode: STOPPED_EXIT_CODE };
    case "exit": {
      const set = spec?.container?.env.find((entry) => entry.startsWith("EXIT_CODE="));
      return { runsMs: 0, exitCode: Number(set?.slice("EXIT_CODE=".length) ?? 0) };
    }
    case "talk":
      return {
        prints: [
          ["stdout", "one\n"],
          ["stderr", "two\n"],
        ],
      };
    case "healthy":
      return { healthyAfterMs: Number(ms) };
    case "unhealthy":
      return { healthyAfterMs: Number(code ?? ms), unhealthyAfterMs: Number(ms) };
    case "serve":
      return {
        server: { port: 80, afterMs: Number(ms), status: Number(code ?? 200) },
      };
    case "stubborn":
      return { stubborn: true };
    case "unpullable":
      return { prepareError: "No such image" };
    case "unstartable":
      return { startError: "no such file or directory" };
    default:
      return {};
  }
}
