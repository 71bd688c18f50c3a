import { startDaemon, type Daemon } from "../quickstart/daemons.ts";
import { read } from "./api.ts";

/** The daemons under test. `alive` contains only the running ones. */
export interface Fleet {
  readonly home: string;
  readonly names: readonly string[];
  readonly addressOf: (name: string) => string;
  readonly options: readonly string[];
  readonly alive: Map<string, Daemon>;
}

export interface KillStats {
  count: number;
  slowestStartMs: number;
}

/** The soak fails if a restarted daemon is not an active manager within this time. */
const RECOVERY_TIMEOUT_MS = 60_000;
const POLL_MS = 100;

/** Kills members, mostly one at a time, and starts them again, until `signal` aborts. */
export async function runKiller(
  fleet: Fleet,
  kills: KillStats,
  { everyMs, random }: { readonly everyMs: number; readonly random: () => number },
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    await pause(everyMs * (0.5 + random()));
    if (signal.aborted) return;
    const draw = random();
    const count = draw < 0.85 ? 1 : draw < 0.95 ? 2 : fleet.names.length;
    const victims = [...fleet.names].sort(() => random() - 0.5).slice(0, count);
    for (const name of victims) killNow(fleet, name);
    kills.count += victims.length;
    await pause(random() * 1500);
    await Promise.all(victims.map((name) => restart(fleet, name, kills)));
  }
}

function killNow({ alive }: Fleet, name: string): void {
  alive.get(name)?.process.kill("SIGKILL");
  alive.delete(name);
}

async function restart(fleet: Fleet, name: string, kills: KillStats): Promise<void> {
  const from = performance.now();
  const { home, options, addressOf } = fleet;
  const daemon = await startDaemon(home, name, addressOf(name), options);
  fleet.alive.set(name, daemon);
  await untilManager(daemon, from);
  kills.slowestStartMs = Math.max(kills.slowestStartMs, performance.now() - from);
}

interface InfoResponse {
  readonly Swarm: {
    readonly LocalNodeState: string;
    readonly ControlAvailable: boolean;
    readonly Error: string;
  };
}

/** Waits until the daemon is an active manager. Throws on its error state or on timeout. */
async function untilManager(daemon: Daemon, fromMs: number): Promise<void> {
  for (;;) {
    const swarm = (await read<InfoResponse>(daemon.socket, "/info"))?.Swarm;
    if (swarm?.LocalNodeState === "active" && swarm.ControlAvailable) return;
    const state = swarm ? `${swarm.LocalNodeState} ${swarm.Error}` : "does not answer";
    if (swarm?.LocalNodeState === "error" || performance.now() - fromMs > RECOVERY_TIMEOUT_MS) {
      throw new Error(`${daemon.name} did not recover as a manager: ${state}`);
    }
    await pause(POLL_MS);
  }
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
