import { once } from "node:events";
import { readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { execPath } from "node:process";
import { fileURLToPath } from "node:url";
import { must } from "../../../base/assert.ts";
import { OperationalError, messageOf } from "../../../base/errors.ts";
import { timeoutError, unlessAborted, withDeadline } from "../../../system/async/deadline.ts";
import type { Clock } from "../../../system/clock.ts";
import type { DockerHttp } from "../docker/docker-http.ts";
import type { JsonView } from "../json-view.ts";
import { startProgram } from "../start-program.ts";
import { thaw } from "./thaw.ts";

const WATCHDOG = fileURLToPath(new URL("../../../../bin/watchdog.js", import.meta.url));
/** The watchdog prints this, or the engine's error. */
export const PAUSED = "paused";
/** The watchdog's exit status if the limit ended the pause. */
export const EXPIRED_STATUS = 3;

export interface Pause {
  readonly http: DockerHttp;
  readonly clock: Clock;
  readonly containerIds: readonly string[];
  readonly limitMs: number;
  /** The staging volume that records the pause, in case the watchdog is killed with this daemon. */
  readonly staging: JsonView;
}

/**
 * Runs `work` while the containers are paused. A watchdog process both pauses and resumes them, so
 * the pause also ends if this daemon dies or hangs. Returns its length, or throws `deadlineExceeded`.
 */
export async function whilePaused(
  { http, clock, containerIds, limitMs, staging }: Pause,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<number> {
  await writeFile(recordPath(staging), containerIds.join(" "));
  const args = [WATCHDOG, "--pause", http.socketPath, String(limitMs), ...containerIds];
  const child = await startProgram(execPath, args, { detached: true, cwd: "/" });
  const ended = once(child, "close");
  const pauseAndWork = async (): Promise<number> => {
    const answer = once(must(child.stdout, "a pipe"), "data").then(String);
    const killed = ended.then(() => "the watchdog was killed");
    const text = await unlessAborted(Promise.race([answer, killed]), signal);
    if (text !== PAUSED) throw new OperationalError("aborted", `${text}: try again`);
    const startMs = clock.monotonicMs();
    await withDeadline(clock, limitMs, signal, work);
    return Math.round(clock.monotonicMs() - startMs);
  };
  const result = pauseAndWork();
  await Promise.allSettled([result]);
  child.stdin?.destroy();
  await ended;
  if (child.exitCode === 0) await rm(recordPath(staging));
  else await resumeRecorded(http, staging);
  if (child.exitCode === EXPIRED_STATUS) throw timeoutError(limitMs);
  return result;
}

export async function resumeRecorded(http: DockerHttp, staging: JsonView): Promise<void> {
  const ids = await readFile(recordPath(staging), "utf8").catch(() => "");
  if (ids === "") return;
  await Promise.all(ids.match(/\w+/g)?.map((id) => resume(http, id)) ?? []);
  await rm(recordPath(staging));
}

/** Succeeds if the container is not paused. It cannot be cancelled. */
export async function resume(http: DockerHttp, id: string): Promise<void> {
  const [path, never] = [`/containers/${id}`, new AbortController().signal];
  await http
    .call({ method: "POST", path: `${path}/unpause` }, never)
    .catch(async (error: unknown) => {
      if (!/not paused/i.test(messageOf(error))) throw error;
      const state = (await http.call({ path: `${path}/json` }, never)).at("State");
      if (!state.at("Paused").isTrue()) await thaw(id, state.at("Pid").number());
    })
    .catch((error: unknown) => {
      if (!/not running|no such container/i.test(messageOf(error))) throw error;
    });
}

function recordPath(staging: JsonView): string {
  return join(dirname(staging.at("Mountpoint").text()), "skein-paused");
}
