import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { createInterface } from "node:readline";
import type { Daemon } from "../../test/e2e/skein/daemon.ts";
import { childrenCpuMsOf, cpuMsOf, machineCpuMs } from "./cpu-time.ts";

const ACTIONS = ["create", "start", "kill", "die", "destroy"];

/** All values are milliseconds. */
export interface CommandProfile {
  readonly total: number;
  /** `programs` are those that skeind starts. `rest` is the engine, the kernel and any other load. */
  readonly cpu: Readonly<Record<"cli" | "skeind" | "programs" | "rest", number>>;
  /** The first and the last container event of each kind, from the start of the command. */
  readonly events: Readonly<Record<string, readonly [first: number, last: number]>>;
}

/** `command` must run this process's only child that exits meanwhile. The daemon need not run. */
export async function profileCommand(
  { host, pid }: Daemon,
  command: () => Promise<unknown>,
): Promise<CommandProfile> {
  const filters = encodeURIComponent(JSON.stringify({ type: ["container"], event: ACTIONS }));
  const request = get({ socketPath: host.socketPath, path: `/events?filters=${filters}` });
  const [response] = (await once(request, "response")) as [IncomingMessage];
  const events: Record<string, readonly [number, number]> = {};
  const [before, startMs] = [readCpu(pid), Date.now()];
  const lines = createInterface(response).on("line", (line) => {
    const { Action: action, timeNano } = JSON.parse(line) as { Action: string; timeNano: number };
    const ms = Math.round(timeNano / 1e6 - startMs);
    events[action] = [events[action]?.[0] ?? ms, ms];
  });
  await command();
  const [total, cpu] = [Date.now() - startMs, readCpu(pid)];
  lines.close();
  response.destroy();
  for (const key of ["cli", "skeind", "programs", "rest"] as const) cpu[key] -= before[key];
  return { total, cpu, events };
}

function readCpu(pid: number): Record<keyof CommandProfile["cpu"], number> {
  const cli = childrenCpuMsOf(process.pid);
  const [all, programs] = pid === 0 ? [0, 0] : [cpuMsOf(pid), childrenCpuMsOf(pid)];
  return { cli, skeind: all - programs, programs, rest: machineCpuMs().machine - cli - all };
}
