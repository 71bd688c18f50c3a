import { hostOf, isUnspecified } from "../../base/notation/host-port.ts";
import { messageOf } from "../../base/errors.ts";
import { TIMES_PER_VERSION } from "../../gossip/core/local-tables.ts";
import { Envelope } from "../../gossip/envelope.ts";
import { Gossip } from "../../gossip/gossip.ts";
import { Introductions } from "../../gossip/introductions.ts";
import type { PublishedState } from "../../gossip/publisher.ts";
import type { ReplicatedStore } from "../../manager/replicated-store/replicated-store.ts";
import { NetworkUsage } from "../../manager/assignment/network-usage.ts";
import type { Node } from "../../model/generated/types.ts";
import { isDown } from "../../model/node/condition.ts";
import { hasHoldLabel, isRebooting } from "../../model/node/hold.ts";
import { childController } from "../../system/async/deadline.ts";
import type { GossipAddress, GossipCipher, GossipNetwork } from "../../system/gossip-port.ts";
import { watchStore } from "../../system/async/watch-store.ts";
import { entriesForEngines } from "./engine-entries.ts";
import { isDockerEngine } from "../../model/labels/engine-kind.ts";
import type { Context } from "../../system/context.ts";
import { isPilot } from "../../model/node/leadership.ts";

export interface GossipSeams {
  readonly network: GossipNetwork;
  readonly cipher: GossipCipher;
  /** Set for a pilot, which must leave the gossip port to its host's engine or node. */
  readonly introducesOnly?: boolean;
}

interface EngineGossipDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly store: ReplicatedStore;
  readonly seams: GossipSeams;
  /** The manager's listen and advertise addresses, as `host:port`. */
  readonly listenAddress: string;
  readonly advertiseAddress: string;
  /** `host:port` of all managers. */
  readonly managers: () => readonly string[];
  readonly leading: () => boolean;
}

/** Docker's gossip port. Source: memberlist's default, which moby never changes. */
const PORT = 7946;
const SUBSYSTEM = "networking:gossip";
/** Minimum interval between scans of the node list. */
const MIN_SCAN_INTERVAL_MS = 1_000;
/** Short, because at a takeover the host's engine releases the port just as this manager starts. */
const RETRY_MS = 500;

/**
 * Joins Docker's gossip while the cluster has Docker Engine nodes, because engines discover each
 * other through the managers. Never throws.
 */
export async function runEngineGossip(deps: EngineGossipDeps, signal: AbortSignal): Promise<void> {
  const { store, clock } = deps;
  using changed = watchStore(store, ({ kind }) => kind === "node");
  let running: { readonly ended: Promise<void>; readonly end: () => void } | undefined;
  try {
    while (!signal.aborted) {
      const hasEngines = store.view((tx) => tx.nodes.all()).some(mayBeEngine);
      if (hasEngines && !running) {
        const { controller, release } = childController(signal);
        const run = deps.seams.introducesOnly === true ? runIntroductions : runGossip;
        const ended = run(deps, controller.signal).finally(release);
        running = { ended, end: () => controller.abort() };
      } else if (!hasEngines && running) {
        running.end();
        await running.ended;
        running = undefined;
      }
      await clock.sleep(MIN_SCAN_INTERVAL_MS, signal);
      await changed.wait(signal);
    }
  } finally {
    await running?.ended;
  }
}

/** A held node may return as an engine, which must find the gossip before its tasks start. */
function mayBeEngine(node: Node): boolean {
  return isDockerEngine(node) || (hasHoldLabel(node) && !isRebooting(node));
}

async function runIntroductions(deps: EngineGossipDeps, signal: AbortSignal): Promise<void> {
  const { store, seams, log } = deps;
  const ignore = { packet: () => undefined, message: () => undefined };
  try {
    // Only an open port can connect to others, so this one is a free port on loopback.
    const port = await seams.network.open({ host: "127.0.0.1", port: 0 }, ignore);
    const introductions = new Introductions({
      ...deps,
      port,
      envelope: new Envelope(seams.cipher, () => keysOf(store)),
      address: { host: hostOf(deps.advertiseAddress), port: PORT },
      peers: () => peersOf(deps),
    });
    await introductions.run(signal).finally(() => port.close());
  } catch (error) {
    log.warn("cannot introduce this host's engine to the others", { reason: messageOf(error) });
  }
}

/** Runs the gossip until `signal` aborts, restarting it after failures. */
async function runGossip(deps: EngineGossipDeps, signal: AbortSignal): Promise<void> {
  const { store, clock, seams, log } = deps;
  const keys = (): readonly Uint8Array[] => keysOf(store);
  let lastReason = "";
  while (!signal.aborted) {
    const address = { host: hostOf(deps.advertiseAddress), port: PORT };
    const published = new PublishedEntries(deps);
    const gossip: Gossip = new Gossip({
      ...deps,
      envelope: new Envelope(seams.cipher, keys),
      address,
      peers: () => peersOf(deps),
      published: () => published.read(),
      // At the last hand-back, this host's engine would wait 30 s for a sync with its own address.
      isDispensable: () =>
        store.view((tx) => tx.nodes.all()).every((node) => mayBeEngine(node) || isPilot(node)),
    });
    const unsubscribe = published.subscribe(() => gossip.schedulePublish());
    try {
      const port = await seams.network.open({ host: listenHostOf(deps), port: PORT }, gossip);
      log.info("joined the Docker Engine gossip", { address: address.host });
      lastReason = "";
      try {
        await gossip.run(port, signal);
      } finally {
        await port.close();
      }
    } catch (error) {
      if (signal.aborted) return;
      const reason = messageOf(error);
      const warning =
        "containers on different Docker Engines may not find each other over overlay networks: " +
        `TCP and UDP port ${PORT} of this manager must be free, and open to the engines`;
      if (reason !== lastReason) log.warn(warning, { reason, retryInMs: RETRY_MS });
      lastReason = reason;
      await clock.sleep(RETRY_MS, signal);
    } finally {
      unsubscribe();
    }
  }
}

const RELEVANT_KINDS: ReadonlySet<string> = new Set(["node", "task", "service", "network"]);

/** Caches the gossip entries of Skein nodes. Relevant commits invalidate the cache. */
class PublishedEntries {
  readonly #deps: EngineGossipDeps;
  /** Indexes tasks by network, to avoid scanning all tasks. */
  readonly #usage: NetworkUsage;
  #cache: PublishedState["networks"] | undefined;

  constructor(deps: EngineGossipDeps) {
    this.#deps = deps;
    this.#usage = deps.store.view((tx) => new NetworkUsage(tx));
  }

  read(): PublishedState {
    const { store } = this.#deps;
    this.#cache ??= store.view((tx) => entriesForEngines(tx, this.#usage));
    return { version: store.appliedIndex * TIMES_PER_VERSION, networks: this.#cache };
  }

  /** Calls `onChange` when the entries may have changed. Returns a function that unsubscribes. */
  subscribe(onChange: () => void): () => void {
    const { store } = this.#deps;
    return store.onCommit(({ changes }) => {
      store.view((tx) => {
        for (const change of changes) this.#usage.applyChange(change, tx);
      });
      if (!changes.some(({ kind }) => RELEVANT_KINDS.has(kind))) return;
      this.#cache = undefined;
      onChange();
    });
  }
}

/** Returns the gossip keys, sorted by Lamport time. */
function keysOf(store: ReplicatedStore): readonly Uint8Array[] {
  const [cluster] = store.view((tx) => tx.clusters.all());
  return (cluster?.networkBootstrapKeys ?? [])
    .filter(({ subsystem }) => subsystem === SUBSYSTEM)
    .sort((left, right) => left.lamportTime - right.lamportTime)
    .map(({ key }) => key);
}

/** A UDP socket has one IP version, so the wildcard follows the advertised address. */
function listenHostOf({ listenAddress, advertiseAddress }: EngineGossipDeps): string {
  const host = hostOf(listenAddress);
  if (!isUnspecified(host)) return host;
  return hostOf(advertiseAddress).includes(":") ? "::" : "0.0.0.0";
}

/** After an election, an engine runs its tasks for many seconds before it is ready again. */
function peersOf({ store, managers, advertiseAddress }: EngineGossipDeps): GossipAddress[] {
  const engines = store
    .view((tx) => tx.nodes.all())
    .filter((node) => isDockerEngine(node) && !isDown(node))
    .map(({ status }) => status.addr);
  const ownHost = hostOf(advertiseAddress);
  const hosts = new Set([...engines, ...managers().map(hostOf)]);
  return [...hosts]
    .filter((host) => host !== "" && host !== ownHost)
    .map((host) => ({ host, port: PORT }));
}
