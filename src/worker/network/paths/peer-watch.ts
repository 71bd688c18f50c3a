import { makeOverlayChange, type OverlayChange } from "../../../model/generated/types.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import {
  introducedEndpoints,
  introductionsOn,
  type Introduction,
} from "../../overlay/failures/introductions.ts";
import { mergePaths, pathsOn, type Path } from "../../overlay/failures/paths.ts";
import {
  PeerMessage,
  peerMessageOf,
  writeEchoReply,
} from "../../overlay/failures/peer-messages.ts";
import type { NetworkPlan } from "../../overlay/network-plan.ts";
import type { OverlayPlan } from "../../overlay/overlay-plan.ts";
import { networksIn } from "../../overlay/overlay-tables.ts";
import type { ConnectionResetter } from "../connection-resetter.ts";
import { PeerMonitor } from "../peer-monitor.ts";
import type { ChangeQueue } from "../sync/change-queue.ts";
import type { LinkSync } from "../sync/link-sync.ts";
import type { NodeNetworksDeps } from "../sync/node-networks-deps.ts";
import { PathMonitor } from "./path-monitor.ts";

interface Deps extends NodeNetworksDeps {
  readonly plan: OverlayPlan;
  readonly links: Pick<LinkSync, "up" | "mtus">;
  readonly queue: ChangeQueue;
  readonly resetter: ConnectionResetter;
  /** Requests a pass. */
  readonly onChange: () => void;
}

interface NetworkPaths {
  readonly plan: NetworkPlan;
  readonly mtu: number;
  readonly paths: readonly Path[];
  readonly introductions: readonly Introduction[];
}

/** Further ones wait for a later round. */
const INTRODUCTIONS_PER_ROUND = 64;

/** Connects the probes of other nodes to this node's plan, and answers the messages of those nodes. */
export class PeerWatch {
  /** Finds dead nodes quickly while no leader does. */
  readonly leaderless: PeerMonitor;
  readonly #deps: Deps;
  readonly #paths: PathMonitor | undefined;
  /** By network id. A network's change deletes its entry. */
  readonly #byNetwork = new Map<string, NetworkPaths>();
  #hasLeader = false;
  #hasPeerChanges = false;
  #introductions: Introduction[] = [];

  constructor(deps: Deps) {
    const { datagrams, kernel, links, resetter, symptoms } = deps;
    this.#deps = deps;
    this.leaderless = new PeerMonitor({ ...deps, up: links.up });
    this.#paths =
      datagrams &&
      new PathMonitor({
        ...deps,
        symptoms,
        prober: {
          echo: (...args) => datagrams.echo(...args),
          isReachable: (...args) => kernel.isReachable(...args),
        },
        paths: () => this.#listPaths(),
        onLost: (nodeId) => resetter.addNode(nodeId, () => this.#isLost(nodeId)),
        onRound: () => this.#introduce(),
      });
    this.#paths?.setHasLeader(false);
  }

  /** The nodes whose tasks get connections only if no others serve. */
  get avoided(): ReadonlySet<string> {
    return new Set([...this.leaderless.excluded, ...(this.#paths?.avoided.keys() ?? [])]);
  }

  /** Those of them whose tasks the leader has not withdrawn. */
  get excluded(): ReadonlySet<string> {
    const paths = [...(this.#paths?.avoided.values() ?? [])].filter(({ hasTasks }) => hasTasks);
    return new Set([...this.leaderless.excluded, ...paths.map(({ nodeId }) => nodeId)]);
  }

  setHasLeader(hasLeader: boolean): void {
    this.#hasLeader = hasLeader;
    this.leaderless.setHasLeader(hasLeader);
    this.#paths?.setHasLeader(hasLeader);
  }

  onPlanned(change: OverlayChange): void {
    this.#hasPeerChanges ||= change.peers.length > 0;
    if (change.complete) this.#byNetwork.clear();
    else for (const id of networksIn(change)) this.#byNetwork.delete(id);
  }

  /** Call once the tunnels match the plan. */
  invalidate(): void {
    this.leaderless.invalidate();
    this.#paths?.invalidate();
    // Neither a peer that has returned nor a new local task should wait for the next round.
    if (this.#hasPeerChanges || this.#introductions.some(({ nodeId }) => !this.#isLost(nodeId))) {
      this.#paths?.refresh();
      this.#introduce();
    }
    this.#hasPeerChanges = false;
  }

  async run(signal: AbortSignal): Promise<void> {
    const monitors = [this.leaderless, ...(this.#paths ? [this.#paths] : [])];
    await runConcurrently(
      signal,
      monitors.map((each) => (inner) => each.run(inner)),
    );
  }

  /** See `NameServerDeps.answerPeer`. */
  answer(networkId: string, from: string, message: Uint8Array): Uint8Array | undefined {
    const { plan, links, queue, onChange } = this.#deps;
    const kind = peerMessageOf(message);
    if (kind === PeerMessage.smallEcho || kind === PeerMessage.fullEcho)
      return writeEchoReply(message, links.mtus.of(networkId));
    if (kind !== PeerMessage.introduction || this.#hasLeader || queue.isFull) return undefined;
    const endpoints = introducedEndpoints(plan, networkId, from, message);
    if (endpoints.length === 0) return undefined;
    // No manager gets an acknowledgement of stream 0.
    queue.put(makeOverlayChange({ version: plan.version, endpoints }), 0);
    onChange();
    return undefined;
  }

  #isLost(nodeId: string): boolean {
    return this.#paths?.lost.has(nodeId) === true;
  }

  #listPaths(): readonly Path[] {
    const { links, nodeId } = this.#deps;
    const networks = [...links.up.values()].map((each) => this.#pathsOn(each));
    this.#introductions = networks.flatMap(({ introductions }) => introductions);
    const all = networks.flatMap(({ paths }) => paths);
    return mergePaths(all, nodeId);
  }

  #pathsOn(network: NetworkPlan): NetworkPaths {
    const { plan, links, nodeId } = this.#deps;
    const { id } = network;
    const [known, mtu] = [this.#byNetwork.get(id), links.mtus.of(id)];
    if (known?.plan === network && known.mtu === mtu) return known;
    const state = { plan: network, mtu, peers: plan.peersOf(id), endpoints: plan.endpointsOn(id) };
    const introductions = introductionsOn(state, nodeId);
    const result = { plan: network, mtu, paths: pathsOn(state), introductions };
    if (plan.networks.has(id)) this.#byNetwork.set(id, result);
    return result;
  }

  #introduce(): void {
    const due = this.#introductions.splice(0, INTRODUCTIONS_PER_ROUND);
    this.#introductions.push(...due);
    for (const each of due) this.#deps.datagrams?.introduce(each);
  }
}
