import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { DeadlineFiles } from "../../../src/worker/watchdog/deadline-files.ts";
import { awakeTimeMs } from "../../../src/worker/watchdog/gate-state.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { until } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";

const CLIENT = fileURLToPath(new URL("echo-client.js", import.meta.url));
const PORT = "5000";
const GATE_POLL_MS = 50;

export type Replies = () => Promise<readonly number[]>;

/** An echo server `shop_db` with `standby: auto` and the volume `db`. */
export class GateScene extends StandbyScene {
  async deploy(home: Daemon): Promise<void> {
    const constraint = `node.hostname==${home.name}`;
    const port = `published=${PORT},target=${PORT}`;
    const flags = `--detach --name shop_db --stop-signal SIGKILL --standby auto --mount src=db,dst=/data`;
    await this.skein(
      `service create ${flags} --publish mode=host,${port} --constraint ${constraint} ${IMAGE} nc -ll -p ${PORT} -e cat`,
    );
    await this.cluster.untilRunning(this.manager, "shop_db", 1);
    await this.skein(`service update --detach --constraint-rm ${constraint} shop_db`);
  }

  async untilGated(): Promise<void> {
    const isGated = async (): Promise<boolean> =>
      (await this.skein("explain shop_db")).includes("closes its network");
    await until("the task has a gate", isGated, PATIENCE);
  }

  /** Identifies the server's process, once one runs on that host. */
  async processOn(daemon: Daemon): Promise<string> {
    let id = "";
    const runs = async (): Promise<boolean> =>
      ([id = ""] = await this.cluster.containersOn(daemon, "shop_db")).length > 0;
    await until(`the server runs on ${daemon.name}`, runs, PATIENCE);
    return daemon.host.docker("inspect", "--format", "{{.Id}} {{.State.Pid}}", id);
  }

  /** Starts a client on the server's host. Returns a function that reads the times of its replies. */
  async connect({ host }: Daemon): Promise<Replies> {
    const path = join(host.directory, `replies-${Date.now()}`);
    await writeFile(path, "");
    await host.spawn([process.execPath, CLIENT, host.address, PORT, path]);
    const replies: Replies = async () =>
      (await readFile(path, "utf8")).split("\n").slice(0, -1).map(Number);
    await until("the client has a reply", async () => (await replies()).length > 0, PATIENCE);
    return replies;
  }

  /** Cuts the home off with a client on it, and leaves only its kernel to act. Returns the times as a text. */
  async failOverFromFrozen(home: Daemon): Promise<string> {
    const standby = await this.untilCopied("db");
    await this.untilGated();
    const server = await this.processOn(home);
    const replies = await this.connect(home);
    const watchdog = await watchdogOf(home);
    home.pause();
    process.kill(watchdog, "SIGSTOP");
    const cutMs = Date.now();
    await this.cut(home);

    await this.processOn(standby);
    const [servedMs = 0] = await (await this.connect(standby))();
    assert.equal(await this.processOn(home), server, "nothing has stopped the old server");
    const promotedMs = (await this.volume("db")).failover!.atMs;
    process.kill(watchdog, "SIGCONT");
    home.resume();
    await this.heal(home);
    const hasStopped = async (): Promise<boolean> =>
      (await this.cluster.containersOn(home, "shop_db")).length === 0;
    await until("the old server has stopped", hasStopped, PATIENCE);

    const lastMs = (await replies()).at(-1)!;
    const times = `last reply after ${lastMs - cutMs} ms, promotion ${promotedMs - cutMs}, new server ${servedMs - cutMs}`;
    assert.ok(cutMs < lastMs && lastMs < promotedMs, times);
    return times;
  }
}

export interface GateWatch extends Disposable {
  readonly leastByMinute: ReadonlyMap<string, number>;
  /** The least time that a gate had left. It is not positive if one has closed. */
  leastMs(): number;
}

/** Waits for a gate on the host, and then follows the daemon's records of its gates. */
export async function watchGates(daemon: Daemon): Promise<GateWatch> {
  const files = new DeadlineFiles(await leasesDirectoryOf(daemon));
  let leastMs = Infinity;
  const leastByMinute = new Map<string, number>();
  const timer = setInterval(() => {
    const nowMs = awakeTimeMs();
    for (const [taskId, { isGated }] of files.readAll()) {
      const gate = isGated ? files.readGate(taskId) : undefined;
      if (!gate) continue;
      const leftMs = Math.round(gate.closesAtMs - nowMs);
      const minute = new Date().toISOString().slice(11, 16);
      leastByMinute.set(minute, Math.min(leastByMinute.get(minute) ?? Infinity, leftMs));
      leastMs = Math.min(leastMs, leftMs);
    }
  }, GATE_POLL_MS).unref();
  await until(`${daemon.name} has a gate`, async () => leastMs < Infinity, PATIENCE);
  return { leastMs: () => leastMs, leastByMinute, [Symbol.dispose]: () => clearInterval(timer) };
}

async function watchdogOf(daemon: Daemon): Promise<number> {
  return Number(await readFile(join(await leasesDirectoryOf(daemon), "watchdog.pid"), "utf8"));
}

async function leasesDirectoryOf(daemon: Daemon): Promise<string> {
  const { Swarm } = await daemon.read<{ Swarm: { NodeID: string } }>("/info");
  return `/dev/shm/skein/${Swarm.NodeID}.leases`;
}
