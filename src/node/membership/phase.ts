import type { NodeStatus } from "../../api/node-control.ts";
import type { Member } from "./member.ts";
import { LOCKED } from "./docker-errors.ts";
import type { NodeState } from "../state/state-file.ts";

const OUTSIDE: NodeStatus = {
  localState: "inactive",
  nodeId: "",
  clusterId: "",
  nodeAddress: "",
  controlAvailable: false,
  error: "",
  remoteManagers: [],
};

/** What this node is to its cluster, as `info` shows it. */
export function statusOf(
  member: Member | undefined,
  error: string,
  isLocked: boolean,
  stopped: NodeState | undefined,
): NodeStatus {
  if (isLocked) return { ...OUTSIDE, localState: "locked", error: LOCKED };
  if (!member && error === "") return OUTSIDE;
  if (!member) {
    const { nodeId, clusterId } = stopped ?? OUTSIDE;
    return { ...OUTSIDE, localState: "error", error, nodeId, clusterId };
  }
  const { state, manager, fault, managers } = member;
  const failed = error !== "" || (fault !== "" && !manager);
  const known =
    managers.length > 0 ? managers : state.managers.map((address) => ({ nodeId: "", address }));
  return {
    localState: failed ? "error" : state.phase === "joining" ? "pending" : "active",
    nodeId: state.nodeId,
    clusterId: state.clusterId,
    nodeAddress: state.advertiseAddress.replace(/:\d+$/, "").replace(/^\[|\]$/g, ""),
    controlAvailable: manager !== undefined,
    error: error || (manager ? "" : fault),
    ...(state.replacedLog !== undefined && { warning: replacedWarning(state.replacedLog) }),
    remoteManagers: known,
  };
}

function replacedWarning(path: string): string {
  return (
    "a new cluster was forced while this node was a manager of the old one. Writes that only the old one had are kept " +
    `in ${path}: docs/operations.md explains how to restore them. Otherwise remove that directory`
  );
}
