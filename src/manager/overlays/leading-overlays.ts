import { OperationalError } from "../../base/errors.ts";
import { MultiMap } from "../../base/object/multi-map.ts";
import { isDockerEngine } from "../../model/labels/engine-kind.ts";
import { isDown } from "../../model/node/condition.ts";
import { unsupportedNetworkReason } from "../../model/node/network-support.ts";
import { isReservation } from "../../model/labels/reservation.ts";
import { hasOneAddress } from "../../model/task/project-habits.ts";
import { findProxy } from "../../model/proxy/proxy-service.ts";
import { routesOf } from "../../model/proxy/routes.ts";
import { isEncrypted } from "../../model/overlay-options.ts";
import type {
  CheckNetworkResponse,
  NetworkFinding,
  OverlayChange,
  OverlayCheck,
  Task,
  FindListenersRequest,
  FindListenersResponse,
} from "../../model/generated/types.ts";
import type { Clock } from "../../system/clock.ts";
import { forwardAbort, untilAborted } from "../../system/async/deadline.ts";
import type { Change, ChangeOf, Commit, ReadTx, Store } from "../store/store.ts";
import { NetworkUsage, type NetworkEntryKey } from "../assignment/network-usage.ts";
import { Checks, type CheckTarget } from "./checks.ts";
import { Descriptions } from "./descriptions.ts";
import { STREAMS_PER_TURN, TurnLimit, forEachInTurns } from "../../system/async/pacing.ts";
import { isOnNetwork, getsTraffic } from "../assignment/describe-networks.ts";
import { indexOverlays } from "./index-overlays.ts";
import { LastResorts, servesSites } from "./last-resorts.ts";
import { Watcher } from "./watcher.ts";
import { Withdrawals } from "./withdrawals.ts";
import { ListenerQueries } from "./listener-queries.ts";

/** Batching window for changes sent to a node. */
const BATCH_DELAY_MS = 5;
/** Sending this many entries takes about as long as waking a stream. */
const ENTRIES_PER_STREAM = 100;
/**
 * Stands for the HTTPS proxies among the nodes that a withdrawal waits for. They cache a task's
 * address and never acknowledge, so a routed task stops only at the limit. So does its database,
 * which lets the requests end that were forwarded before the others began to wait.
 */
const PROXIES = "proxies";

/** Tasks of one commit that wait for the same nodes. */
interface Deferral {
  readonly networkIds: readonly string[];
  readonly awaitsEngines: boolean;
  readonly awaitsProxies: boolean;
  readonly taskIds: string[];
}

/**
 * Overlay state for one leadership term: network membership, and the changes that each node has
 * received and applied.
 */
export class LeadingOverlays {
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #usage: NetworkUsage;
  readonly #lastResorts: LastResorts;
  readonly #descriptions = new Descriptions();
  /** Resolves once `#usage` has all tasks. An incomplete state would remove routes from nodes. */
  readonly #indexed: Promise<void>;
  readonly #term = new AbortController();
  readonly #watchers = new Map<string, Watcher>();
  readonly #withdrawals: Withdrawals;
  readonly #checks: Checks;
  readonly #listeners: ListenerQueries;
  readonly #sendLimit: TurnLimit;
  /** The watchers of each network. A node that has left one stays until its removal has been sent. */
  readonly #receivers = new MultiMap<Watcher>();
  readonly #unsubscribe: () => void;
  /** Incremented by every commit that affects an overlay. */
  #version = 1;

  constructor(
    { store, clock }: { readonly store: Store; readonly clock: Clock },
    onRelease: (taskId: string) => void,
  ) {
    this.#store = store;
    this.#clock = clock;
    this.#withdrawals = new Withdrawals(clock, onRelease);
    this.#sendLimit = new TurnLimit(clock, STREAMS_PER_TURN);
    this.#checks = new Checks(clock);
    this.#listeners = new ListenerQueries(store, clock);
    this.#usage = store.view((tx) => new NetworkUsage(tx, []));
    this.#lastResorts = store.view((tx) => new LastResorts(tx));
    this.#indexed = indexOverlays(
      { store, clock, usage: this.#usage, descriptions: this.#descriptions },
      this.#term.signal,
    );
    this.#unsubscribe = store.onCommit((commit) => this.#onCommit(commit));
  }

  isStopDeferred(taskId: string): boolean {
    return this.#withdrawals.isStopDeferred(taskId);
  }

  async run(signal: AbortSignal): Promise<void> {
    try {
      await untilAborted(signal);
    } finally {
      this.#term.abort();
      this.#unsubscribe();
      this.#withdrawals.close();
      const watchers = [...this.#watchers.values()];
      void forEachInTurns(this.#clock, watchers, STREAMS_PER_TURN, ({ controller }) =>
        controller.abort(),
      );
      this.#watchers.clear();
    }
  }

  /**
   * Yields the node's full overlay state, then changes. A new call ends the node's previous stream.
   */
  async *watch(nodeId: string, caller: AbortSignal): AsyncGenerator<OverlayChange> {
    this.#watchers.get(nodeId)?.controller.abort();
    const watcher = new Watcher(nodeId);
    this.#watchers.set(nodeId, watcher);
    const release = forwardAbort(caller, watcher.controller);
    const { signal } = watcher.controller;
    watcher.wake.set();
    try {
      await this.#indexed;
      if (this.#term.signal.aborted) return;
      while (!signal.aborted) {
        await watcher.wake.wait(signal);
        if (signal.aborted) break;
        await this.#clock.sleep(BATCH_DELAY_MS, signal);
        const count = this.#store.view((tx) => watcher.countUnsent(tx, this.#usage));
        await this.#sendLimit.wait(signal, 1 + count / ENTRIES_PER_STREAM);
        if (signal.aborted || this.#watchers.get(nodeId) !== watcher) break;
        const change = this.#take(watcher);
        if (change) yield change;
      }
    } finally {
      if (this.#watchers.get(nodeId) === watcher) this.#watchers.delete(nodeId);
      for (const id of watcher.networkIds) this.#receivers.delete(id, watcher);
      release();
    }
  }

  #take(watcher: Watcher): OverlayChange | undefined {
    const before = watcher.networkIds;
    const change = this.#store.view((tx) =>
      watcher.take(tx, this.#usage, this.#version, this.#descriptions),
    );
    for (const id of before) if (!watcher.hasNetwork(id)) this.#receivers.delete(id, watcher);
    for (const id of watcher.networkIds) if (!before.has(id)) this.#receivers.add(id, watcher);
    return change;
  }

  /** Records that the node has applied all changes up to `version`. */
  onApplied(nodeId: string, version: number): void {
    const watcher = this.#watchers.get(nodeId);
    if (!watcher || version > this.#version) return; // A version from another leader.
    watcher.applied = Math.max(watcher.applied, version);
    this.#withdrawals.onApplied(nodeId, version);
  }

  /** Runs a network check on every node attached to the network. */
  async check(networkId: string, signal: AbortSignal): Promise<CheckNetworkResponse> {
    if (this.#store.view((tx) => tx.networks.get(networkId)) === undefined) {
      throw new OperationalError("notFound", `network ${networkId} not found`);
    }
    if (this.#checks.isFull) {
      throw new OperationalError("resourceExhausted", "Too many network checks are in progress");
    }
    const targets = this.#store.view((tx) => this.#checkTargets(tx, networkId));
    return this.#checks.run(networkId, targets, this.#sendCheck, signal);
  }

  findListeners(
    request: FindListenersRequest,
    signal: AbortSignal,
  ): Promise<FindListenersResponse> {
    return this.#listeners.run(request, this.#sendCheck, signal);
  }

  readonly #sendCheck = (nodeId: string, check: OverlayCheck): boolean =>
    this.#watchers.get(nodeId)?.requestCheck(check) === true;

  #checkTargets(tx: ReadTx, networkId: string): readonly CheckTarget[] {
    const { nodes, services } = this.#usage.on(networkId);
    const attached = [...nodes].toSorted().flatMap((nodeId) => {
      const node = tx.nodes.get(nodeId);
      if (!node || !this.#usage.activeNetworksOf(node).has(networkId)) return [];
      const unsupportedReason = unsupportedNetworkReason(node, false);
      return { nodeId, tells: !isDockerEngine(node), unsupportedReason };
    });
    if (attached.length > 0 || services.size === 0) return attached;
    // No task has been placed. Report the nodes that cannot run one, instead of an empty result.
    const encrypted = isEncrypted(tx.networks.get(networkId)?.driverState);
    return [...tx.nodes.all()].flatMap((node) => {
      const unsupportedReason = unsupportedNetworkReason(node, encrypted);
      return unsupportedReason ? { nodeId: node.id, tells: true, unsupportedReason } : [];
    });
  }

  onChecked(nodeId: string, checkId: string, findings: readonly NetworkFinding[]): void {
    this.#checks.addFindings(nodeId, checkId, findings);
    this.#listeners.addFindings(nodeId, checkId, findings);
  }

  #onCommit({ changes }: Commit): void {
    const { idleNetworkId } = this.#usage;
    const entries = this.#store.view((tx) => [
      ...changes.flatMap((change) => this.#usage.applyChange(change, tx)),
      ...this.#lastResorts.applyChanges(changes, tx),
    ]);
    if (entries.length > 0) this.#version++;
    for (const entry of entries) this.#onEntryChange(entry);
    // Publishing the first port enables the mesh on all nodes; removing the last disables it.
    if (idleNetworkId !== this.#usage.idleNetworkId)
      for (const { wake } of this.#watchers.values()) wake.set();
    this.#deferStops(changes);
    for (const change of changes)
      if (change.kind === "node" && isLost(change)) this.#withdrawals.onNodeLost(change.object.id);
  }

  #onEntryChange(entry: NetworkEntryKey): void {
    this.#descriptions.forget(entry);
    for (const watcher of this.#receivers.get(entry.networkId)) watcher.mark(entry);
    // A peer change may also change that node's own set of networks.
    if (entry.kind === "peer") this.#watchers.get(entry.id)?.wake.set();
  }

  /**
   * Defers stopping tasks until the nodes on their networks no longer route to them, and starting
   * containers until those nodes know their addresses.
   */
  #deferStops(changes: readonly Change[]): void {
    const groups = new Map<string, Deferral>();
    for (const change of changes) {
      if (change.kind !== "task") continue;
      const isStop = isStopRequest(change);
      if (!isStop && !this.#mustBeKnownFirst(change)) continue;
      const { id, nodeId, networks } = change.object;
      const networkIds = networks.flatMap(({ network }) =>
        isStop || !network.spec.ingress ? network.id : [],
      );
      // An engine withdraws its own tasks from the other engines, and waits for them itself.
      const awaitsEngines = isStop && !this.#isLiveEngine(nodeId);
      const awaitsProxies = isStop && this.#hasVisitors(change.object);
      const key = `${awaitsEngines} ${awaitsProxies} ${networkIds.join(" ")}`;
      const group = groups.get(key) ?? { networkIds, awaitsEngines, awaitsProxies, taskIds: [] };
      group.taskIds.push(id);
      groups.set(key, group);
    }
    for (const { networkIds, awaitsEngines, awaitsProxies, taskIds } of groups.values()) {
      const nodeIds = networkIds.flatMap((id) => this.#awaitedNodeIds(id, awaitsEngines));
      if (awaitsProxies) nodeIds.push(PROXIES);
      this.#withdrawals.deferStops(taskIds, nodeIds, this.#version);
    }
  }

  /**
   * True for a new standalone container, whose first replies would be lost, and for a new task whose
   * first connections would keep the wrong source address.
   */
  #mustBeKnownFirst(change: ChangeOf<"task">): boolean {
    if (change.action !== "update") return false;
    const { object: task, previous } = change;
    if (!isOnNetwork(task) || isOnNetwork(previous)) return false;
    const service = this.#store.view((tx) => tx.services.get(task.serviceId));
    return service ? hasOneAddress(service.spec) : isReservation(task);
  }

  /**
   * Engines acknowledge nothing, so a deferral that awaits one lasts until its time limit. Down
   * nodes are skipped, because a dead host's stream stays open for up to 30 s.
   */
  #awaitedNodeIds(networkId: string, awaitsEngines: boolean): readonly string[] {
    return this.#store.view((tx) =>
      [...this.#usage.on(networkId).nodes].filter((nodeId) => {
        const node = tx.nodes.get(nodeId);
        if (!node || isDown(node)) return false;
        const hasNetwork = this.#watchers.get(nodeId)?.hasNetwork(networkId) === true;
        return hasNetwork || (awaitsEngines && isDockerEngine(node));
      }),
    );
  }

  /** The previous spec has the routes that are moving away. */
  #hasVisitors(task: Task): boolean {
    return this.#store.view((tx) => {
      const { spec, previousSpec } = tx.services.get(task.serviceId) ?? {};
      const isRouted = routesOf(spec).length + routesOf(previousSpec).length > 0;
      return isRouted ? findProxy(tx.services) !== undefined : servesSites(tx, task);
    });
  }

  #isLiveEngine(nodeId: string): boolean {
    const node = this.#store.view((tx) => tx.nodes.get(nodeId));
    if (!node || isDown(node)) return false;
    return isDockerEngine(node);
  }
}

/** True if the change requests a serving task to stop. */
function isStopRequest(change: ChangeOf<"task">): boolean {
  if (change.action !== "update") return false;
  const { object: task, previous } = change;
  return (
    hasAddress(task) && getsTraffic(previous) && !getsTraffic(task) && hasSameState(task, previous)
  );
}

function hasAddress({ networks }: Task): boolean {
  return networks.some(({ addresses }) => addresses.length > 0);
}

function hasSameState(task: Task, previous: Task): boolean {
  return task.status.state === previous.status.state;
}

function isLost({ action, object }: ChangeOf<"node">): boolean {
  return action === "remove" || isDown(object);
}
