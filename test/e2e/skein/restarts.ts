import assert from "node:assert/strict";
import { IMAGE } from "../rig/engine-image.ts";
import { until } from "../rig/shell.ts";
import { Cluster, type TaskJson } from "./cluster.ts";

const LIVE_RESTORE = ["--live-restore"];

/** A worker that runs all tasks of a published service, and an idle manager that could take them. */
export class RestartScene implements AsyncDisposable {
  readonly cluster: Cluster;
  readonly #taskCount: number;

  private constructor(cluster: Cluster, taskCount: number) {
    this.cluster = cluster;
    this.#taskCount = taskCount;
  }

  static async up(taskCount: number): Promise<RestartScene> {
    const cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
    try {
      const [manager, { host }] = [cluster.daemon(1), cluster.daemon(2)];
      await host.stopEngine();
      await host.startEngine([], LIVE_RESTORE);
      await manager.must("node", "update", "--availability", "pause", "h1");
      const options = `-d --no-resolve-image --name web --replicas ${taskCount} --publish 8000:80`;
      await manager.must(...`service create ${options} ${IMAGE} httpd -f -h /etc`.split(" "));
      await cluster.untilRunning(manager, "web", taskCount);
      await manager.must("node", "update", "--availability", "active", "h1");
      return new RestartScene(cluster, taskCount);
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  async tasks(): Promise<readonly TaskJson[]> {
    let tasks: readonly TaskJson[] | undefined;
    await until(
      "the manager lists the tasks",
      async () => (tasks = await this.cluster.daemon(1).get("/tasks")) !== undefined,
    );
    return tasks ?? [];
  }

  /** Restarts the worker's daemon, then its engine. Throws if a task is replaced or none responds. */
  async restartWorker(): Promise<void> {
    const worker = this.cluster.daemon(2);
    const containers = await this.cluster.containersOn(worker, "web");
    await worker.kill("SIGTERM");
    await worker.start();
    await this.#untilServing();
    await worker.host.stopEngine();
    await worker.host.startEngine([], LIVE_RESTORE);
    await this.#untilServing();
    assert.deepEqual(await this.cluster.containersOn(worker, "web"), containers);
    assert.equal((await this.tasks()).length, this.#taskCount);
  }

  /** Cuts the worker's power. Returns the milliseconds until all tasks run on the manager. */
  async killWorker(): Promise<number> {
    const { cluster } = this;
    await cluster.rig.network.cut("h2"); // A dead machine does not close its connections.
    const startMs = performance.now();
    await cluster.daemon(2).host.crash();
    await until(
      "all tasks run on h1",
      async () => (await cluster.spread(cluster.daemon(1), "web"))["h1"] === this.#taskCount,
      { withinMs: 60_000, everyMs: 100 },
    );
    return performance.now() - startMs;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cluster[Symbol.asyncDispose]();
  }

  /** The remote inspect succeeds only if the worker has a session and reaches its engine. */
  async #untilServing(): Promise<void> {
    const manager = this.cluster.daemon(1);
    const id = (await this.tasks())[0]?.Status.ContainerStatus?.ContainerID ?? "";
    await until(
      "the worker is back",
      async () => (await manager.get(`/containers/${id}/json`)) !== undefined,
      { everyMs: 200 },
    );
    for (const { host } of this.cluster.daemons) {
      const connect = ["busybox", "nc", "-w", "2", host.address, "8000"];
      await until(`the published port responds on ${host.name}`, async () => {
        const { stdout } = await manager.host.attempt(connect, {
          input: "GET /hostname HTTP/1.0\r\n\r\n",
        });
        return stdout.includes("200 OK");
      });
    }
  }
}
