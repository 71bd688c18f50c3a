import { setMaxListeners } from "node:events";
import { STALL_TOLERANT, untilAborted, withDeadline } from "../../system/async/deadline.ts";
import { Wake } from "../../system/async/wake.ts";
import { PeerHealth, type PeerProbe } from "../overlay/failures/peer-health.ts";
import { probedPeers, type ProbedPeer } from "../overlay/failures/probed-peers.ts";
import type { NetworkPlan } from "../overlay/network-plan.ts";
import type { OverlayPlan } from "../overlay/overlay-plan.ts";
import type { NodeNetworksDeps } from "./sync/node-networks-deps.ts";

interface Deps extends Pick<NodeNetworksDeps, "kernel" | "clock" | "log" | "nodeId"> {
  readonly plan: OverlayPlan;
  /** Live view of the networks that are up. */
  readonly up: ReadonlyMap<string, NetworkPlan>;
  /** Called when `excluded` changes. */
  readonly onChange: () => void;
}

/** Length of a round, and timeout of its probes. */
const ROUND_MS = 1_000;
/** A new leader usually takes over sooner, so a failover causes no probes. */
const START_DELAY_MS = 1_000;
/** A leader has marked the dead nodes down by then. If still no peer answers, the probes are at fault. */
const TRUST_LEADER_AFTER_ROUNDS = 60;
/** Outlasts the time that a new leader waits for a dead node. */
const RESTART_ROUNDS = 15;

/**
 * Probes the other nodes while no leader reports dead ones. A new leader needs time to mark them
 * down, so probing continues until no node is excluded.
 */
export class PeerMonitor {
  readonly #deps: Deps;
  readonly #wake = new Wake();
  readonly #health = new PeerHealth();
  #hasLeader = true;
  #roundsWithLeader = 0;
  #isStale = true;
  /** True from `resume` until the peers are known. */
  #isResuming = false;
  /** A daemon that starts with networks probes briefly: its leader may be new, and still wait for dead nodes. */
  #restartCheck: "awaitsPlan" | "running" | "done" = "awaitsPlan";
  #excluded: ReadonlySet<string> = new Set();

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  get excluded(): ReadonlySet<string> {
    return this.#excluded;
  }

  setHasLeader(hasLeader: boolean): void {
    this.#hasLeader = hasLeader;
    if (!hasLeader) this.#wake.set();
  }

  /** Continues with the results of an earlier daemon. Probing starts after the next `invalidate`. */
  resume(excluded: ReadonlySet<string>): void {
    this.#excluded = excluded;
    this.#isResuming = true;
    this.#isStale = false;
    this.setHasLeader(false);
  }

  /** Call when the plan or the networks that are up may have changed. */
  invalidate(): void {
    this.#isStale = true;
    if (this.#restartCheck !== "awaitsPlan") return;
    this.#restartCheck = this.#deps.up.size > 0 ? "running" : "done";
    if (this.#needsProbes()) this.#wake.set();
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.#needsProbes()) {
        await this.#round(signal);
        continue;
      }
      this.#health.setPeers([]);
      this.#isStale = true;
      await this.#wake.wait(signal);
      await this.#deps.clock.sleep(START_DELAY_MS, signal);
      if (!this.#needsProbes() || this.#isResuming) continue;
      this.#health.setPeers(this.#peers());
      this.#health.suspectAll();
    }
  }

  #needsProbes(): boolean {
    return !this.#hasLeader || this.#excluded.size > 0 || this.#restartCheck === "running";
  }

  async #round(signal: AbortSignal): Promise<void> {
    if (this.#isStale) this.#health.setPeers(this.#peers(), this.#excluded);
    this.#isResuming &&= !this.#isStale;
    this.#isStale = false;
    const probeAll = async (deadline: AbortSignal): Promise<void> => {
      setMaxListeners(0, deadline); // Each probe adds one.
      const probes = this.#health.nextRound().map((each) => this.#probe(each, deadline));
      await Promise.all([untilAborted(deadline), ...probes]);
    };
    await withDeadline(this.#deps.clock, ROUND_MS, signal, probeAll, STALL_TOLERANT);
    if (signal.aborted || this.#isResuming || !this.#needsProbes()) return;
    this.#roundsWithLeader = this.#hasLeader ? this.#roundsWithLeader + 1 : 0;
    const trustsLeader =
      this.#restartCheck === "running"
        ? this.#roundsWithLeader > RESTART_ROUNDS
        : this.#roundsWithLeader > TRUST_LEADER_AFTER_ROUNDS && !this.#health.hasAnswers;
    if (trustsLeader) this.#restartCheck = "done";
    this.#publish(trustsLeader ? new Set() : this.#health.excluded());
  }

  async #probe({ nodeId, targets }: PeerProbe, deadline: AbortSignal): Promise<void> {
    const { kernel } = this.#deps;
    const answers = await Promise.all(
      targets.map((target) => kernel.isReachable(target, deadline)),
    );
    this.#health.record(nodeId, targets[answers.indexOf(true)]);
  }

  #peers(): readonly ProbedPeer[] {
    const { plan, up, nodeId } = this.#deps;
    const networks = [...up.values()].map(({ id, encryption }) => ({
      isEncrypted: encryption !== undefined,
      peers: plan.peersOf(id),
      endpoints: plan.endpointsOn(id),
    }));
    return probedPeers(networks, nodeId);
  }

  #publish(excluded: ReadonlySet<string>): void {
    const { log, onChange } = this.#deps;
    const added = [...excluded].filter((each) => !this.#excluded.has(each));
    const removed = [...this.#excluded].filter((each) => !excluded.has(each));
    if (added.length + removed.length === 0) return;
    for (const peer of added) log.warn("peer does not answer, excluding its tasks", { peer });
    for (const peer of removed) log.info("peer is no longer excluded", { peer });
    this.#excluded = excluded;
    onChange();
  }
}
