import { setTimeout } from "node:timers/promises";
import { request, until, type LargeCluster } from "./cluster.ts";

/** Together they have nine tasks per node. The service `web` has the tenth. */
const SMALL_SERVICES = 90;
export const RACK_SHARE = 1 / 20;
/** Two heartbeat periods. */
const IDLE_MS = 20_000;
const PADDING = Buffer.alloc(400 << 10).toString("base64");

/** The steps of the benchmark. Each resolves when the cluster has converged. */
export class Scenario {
  /** Nodes that were really stopped. */
  readonly stoppedIds: string[] = [];
  readonly #cluster: LargeCluster;
  readonly #nodes: number;
  readonly #replicas: ReadonlyMap<string, number>;
  #expectedStarts = 0;

  constructor(cluster: LargeCluster, nodes: number) {
    this.#cluster = cluster;
    this.#nodes = nodes;
    const small = Array.from(
      { length: SMALL_SERVICES },
      (_, at) => [`s${at}`, nodes / 10] as const,
    );
    this.#replicas = new Map([["web", nodes], ...small]);
  }

  async connect(): Promise<void> {
    await this.#cluster.agents.call("start", this.#nodes);
    await this.#cluster.untilConnected(this.#nodes);
  }

  async create(): Promise<void> {
    await Promise.all(
      [...this.#replicas].map(([name, replicas]) =>
        this.#cluster.api("POST", "/services/create", specOf(name, replicas / 2)),
      ),
    );
    await this.#untilStarted(5 * this.#nodes);
  }

  async scale(): Promise<void> {
    await Promise.all(
      [...this.#replicas].map(([name, replicas]) =>
        this.#cluster.change(`/services/${name}`, () => specOf(name, replicas)),
      ),
    );
    await this.#untilStarted(5 * this.#nodes);
  }

  async update(): Promise<void> {
    await this.#cluster.change("/services/web", () => specOf("web", this.#nodes, "nginx:1.28"));
    await this.#untilStarted(this.#nodes);
  }

  async loseRack(): Promise<void> {
    const { nodeIds, taskCount } = await this.#cluster.agents.call(
      "stop",
      this.#nodes * RACK_SHARE,
    );
    this.stoppedIds.push(...nodeIds);
    await this.#untilStarted(taskCount);
  }

  async regainRack(): Promise<void> {
    await this.#cluster.agents.call("start", this.#nodes * RACK_SHARE);
    await this.#cluster.untilConnected(this.#nodes);
  }

  /** Measures the steady load of heartbeats and lists. */
  async idle(): Promise<void> {
    await setTimeout(IDLE_MS);
  }

  async changeLeader(): Promise<void> {
    const { openedSessions } = await this.#cluster.agents.call("totals", undefined);
    this.stoppedIds.push(await this.#cluster.killLeader());
    await this.#cluster.untilConnected(this.#nodes, openedSessions + this.#nodes);
  }

  /**
   * Pads the log until it has outgrown the previous snapshot. Returns the duration of the slowest
   * manager's snapshot, which excludes the padding.
   */
  async snapshot(): Promise<number> {
    const cluster = this.#cluster;
    const counts = (): number[] =>
      cluster.managers.map(({ name }) => cluster.logged("log compacted", [name]).length);
    const before = counts();
    const Raft = { SnapshotInterval: 1, LogEntriesForSlowFollowers: 10 };
    await cluster.change("/swarm", (spec) => ({
      ...spec,
      Raft: { ...spec.Raft, ...Raft },
    }));
    await until("every manager has taken a snapshot", async () => {
      for (let at = 0; at < 5; at++) {
        await cluster.api("POST", "/configs/create", { Name: "padding", Data: PADDING });
        await cluster.api("DELETE", "/configs/padding");
      }
      return counts().every((count, at) => count > before[at]!);
    });
    const lines = cluster.managers.map(({ name }) =>
      cluster.logged("log compacted", [name]).at(-1)!,
    );
    return Math.max(
      ...lines.map((line) => (JSON.parse(line) as { durationMs: number }).durationMs),
    );
  }

  async addManager(): Promise<void> {
    const manager = await this.#cluster.addManager();
    await until(
      "the new manager has the state",
      async () => this.#cluster.logged("state restored from a snapshot", [manager.name]).length > 0,
    );
    await until("the new manager serves reads", () =>
      request(manager, "GET", "/services?status=true").then(() => true),
    );
  }

  #untilStarted(count: number): Promise<void> {
    this.#expectedStarts += count;
    return this.#cluster.untilStarted(this.#expectedStarts);
  }
}

function specOf(Name: string, Replicas: number, Image = "nginx:1.27"): object {
  return {
    Name,
    Mode: { Replicated: { Replicas } },
    UpdateConfig: { Parallelism: Math.ceil(Replicas / 10) },
    TaskTemplate: {
      ContainerSpec: { Image, Env: ["A=1", "B=2"] },
      Resources: { Reservations: { NanoCPUs: 1e8, MemoryBytes: 64 * 2 ** 20 } },
    },
  };
}
