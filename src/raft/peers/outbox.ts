import { isInConf } from "../core/membership.ts";
import type { AppendRequest, Message, Outgoing } from "../core/messages.ts";
import type { Raft } from "../core/raft.ts";
import type { Applier } from "../driver/applier.ts";
import type { SnapshotTraffic } from "../driver/snapshot-traffic.ts";
import { isUnknownToDocker } from "../wire/membership-codec.ts";
import type { DockerMembers } from "./docker-members.ts";
import type { Peers } from "./peers.ts";

export interface OutboxDeps {
  readonly raft: Raft;
  readonly peers: Peers;
  readonly docker: DockerMembers;
  readonly applier: Applier;
  readonly snapshots: SnapshotTraffic;
  /** Runs `input` at the start of the next turn. */
  readonly later: (input: () => void) => void;
}

/** Sends the core's messages, except those that their receiver could not use. */
export class Outbox {
  readonly #deps: OutboxDeps;

  constructor(deps: OutboxDeps) {
    this.#deps = deps;
  }

  send(message: Outgoing | Message): void {
    const { raft, peers, applier, snapshots, later } = this.#deps;
    if (message.type !== "snapshotOrder") {
      if (message.type !== "appendRequest" || !this.#withhold(message)) peers.send(message);
    } else if (isInConf(message.snapshot.conf, message.to)) {
      snapshots.send(message);
    } else {
      // The follower would reject a snapshot from before it joined. Create a new one and retry.
      applier.requestSnapshot();
      later(() => raft.reportSnapshot(message.to, "failed"));
    }
  }

  /**
   * Returns true if the append must be dropped. Docker's manager would store a learner entry, and
   * crash on it in a later `swarm init --force-new-cluster`. Such entries precede its admission, so a
   * snapshot can replace them. The next heartbeat response causes another attempt.
   */
  #withhold({ to, entries }: AppendRequest): boolean {
    const { raft, docker, applier, later } = this.#deps;
    const entry = entries.findLast(isUnknownToDocker);
    if (!entry) return false;
    const isDocker = docker.confirm(to);
    if (isDocker !== true) return isDocker === undefined;
    if ((raft.log.snapshot?.index ?? 0) < entry.index) applier.requestSnapshot();
    else later(() => raft.sendSnapshot(to));
    return true;
  }
}
