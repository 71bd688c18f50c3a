import type { ClusterChange, ObjectChange } from "../node-control.ts";
import {
  NodeRole,
  NodeSpec_Availability,
  NodeStatus_State,
  RaftMemberStatus_Reachability,
  UpdateStatus_UpdateState,
  type Node,
  type Service,
  type Timestamp,
} from "../../model/generated/types.ts";
import { hasHoldLabel } from "../../model/node/hold.ts";
import { isScheduledJob } from "../../model/task/service-mode.ts";
import { canaryPhase } from "../../model/status/reasons.ts";
import type { SwarmEvent } from "../history/cluster-history.ts";

export type { SwarmEvent };

/** Source: moby daemon/events.go, generateClusterEvent. */
export function eventOf(change: ClusterChange, now: Timestamp): SwarmEvent {
  if (change.kind === "pool")
    return {
      type: "pool",
      action: "remove",
      id: change.id,
      time: now,
      attributes: change.attributes,
    };
  const { kind, action, object, reason } = change;
  const { createdAt, updatedAt } = object.meta;
  const at = { create: createdAt, update: updatedAt, remove: undefined }[action];
  return {
    type: kind,
    action,
    id: object.id,
    time: at ?? now,
    attributes: {
      name: nameOf(change),
      ...differences(change),
      ...(reason !== undefined && { reason }),
    },
  };
}

/** Builds the JSON by hand, because `timeNano` exceeds the safe integer range. */
export function eventLine({ type, action, id, attributes, time }: SwarmEvent): string {
  const sorted = Object.fromEntries(
    Object.entries(attributes).sort(([a], [b]) => (a < b ? -1 : 1)),
  );
  const actor = JSON.stringify({ ID: id, Attributes: sorted });
  const nanos = `${time.seconds}${String(time.nanos).padStart(9, "0")}`;
  return `{"Type":"${type}","Action":"${action}","Actor":${actor},"scope":"swarm","time":${time.seconds},"timeNano":${nanos}}\n`;
}

function nameOf(change: ObjectChange): string {
  const name = change.object.spec.annotations.name;
  if (change.kind !== "node" || name !== "") return name;
  return change.object.description?.hostname ?? "";
}

function differences(change: ObjectChange): Readonly<Record<string, string>> {
  if (change.previous === undefined) return {};
  if (change.kind === "service") return serviceDifferences(change.previous, change.object);
  return change.kind === "node" ? nodeDifferences(change.previous, change.object) : {};
}

function serviceDifferences(before: Service, now: Service): Readonly<Record<string, string>> {
  const state = ({ updateStatus }: Service): string | undefined =>
    updateStatus && enumName(UpdateStatus_UpdateState, updateStatus.state);
  const replicas = ({ spec }: Service): string | undefined =>
    spec.replicated && String(spec.replicated.replicas);
  const image = ({ spec }: Service): string | undefined => spec.task.container?.image;
  const canary = ({ updateStatus }: Service): string => canaryPhase(updateStatus) ?? "none";
  const old = state(before);
  const current = state(now);
  const message = now.updateStatus?.message;
  return {
    ...(isScheduledJob(now.spec) &&
      message !== before.updateStatus?.message &&
      message && { job: message }),
    ...difference("image", image(before), image(now)),
    ...difference("canary", canary(before), canary(now)),
    ...difference("replicas", replicas(before), replicas(now)),
    ...(old === undefined && current !== undefined
      ? { "updatestate.new": current }
      : difference("updatestate", old, current)),
  };
}

function nodeDifferences(before: Node, now: Node): Readonly<Record<string, string>> {
  const attributesOf = ({
    spec,
    status,
    managerStatus,
  }: Node): Readonly<Record<string, string>> => ({
    availability: enumName(NodeSpec_Availability, spec.availability),
    held: String(hasHoldLabel({ spec })),
    role: enumName(NodeRole, spec.desiredRole),
    state: enumName(NodeStatus_State, status.state),
    ...(managerStatus && {
      leader: String(managerStatus.leader),
      reachability: enumName(RaftMemberStatus_Reachability, managerStatus.reachability),
    }),
  });
  const old = attributesOf(before);
  const current = attributesOf(now);
  return Object.assign(
    {},
    ...Object.keys(current).map((name) => difference(name, old[name], current[name])),
  ) as Record<string, string>;
}

function difference(
  name: string,
  before: string | undefined,
  now: string | undefined,
): Readonly<Record<string, string>> {
  if (before === undefined || now === undefined || before === now) return {};
  return { [`${name}.old`]: before, [`${name}.new`]: now };
}

function enumName(members: Readonly<Record<string, number>>, value: number): string {
  const found = Object.entries(members).find(([, each]) => each === value);
  return (found?.[0] ?? "unknown").toLowerCase();
}
