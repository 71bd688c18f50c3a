import type { NodeStatus } from "../../api/node-control.ts";
import { reportsRemoval } from "../../model/status/stored-texts.ts";
import { OperationalError } from "../../base/errors.ts";
import { hostOf } from "../../base/notation/host-port.ts";
import { REMOVED_SUFFIX } from "../state/replaced-logs.ts";
import type { NodeState } from "../state/state-file.ts";
import { IN_SWARM, LOCKED, IN_USED_SWARM } from "./docker-errors.ts";
import type { Member } from "./member.ts";
import type { RunningMember } from "./start-member.ts";

/** The daemon's relation to a swarm. */
export type Phase =
  | { readonly kind: "outside" }
  | { readonly kind: "locked"; readonly state: NodeState }
  | { readonly kind: "member"; readonly running: RunningMember }
  | { readonly kind: "leaving" }
  | {
      readonly kind: "failed";
      readonly error: string;
      /** Set if the member could not start or leave, but its state file is readable. */
      readonly state?: NodeState | undefined;
      readonly hasInvalidCertificate?: boolean;
      /** Set if the member failed after it started. Its engine is still open. */
      readonly running?: RunningMember | undefined;
    };

const OUTSIDE: NodeStatus = {
  localState: "inactive",
  nodeId: "",
  clusterId: "",
  nodeAddress: "",
  controlAvailable: false,
  error: "",
  remoteManagers: [],
};

const LOCKED_WHILE_LEAVING =
  'this manager was interrupted while leaving, and may still count towards the quorum. "skein swarm unlock" finishes the leave; ' +
  '"leave --force", "init" and "join" finish it without notifying the other managers';

/** Returns the status for `info`. A restarting manager reports `lastError` until it is up. */
export function phaseStatus(phase: Phase, lastError: string): NodeStatus {
  switch (phase.kind) {
    case "outside":
    case "leaving":
      return OUTSIDE;
    case "locked": {
      const warning = phase.state.phase === "leaving" && { warning: LOCKED_WHILE_LEAVING };
      return { ...OUTSIDE, localState: "locked", error: LOCKED, ...warning };
    }
    case "member": {
      const { member } = phase.running;
      return memberStatus(member, member.hasManagerRole ? lastError : "");
    }
    case "failed": {
      if (phase.running) return memberStatus(phase.running.member, phase.error);
      const { nodeId, clusterId } = phase.state ?? OUTSIDE;
      const remoteManagers = asManager(phase.state);
      return {
        ...OUTSIDE,
        localState: "error",
        error: phase.error,
        nodeId,
        clusterId,
        remoteManagers,
      };
    }
  }
}

/** True if the node has a manager's log, even if that manager cannot run. */
export function hasClusterState(phase: Phase): boolean {
  const member = "running" in phase ? phase.running?.member : undefined;
  return asManager("state" in phase ? phase.state : member?.state).length > 0;
}

/** Returns the node's own entry in the list of managers, if it has one. */
function asManager(state: NodeState | undefined): NodeStatus["remoteManagers"] {
  if (state?.raftId === undefined || state.phase !== "member" || state.isCopy === true) return [];
  return [{ nodeId: state.nodeId, address: state.advertiseAddress }];
}

/** Throws unless the node is free to create or join a swarm. */
export function checkOutside(phase: Phase): void {
  if (phase.kind === "outside") return;
  // Without a readable state file it is unknown whether the node is in a swarm.
  const isUnknown = phase.kind === "failed" && !phase.running && !phase.state;
  throw new OperationalError("unavailable", isUnknown ? phase.error : inSwarmText(phase));
}

/** Docker's advice to leave would erase a manager's services, or stop those of a worker. */
function inSwarmText(phase: Phase): string {
  const member = "running" in phase ? phase.running?.member : undefined;
  const hasServices =
    member?.manager?.store.view((tx) => tx.services.size > 0) ??
    (phase.kind === "locked" ||
      hasClusterState(phase) ||
      member?.hasManagerRole === true ||
      !!member?.assignedTasks().length);
  return hasServices ? IN_USED_SWARM : IN_SWARM;
}

/** True until a manager has opened its log and found a leader, or has failed. */
export function isManagerStarting(phase: Phase): boolean {
  if (phase.kind !== "member") return false;
  const { hasManagerRole, fault, manager } = phase.running.member;
  if (!hasManagerRole || fault !== "") return false;
  if (!manager) return true;
  const { leading, leaderId, raftId } = manager.status();
  // A new leader serves requests only after it has applied its log.
  return !leading && (leaderId === undefined || leaderId === raftId);
}

/** True until the agent of a node with overlay networks has read its journal. */
export function isAgentStarting(phase: Phase): boolean {
  if (phase.kind !== "member") return false;
  return phase.running.hostNetworks !== undefined && phase.running.member.attachments === undefined;
}

export function memberStatus(member: Member, error: string): NodeStatus {
  const { state, manager, fault, managers } = member;
  // A manager that was removed while it was down still runs, but never finds a leader.
  const reason = error || (manager && !reportsRemoval(fault) ? "" : fault);
  const own = asManager(state);
  const others = state.managers.filter((address) => address !== own[0]?.address);
  const remoteManagers =
    managers.length > 0
      ? managers
      : [...own, ...others.map((address) => ({ nodeId: "", address }))];
  return {
    localState: reason !== "" ? "error" : state.phase === "joining" ? "pending" : "active",
    nodeId: state.nodeId,
    clusterId: state.clusterId,
    nodeAddress: hostOf(state.advertiseAddress),
    controlAvailable: manager !== undefined,
    error: reason,
    ...(state.replacedLog !== undefined && { warning: replacedWarning(state.replacedLog) }),
    remoteManagers,
  };
}

function replacedWarning(path: string): string {
  if (path.endsWith(REMOVED_SUFFIX)) {
    return (
      `this node was removed from the managers while it was out of contact. Its log, with the swarm's secrets, is kept in ${path}. ` +
      'To return, run "skein node promote" on a manager. Remove that directory unless you need to restore it: see docs/troubleshoot/managers.md'
    );
  }
  return (
    "a new cluster was forced while this node was a manager of the old one. Writes that only the old one had are kept " +
    `in ${path}: docs/troubleshoot/managers.md explains how to restore them. Otherwise remove that directory`
  );
}
