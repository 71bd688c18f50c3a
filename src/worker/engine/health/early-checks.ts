import { OperationalError } from "../../../base/errors.ts";
import type { Task } from "../../../model/generated/types.ts";
import { DEFAULT_CHECK_MS, earlyPauseMs } from "../../../model/task/health-times.ts";
import type { Clock } from "../../../system/clock.ts";
import type { DockerHttp } from "../docker/docker-http.ts";
import type { JsonView } from "../json-view.ts";

interface Deps {
  readonly http: DockerHttp;
  readonly clock: Clock;
}

export interface HealthCheck {
  readonly command: readonly string[];
  /** The engine's interval while the container starts. */
  readonly intervalMs: number;
  readonly timeoutMs: number;
}

/** After this, only the engine checks. */
const LIMIT_MS = 5 * 60_000;
/** The engine has no call that kills an exec, so checks that time out would pile up. */
const MAX_TIMEOUTS = 3;
const FIRST_POLL_MS = 50;
const MAX_POLL_MS = 1000;

/** Reads a container's `Config`, which includes the check of its image. */
export function healthCheckIn(config: JsonView): HealthCheck | undefined {
  const words = (list: JsonView): string[] => list.items().map((each) => each.text());
  const ms = (field: string): number => config.at("Healthcheck", field).number() / 1e6;
  const [kind, ...args] = words(config.at("Healthcheck", "Test"));
  if (kind !== "CMD" && kind !== "CMD-SHELL") return undefined;
  const ownShell = words(config.at("Shell"));
  const shell = ownShell.length > 0 ? ownShell : ["/bin/sh", "-c"];
  return {
    command: kind === "CMD" ? args : [...shell, ...args],
    intervalMs: (ms("StartPeriod") && ms("StartInterval")) || ms("Interval") || DEFAULT_CHECK_MS,
    timeoutMs: ms("Timeout") || DEFAULT_CHECK_MS,
  };
}

/**
 * Runs the check of a starting container more often than the engine does, and returns true once it
 * passes. Failures do not count. Engines before 25 wait a whole interval, and so do later ones without a start period.
 */
export async function passesEarly(
  deps: Deps,
  task: Task,
  { id, check }: { readonly id: string; readonly check?: HealthCheck | undefined },
  signal: AbortSignal,
): Promise<boolean> {
  const { clock } = deps;
  const startMs = clock.monotonicMs();
  for (let timeouts = 0; timeouts < MAX_TIMEOUTS;) {
    const ageMs = clock.monotonicMs() - startMs;
    const pauseMs = earlyPauseMs(task, ageMs);
    if (!check || ageMs > LIMIT_MS || 2 * pauseMs > check.intervalMs) break;
    await clock.sleep(pauseMs, signal);
    if (signal.aborted) break;
    try {
      const exitCode = await runCheck(deps, id, check, signal);
      if (exitCode === 0) return true;
      if (exitCode === undefined) timeouts++;
    } catch (error) {
      // The container may be paused, or the engine may deny an exec.
      if (!(error instanceof OperationalError) && error !== signal.reason) throw error;
    }
  }
  return false;
}

/** Returns undefined after the timeout. Like a check, an exec has the container's user, variables and directory. */
async function runCheck(
  { http, clock }: Deps,
  containerId: string,
  { command, timeoutMs }: HealthCheck,
  signal: AbortSignal,
): Promise<number | undefined> {
  const post = (path: string, body: object): Promise<JsonView> =>
    http.call({ method: "POST", path, body }, signal);
  const created = await post(`/containers/${containerId}/exec`, { Cmd: command });
  const path = `/exec/${encodeURIComponent(created.at("Id").text())}`;
  await post(`${path}/start`, { Detach: true });
  const endMs = clock.monotonicMs() + timeoutMs;
  for (let pauseMs = FIRST_POLL_MS; clock.monotonicMs() < endMs; pauseMs *= 2) {
    await clock.sleep(Math.min(pauseMs, MAX_POLL_MS, endMs - clock.monotonicMs()), signal);
    const exec = await http.call({ path: `${path}/json` }, signal);
    const code = exec.at("ExitCode");
    if (code.exists && !exec.at("Running").isTrue()) return code.number();
  }
  return undefined;
}
