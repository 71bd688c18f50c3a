import { Leader } from "./roles/leader.ts";
import { confStateOf } from "./membership.ts";
import type { ConfState, LogIndex, RaftId, Term } from "./messages.ts";
import type { ProgressMode } from "./progress.ts";
import type { Role, RoleBehaviour, RoleContext } from "./role-context.ts";

/** Replication state of one follower. */
export interface FollowerInspection {
  readonly raftId: RaftId;
  readonly mode: ProgressMode;
  readonly matchIndex: LogIndex;
  readonly nextIndex: LogIndex;
  readonly inflightMessages: number;
  /** No appends are sent until the follower responds. */
  readonly paused: boolean;
  readonly recentlyActive: boolean;
  readonly learner: boolean;
}

/** Debugging view of one member's core. */
export interface Inspection {
  readonly raftId: RaftId;
  readonly role: Role;
  readonly term: Term;
  readonly vote: RaftId | undefined;
  readonly leaderId: RaftId | undefined;
  /** While true, this member ignores candidates. */
  readonly holdsLease: boolean;
  readonly log: {
    readonly firstIndex: LogIndex;
    readonly lastIndex: LogIndex;
    readonly lastTerm: Term;
    /** Last index that is durable on this member. */
    readonly stableIndex: LogIndex;
    readonly commitIndex: LogIndex;
    readonly appliedIndex: LogIndex;
    readonly snapshotIndex: LogIndex;
    /** True while a snapshot from the leader is being written and restored. */
    readonly restoring: boolean;
  };
  readonly membership: ConfState;
  /** Index of the entry or snapshot that set the membership. */
  readonly membershipIndex: LogIndex;
  /** True if the log has a membership change that is not applied. */
  readonly hasPendingChange: boolean;
  /** Set only on the leader. */
  readonly leadership:
    | {
        /** Index of the leader's first entry. Reads wait until it is committed. */
        readonly startIndex: LogIndex;
        readonly transferee: RaftId | undefined;
        readonly uncommittedBytes: number;
        readonly followers: readonly FollowerInspection[];
      }
    | undefined;
}

export function inspect(ctx: RoleContext, role: RoleBehaviour): Inspection {
  const { id, term, vote, log, configuration, configurationIndex } = ctx;
  return {
    raftId: id,
    role: role.role,
    term,
    vote,
    leaderId: role.leader,
    holdsLease: role.holdsLease,
    log: {
      firstIndex: log.firstIndex,
      lastIndex: log.lastIndex,
      lastTerm: log.last.term,
      stableIndex: log.stableIndex,
      commitIndex: log.commitIndex,
      appliedIndex: log.appliedIndex,
      snapshotIndex: log.snapshot?.index ?? 0,
      restoring: log.restoring,
    },
    membership: confStateOf(configuration),
    hasPendingChange: ctx.log.hasMembershipChangeAfter(ctx.log.appliedIndex, ctx.log.lastIndex),
    membershipIndex: configurationIndex,
    leadership: role instanceof Leader ? inspectLeader(ctx, role) : undefined,
  };
}

function inspectLeader({ configuration }: RoleContext, leader: Leader): Inspection["leadership"] {
  const { startIndex, transferee, uncommittedBytes, replicator } = leader;
  const followers = [...replicator.followers].map(([raftId, progress]) => ({
    raftId,
    mode: progress.mode,
    matchIndex: progress.match,
    nextIndex: progress.next,
    inflightMessages: progress.inflightCount,
    paused: progress.paused,
    recentlyActive: progress.recentlyActive,
    learner: configuration.learners.has(raftId),
  }));
  return { startIndex, transferee, uncommittedBytes, followers };
}
