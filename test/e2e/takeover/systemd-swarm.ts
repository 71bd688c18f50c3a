import type { ExecutionContext } from "ava";
import { until } from "../rig/shell.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";

export const LIST_NODES =
  "docker node ls --format '{{.ID}} {{.Hostname}} {{.Status}} {{.Availability}} {{.ManagerStatus}}'";
export const LIST_SPECS =
  "docker service inspect --format '{{json .Spec}}' $(docker service ls -q)";
export const LIST_TASKS = `docker service ps -f desired-state=running --format '{{.Name}} {{.Node}}' \\
  $(docker service ls -q) | sort`;

export function untilConverged(manager: SystemdHost, program = "docker"): Promise<void> {
  const isConverged = async (): Promise<boolean> => {
    const { stdout } = await manager.attempt(`${program} service ls --format '{{.Replicas}}'`);
    return /^(([1-9]\d*)\/\2\n)+$/.test(stdout);
  };
  return until("all tasks run", isConverged, { withinMs: 120_000, everyMs: 500 });
}

/** Runs a command that must succeed, and logs its output. After a failure it also logs the daemon's. */
export async function runLogged(
  t: ExecutionContext,
  system: SystemdHost,
  script: string,
): Promise<void> {
  const { code, stdout, stderr } = await system.attempt(script);
  t.log(`$ ${script}\n${stdout}${stderr}`);
  if (code !== 0) t.log(await system.sh("journalctl -o cat -n 60 -u skeind"));
  t.is(code, 0);
}
