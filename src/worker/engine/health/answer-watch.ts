// Caddy cannot find a hung replica. It checks no upstream that comes from DNS, forgets their failures
// before 2.11.2, and counts none if the visitor gives up. A response timeout would end long polls.
import type { Task } from "../../../model/generated/types.ts";
import { troubleOf, watchedPortsOf } from "../../../model/task/health.ts";
import type { Clock } from "../../../system/clock.ts";
import type { TroubleListener } from "../engine.ts";
import { probeHttp } from "./http-probe.ts";
import { countSegments, readSockets } from "./server-sockets.ts";
import { taskAddresses } from "./task-probe.ts";

const POLL_MS = 2000;
/** One connection may be a slow page on a server with one thread, for which no other visitor waits. */
const MIN_WAITING = 2;
const MEMORY_MS = 60_000;
/** Pause after an answered probe, because the application may log each. */
const REST_MS = 6000;

/**
 * Reports whether a task has stopped answering, until `signal` aborts. From outside, an unanswered
 * request looks like a long poll. So connections that stay open only cause a probe, which decides.
 */
export async function watchAnswers(
  clock: Clock,
  task: Task,
  onSilence: TroubleListener,
  signal: AbortSignal,
): Promise<void> {
  const pid = task.status.container?.pid ?? 0;
  const ports = watchedPortsOf(task);
  const hosts = taskAddresses(task);
  const isSilentOn = async (port: number): Promise<boolean> => {
    const results = await Promise.all(hosts.map((host) => probeHttp(clock, host, port, signal)));
    if (results.includes("answered")) return false;
    // A full accept queue drops the probe, but so may a firewall.
    return results.includes("silent") || (await readSockets(pid, [port])).hasBacklog;
  };
  const waiting = new WaitingConnections(clock, pid, ports);
  let silent = troubleOf(task) === "silent" ? ports : [];
  while (hosts.length > 0) {
    await clock.sleep(POLL_MS, signal);
    const suspects = silent.length > 0 ? silent : await waiting.suspectPorts();
    const results = await Promise.all(suspects.map(isSilentOn));
    if (signal.aborted) return;
    silent = suspects.filter((_, index) => results[index]);
    onSilence(silent.length > 0);
    if (suspects.length > 0 && silent.length === 0) await clock.sleep(REST_MS, signal);
  }
}

/** Finds the connections that last from one poll to the next. Each counts once. */
class WaitingConnections {
  readonly #clock: Clock;
  readonly #pid: number;
  readonly #ports: readonly number[];
  /** Number of polls that have seen each open connection. */
  #polls = new Map<string, number>();
  #lasting: { readonly port: number; readonly atMs: number }[] = [];
  #segments: number | undefined;

  constructor(clock: Clock, pid: number, ports: readonly number[]) {
    this.#clock = clock;
    this.#pid = pid;
    this.#ports = ports;
  }

  async suspectPorts(): Promise<readonly number[]> {
    // Listing sockets scans those of the whole host, so an idle task is skipped.
    const segments = countSegments(this.#pid);
    if (segments === this.#segments && ![...this.#polls.values()].includes(1)) return [];
    this.#segments = segments;
    const { connections } = await readSockets(this.#pid, this.#ports);
    const before = this.#polls;
    const atMs = this.#clock.monotonicMs();
    this.#polls = new Map(connections.map(({ id }) => [id, (before.get(id) ?? 0) + 1]));
    this.#lasting = [
      ...this.#lasting.filter((each) => atMs - each.atMs < MEMORY_MS),
      ...connections.flatMap(({ id, port }) => (before.get(id) === 1 ? { port, atMs } : [])),
    ];
    if (this.#lasting.length < MIN_WAITING) return [];
    return [...new Set(this.#lasting.splice(0).map(({ port }) => port))];
  }
}
