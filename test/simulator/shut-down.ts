import type { SimCluster } from "./cluster.ts";
import type { SimMachine } from "./machine.ts";
import { handOver, prepareStop } from "../../src/node/membership/announce-stop.ts";

/** As in deploy/skeind.service. */
const STOP_TIMEOUT_MS = 30_000;

/** Shuts a machine down as systemd does. Returns the services whose containers the power-off killed. */
export async function shutDown(
  cluster: SimCluster,
  machine: SimMachine,
  isPoweringOff = false,
): Promise<readonly string[]> {
  const { sim } = cluster;
  const stopTasks = cluster.memberOf(machine)?.shutDown;
  let killAtMs = sim.nowMs + STOP_TIMEOUT_MS;
  const extendTimeout = async (ms: number): Promise<void> => {
    killAtMs = sim.nowMs + ms + STOP_TIMEOUT_MS;
  };
  sim.note(`${machine.name} shuts down`);
  if (stopTasks)
    machine.process?.post(
      () => void stopTasks({ extendTimeout, isPoweringOff }).then(() => (killAtMs = 0)),
    );
  while (stopTasks && sim.nowMs < killAtMs) await sim.advance(50);
  const killed = machine.engine.running.map(({ task }) => task.serviceAnnotations.name);
  machine.kill();
  await sim.advance(100);
  machine.losePower();
  return killed;
}

/** Does what `systemctl stop skeind` does. */
export async function stopUnit(cluster: SimCluster, machine: SimMachine): Promise<void> {
  const [member, { process }] = [cluster.memberOf(machine), machine];
  if (!member || !process) return;
  const isLasting = await cluster.sim.finish(handOver(member, process, async () => undefined));
  await stopDaemon(cluster, machine, isLasting);
}

/** Stops only the daemon, as for a restart, or as SIGTERM does. */
export async function stopDaemon(
  cluster: SimCluster,
  machine: SimMachine,
  isLasting = false,
): Promise<void> {
  const [member, { process }] = [cluster.memberOf(machine), machine];
  if (!member || !process) return;
  await cluster.sim.finish(prepareStop(member, process, isLasting));
  machine.kill();
}
