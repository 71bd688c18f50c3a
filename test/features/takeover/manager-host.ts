import { must } from "../../../src/base/assert.ts";
import { messageOf } from "../../../src/base/errors.ts";
import { followLeadership } from "../../../src/manager/leader/leader.ts";
import { ReplicatedStore } from "../../../src/manager/replicated-store/replicated-store.ts";
import { NodeRole } from "../../../src/model/generated/types.ts";
import { Leadership } from "../../../src/node/lifecycle/leadership.ts";
import { healthCalls } from "../../../src/node/manager/health.ts";
import { openRaft } from "../../../src/node/manager/open-raft.ts";
import { runLearnerPromotion } from "../../../src/raft/learner-promotion.ts";
import { membershipRoutes } from "../../../src/raft/membership-service.ts";
import { RaftNode } from "../../../src/raft/node.ts";
import { FAST_TIMING, type RaftLimits } from "../../../src/raft/options.ts";
import { retry } from "../../../src/system/async/retry.ts";
import type { Dialer, Identity, Route } from "../../../src/system/rpc.ts";
import { SimDisk } from "../../simulator/disk.ts";
import type { SimNetwork } from "../../simulator/network.ts";
import type { SimProcess } from "../../simulator/process.ts";
import {
  DOCKERS_OWN_TIMING,
  DOCKER_HEALTH,
  dockerDialer,
  dockerRoutes,
  receiveLikeDocker,
} from "./docker-manager.ts";

export type Program = "docker" | "skein";

export interface HostDeps {
  readonly network: SimNetwork;
  readonly limits: Partial<RaftLimits>;
  readonly managers: () => readonly string[];
}

export interface RunningManager {
  readonly raft: RaftNode;
  readonly store: ReplicatedStore;
  /** Absent on Docker's manager. */
  readonly leadership?: Leadership;
}

const NEVER = (): AbortSignal => new AbortController().signal;

/** One node that runs Docker's manager or Skein's: raft, the store, admission and leadership. */
export class ManagerHost {
  /** Also the node id. */
  readonly name: string;
  readonly address: string;
  program: Program | undefined;
  disk: SimDisk | undefined;
  process: SimProcess | undefined;
  /** Undefined while the process is down or waits for its admission. */
  manager: RunningManager | undefined;
  readonly #deps: HostDeps;
  readonly #identity: Identity;
  #installations = 0;
  #hasLog = false;

  constructor(name: string, deps: HostDeps) {
    this.name = name;
    this.address = `${name}:2377`;
    this.#deps = deps;
    this.#identity = { nodeId: name, role: NodeRole.MANAGER, organization: "swarm" };
  }

  /** Starts `program` with an empty log. */
  install(program: Program, mode: "join" | "bootstrap" = "join"): void {
    this.uninstall();
    this.program = program;
    this.#hasLog = false;
    this.disk = new SimDisk(this.#deps.network.sim, `${this.name} ${++this.#installations}`);
    this.start(mode);
  }

  uninstall(): void {
    this.kill();
    this.program = undefined;
  }

  kill(): void {
    this.process?.kill();
    this.manager = undefined;
  }

  /** Does nothing if the manager runs or is not installed. */
  start(mode: "join" | "bootstrap" | "force" = "join"): void {
    if (this.program === undefined || this.process?.isAlive === true) return;
    const { sim } = this.#deps.network;
    const process = (this.process = sim.process(this.name));
    this.#run(process, mode).catch((error: unknown) => process.isAlive && sim.fail(error));
  }

  async #run(process: SimProcess, mode: string): Promise<void> {
    const { network } = this.#deps;
    const isDocker = this.program === "docker";
    const identity = (): Identity => this.#identity;
    const listen = (routes: readonly Route[]): (() => void) =>
      network.listen(process, this.address, { routes, identity });
    const plainDialer = network.dialer(process, identity);
    const dialer = isDocker ? dockerDialer(plainDialer) : plainDialer;
    const closeHealthPort = listen(isDocker ? [DOCKER_HEALTH] : healthCalls());
    const { raft, store } = await this.#open(process, dialer, mode);
    if (!process.isAlive) return;
    const hasJustJoined = mode === "join" && !this.#hasLog;
    this.#hasLog = true;
    closeHealthPort();
    store.connect(raft, NEVER());
    const { clock, entropy, log } = process;
    const deps = { raft, node: raft, store, dialer, clock, entropy, log, refusal: () => undefined };
    if (isDocker) {
      receiveLikeDocker(raft, { hasJustJoined }, (error) => network.sim.fail(error));
      listen(dockerRoutes(deps));
      this.manager = { raft, store };
      // Docker deletes its log as soon as it knows of its removal.
      raft.observe(({ removed }) => removed && this.process === process && this.uninstall());
      await raft.run(NEVER());
      return;
    }
    const leadership = new Leadership(deps);
    listen([...raft.routes(), ...healthCalls(), ...membershipRoutes(deps)]);
    this.manager = { raft, store, leadership };
    const promote = (signal: AbortSignal): Promise<void> => runLearnerPromotion(deps, signal);
    const source = { leading: () => raft.leading, observe: raft.observe.bind(raft) };
    await Promise.all([
      raft.run(NEVER()),
      leadership.run(NEVER()),
      followLeadership(source, promote, deps, NEVER()),
    ]);
  }

  async #open(process: SimProcess, dialer: Dialer, mode: string): Promise<RunningManager> {
    const { clock, entropy, log } = process;
    const { name: nodeId, address } = this;
    const storage = must(this.disk, "no disk").open(process);
    const timing = this.program === "docker" ? DOCKERS_OWN_TIMING : FAST_TIMING;
    const deps = { ...this.#deps, clock, entropy, log, dialer, timing };
    if (mode === "bootstrap") {
      const options = { ...deps, storage, stateMachine: new ReplicatedStore(deps) };
      await RaftNode.bootstrap(options, { raftId: 1n, nodeId, address });
    }
    const options = { forceNewCluster: mode === "force", saveFormerManagers: () => undefined };
    const state = { nodeId, clusterId: "swarm", advertiseAddress: address };
    // The leader refuses a manager that it cannot reach. The switch then repeats its step.
    const backoff = (error: unknown): number | undefined =>
      messageOf(error).includes("cannot reach it there") ? 1000 : undefined;
    return retry({ clock, signal: NEVER(), backoff }, () =>
      openRaft({ ...deps, ...options }, state, storage, NEVER()),
    );
  }
}
