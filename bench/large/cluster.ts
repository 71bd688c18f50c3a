import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { Child } from "../raft/child.ts";
import { call, type NodeSummary } from "../swarm/api.ts";
import type { AgentCommands } from "./agents.ts";
import type { ManagerCommands } from "./manager.ts";
import { enrol } from "./enrol.ts";

const TIMEOUT_MS = 180_000;
const POLL_MS = 200;
const HEARTBEAT_NS = 10e9;

interface Spec {
  readonly Raft?: object;
}

export interface Manager {
  readonly name: string;
  readonly address: string;
  readonly socket: string;
  readonly child: Child<ManagerCommands>;
}

export async function until(state: string, isReached: () => Promise<boolean>): Promise<void> {
  const deadlineMs = performance.now() + TIMEOUT_MS;
  while (!(await isReached().catch(() => false))) {
    if (performance.now() > deadlineMs) throw new Error(`Timed out waiting until ${state}`);
    await setTimeout(POLL_MS);
  }
}

export async function request<T>(
  { socket }: Manager,
  method: string,
  path: string,
  body?: unknown,
): Promise<T> {
  const response = await call(socket, method, path, body, TIMEOUT_MS);
  if (response && response.status < 300) return response.body as T;
  throw new Error(`${method} ${path}: ${JSON.stringify(response)}`);
}

function addressOf(number: number): string {
  return `127.35.${process.pid % 250}.${number}:2377`;
}

function membershipOf({ address }: Manager): object {
  return { ListenAddr: address, AdvertiseAddr: address, Availability: "drain" };
}

/** Real manager processes on loopback addresses, and one process of simulated agents. */
export class LargeCluster implements AsyncDisposable {
  readonly agents = new Child<AgentCommands>("../large/agents.js", {
    detached: true,
    // A full collection would pause all agents at once, and take the managers' cores.
    execArgv: ["--max-semi-space-size=64", "--initial-old-space-size=3072"],
  });
  /** The managers that are alive. */
  managers: Manager[] = [];
  readonly #names = new Set<string>();
  readonly #directory: string;
  readonly #isProfiled: boolean;
  readonly #options: readonly string[];

  /** With `profileDirectory`, the managers' logs and CPU profiles are kept there. */
  constructor(profileDirectory: string | undefined, electionTicks: string | undefined) {
    this.#options = electionTicks === undefined ? [] : [`--raft-election-ticks=${electionTicks}`];
    if (profileDirectory !== undefined) mkdirSync(profileDirectory, { recursive: true });
    this.#directory = mkdtempSync(resolve(profileDirectory ?? tmpdir(), "skein-bench-large-"));
    this.#isProfiled = profileDirectory !== undefined;
  }

  /** Calls a manager that starts as a follower. */
  api<T>(method: string, path: string, body?: unknown): Promise<T> {
    return request(this.managers[1] ?? this.managers[0]!, method, path, body);
  }

  /** Starts three managers and creates the agents, which do not connect yet. */
  async form(workerCount: number, directCount: number): Promise<void> {
    const founder = await this.#startDaemon(1);
    // Every node takes an address of the ingress network.
    const pool = { DefaultAddrPool: ["10.0.0.0/8"], SubnetSize: 16 };
    const Spec = { Dispatcher: { HeartbeatPeriod: HEARTBEAT_NS } };
    await request(founder, "POST", "/swarm/init", { ...membershipOf(founder), ...pool, Spec });
    await founder.child.kill();
    const enrolment = await enrol(join(this.#directory, founder.name), workerCount);
    await this.agents.call("create", {
      ...enrolment,
      directCount,
      managers: [1, 2, 3].map(addressOf),
    });
    this.managers.push(await this.#startDaemon(1));
    await until("the first manager leads", () => this.api("GET", "/swarm").then(() => true));
    await this.addManager();
    await this.addManager();
  }

  async addManager(): Promise<Manager> {
    const manager = await this.#startDaemon(this.#names.size + 1);
    const { JoinTokens } = await this.api<{ JoinTokens: { Manager: string } }>("GET", "/swarm");
    const RemoteAddrs = this.managers.map(({ address }) => address);
    await request(manager, "POST", "/swarm/join", {
      ...membershipOf(manager),
      JoinToken: JoinTokens.Manager,
      RemoteAddrs,
    }).catch((error: unknown) => {
      // Fetching a large snapshot can outlast the request. The text is Docker's.
      if (!String(error).includes("will continue in the background")) throw error;
    });
    this.managers.push(manager);
    return manager;
  }

  /** Sends SIGKILL to the leader. Returns its node id. */
  async killLeader(): Promise<string> {
    const nodes = await this.api<NodeSummary[]>("GET", '/nodes?filters={"role":["manager"]}');
    const node = nodes.find(({ ManagerStatus }) => ManagerStatus?.Leader)!;
    await this.#kill(this.managers.find(({ name }) => name === node.Description.Hostname)!);
    return node.ID;
  }

  /** Returns the highest value of each figure among the managers since the last call, and each side's CPU time. */
  async takeFigures(): Promise<Record<string, number>> {
    const all = await Promise.all(
      this.managers.map(({ child }) => child.call("takeFigures", undefined)),
    );
    const highest: Record<string, number> = {};
    for (const [name, value] of all.flatMap((figures) => Object.entries(figures)))
      highest[name] = Math.max(highest[name] ?? 0, value);
    const managersCpuMs = all.reduce((sum, { processCpuMs }) => sum + processCpuMs, 0);
    return {
      ...highest,
      managersCpuMs,
      agentsCpuMs: await this.agents.call("takeCpuMs", undefined),
    };
  }

  /** Edits the spec of the object at `path`. */
  async change(path: string, edit: (spec: Spec) => object): Promise<void> {
    const { Version, Spec } = await this.api<{ Version: { Index: number }; Spec: Spec }>(
      "GET",
      path,
    );
    await this.api("POST", `${path}/update?version=${Version.Index}`, edit(Spec));
  }

  /** Waits until the agents have started `count` tasks in all, and every service has its replicas. */
  untilStarted(count: number): Promise<void> {
    return until("all tasks run", async () => {
      const { startedTasks } = await this.agents.call("totals", undefined);
      if (startedTasks < count) return false;
      type Listed = { ServiceStatus: { RunningTasks: number; DesiredTasks: number } }[];
      const services = await this.api<Listed>("GET", "/services?status=true");
      return services.every(
        ({ ServiceStatus: status }) => status.RunningTasks === status.DesiredTasks,
      );
    });
  }

  untilConnected(nodeCount: number, minOpened = 0): Promise<void> {
    return until("every agent has a session", async () => {
      const { sessions, openedSessions } = await this.agents.call("totals", undefined);
      return sessions === nodeCount && openedSessions >= minOpened;
    });
  }

  /** Returns the log lines with this message, by default from all managers. */
  logged(message: string, names = [...this.#names]): readonly string[] {
    return names
      .flatMap((name) => readFileSync(join(this.#directory, `${name}.log`), "utf8").split("\n"))
      .filter((line) => line.includes(`"${message}"`));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.managers.map((manager) => this.#kill(manager)));
    await this.agents.kill();
    if (!this.#isProfiled) rmSync(this.#directory, { recursive: true });
  }

  async #kill(manager: Manager): Promise<void> {
    const { child, name } = manager;
    this.managers = this.managers.filter((other) => other !== manager);
    if (this.#isProfiled)
      await child.call("writeProfile", join(this.#directory, `${name}.cpuprofile`));
    await child.kill();
  }

  async #startDaemon(number: number): Promise<Manager> {
    const name = `m${number}`;
    const address = addressOf(number);
    this.#names.add(name);
    const state = join(this.#directory, name);
    const socket = `${state}.sock`;
    const log = openSync(`${state}.log`, "w");
    const child = new Child<ManagerCommands>("../large/manager.js", {
      detached: true, // Linux shares the CPUs between sessions.
      stdio: ["ignore", log, log, "ipc"],
    });
    closeSync(log);
    const args = [
      `--state-dir=${state}`,
      `--host=unix://${socket}`,
      `--hostname=${name}`,
      "--engine=process",
      ...this.#options,
    ];
    await child.call("start", { args, isProfiled: this.#isProfiled });
    await until(
      `${name} has started`,
      async () => (await call(socket, "GET", "/_ping")) !== undefined,
    );
    await child.call("takeFigures", undefined); // Excludes loading the program.
    return { name, address, socket, child };
  }
}
