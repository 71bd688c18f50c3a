import { OperationalError, errorCodeOf } from "../../base/errors.ts";
import { NodeRole, makeRaftEpoch, type RaftEpoch } from "../../model/generated/types.ts";
import type { Clock } from "../../system/clock.ts";
import type { Log } from "../../system/log.ts";
import { serve, type Channel, type Dialer, type Identity, type Route } from "../../system/rpc.ts";
import { RaftTransportService } from "../../wire/generated/services.ts";
import { WaitGroup } from "../../system/async/wait-group.ts";
import { FormerManagers } from "./former-managers.ts";
import type { EpochOptions } from "../options.ts";
import { compareEpochs, epochOf, type Epoch, type EpochOrder } from "../core/epoch.ts";
import type { Term } from "../core/messages.ts";

/** The cluster that has replaced a member's own: it was forced later. */
export interface NewerCluster {
  readonly epoch: Epoch;
  /** One of its managers, `host:port`; empty when it is not known. */
  readonly address: string;
}

export interface EpochWatchOptions {
  readonly dialer: Dialer;
  readonly clock: Clock;
  readonly log: Log;
  /** Of the member's hard state; 0 before any leader has sent it something. */
  readonly term: Term;
  readonly epochs: Partial<EpochOptions>;
  /** Called once: this member must stop. */
  readonly onReplaced: () => void;
}

/** Another manager's epoch against this member's; Docker's managers and older versions know of none. */
export type Comparison = EpochOrder | "unsupported" | "unreachable";

const COMPARE_TIMEOUT_MS = 2000;
/** How soon a former manager that can be reached again learns that its cluster was replaced. */
const POLL_MS = 3000;
/** Calls per poll: many workers may be down. */
const MAX_CALLS = 16;

/**
 * Keeps clusters apart that were one before a new cluster was forced, and finds out which of them remains: the one
 * with the highest epoch. Terms are compared here, before the core would adopt one of another cluster.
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
    this.former = new FormerManagers(formerManagers, onFormerManagers);
    this.#epoch = options.term > 0 ? epochOf(options.term) : undefined;
    this.#seenEpoch = options.epochs.seenEpoch ?? 0;
    this.learn({ epoch: this.#seenEpoch, address: "" });
  }

  get newer(): NewerCluster | undefined {
    return this.#newer;
  }

  /** Takes note of another cluster, found by this node's agent or before a restart. */
  learn(cluster: NewerCluster): void {
    if (this.#epoch !== undefined && cluster.epoch > this.#epoch) this.#replacedBy(cluster);
  }

  /** Compares a message's term. A newer epoch ends this member; only "same" may reach the core. */
  check(term: Term): EpochOrder {
    if (term <= 0) return "same"; // Proposals and questions carry none.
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
   * Exchanges epochs with the manager at `address`, so that the one with the lower epoch stops, whichever it is.
   * One call to an address at a time; a second one is "unreachable".
   */
  async compareWith(address: string): Promise<Comparison> {
    if (this.#comparing.has(address)) return "unreachable";
    this.#comparing.add(address);
    try {
      const { epoch } = await this.#exchange(address, this.#ownEpoch());
      const order = compareEpochs(epoch, this.#epoch ?? epoch);
      if (order === "newer") this.#replacedBy({ epoch, address });
      return order;
    } catch (error) {
      return errorCodeOf(error) === "unimplemented" ? "unsupported" : "unreachable";
    } finally {
      this.#comparing.delete(address);
    }
  }

  /**
   * Calls `onConfirmed` if the manager at `address`, which says that this member was removed, is of its own cluster. A
   * newer cluster has removed all members that it gave up, and an older one may have removed this one's.
   */
  async confirmRemoval(address: string, onConfirmed: () => void): Promise<void> {
    const order = await this.compareWith(address);
    if (order === "same" || order === "unsupported") onConfirmed();
  }

  /** Tells another member of this cluster that a newer one was found, so that it does not lead the old one on. */
  async announceNewer(address: string): Promise<void> {
    const newer = this.#newer;
    // Whom this does not reach finds out as this member did.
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
   * Until `signal` aborts: calls all that may be managers of a replaced cluster. They may have removed this member,
   * and then never call it.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, epochs } = this.#options;
    /** Promoted again in this cluster. */
    const rejoined = new Set<string>();
    while (!signal.aborted) {
      // A cluster that was never forced replaces none.
      const lost = (this.#epoch ?? 0) > 0 ? (epochs.lostNodes?.() ?? []) : [];
      const former = this.former.addresses.filter((address) => !rejoined.has(address));
      const addresses = [...new Set([...former, ...lost])];
      do {
        await Promise.all(
          addresses.splice(0, MAX_CALLS).map(async (address) => {
            if ((await this.compareWith(address)) === "same") rejoined.add(address);
          }),
        );
        await clock.sleep(POLL_MS, signal);
      } while (!signal.aborted && addresses.length > 0);
    }
  }

  /** Ends all calls. */
  stop(): void {
    this.#calls.abort();
  }

  /** Answers other managers, and agents that look for a manager of the newest cluster. */
  route(): Route {
    return serve(RaftTransportService.CompareEpochs, async (remote, { caller }) => {
      this.#checkCaller(caller);
      // A worker's word ends no manager.
      if (caller?.role === NodeRole.MANAGER) this.learn(remote);
      return this.#ownEpoch();
    });
  }

  /** Whether the node was removed does not matter here: the two clusters may have removed each other's. */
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
