/** Defaults for arguments that released callers omit. */
import type { StatusTracker } from "../../src/raft/driver/status-tracker.ts";
import { mapArguments, withDefaults, withMembers, renamed } from "../wrap.ts";
import { GroupTiming } from "../../src/raft/options.ts";
import type { Leader } from "../../src/raft/core/roles/leader.ts";
import type { RoleContext } from "../../src/raft/core/role-context.ts";
import type { ReadBarriers } from "../../src/raft/driver/read-barriers.ts";
import type { FormerManagers } from "../../src/raft/peers/former-managers.ts";
import type { Proposals } from "../../src/raft/driver/proposals.ts";
import type { raftRoutes } from "../../src/raft/peers/raft-service.ts";
import type { runLearnerPromotion } from "../../src/raft/learner-promotion.ts";
import type { membershipRoutes } from "../../src/raft/membership-service.ts";
import type { MembershipChanges } from "../../src/raft/membership-changes.ts";
import type { Driver } from "../../src/raft/driver/driver.ts";
import type { OwnRemoval } from "../../src/raft/driver/own-removal.ts";

/** `recordContact` needs no wrapper: a missing type is not that of a response. */
export function wrapStatusTracker(current: typeof StatusTracker): typeof StatusTracker {
  return mapArguments(
    current,
    (
      driver,
      registry,
      clock,
      timing = new GroupTiming({ tickMs: 0, heartbeatTicks: 0, electionTicks: 0, preVote: false }),
    ) => [driver, registry, clock, timing],
  );
}

export function wrapLeader(current: typeof Leader): typeof Leader {
  return mapArguments(current, (context, reason = "timeout") => [context, reason]);
}

export function wrapRoleContextBecomeLeader(
  current: RoleContext["becomeLeader"],
): RoleContext["becomeLeader"] {
  return mapArguments(current, (reason = "timeout") => [reason]);
}

export function wrapReadBarriersFlush(current: ReadBarriers["flush"]): ReadBarriers["flush"] {
  return mapArguments(current, (term = 0) => [term]);
}

export function wrapFormerManagers(current: typeof FormerManagers): typeof FormerManagers {
  return mapArguments(current, (addresses = [], onChange = () => undefined) => [
    addresses,
    onChange,
  ]);
}

export function wrapProposalsChange(current: Proposals["change"]): Proposals["change"] {
  return mapArguments(current, (change, data, signal, check = () => undefined) => [
    change,
    data,
    signal,
    check,
  ]);
}

export function wrapRaftRoutes(current: typeof raftRoutes): typeof raftRoutes {
  return mapArguments(current, (mailbox, onStreamEnd = () => undefined) => [
    withDefaults(mailbox, { isMembershipDurable: true, follows: () => false }),
    onStreamEnd,
  ]);
}

/** As released, every learner may be promoted. */
export function wrapRunLearnerPromotion(
  current: typeof runLearnerPromotion,
): typeof runLearnerPromotion {
  return mapArguments(current, (deps, ...rest) => [
    withDefaults(deps, { refusal: () => undefined }),
    ...rest,
  ]);
}

/** As released, every node with a manager certificate may join. */
export function wrapMembershipRoutes(current: typeof membershipRoutes): typeof membershipRoutes {
  return mapArguments(current, (options) => [withDefaults(options, { refusal: () => undefined })]);
}

/** As released, a removal without a clock does not wait for the other voters to confirm it. */
export function wrapMembershipChanges(current: typeof MembershipChanges): typeof MembershipChanges {
  return mapArguments(current, (given) => {
    const deps = withDefaults(given, { docker: { has: () => false, isPresent: false } });
    if (Reflect.has(deps, "clock")) return [deps];
    const confirmed = { matchIndex: Infinity, lastContactMs: Infinity };
    const status: typeof deps.status = () => {
      const actual = deps.status();
      return { ...actual, members: actual.members.map((member) => ({ ...member, ...confirmed })) };
    };
    return [withMembers(deps, { status, clock: { monotonicMs: () => 0 } as typeof deps.clock })];
  });
}

export function wrapDriver(current: typeof Driver): typeof Driver {
  return mapArguments(current, (options) => [renamed(options, "book", "registry")]);
}

export function wrapOwnRemoval(current: typeof OwnRemoval): typeof OwnRemoval {
  return mapArguments(current, (deps) => [renamed(deps, "book", "registry")]);
}

export function wrapRoleContext(current: typeof RoleContext): typeof RoleContext {
  return mapArguments(current, (options, ...rest) => [
    renamed(options, "heldEntries", "deferredEntries"),
    ...rest,
  ]);
}
