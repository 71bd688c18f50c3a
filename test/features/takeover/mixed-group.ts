import { assert, must } from "../../../src/base/assert.ts";
import { OperationalError } from "../../../src/base/errors.ts";
import {
  NodeRole,
  makeAnnotations,
  makeConfig,
  makeConfigSpec,
  makeEngineDescription,
  makeNode,
  makeNodeDescription,
  type Node,
  type NodeSpec,
} from "../../../src/model/generated/types.ts";
import { SKEIN_LABEL_VALUE } from "../../../src/model/labels/engine-kind.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import type { RaftLimits } from "../../../src/raft/options.ts";
import type { MemberStatus } from "../../../src/raft/status.ts";
import { RaftMembershipService } from "../../../src/wire/generated/services.ts";
import type { Dialer } from "../../../src/system/rpc.ts";
import { SimNetwork } from "../../simulator/network.ts";
import type { Simulation } from "../../simulator/simulation.ts";
import { ManagerHost, type Program, type RunningManager } from "./manager-host.ts";

/** Covers several faults in a row, each followed by split votes at Docker's timing. */
const STEP_LIMIT_MS = 300_000;
const MAX_POLL_MS = 1000;
/** A request to a manager that hangs or has lost power is repeated after this time. */
const REQUEST_MS = 4000;

/** A raft group of Docker's and Skein's managers, and the operations that a takeover consists of. */
export class MixedGroup {
  readonly sim: Simulation;
  readonly network: SimNetwork;
  readonly hosts: ManagerHost[] = [];
  /** Called at the start of every operation. */
  onStep: (() => void) | undefined;
  readonly #limits: Partial<RaftLimits>;
  readonly #dialer: Dialer;
  readonly #acknowledged: string[] = [];
  #writes = 0;

  constructor(sim: Simulation, limits: Partial<RaftLimits> = {}) {
    this.sim = sim;
    this.network = new SimNetwork(sim);
    this.#limits = limits;
    const identity = { nodeId: "operator", role: NodeRole.MANAGER, organization: "swarm" };
    this.#dialer = this.network.dialer(sim.process("operator"), () => identity);
  }

  /** The leader of the highest term. */
  get leader(): ManagerHost | undefined {
    const termOf = ({ manager }: ManagerHost): number => manager?.raft.status().term ?? 0;
    const leaders = this.hosts.filter(({ manager }) => manager?.raft.leading === true);
    return leaders.sort((a, b) => termOf(b) - termOf(a))[0];
  }

  get installed(): readonly ManagerHost[] {
    return this.hosts.filter(({ program }) => program !== undefined);
  }

  add(name: string): ManagerHost {
    const managers = (): string[] => this.installed.map(({ address }) => address);
    const host = new ManagerHost(name, { network: this.network, limits: this.#limits, managers });
    this.hosts.push(host);
    return host;
  }

  async form(programs: readonly Program[]): Promise<readonly ManagerHost[]> {
    for (const [at, program] of programs.entries()) {
      const host = this.add(`m${at + 1}`);
      if (at > 0) await this.join(host, program);
      else host.install(program, "bootstrap");
      await this.describe(host);
    }
    return [...this.hosts];
  }

  async join(host: ManagerHost, program: Program): Promise<void> {
    host.install(program);
    await this.until(`${host.name} votes`, () => {
      const raft = host.manager?.raft;
      return raft?.status().members.find(({ raftId }) => raftId === raft.raftId)?.learner === false;
    });
  }

  /** Removes the host's member through another leader, then stops its program. */
  async leave(host: ManagerHost): Promise<void> {
    let raftId: bigint | undefined;
    await this.request(`${host.name} has left`, async (leader, { raft, leadership }) => {
      raftId ??= raft.membership().members.find(({ nodeId }) => nodeId === host.name)?.raftId;
      if (leader === host) {
        await leadership?.resign();
        throw new OperationalError("unavailable", "The leaving member leads");
      }
      const node = { raftId: must(raftId, `${host.name} is no member`), nodeId: "", addr: "" };
      const channel = this.#dialer.certified(leader.address);
      const options = { signal: new AbortController().signal };
      await channel
        .unary(RaftMembershipService.Leave, { node }, options)
        .finally(() => channel.close());
    });
    host.uninstall();
  }

  /** Records the host's program in its node, as its agent would. */
  describe({ name, program }: ManagerHost): Promise<void> {
    const labels = program === "skein" ? { [LABELS.version.key]: SKEIN_LABEL_VALUE } : {};
    const description = makeNodeDescription({ engine: makeEngineDescription({ labels }) });
    return this.#updateNode(name, (node) => ({ ...node, description }));
  }

  changeSpec({ name }: ManagerHost, change: (spec: NodeSpec) => NodeSpec): Promise<void> {
    return this.#updateNode(name, (node) => ({ ...node, spec: change(node.spec) }));
  }

  label(host: ManagerHost, key: string): Promise<void> {
    return this.changeSpec(host, (spec) => {
      const labels = { ...spec.annotations.labels, [key]: "true" };
      return { ...spec, annotations: { ...spec.annotations, labels } };
    });
  }

  /** Starts a write on the leader, if there is one. */
  write(): void {
    const { manager, process } = this.leader ?? {};
    if (!manager || process?.isPaused === true) return;
    const id = `write-${++this.#writes}`;
    const spec = makeConfigSpec({ annotations: makeAnnotations({ name: id }) });
    manager.store
      .update((tx) => tx.create("config", makeConfig({ id, spec })))
      .then(() => this.#acknowledged.push(id), this.#failIfUnexpected);
  }

  /** Waits until the members are the installed hosts, and checks that each has every acknowledged write. */
  async converge(): Promise<void> {
    const expected = [...this.#acknowledged];
    const hasAll = ({ manager }: ManagerHost): boolean =>
      manager?.store.view((tx) => expected.every((id) => tx.configs.get(id))) === true;
    const isCurrent = ({ manager }: ManagerHost): boolean => {
      const [own, leaders] = [manager?.raft.status(), this.leader?.manager?.raft.status()];
      return !!own && own.leaderId === leaders?.raftId && own.appliedIndex === leaders?.commitIndex;
    };
    await this.until("all members are current", () => this.installed.every(isCurrent));
    for (const host of this.installed) assert(hasAll(host), `${host.name} has lost a write`);
    const members = this.#members.map(({ nodeId }) => nodeId).sort();
    const names = this.installed.map(({ name }) => name).sort();
    assert(members.join() === names.join(), `The members are ${members.join()}`);
  }

  /** Polls often at first, so that the next operation can race with this one's last effects. */
  async until(what: string, isDone: () => boolean, limitMs = STEP_LIMIT_MS): Promise<void> {
    this.sim.note(`waiting until ${what}`);
    this.onStep?.();
    let done = false;
    const poll = (delayMs: number): void => {
      done = isDone();
      if (!done) this.sim.schedule(delayMs, () => poll(Math.min(2 * delayMs, MAX_POLL_MS)));
    };
    poll(1 + this.sim.prng.unit());
    await this.sim.runUntil(() => done, limitMs, `"${what}"`);
  }

  /** Repeats `act` on the current leader until it has succeeded once. */
  request(
    what: string,
    act: (leader: ManagerHost, manager: RunningManager) => Promise<unknown>,
  ): Promise<void> {
    let [done, retryAtMs] = [false, 0];
    return this.until(what, () => {
      const { leader } = this;
      if (done || this.sim.nowMs < retryAtMs) return done;
      if (!leader?.manager || leader.process?.isPaused === true) return false;
      retryAtMs = this.sim.nowMs + REQUEST_MS;
      act(leader, leader.manager).then(
        () => (done = true),
        (error: unknown) => {
          retryAtMs = 0;
          this.#failIfUnexpected(error);
        },
      );
      return false;
    });
  }

  get #members(): readonly MemberStatus[] {
    return this.leader?.manager?.raft.status().members ?? [];
  }

  #updateNode(id: string, change: (node: Node) => Node): Promise<void> {
    return this.request(`node ${id} is updated`, (_, { store }) =>
      store.update((tx) => {
        const node = tx.nodes.get(id);
        if (node) tx.update("node", change(node));
        else tx.create("node", change(makeNode({ id, role: NodeRole.MANAGER })));
      }),
    );
  }

  readonly #failIfUnexpected = (error: unknown): void => {
    if (!(error instanceof OperationalError)) this.sim.fail(error);
  };
}
