import { upgradeRequired } from "../../base/errors.ts";
import {
  makeClusterSnapshot,
  makeRaftpbConfChange,
  makeRaftpbConfChangeSingle,
  makeRaftpbConfChangeV2,
  makeRaftpbConfState,
  RaftpbConfChangeTransition,
  RaftpbConfChangeType,
  type RaftMember,
  type RaftpbConfState,
} from "../../model/generated/types.ts";
import type { ConfState, Entry, EntryType, RaftId } from "../core/messages.ts";
import type { JointChange, MembershipChange } from "../core/reconfiguration.ts";
import {
  ClusterSnapshotCodec,
  RaftMemberCodec,
  RaftpbConfChangeCodec,
  RaftpbConfChangeV2Codec,
} from "../../wire/generated/codecs.ts";
import { NO_BYTES } from "../../wire/runtime.ts";

/** Type and data of a membership change's log entry. */
export interface EncodedChange {
  readonly type: Exclude<EntryType, "normal">;
  readonly data: Uint8Array;
}

export interface DecodedChange {
  readonly change: MembershipChange | JointChange;
  /** Added or updated members. Omits removed members, and may omit promoted ones. */
  readonly members: readonly RaftMember[];
}

const TYPES = {
  addVoter: RaftpbConfChangeType.ConfChangeAddNode,
  remove: RaftpbConfChangeType.ConfChangeRemoveNode,
  update: RaftpbConfChangeType.ConfChangeUpdateNode,
  addLearner: RaftpbConfChangeType.ConfChangeAddLearnerNode,
} as const;

const TRANSITIONS = {
  auto: RaftpbConfChangeTransition.ConfChangeTransitionAuto,
  implicit: RaftpbConfChangeTransition.ConfChangeTransitionJointImplicit,
  explicit: RaftpbConfChangeTransition.ConfChangeTransitionJointExplicit,
} as const;

/**
 * Encodes a single change as ConfChange, which Docker's managers can read, and a joint change as
 * etcd's ConfChangeV2. `members` lists the added or updated members.
 */
export function encodeMembershipChange(
  change: MembershipChange | JointChange,
  members: readonly RaftMember[],
): EncodedChange {
  if ("kind" in change) {
    const [member] = members;
    const context = member ? RaftMemberCodec.encode(member) : NO_BYTES;
    const wire = { type: TYPES[change.kind], nodeId: change.raftId, context };
    return { type: "confChange", data: RaftpbConfChangeCodec.encode(makeRaftpbConfChange(wire)) };
  }
  const wire = makeRaftpbConfChangeV2({
    transition: TRANSITIONS[change.transition],
    changes: change.changes.map(({ kind, raftId }) =>
      makeRaftpbConfChangeSingle({ type: TYPES[kind], nodeId: raftId }),
    ),
    // Only Skein reads this context: it is opaque to etcd, and Docker never uses ConfChangeV2.
    context:
      members.length > 0 ? ClusterSnapshotCodec.encode(makeClusterSnapshot({ members })) : NO_BYTES,
  });
  return { type: "confChangeV2", data: RaftpbConfChangeV2Codec.encode(wire) };
}

export function decodeMembershipChange({ type, data }: EncodedChange): DecodedChange {
  if (type === "confChange") {
    const { type: wireType, nodeId, context } = RaftpbConfChangeCodec.decode(data);
    const change = changeFromWire(wireType, nodeId);
    const hasMember = context.length > 0 && change.kind !== "remove";
    return { change, members: hasMember ? [RaftMemberCodec.decode(context)] : [] };
  }
  const { transition, changes, context } = RaftpbConfChangeV2Codec.decode(data);
  return {
    change: {
      transition: nameOf(TRANSITIONS, transition, "transition"),
      changes: changes.map((one) => changeFromWire(one.type, one.nodeId)),
    },
    members: context.length > 0 ? ClusterSnapshotCodec.decode(context).members : [],
  };
}

/** True for learner entries and joint changes. Docker's managers know only add, remove and update. */
export function isUnknownToDocker({ type, data }: Entry): boolean {
  if (type !== "confChange") return type === "confChangeV2";
  return RaftpbConfChangeCodec.decode(data).type === TYPES.addLearner;
}

export function confStateToWire(conf: ConfState): RaftpbConfState {
  return makeRaftpbConfState({
    voters: conf.voters,
    learners: conf.learners ?? [],
    votersOutgoing: conf.outgoing ?? [],
    learnersNext: conf.learnersNext ?? [],
    autoLeave: conf.autoLeave ?? false,
  });
}

export function confStateFromWire(wire: RaftpbConfState | undefined): ConfState {
  return {
    voters: wire?.voters ?? [],
    ...(wire && wire.learners.length > 0 && { learners: wire.learners }),
    ...(wire && wire.votersOutgoing.length > 0 && { outgoing: wire.votersOutgoing }),
    ...(wire && wire.learnersNext.length > 0 && { learnersNext: wire.learnersNext }),
    ...(wire?.autoLeave && { autoLeave: true }),
  };
}

function changeFromWire(type: number, raftId: RaftId): MembershipChange {
  return { kind: nameOf(TYPES, type, "type"), raftId };
}

function nameOf<Name extends string>(
  names: Readonly<Record<Name, number>>,
  value: number,
  field: string,
): Name {
  for (const name in names) if (names[name] === value) return name;
  throw upgradeRequired(`Unknown ${field} of a membership change: ${value}`);
}
