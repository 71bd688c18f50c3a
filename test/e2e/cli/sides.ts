import { join } from "node:path";
import { type Host } from "../rig/host.ts";
import { RECENT_ENGINE } from "../rig/newer-engine.ts";
import { Rig } from "../rig/rig.ts";
import { attempt, until } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";
import { normalizeOutput, type CommandOutput } from "./normalize-output.ts";

/** Number of the manager that receives a command. Manager 1 is the initial leader. */
export type ManagerNumber = 1 | 2 | 3;

const MANAGERS = 3;

/** A cluster of three managers. */
export interface Side {
  readonly hosts: readonly Host[];
  /** API sockets of the managers, starting with the initial leader. */
  readonly sockets: readonly string[];
}

/** The outputs name the leader, so a stall must not cause an election. Docker waits 10 s. */
const STABLE_LEADER = ["--raft-election-ticks", "60"];

/** A Skein cluster and a Docker swarm side by side, with three managers each. */
export class BothSides implements AsyncDisposable {
  readonly ours: Side;
  readonly theirs: Side;
  readonly daemons: readonly Daemon[];
  readonly #rig: Rig;
  /** The engine's API version, so that the CLI sends identical requests to both sides. */
  #apiVersion = "";
  readonly #savedOutputs = new Map<Side, Map<string, string>>();

  private constructor(rig: Rig, daemons: readonly Daemon[]) {
    this.#rig = rig;
    this.daemons = daemons;
    this.ours = {
      hosts: rig.hosts.slice(0, MANAGERS),
      sockets: daemons.map(({ socket }) => socket),
    };
    const others = rig.hosts.slice(MANAGERS);
    this.theirs = { hosts: others, sockets: others.map(({ socketPath }) => socketPath) };
  }

  /** Starts six hosts with the same engine version. Neither side has a swarm yet. */
  static async up(): Promise<BothSides> {
    const rig = await Rig.up({
      hosts: Array.from({ length: 2 * MANAGERS }, () => ({ engine: RECENT_ENGINE }) as const),
    });
    const daemons = rig.hosts.slice(0, MANAGERS).map((host) => new Daemon(host, STABLE_LEADER));
    const sides = new BothSides(rig, daemons);
    try {
      await Promise.all(daemons.map((daemon) => daemon.start()));
      sides.#apiVersion = await rig.host(1).docker("version", "--format", "{{.Server.APIVersion}}");
      return sides;
    } catch (error) {
      await sides[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Calls `up`, then `form`. */
  static async withSwarms(): Promise<BothSides> {
    const sides = await BothSides.up();
    try {
      await sides.form();
      return sides;
    } catch (error) {
      await sides[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Creates a swarm on each side with the docker CLI. */
  async form(): Promise<void> {
    await Promise.all([this.#form(this.ours), this.#form(this.theirs)]);
  }

  async #form(side: Side): Promise<void> {
    const [first, ...others] = side.hosts;
    if (!first) throw new Error("No host");
    await this.must(side, 1, "swarm", "init", "--advertise-addr", first.address);
    const token = await this.must(side, 1, "swarm", "join-token", "-q", "manager");
    for (const [index, host] of others.entries()) {
      const join = ["swarm", "join", "--advertise-addr", host.address, "--token", token];
      await this.must(side, index === 0 ? 2 : 3, ...join, `${first.address}:2377`);
    }
    await until("all nodes are ready", async () => {
      const states = await this.must(side, 1, "node", "ls", "--format", "{{.Status}}");
      return states.split("\n").filter((state) => state === "Ready").length === MANAGERS;
    });
  }

  /** Runs the docker CLI against one side and returns its raw output. */
  async run(
    side: Side,
    via: ManagerNumber,
    args: readonly string[],
    input?: string,
  ): Promise<CommandOutput> {
    const socket = side.sockets[via - 1] ?? "";
    const host = side.hosts[0];
    const fill = (word: string): string =>
      word.replace(
        /\{(\w+)\}/g,
        (all, name: string) => this.#savedOutputs.get(side)?.get(name) ?? all,
      );
    const env = {
      DOCKER_API_VERSION: this.#apiVersion,
      DOCKER_CONFIG: join(host?.directory ?? "", "docker-config"),
    };
    const { code, stdout, stderr } = await attempt(
      ["docker", "--host", `unix://${socket}`, ...args.map(fill)],
      { env, timeoutMs: 90_000, ...(input !== undefined && { input: fill(input) }) },
    );
    return { code, out: stdout, err: stderr };
  }

  async must(side: Side, via: ManagerNumber, ...args: readonly string[]): Promise<string> {
    const { code, out, err } = await this.run(side, via, args);
    if (code !== 0) throw new Error(`docker ${args.join(" ")}: exit ${code}: ${err}`);
    return out.trimEnd();
  }

  /** Restarts one manager's daemon on both sides. */
  async restart(via: ManagerNumber): Promise<void> {
    const daemon = this.daemons[via - 1];
    const theirs = this.theirs.hosts[via - 1];
    const ours = async (): Promise<void> => {
      await daemon?.kill("SIGTERM");
      await daemon?.start();
    };
    const others = async (): Promise<void> => {
      await theirs?.stopEngine();
      await theirs?.startEngine();
    };
    await Promise.all([ours(), others()]);
  }

  /** Saves a command's output for `{name}` in later commands. */
  saveOutput(side: Side, name: string, { out }: CommandOutput): void {
    const outputs = this.#savedOutputs.get(side) ?? new Map<string, string>();
    outputs.set(name, out.trim());
    this.#savedOutputs.set(side, outputs);
  }

  /** Masks the values that are specific to this side. */
  normalize(side: Side, output: CommandOutput): CommandOutput {
    const names = side.hosts.map(({ name }, index) => [name, `node${index + 1}`] as const);
    const addresses = side.hosts.map(
      ({ address }, index) => [address, `<ip${index + 1}>`] as const,
    );
    return normalizeOutput(output, [...names, ...addresses]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.daemons.map((daemon) => daemon.kill()));
    await this.#rig.down();
  }
}
