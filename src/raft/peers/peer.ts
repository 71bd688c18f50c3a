import { backoffMs } from "../../base/backoff.ts";
import type { Prng } from "../../base/prng.ts";
import type { RaftpbMessage } from "../../model/generated/types.ts";
import type { Channel, Dialer } from "../../system/rpc.ts";
import { RaftService } from "../../wire/generated/services.ts";
import { messageToWire } from "../wire/message-codec.ts";
import { splitMessage } from "../wire/chunks.ts";
import type { Message, RaftId, SnapshotRequest } from "../core/messages.ts";
import { WaitGroup } from "../../system/async/wait-group.ts";
import type { Context } from "../../system/context.ts";
import { PeerConnection } from "./peer-connection.ts";
import { isMemberRemovedError } from "./removal-inquiry.ts";
import type { SnapshotData } from "../disk/snapshot-store.ts";
import { CatchUpThrottle } from "./catch-up-throttle.ts";

/** Callbacks from the transport to the driver. */
export interface PeerReports {
  unreachable(member: RaftId): void;
  snapshot(member: RaftId, outcome: "sent" | "failed"): void;
  /** The peer at `address` reported that this member was removed. */
  removed(address: string): void;
  /** Receives a peer's list of managers removed by force-new-cluster. */
  formerManagers(addresses: readonly string[]): void;
}

export interface PeerDeps extends Pick<Context, "clock" | "log"> {
  readonly self: RaftId;
  readonly dialer: Dialer;
  readonly prng: Prng;
  readonly reports: PeerReports;
  readonly jobs: WaitGroup;
  readonly maxMessageBytes: number;
}

/** A snapshot's deadline is this base plus `CHUNK_TIMEOUT_MS` per chunk. */
const STREAM_TIMEOUT_MS = 10_000;
const CHUNK_TIMEOUT_MS = 500;
/** Short enough to reach a restarted member before it starts a needless election. */
const BACKOFF = { firstMs: 25, maxMs: 250 };

/**
 * Transport to one member. Drops messages instead of blocking, since raft tolerates loss. Messages
 * share a connection that is redialled after a failure. Each snapshot uses a separate connection.
 */
export class Peer {
  readonly #raftId: RaftId;
  readonly #address: string;
  readonly #deps: PeerDeps;
  readonly #calls = new WaitGroup();
  #connection: PeerConnection | undefined;
  #snapshotting = false;
  #failures = 0;
  #retryAtMs = 0;
  #reachable = true;

  constructor(raftId: RaftId, address: string, deps: PeerDeps) {
    this.#raftId = raftId;
    this.#address = address;
    this.#deps = deps;
  }

  get address(): string {
    return this.#address;
  }

  /** True unless the most recent attempt failed. */
  get reachable(): boolean {
    return this.#reachable;
  }

  send(message: Message): void {
    if (!isVote(message) && this.#deps.clock.monotonicMs() < this.#retryAtMs) {
      this.#deps.reports.unreachable(this.#raftId);
    } else {
      this.#connection ??= this.#dial();
      if (!this.#connection.send(message)) this.#deps.reports.unreachable(this.#raftId);
    }
  }

  close(): void {
    this.#calls.abort();
    this.#connection?.close();
    this.#connection = undefined;
  }

  #dial(): PeerConnection {
    return new PeerConnection({
      ...this.#deps,
      channel: this.#deps.dialer.certified(this.#address),
      onAnswer: () => this.#onResponse(),
      onFormerManagers: (addresses) => this.#deps.reports.formerManagers(addresses),
      onFailure: (error, unsent) => this.#onFailure(error, unsent),
    });
  }

  /** Streams a snapshot and reports the outcome. */
  async sendSnapshot(message: SnapshotRequest, data: SnapshotData): Promise<void> {
    const { clock, dialer, reports, log } = this.#deps;
    if (this.#snapshotting) {
      reports.snapshot(this.#raftId, "failed");
      return;
    }
    this.#snapshotting = true;
    const channel = dialer.certified(this.#address);
    const startMs = clock.monotonicMs();
    try {
      await this.#stream(channel, messageToWire(message), data);
      log.info("snapshot sent", {
        peer: String(this.#raftId),
        index: message.snapshot.index,
        durationMs: Math.round(clock.monotonicMs() - startMs),
      });
      reports.snapshot(this.#raftId, "sent");
    } catch (error) {
      // Always report: replication to this follower is paused until then.
      reports.snapshot(this.#raftId, "failed");
      if (!this.#calls.aborted) {
        log.warn("snapshot not sent", { peer: String(this.#raftId), error });
      }
    } finally {
      this.#snapshotting = false;
      channel.close();
    }
  }

  async #stream(channel: Channel, message: RaftpbMessage, data: SnapshotData): Promise<void> {
    const limitMs = STREAM_TIMEOUT_MS + data.stored.count * CHUNK_TIMEOUT_MS;
    await this.#calls.run(this.#deps.clock, limitMs, async (signal) => {
      const stream = channel.clientStream(RaftService.StreamRaftMessage, { signal });
      const throttle = new CatchUpThrottle(this.#deps.clock);
      for await (const chunk of splitMessage(message, data)) {
        await stream.send({ message: chunk });
        await throttle.wait(chunk.snapshot?.data.length ?? 0, signal);
      }
      await stream.finish();
    });
  }

  #onResponse(): void {
    if (!this.#reachable) {
      this.#deps.log.info("peer is reachable again", this.#fields);
    }
    this.#reachable = true;
    this.#failures = 0;
    this.#retryAtMs = 0;
  }

  #onFailure(error: unknown, unsent: readonly Message[]): void {
    const { clock, log, prng, reports } = this.#deps;
    this.#connection = undefined;
    if (isMemberRemovedError(error)) reports.removed(this.#address);
    reports.unreachable(this.#raftId);
    const retryInMs = backoffMs(BACKOFF, ++this.#failures);
    this.#retryAtMs = clock.monotonicMs() + retryInMs * (0.5 + prng.unit() / 2);
    if (this.#reachable) log.warn("peer is unreachable", { ...this.#fields, error });
    this.#reachable = false;
    // The stream may have broken long ago while idle, so the peer may well be up.
    for (const message of unsent) if (isVote(message)) this.send(message);
  }

  get #fields(): { readonly peer: string; readonly address: string } {
    return { peer: String(this.#raftId), address: this.#address };
  }
}

/** Election messages are rare and urgent, so they bypass the backoff. */
function isVote({ type }: Message): boolean {
  return type.endsWith("oteRequest") || type.endsWith("oteResponse") || type === "timeoutNow";
}
