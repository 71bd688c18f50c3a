import { OperationalError } from "../../base/errors.ts";
import type { Prng } from "../../base/prng.ts";
import { decodeMembershipChange, encodeMembershipChange } from "../wire/membership-codec.ts";
import { epochOf, firstTermAfter, type Epoch } from "../core/epoch.ts";
import { configurationOf, isJoint, membersOf, type Configuration } from "../core/membership.ts";
import type { Entry, LogIndex, SnapshotMeta } from "../core/messages.ts";
import {
  LEAVE_JOINT,
  nextConfiguration,
  type JointChange,
  type MembershipChange,
} from "../core/reconfiguration.ts";
import type { LogStore } from "./log-store.ts";
import { memberToWire } from "../wire/member-wire.ts";
import type { Member } from "../state-machine.ts";

/**
 * Recovers from quorum loss by making this member the only one. Commits the entire log, since any
 * entry may have been acknowledged, then removes all other members. The new epoch is above both
 * `seenEpoch` and the current one, so former members stop when they reconnect.
 * Source: swarmkit manager/state/raft/storage.go, which drops uncommitted entries instead.
 */
export async function forceNewCluster(
  store: LogStore,
  self: Member,
  seenEpoch: Epoch,
  prng: Prng,
): Promise<void> {
  const { snapshot, compacted, entries } = store.peekLog();
  const last = entries.at(-1)?.index ?? compacted.index;
  const configuration = configurationAfter(snapshot, entries);
  const members = membersOf(configuration);
  if (!members.includes(self.raftId)) {
    throw new OperationalError(
      "failedPrecondition",
      "Cannot force a new cluster: this manager's log shows that it was removed or never admitted",
    );
  }
  const term = firstTermAfter(Math.max(seenEpoch, epochOf(store.hardState.term)), prng);
  if (term === undefined) {
    throw new OperationalError(
      "failedPrecondition",
      "Cannot force a new cluster: all raft epochs are used up. Create a new " +
        "swarm instead: leave with --force, then init",
    );
  }
  const others = members.filter((raftId) => raftId !== self.raftId);
  const changes: (MembershipChange | JointChange)[] = [
    ...(isJoint(configuration) ? [LEAVE_JOINT] : []),
    // This member may be a learner or an outgoing voter.
    { kind: "addVoter", raftId: self.raftId },
    ...others.map((raftId) => ({ kind: "remove" as const, raftId })),
  ];
  const forcedEntries = changes.map((change, at) => entryOf(change, self, term, last + 1 + at));
  await store.append(forcedEntries, {
    term,
    vote: self.raftId,
    commitIndex: last + forcedEntries.length,
  });
}

/** False if the log contains this member's removal, or lacks its admission. */
export function isMemberOfOwnLog(store: LogStore): boolean {
  const { snapshot, entries } = store.peekLog();
  const members = membersOf(configurationAfter(snapshot, entries));
  return store.identity !== undefined && members.includes(store.identity.raftId);
}

function entryOf(
  change: MembershipChange | JointChange,
  self: Member,
  term: number,
  index: LogIndex,
): Entry {
  const members = "kind" in change && change.kind === "addVoter" ? [memberToWire(self)] : [];
  return { term, index, ...encodeMembershipChange(change, members) };
}

/** Returns the configuration that results from applying the entire log. */
function configurationAfter(
  snapshot: SnapshotMeta | undefined,
  entries: readonly Entry[],
): Configuration {
  let configuration = configurationOf(snapshot?.conf ?? { voters: [] });
  for (const { index, type, data } of entries) {
    if (type === "normal" || index <= (snapshot?.index ?? 0)) continue;
    const next = nextConfiguration(configuration, decodeMembershipChange({ type, data }).change);
    if (next.ok) configuration = next.value;
  }
  return configuration;
}
