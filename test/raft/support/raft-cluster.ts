import { must } from "../../../src/base/assert.ts";
import { NodeRole } from "../../../src/model/generated/types.ts";
import type { Message } from "../../../src/raft/core/messages.ts";
import type { RunOutcome } from "../../../src/raft/driver/driver.ts";
import { RaftNode } from "../../../src/raft/node.ts";
import type { RaftNodeOptions } from "../../../src/raft/options.ts";
import type { Member, Membership, StateMachine } from "../../../src/raft/state-machine.ts";
import { memberToWire } from "../../../src/raft/wire/member-wire.ts";
import type { Identity, Route } from "../../../src/system/rpc.ts";
import { SimDisk } from "../../simulator/disk.ts";
import { SimNetwork, type NetworkOptions } from "../../simulator/network.ts";
import type { SimProcess } from "../../simulator/process.ts";
import type { Simulation } from "../../simulator/simulation.ts";
import { text } from "./lab-member.ts";

/** A state machine that records all applied entries as text. */
export class Ledger implements StateMachine {
  lines: string[] = [];
  /** The `local` values passed to `apply`. */
  locals: unknown[] = [];
  restores = 0;
  snapshots = 0;

  apply(index: number, data: Uint8Array, local: unknown): void {
    this.lines.push(`${index}:${new TextDecoder().decode(data)}`);
    if (local !== undefined) this.locals.push(local);
  }

  snapshot({ members, removed }: Membership): readonly Uint8Array[] {
    this.snapshots++;
    const plain = {
      lines: this.lines,
      members: members.map(({ raftId, ...rest }) => ({ raftId: String(raftId), ...rest })),
      removed: removed.map(String),
    };
    return [text(JSON.stringify(plain))];
  }

  async restore(_index: number, chunks: AsyncIterable<Uint8Array>): Promise<Membership> {
    const decoder = new TextDecoder();
    let json = "";
    for await (const chunk of chunks) json += decoder.decode(chunk, { stream: true });
    const plain = JSON.parse(json) as {
      lines: string[];
      members: { raftId: string; nodeId: string; address: string }[];
      removed: string[];
    };
    this.restores++;
    this.lines = plain.lines;
    return {
      members: plain.members.map((member) => ({ ...member, raftId: BigInt(member.raftId) })),
      removed: plain.removed.map(BigInt),
    };
  }
}

/** One host that may run a member. */
export class RaftHost {
  readonly raftId: bigint;
  readonly name: string;
  readonly disk: SimDisk;
  address: string;
  process: SimProcess | undefined;
  node: RaftNode | undefined;
  ledger = new Ledger();
  outcome: RunOutcome | { readonly error: unknown } | undefined;
  controller = new AbortController();

  constructor(raftId: number, sim: Simulation) {
    this.raftId = BigInt(raftId);
    this.name = `m${raftId}`;
    this.address = `${this.name}:2377`;
    this.disk = new SimDisk(sim, `${this.name} raft`);
  }

  get member(): Member {
    return { raftId: this.raftId, nodeId: `node-${this.raftId}`, address: this.address };
  }

  get running(): RaftNode {
    return must(this.node, `${this.name} does not run`);
  }
}

type ExtraRoutes = (host: RaftHost, process: SimProcess, identity: Identity) => readonly Route[];

/** Raft members on simulated hosts. */
export class RaftCluster {
  readonly sim: Simulation;
  readonly network: SimNetwork;
  readonly hosts: RaftHost[] = [];
  /** If set, newly started members do not serve CompareEpochs or ExchangeAddresses, like the first release. */
  isOfFirstRelease = false;
  /** Observes the messages that reach members started from now on. */
  onMessage: ((message: Message) => void) | undefined;
  readonly #options: Partial<RaftNodeOptions>;
  readonly #extraRoutes: ExtraRoutes;

  constructor(
    sim: Simulation,
    options: Partial<RaftNodeOptions> = {},
    network?: NetworkOptions,
    extraRoutes: ExtraRoutes = () => [],
  ) {
    this.sim = sim;
    this.network = new SimNetwork(sim, network);
    this.#options = options;
    this.#extraRoutes = extraRoutes;
  }

  /** Never aborts. Created per call, so that listeners do not pile up on one signal. */
  get signal(): AbortSignal {
    return new AbortController().signal;
  }

  host(raftId: number): RaftHost {
    return must(
      this.hosts.find((host) => host.raftId === BigInt(raftId)),
      `no host ${raftId}`,
    );
  }

  /** Bootstraps a cluster of `size` members and waits until all have caught up. */
  async form(size: number): Promise<void> {
    const first = this.add(1);
    await this.sim.finish(this.start(first, "bootstrap"));
    await this.sim.runUntil(() => first.running.status().leading, 1000, "a first leader");
    for (let raftId = 2; raftId <= size; raftId++) await this.admit(raftId);
    await this.converge();
  }

  add(raftId: number): RaftHost {
    const host = new RaftHost(raftId, this.sim);
    this.hosts.push(host);
    return host;
  }

  /** Starts a new host's member, then has the leader admit it. */
  async admit(raftId: number): Promise<RaftHost> {
    const host = this.add(raftId);
    const leader = this.leader();
    await this.sim.finish(this.start(host, "join"));
    await this.sim.finish(leader.running.addMember(host.member, this.signal));
    return host;
  }

  /** Starts a member in a new process on the host's disk. */
  async start(
    host: RaftHost,
    mode: "bootstrap" | "join" | "restart" | "force",
    overrides: Partial<RaftNodeOptions> = {},
  ): Promise<void> {
    const process = this.sim.process(host.name);
    const identity = {
      nodeId: host.member.nodeId,
      role: NodeRole.MANAGER,
      organization: "swarm",
    };
    host.process = process;
    host.ledger = new Ledger();
    host.outcome = undefined;
    host.controller = new AbortController();
    const options: RaftNodeOptions = {
      storage: host.disk.open(process),
      clock: process.clock,
      entropy: process.entropy,
      log: process.log,
      dialer: this.network.dialer(process, () => identity),
      stateMachine: host.ledger,
      ...this.#options,
      ...overrides,
    };
    const node = await this.#make(host, mode, options);
    if (!process.isAlive) return;
    host.node = node;
    const { onMessage } = this;
    if (onMessage) {
      const step = node.step.bind(node);
      node.step = (message) => {
        onMessage(message);
        step(message);
      };
    }
    this.network.listen(process, host.member.address, {
      routes: [...this.#routesOf(node), ...this.#extraRoutes(host, process, identity)],
      identity: () => identity,
    });
    node.run(host.controller.signal).then(
      (outcome) => (host.outcome = outcome),
      (error: unknown) => (host.outcome = { error }),
    );
  }

  #routesOf(node: RaftNode): readonly Route[] {
    const routes = node.routes();
    if (!this.isOfFirstRelease) return routes;
    return routes.filter(({ method }) => !/(CompareEpochs|ExchangeAddresses)$/.test(method.path));
  }

  #make(host: RaftHost, mode: string, options: RaftNodeOptions): Promise<RaftNode> {
    if (mode === "bootstrap") return RaftNode.bootstrap(options, host.member);
    if (mode === "force") return RaftNode.forceNewCluster(options, host.member);
    if (mode === "restart") return RaftNode.restart(options);
    const members = this.leader()
      .running.status()
      .members.map((member) => memberToWire(member));
    return RaftNode.join(options, { raftId: host.raftId, members });
  }

  kill(host: RaftHost): void {
    host.process?.kill();
    host.node = undefined;
  }

  async restart(host: RaftHost): Promise<void> {
    this.kill(host);
    await this.sim.finish(this.start(host, "restart"));
  }

  isolate(host: RaftHost): void {
    const others = this.hosts.filter((other) => other !== host).map(({ name }) => name);
    this.network.links.partition([host.name], others);
  }

  leader(): RaftHost {
    const leaders = this.alive().filter(({ running }) => running.leading);
    // A deposed leader may not have stepped down yet, so pick the highest term.
    const [newest] = leaders.sort((a, b) => b.running.status().term - a.running.status().term);
    return must(newest, "no leader");
  }

  hasLeader(): boolean {
    return this.alive().some(({ running }) => running.leading);
  }

  alive(): RaftHost[] {
    return this.hosts.filter(({ node, outcome }) => node !== undefined && outcome === undefined);
  }

  followers(): RaftHost[] {
    const leader = this.leader();
    return this.alive().filter((host) => host !== leader);
  }

  propose(host: RaftHost, payload: string, local?: unknown): Promise<number> {
    return host.running.propose(text(payload), local, this.signal);
  }

  /** True if every member has applied the leader's commit index. */
  hasConverged(): boolean {
    if (!this.hasLeader()) return false;
    const { appliedIndex, commitIndex, members } = this.leader().running.status();
    if (appliedIndex !== commitIndex) return false;
    return members.every(({ raftId }) => {
      const { node, outcome } = this.host(Number(raftId));
      return outcome === undefined && node?.status().appliedIndex === appliedIndex;
    });
  }

  async converge(limitMs = 20_000): Promise<void> {
    await this.sim.runUntil(() => this.hasConverged(), limitMs, "convergence");
  }
}
