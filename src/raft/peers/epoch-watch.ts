import { OperationalError, errorCodeOf } from "../../base/errors.ts";
import { NodeRole, makeRaftEpoch, type RaftEpoch } from "../../model/generated/types.ts";
import { serve, type Channel, type Dialer, type Identity, type Route } from "../../system/rpc.ts";
import { RaftTransportService } from "../../wire/generated/services.ts";
import { WaitGroup } from "../../system/async/wait-group.ts";
import type { Context } from "../../system/context.ts";
import { FormerManagers } from "./former-managers.ts";
import type { EpochOptions } from "../options.ts";
import { compareEpochs, epochOf, type Epoch, type EpochOrder } from "../core/epoch.ts";
import type { EntryId, Term } from "../core/messages.ts";

/** A more recently forced cluster that replaces this member's cluster. */
export interface NewerCluster {
  readonly epoch: Epoch;
  /** One of its managers, `host:port`; empty when it is not known. */
  readonly address: string;
}

export interface EpochWatchOptions extends Pick<Context, "clock" | "log"> {
  readonly dialer: Dialer;
  /** Term from the hard state. 0 until the first contact with a leader. */
  readonly term: Term;
  readonly epochs: Partial<EpochOptions>;
  readonly lastCommitted: () => EntryId;
  /** Called once: this member must stop. */
  readonly onReplaced: () => void;
}

/** Result of an epoch exchange. Docker's managers and older releases are "unsupported". */
export interface Comparison {
  readonly order: EpochOrder | "unsupported" | "unreachable";
  /** The other manager's last committed entry. */
  readonly committed?: EntryId | undefined;
}

const COMPARE_TIMEOUT_MS = 2000;
/** Bounds how long a reconnected former manager takes to learn that its cluster was replaced. */
const POLL_MS = 3000;
/** Calls per poll: many workers may be down. */
const MAX_CALLS = 16;

/**
 * Resolves a split brain after force-new-cluster: the cluster with the highest epoch survives.
 * Terms are checked here first, so that the core never adopts another cluster's term.
 */
export class EpochWatch {
  readonly former: FormerManagers;
  readonly #options: EpochWatchOptions;
  readonly #calls = new WaitGroup();
  readonly #seenEpoch: Epoch;
  readonly #comparing = new Set<string>();
  /** Undefined for a new member: it belongs to the cluster whose leader calls first. */
  #epoch: Epoch | undefined;
  #newer: NewerCluster | undefined;

  constructor(options: EpochWatchOptions) {
    this.#options = options;
    const { formerManagers, onFormerManagers } = options.epochs;
    this.former = new FormerManagers(formerManagers ?? [], onFormerManagers ?? (() => undefined));
    this.#epoch = options.term > 0 ? epochOf(options.term) : undefined;
    this.#seenEpoch = options.epochs.seenEpoch ?? 0;
    this.learn({ epoch: this.#seenEpoch, address: "" });
  }

  get newer(): NewerCluster | undefined {
    return this.#newer;
  }

  /** Records another cluster, found by this node's agent or before a restart. */
  learn(cluster: NewerCluster): void {
    if (this.#epoch !== undefined && cluster.epoch > this.#epoch) this.#replacedBy(cluster);
  }

  /** Compares a message's term. A newer epoch ends this member; only "same" may reach the core. */
  check(term: Term): EpochOrder {
    if (term <= 0) return "same"; // Proposals and removal checks carry no term.
    const epoch = epochOf(term);
    if (this.#epoch === undefined) {
      if (epoch < this.#seenEpoch) return "older";
      this.#epoch = epoch;
    }
    const order = compareEpochs(epoch, this.#epoch);
    if (order === "newer") this.#replacedBy({ epoch, address: "" });
    return order;
  }

  /**
   * Exchanges epochs with the manager at `address`. The side with the lower epoch stops. Returns
   * "unreachable" if a call to that address is already in flight.
   */
  async compareWith(address: string): Promise<Comparison> {
    if (this.#comparing.has(address)) return { order: "unreachable" };
    this.#comparing.add(address);
    try {
      const { epoch, committed } = await this.#exchange(address, this.#ownEpoch());
      const order = compareEpochs(epoch, this.#epoch ?? epoch);
      if (order === "newer") this.#replacedBy({ epoch, address });
      return { order, committed };
    } catch (error) {
      return { order: errorCodeOf(error) === "unimplemented" ? "unsupported" : "unreachable" };
    } finally {
      this.#comparing.delete(address);
    }
  }

  /**
   * Calls `onConfirmed` if the manager that reported this member's removal is in the same cluster.
   * Reports from other epochs are ignored, since each side of a split may remove the other's
   * members. `committed` is absent for a manager without epochs, whose cluster is unknown.
   */
  async confirmRemoval(address: string, onConfirmed: (committed?: EntryId) => void): Promise<void> {
    const { order, committed } = await this.compareWith(address);
    if (order === "same" || order === "unsupported") onConfirmed(committed);
  }

  /** Notifies a peer of the newer cluster, so that it does not keep the old one running. */
  async announceNewer(address: string): Promise<void> {
    const newer = this.#newer;
    // Best effort: the peer can also discover the newer cluster directly.
    if (newer) await this.#exchange(address, makeRaftEpoch(newer)).catch(() => undefined);
  }

  async #exchange(address: string, own: RaftEpoch): Promise<RaftEpoch> {
    const channel = this.#options.dialer.certified(address);
    try {
      return await this.#calls.run(this.#options.clock, COMPARE_TIMEOUT_MS, (signal) =>
        exchangeEpochs(channel, own, signal),
      );
    } finally {
      channel.close();
    }
  }

  /**
   * Polls possible managers of a replaced cluster until `signal` aborts. They may have removed this
   * member, in which case they would never call it.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, epochs } = this.#options;
    /** Former managers that were promoted again in this cluster. */
    const rejoined = new Set<string>();
    while (!signal.aborted) {
      // Only a forced cluster can have replaced another.
      const lost = (this.#epoch ?? 0) > 0 ? (epochs.lostNodes?.() ?? []) : [];
      const former = this.former.addresses.filter((address) => !rejoined.has(address));
      const addresses = [...new Set([...former, ...lost])];
      do {
        await Promise.all(
          addresses.splice(0, MAX_CALLS).map(async (address) => {
            if ((await this.compareWith(address)).order === "same") rejoined.add(address);
          }),
        );
        await clock.sleep(POLL_MS, signal);
      } while (!signal.aborted && addresses.length > 0);
    }
  }

  stop(): void {
    this.#calls.abort();
  }

  /** Answers other managers, and agents that look for a manager of the newest cluster. */
  route(): Route {
    return serve(RaftTransportService.CompareEpochs, async (remote, { caller }) => {
      this.#checkCaller(caller);
      // A worker must not be able to stop a manager.
      if (caller?.role === NodeRole.MANAGER) this.learn(remote);
      const own = this.#ownEpoch();
      // Log positions are comparable only within one cluster.
      return remote.epoch === own.epoch
        ? { ...own, committed: this.#options.lastCommitted() }
        : own;
    });
  }

  /** Accepts removed nodes too: the two clusters may have removed each other's nodes. */
  #checkCaller(caller: Identity | undefined): void {
    const { organization } = this.#options.epochs;
    if (caller && (organization === undefined || caller.organization === organization)) return;
    throw new OperationalError(
      "permissionDenied",
      "Permission denied: comparing epochs needs a certificate of this cluster",
    );
  }

  #ownEpoch(): RaftEpoch {
    return makeRaftEpoch({ epoch: this.#epoch ?? 0, address: this.#options.epochs.address ?? "" });
  }

  #replacedBy({ epoch, address }: NewerCluster): void {
    const known = this.#newer;
    if (known && known.epoch >= epoch) return;
    this.#newer = { epoch, address };
    if (known) return;
    this.#options.log.warn("a newer cluster was forced: this manager stops", { address });
    this.#options.onReplaced();
  }
}

/** Sends `own` to a manager and returns its epoch. */
export function exchangeEpochs(
  channel: Channel,
  own: RaftEpoch,
  signal: AbortSignal,
): Promise<RaftEpoch> {
  return channel.unary(RaftTransportService.CompareEpochs, own, { signal });
}
