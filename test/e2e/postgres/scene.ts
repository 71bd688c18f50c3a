import { copyFile, mkdtemp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { importPostgres } from "../rig/postgres-image.ts";
import { until } from "../rig/shell.ts";
import { HOME } from "../rig/slots.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { Database } from "./database.ts";
import { mayRestart, type Fault } from "./faults.ts";

const MANAGERS = 3;
const NODES = 4;
const FIRST_PORT = 5430;

export interface FaultResult {
  readonly summary: string;
  readonly violations: readonly string[];
}

/**
 * Three managers and a worker. Roles change with every election, so each node runs two databases:
 * one that is constrained to it, and one that is not.
 */
export class PostgresScene implements AsyncDisposable {
  readonly #cluster: Cluster;
  readonly #databases: readonly Database[];

  private constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#databases = cluster.rig.hosts.flatMap((host, index) => [
      new Database(cluster, host, true, FIRST_PORT + 2 * index),
      new Database(cluster, host, false, FIRST_PORT + 2 * index + 1),
    ]);
  }

  static async up(): Promise<PostgresScene> {
    const cluster = await Cluster.up({ hosts: NODES }, { managers: MANAGERS, nodes: NODES });
    const scene = new PostgresScene(cluster);
    try {
      await scene.#savingLogs(async () => {
        await importPostgres(cluster.rig.hosts);
        // Without homes, only the patience keeps the unconstrained databases in place.
        await Promise.all(scene.#databases.map((database) => database.create("--volumes", "any")));
      });
      return scene;
    } catch (error) {
      await scene[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Injects a fault, waits for the recovery and checks every database. Throws if one stays down. */
  endure(fault: Fault, signal?: AbortSignal): Promise<FaultResult> {
    return this.#savingLogs(async () => {
      const victim = await this.#daemonWith(fault.role);
      const before = this.#databases.map((database) => database.starts());
      const end = await this.#begin(fault, victim);
      await setTimeout(fault.seconds * 1000, undefined, { signal });
      await end();
      await this.#untilHealthy();
      const results = await Promise.all(
        this.#databases.map((database, index) => check(database, before[index]!, fault, victim)),
      );
      const rows = this.#databases.reduce((sum, { rowCount }) => sum + rowCount, 0);
      const changes = results.flatMap(({ summary }) => summary || []).join(", ") || "no restart";
      const violations = results.flatMap((result) => result.violations);
      const logs = violations.length > 0 ? `; logs in ${await this.#saveLogs()}` : "";
      return { summary: `${victim.name}: ${changes}; ${rows} rows so far${logs}`, violations };
    }, signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#databases.map((database) => database[Symbol.asyncDispose]()));
    await this.#cluster[Symbol.asyncDispose]();
  }

  async #daemonWith(role: Fault["role"]): Promise<Daemon> {
    const cluster = this.#cluster;
    if (role === "worker") return cluster.daemon(NODES);
    const leader = await cluster.leader();
    return role === "leader" ? leader : cluster.daemons.find((daemon) => daemon !== leader)!;
  }

  /** Returns the function that ends the fault. */
  async #begin({ kind }: Fault, daemon: Daemon): Promise<() => Promise<void>> {
    const { network } = this.#cluster.rig;
    const { host, name } = daemon;
    switch (kind) {
      case "cut":
        await network.cut(name);
        return () => network.heal(name);
      case "stall":
        daemon.pause();
        await host.pauseEngine();
        return async () => {
          await host.resumeEngine();
          daemon.resume();
        };
      case "daemon kill":
        await daemon.kill();
        return () => daemon.start();
      case "power cut":
        await network.cut(name); // A dead machine does not close its connections.
        await host.crash();
        return async () => {
          await network.heal(name);
          await host.startEngine();
          await daemon.start();
        };
    }
  }

  async #untilHealthy(): Promise<void> {
    const cluster = this.#cluster;
    for (const manager of cluster.daemons.slice(0, MANAGERS)) {
      await until(`${manager.name} reports all nodes as ready and reachable`, async () => {
        const healthy = (await cluster.nodes(manager)).filter(
          ({ Status, ManagerStatus }) =>
            Status.State === "ready" && ManagerStatus?.Reachability !== "unreachable",
        );
        return healthy.length === NODES;
      });
    }
  }

  async #savingLogs<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (signal?.aborted) throw error;
      throw new Error(`${String(error)}\nLogs in ${await this.#saveLogs()}`, { cause: error });
    }
  }

  /** Copies the logs and the task list out of the rig. Returns their directory. */
  async #saveLogs(): Promise<string> {
    const directory = await mkdtemp(join(HOME, "postgres-logs-"));
    for (const { name, host, logFile } of this.#cluster.daemons) {
      await copyFile(logFile, join(directory, `${name}-skeind.log`));
      await copyFile(join(host.directory, "engine.log"), join(directory, `${name}-engine.log`));
    }
    const tasks = await this.#cluster.daemon(1).get("/tasks");
    await writeFile(join(directory, "tasks.json"), JSON.stringify(tasks ?? [], undefined, 2));
    const starts = this.#databases.flatMap((each) =>
      each.starts().map((start) => `${each.name} ${start}\n`),
    );
    await writeFile(join(directory, "starts.txt"), starts.join(""));
    return directory;
  }
}

/** Checks a database after a fault, and returns it to its home. */
async function check(
  database: Database,
  startsBefore: readonly string[],
  fault: Fault,
  victim: Daemon,
): Promise<FaultResult> {
  const { name, home, isPinned } = database;
  const newStarts = (): string[] => database.starts().filter((s) => !startsBefore.includes(s));
  const violations: string[] = [];
  const host = await database.untilServing();
  const restarts = newStarts();
  if (restarts.length > 0 && !(home === victim.host && mayRestart(fault, isPinned)))
    violations.push(`${name} was restarted: ${restarts.join(", ")}`);
  if (host !== home) await database.moveHome();
  for (const start of newStarts().filter((each) => each.endsWith("overlap")))
    violations.push(`${name} had two servers on one volume: ${start}`);
  const lost = await database.lostRows();
  if (lost.length > 0)
    violations.push(`${name} lost ${lost.length} acknowledged rows, first row ${lost[0]!}`);
  // A replacement may start and be dropped, if the node returns at that moment.
  const hosts = restarts.map((start) => start.split(" ")[0]).join(" and ");
  const summary = hosts && `${name} started on ${hosts} (now on ${host.name})`;
  return { summary, violations };
}
