import type { ConfState, RaftId } from "./messages.ts";

/**
 * Cluster membership at one log index.
 *
 * A simple configuration has only `voters` and `learners` (non-voting replicas). In a joint
 * configuration, `outgoing` is the old voter set, and every decision needs a majority of both sets.
 * Source: Raft thesis §4.2.1 and §4.3.
 */
export interface Configuration {
  readonly voters: ReadonlySet<RaftId>;
  readonly outgoing: ReadonlySet<RaftId>;
  readonly learners: ReadonlySet<RaftId>;
  /** Outgoing voters that become learners when the joint configuration ends. */
  readonly learnersNext: ReadonlySet<RaftId>;
  /** The leader ends the joint state as soon as it is applied. */
  readonly autoLeave: boolean;
}

const NO_IDS: ReadonlySet<RaftId> = new Set();

export const NO_MEMBERS: Configuration = simple(NO_IDS);

/** Builds a non-joint configuration. */
export function simple(
  voters: ReadonlySet<RaftId>,
  learners: ReadonlySet<RaftId> = NO_IDS,
): Configuration {
  return { voters, learners, outgoing: NO_IDS, learnersNext: NO_IDS, autoLeave: false };
}

export function isJoint({ outgoing }: Configuration): boolean {
  return outgoing.size > 0;
}

export function isVoter({ voters, outgoing }: Configuration, member: RaftId): boolean {
  return voters.has(member) || outgoing.has(member);
}

export function votersOf({ voters, outgoing }: Configuration): ReadonlySet<RaftId> {
  return outgoing.size === 0 ? voters : new Set([...voters, ...outgoing]);
}

/** Returns voters and learners in ascending order. */
export function membersOf(configuration: Configuration): readonly RaftId[] {
  return sorted(new Set([...votersOf(configuration), ...configuration.learners]));
}

/** Sorts ids and omits empty sets, so that all members produce identical snapshots. */
export function confStateOf(configuration: Configuration): ConfState {
  const { voters, learners, outgoing, learnersNext, autoLeave } = configuration;
  return {
    voters: sorted(voters),
    ...(learners.size > 0 && { learners: sorted(learners) }),
    ...(outgoing.size > 0 && { outgoing: sorted(outgoing) }),
    ...(learnersNext.size > 0 && { learnersNext: sorted(learnersNext) }),
    ...(autoLeave && { autoLeave }),
  };
}

export function configurationOf(conf: ConfState): Configuration {
  return {
    voters: new Set(conf.voters),
    learners: new Set(conf.learners),
    outgoing: new Set(conf.outgoing),
    learnersNext: new Set(conf.learnersNext),
    autoLeave: conf.autoLeave ?? false,
  };
}

/** A member must not restore a snapshot for which this is false: it would lose its membership. */
export function isInConf({ voters, learners, outgoing }: ConfState, member: RaftId): boolean {
  return [voters, learners ?? [], outgoing ?? []].some((set) => set.includes(member));
}

export function compareIds(a: RaftId, b: RaftId): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function sorted(ids: ReadonlySet<RaftId>): readonly RaftId[] {
  return [...ids].sort(compareIds);
}
