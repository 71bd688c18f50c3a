import { Rig, type RigSpec } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { Daemon, type Installation } from "./daemon.ts";

export interface TaskJson {
  readonly ID: string;
  readonly ServiceID: string;
  readonly Slot: number;
  readonly NodeID?: string;
  readonly DesiredState: string;
  readonly Status: {
    readonly State: string;
    readonly Message?: string;
    readonly Err?: string;
    readonly ContainerStatus?: { readonly ContainerID?: string };
  };
}

export interface NodeJson {
  readonly ID: string;
  readonly Spec: { readonly Role: string; readonly Availability: string };
  readonly Description: {
    readonly Hostname: string;
    readonly Engine?: { readonly Labels?: Record<string, string> };
  };
  readonly Status: { readonly State: string };
  readonly ManagerStatus?: { readonly Leader?: boolean; readonly Reachability: string };
}

/** Faster polls would take much of the CPU time that the containers need to start. */
const TASK_POLL_MS = 100;

/** A Skein cluster on a rig. The first hosts are managers, the rest are workers. */
export class Cluster {
  readonly rig: Rig;
  readonly #daemons: Daemon[];

  constructor(rig: Rig, daemons: readonly Daemon[]) {
    this.rig = rig;
    this.#daemons = [...daemons];
  }

  get daemons(): readonly Daemon[] {
    return this.#daemons;
  }

  /** Starts a rig and creates a cluster on its first `nodes` hosts. */
  static async up(
    spec: RigSpec,
    {
      managers,
      nodes,
      options = [],
      init = [],
      installation,
    }: {
      managers: number;
      nodes: number;
      /** Extra arguments for every daemon. */
      options?: readonly string[];
      /** Extra arguments for `skein init`. */
      init?: readonly string[];
      /** Defaults to this checkout. */
      installation?: Installation;
    },
  ): Promise<Cluster> {
    const rig = await Rig.up(spec);
    try {
      const daemons = rig.hosts.slice(0, nodes).map((host) => new Daemon(host, options));
      if (installation) for (const daemon of daemons) daemon.installation = installation;
      const cluster = new Cluster(rig, daemons);
      await Promise.all(daemons.map((daemon) => daemon.start()));
      const first = cluster.daemon(1);
      await first.must("init", "--advertise-addr", first.host.address, ...init);
      for (const [index, daemon] of daemons.slice(1).entries()) {
        await cluster.join(daemon, index + 2 <= managers ? "manager" : "worker");
      }
      await cluster.untilReady(nodes);
      return cluster;
    } catch (error) {
      await rig.down();
      throw error;
    }
  }

  /** Starts a rig with a daemon on every host, all outside any swarm. */
  static async outside(spec: RigSpec): Promise<Cluster> {
    const rig = await Rig.up(spec);
    const daemons = rig.hosts.map((host) => new Daemon(host));
    try {
      await Promise.all(daemons.map((daemon) => daemon.start()));
      return new Cluster(rig, daemons);
    } catch (error) {
      await rig.down();
      throw error;
    }
  }

  async join(daemon: Daemon, role: "manager" | "worker"): Promise<void> {
    const token = await this.token(role);
    const advertise = ["--advertise-addr", daemon.host.address];
    await daemon.must(
      "join",
      ...advertise,
      "--token",
      token,
      `${this.daemon(1).host.address}:2377`,
    );
  }

  /** Adds a worker on the next unused host. */
  async add(): Promise<Daemon> {
    const host = this.rig.hosts[this.#daemons.length];
    if (!host) throw new Error("The rig has no host left");
    const daemon = new Daemon(host);
    this.#daemons.push(daemon);
    await daemon.start();
    await this.join(daemon, "worker");
    return daemon;
  }

  async token(role: "manager" | "worker"): Promise<string> {
    return this.daemon(1).must("join-token", "-q", role);
  }

  /** Daemon `number`, counted from 1, on host `h<number>`. */
  daemon(number: number): Daemon {
    const daemon = this.daemons[number - 1];
    if (!daemon) throw new Error(`There is no daemon ${number}`);
    return daemon;
  }

  async nodes(manager: Daemon): Promise<readonly NodeJson[]> {
    return (await manager.get<readonly NodeJson[]>("/nodes")) ?? [];
  }

  async untilReady(count: number, manager = this.daemon(1)): Promise<void> {
    await until(`${count} nodes are ready`, async () => {
      const nodes = await this.nodes(manager);
      return nodes.filter(({ Status }) => Status.State === "ready").length === count;
    });
  }

  async untilDown(name: string, manager: Daemon): Promise<void> {
    await until(`${name} is down`, async () => {
      const node = (await this.nodes(manager)).find((each) => each.Description.Hostname === name);
      return node?.Status.State === "down";
    });
  }

  async leader(candidates = this.daemons): Promise<Daemon> {
    for (const manager of candidates) {
      const leader = (await this.nodes(manager)).find(
        (node) => node.ManagerStatus?.Leader === true,
      );
      const daemon = this.daemons.find(({ name }) => name === leader?.Description.Hostname);
      if (daemon) return daemon;
    }
    throw new Error("No leader");
  }

  /** Lists the tasks of `service` whose desired state is running. */
  async wanted(manager: Daemon, service: string): Promise<readonly TaskJson[] | undefined> {
    const filters = { service: { [service]: true }, "desired-state": { running: true } };
    return manager.get<readonly TaskJson[]>(
      `/tasks?filters=${encodeURIComponent(JSON.stringify(filters))}`,
    );
  }

  /** Running tasks of `service` by host name, on nodes that are ready. */
  async spread(manager: Daemon, service: string): Promise<Readonly<Record<string, number>>> {
    const [nodes, tasks] = [await this.nodes(manager), await this.wanted(manager, service)];
    const names = new Map(
      nodes
        .filter(({ Status }) => Status.State === "ready")
        .map((node) => [node.ID, node.Description.Hostname]),
    );
    const counts: Record<string, number> = {};
    for (const { NodeID = "", Status } of tasks ?? []) {
      const name = names.get(NodeID);
      if (name !== undefined && Status.State === "running") counts[name] = (counts[name] ?? 0) + 1;
    }
    return counts;
  }

  /**
   * Waits until exactly `count` tasks are desired and all run on ready nodes. Returns the elapsed
   * milliseconds.
   */
  async untilRunning(
    manager: Daemon,
    service: string,
    count: number,
    withinMs = 60_000,
  ): Promise<number> {
    const from = performance.now();
    let last = "";
    await until(
      `${count} tasks of ${service} run`,
      async () => {
        const tasks = await this.wanted(manager, service);
        const counts = await this.spread(manager, service);
        last = JSON.stringify(counts);
        const running = Object.values(counts).reduce((sum, each) => sum + each, 0);
        return tasks?.length === count && running === count;
      },
      { withinMs, everyMs: TASK_POLL_MS },
    ).catch(async (error: unknown) => {
      const tasks = await this.wanted(manager, service);
      const states = (tasks ?? []).map(({ Status }) => `${Status.State} ${Status.Err ?? ""}`);
      throw new Error(`${String(error)}\nlast: ${last}\n${states.join("\n")}\n${manager.log()}`);
    });
    return performance.now() - from;
  }

  /** Lists a service's running containers according to the host's engine. */
  async containersOn(daemon: Daemon, service: string): Promise<readonly string[]> {
    return daemon.host.containerIds({ label: [`com.docker.swarm.service.name=${service}`] });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.daemons.map((daemon) => daemon.kill()));
    await this.rig.down();
  }
}
