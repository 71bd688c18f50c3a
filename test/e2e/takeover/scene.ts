import { copyFile, mkdtemp } from "node:fs/promises";
import { join } from "node:path";
import type { EngineName } from "../rig/newer-engine.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { HOME } from "../rig/slots.ts";
import type { NodeJson, TaskJson } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";

/** A Docker swarm whose first hosts are managers, with an idle skeind on every host. */
export class DockerSwarm {
  readonly rig: Rig;
  readonly daemons: readonly Daemon[];
  /** The numbers of the hosts that Skein runs. */
  readonly switched = new Set<number>();

  private constructor(rig: Rig) {
    this.rig = rig;
    this.daemons = rig.hosts.map((host) => new Daemon(host));
  }

  static async up(spec: {
    readonly engines: readonly EngineName[];
    readonly managers: number;
    readonly init?: readonly string[];
  }): Promise<DockerSwarm> {
    const { engines, managers, init = [] } = spec;
    const swarm = new DockerSwarm(await Rig.up({ hosts: engines.map((engine) => ({ engine })) }));
    try {
      const first = swarm.rig.host(1);
      await first.docker("swarm", "init", "--advertise-addr", first.address, ...init);
      for (const [index, host] of swarm.rig.hosts.slice(1).entries()) {
        const role = index + 1 < managers ? "manager" : "worker";
        const token = await first.docker("swarm", "join-token", "-q", role);
        await host.docker("swarm", "join", "--token", token.trim(), `${first.address}:2377`);
      }
      await Promise.all(swarm.daemons.map((daemon) => daemon.start()));
      return swarm;
    } catch (error) {
      await swarm[Symbol.asyncDispose]();
      throw error;
    }
  }

  daemon(number: number): Daemon {
    return this.daemons[number - 1]!;
  }

  async takeover(number: number): Promise<string> {
    const output = await this.#switch(number, "takeover");
    this.switched.add(number);
    return output;
  }

  async handback(number: number): Promise<string> {
    const output = await this.#switch(number, "handback");
    this.switched.delete(number);
    return output;
  }

  /** Runs a command on the first host, with the program that runs it now. */
  cli(...args: readonly string[]): Promise<string> {
    return this.switched.has(1) ? this.daemon(1).must(...args) : this.rig.host(1).docker(...args);
  }

  async nodes(): Promise<readonly NodeJson[]> {
    const ids = (await this.cli("node", "ls", "-q")).trim().split("\n");
    return JSON.parse(await this.cli("node", "inspect", ...ids.toSorted())) as NodeJson[];
  }

  /** skeind passes no cluster request to the engine, so Docker's tasks come from its command. */
  async tasks(): Promise<readonly TaskJson[]> {
    if (this.switched.has(1)) return this.daemon(1).read("/tasks");
    const services = (await this.cli("service", "ls", "-q")).trim().split("\n");
    const ids = (await this.cli("service", "ps", "-q", ...services)).trim().split("\n");
    return JSON.parse(await this.cli("inspect", "--type", "task", ...ids)) as TaskJson[];
  }

  /** Waits for `count` running tasks. Returns the service, slot and node of each. */
  async placement(count: number): Promise<readonly string[]> {
    let running: readonly TaskJson[] = [];
    const hasAll = async (): Promise<boolean> => {
      const tasks = await this.tasks().catch(() => []);
      running = tasks.filter(({ Status }) => Status.State === "running");
      return running.length === count;
    };
    await until(`${count} tasks run`, hasAll, { withinMs: 120_000 });
    return running.map((task) => `${task.ServiceID}.${task.Slot} ${task.NodeID}`).toSorted();
  }

  /** Adds the state of all hosts to a failure of `check`. */
  async explained<T>(check: () => Promise<T>): Promise<T> {
    try {
      return await check();
    } catch (error) {
      const tasks = await this.tasks().catch(() => []);
      const lines = tasks.map(
        ({ ID, ServiceID, Status }) => `${ID} ${ServiceID} ${JSON.stringify(Status)}`,
      );
      for (const { host, name } of this.daemons) {
        const containers = await host.attemptDocker(
          "ps",
          "-a",
          "--format",
          "{{.Names}} {{.Status}} {{.Networks}}",
        );
        lines.push(name, containers.stdout, (await host.attemptDocker("network", "ls")).stdout);
      }
      lines.push(`The logs are in ${await this.saveLogs()}`);
      const logs = this.daemons.map((daemon) => daemon.log());
      throw new Error([String(error), ...lines, ...logs].join("\n"), { cause: error });
    }
  }

  /** Copies the logs of all daemons and engines to a folder that outlives the rig, and returns it. */
  async saveLogs(): Promise<string> {
    const folder = await mkdtemp(join(HOME, "takeover-logs-"));
    for (const { directory, name } of this.rig.hosts) {
      for (const file of ["skeind.log", "engine.log"])
        await copyFile(join(directory, file), join(folder, `${name}-${file}`));
    }
    return folder;
  }

  async #switch(number: number, command: string): Promise<string> {
    const daemon = this.daemon(number);
    const { code, stdout, stderr } = await daemon.skein(command, "host", "--yes");
    if (code === 0) return stdout;
    const logs = `${daemon.log()}\nThe logs are in ${await this.saveLogs()}`;
    throw new Error(`${command} of ${daemon.name}:\n${stdout}${stderr}\n${logs}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.daemons.map((daemon) => daemon.kill()));
    await this.rig.down();
  }
}
