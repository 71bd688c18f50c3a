import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import type { Host } from "../rig/host.ts";
import { until } from "../rig/shell.ts";
import type { DockerSwarm } from "./scene.ts";

export const TASK_COUNT = 40;
/** Services with one replica, which write "start" and "stop" into a volume of their name. */
export const SINGLES = ["by-id", "by-role", "by-label", "once"];

export const IDLE = "trap exit TERM; sleep 100000 & wait";
export const WEB = "trap 'sleep 1; exit' TERM; httpd -p 80 -h /etc; sleep 100000 & wait";
/** Needs 2 s to stop, so a killed container writes no "stop". */
const SINGLE =
  "trap 'sleep 2; echo stop >> /v/log; exit' TERM; echo start >> /v/log; sleep 100000 & wait";
/** Without a health check, an engine announces a task before it listens. */
export const HEALTH_CHECK = [
  ...["--health-interval", "2s"],
  ...["--health-cmd", "wget -qO /dev/null http://127.0.0.1/passwd"],
];

/** Requests `web`, and logs "ok" or the error. It finishes its request before it stops. */
export function clientScript(everyMs: number): string {
  return `trap exit TERM; while :; do sleep ${everyMs / 1000} &
    error=$(timeout 5 wget -O /dev/null http://web/passwd 2>&1) && echo ok || echo $(date +%T) $error
    wait; done >> /v/log`;
}

/** Starts 40 tasks of every kind, and finishes a job. */
export async function deployWorkload(swarm: DockerSwarm): Promise<void> {
  const create = (
    name: string,
    script: string,
    flags: string,
    ...more: string[]
  ): Promise<string> =>
    swarm.cli(
      ...["service", "create", "-d", "--no-resolve-image", "--endpoint-mode", "dnsrr"],
      ...["--name", name, ...flags.split(" "), ...more, IMAGE, "sh", "-c", script],
    );
  const logged = (name: string, script: string, flags: string): Promise<string> =>
    create(name, script, `--mount src=${name},dst=/v ${flags}`);
  const idOf = async (name: string): Promise<string> =>
    (await swarm.cli("node", "inspect", "-f", "{{.ID}}", name)).trim();
  const hostCount = swarm.daemons.length;
  const file = join(swarm.rig.host(1).directory, "value");
  await writeFile(file, "value");
  for (const kind of ["secret", "config"]) await swarm.cli(kind, "create", kind, file);
  for (const name of ["front", "back"]) await swarm.cli("network", "create", "-d", "overlay", name);
  await swarm.cli("node", "update", "--label-add", "disk=ssd", `h${hostCount}`);
  await create("web", WEB, "--replicas 10 --network front", ...HEALTH_CHECK);
  const check = `grep value /run/secrets/secret && grep value /config || exit; ${IDLE}`;
  // The other services have 18 replicas, and two tasks on each host.
  const rest = TASK_COUNT - 18 - 2 * hostCount;
  await create("api", check, `--replicas ${rest} --network back --secret secret --config config`);
  await create("edge", WEB, "--mode global --publish mode=host,published=8080,target=80");
  await create("paused", IDLE, "--replicas 4 --update-delay 1h --update-monitor 1h");
  await logged("by-id", SINGLE, `--constraint node.id==${await idOf(`h${hostCount - 1}`)}`);
  await logged("by-role", SINGLE, "--constraint node.role==manager");
  await logged("by-label", SINGLE, "--constraint node.labels.disk==ssd");
  await logged("once", SINGLE, "--restart-condition none");
  await logged("job", "echo ran >> /v/log", "--mode replicated-job");
  await swarm.placement(TASK_COUNT - hostCount);
  await pauseUpdate(swarm);
  await logged("client", clientScript(50), "--mode global --network front");
}

/** Kills the first task of an update, which pauses it. */
async function pauseUpdate(swarm: DockerSwarm): Promise<void> {
  await swarm.cli("service", "update", "-d", "--container-label-add", "new=1", "paused");
  await until("an updated task is killed", async () => {
    for (const host of swarm.rig.hosts) {
      const id = (await host.docker("ps", "-q", "--filter", "label=new")).trim();
      if (id !== "") return (await host.attemptDocker("kill", id)).code === 0;
    }
    return false;
  });
  await until("the update is paused", async () => (await updateState(swarm)) === "paused");
}

export async function updateState(swarm: DockerSwarm): Promise<string> {
  return (await swarm.cli("service", "inspect", "-f", "{{.UpdateStatus.State}}", "paused")).trim();
}

/** Returns the lines that a service has written into its volume on `host`. */
export async function logOf(host: Host, service: string): Promise<readonly string[]> {
  const path = join(host.directory, "data/volumes", service, "_data/log");
  return (await readFile(path, "utf8").catch(() => "")).split("\n").filter((line) => line !== "");
}
