// Swarm stores "down" for a silent host, for one that reboots, and for one that serves with a full
// disk. Only this module reads a node's state and status message, and tells those cases apart.
// A drain, a pause or a hold (hold.ts) is the operator's choice, and can accompany any condition.

import { NodeStatus_State, type Node } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";
import { isAdoptionWait, isDiskFailure, isHostShutdown } from "../status/stored-texts.ts";
import { engineLabelsOf, type AnyNode } from "./engine-labels.ts";
import { isUnfit } from "./findings.ts";

export type NodeCondition =
  | "ready"
  /** Ready for Swarm, but half broken (findings.ts). */
  | "unfit"
  /** Has not registered with this leader yet. */
  | "unknown"
  /** Is changing its manager. Only Docker's managers store this. */
  | "disconnected"
  /** Cannot write to its state directory. Its agent is connected, and its tasks keep running. */
  | "diskFailed"
  /** Reports that it cannot run tasks, usually because its engine does not answer. */
  | "faulty"
  /** Becomes silent if it does not return within `REBOOT_MS`. */
  | "rebooting"
  | "poweringOff"
  /** Its heartbeats have stopped. The host may be off, or cut off and still running. */
  | "silent"
  | "removed";

export interface Consequences {
  /** A node that is up carries out the leader's orders. An awaited one will soon be up or down. */
  readonly presence: "up" | "awaited" | "down" | "removed";
  /** Its agent sends heartbeats. If they stop, the node becomes silent. */
  readonly isConnected: boolean;
  /** Its running tasks keep their traffic. */
  readonly serves: boolean;
  /** Otherwise a node that is up gets only the tasks that no other node admits. */
  readonly takesTasks: boolean;
  /** It qualifies for the entry list. */
  readonly getsVisitors: boolean;
  /** A leader that hands over prefers such a manager. Raft's elections ignore this. */
  readonly mayLead: boolean;
  /** The leader renews its leases even if a successor could start elsewhere. */
  readonly keepsLeases: boolean;
  /** A backup or a new host may take the place of its volumes. */
  readonly mayLoseData: boolean;
}

// prettier-ignore
export const CONDITIONS: Readonly<Record<NodeCondition, Consequences>> = {
  ready:        { presence: "up",      isConnected: true,  serves: true,  takesTasks: true,  getsVisitors: true,  mayLead: true,  keepsLeases: true,  mayLoseData: false },
  unfit:        { presence: "up",      isConnected: true,  serves: true,  takesTasks: false, getsVisitors: false, mayLead: false, keepsLeases: false, mayLoseData: false },
  unknown:      { presence: "awaited", isConnected: false, serves: true,  takesTasks: false, getsVisitors: false, mayLead: true,  keepsLeases: true,  mayLoseData: false },
  disconnected: { presence: "awaited", isConnected: false, serves: true,  takesTasks: false, getsVisitors: false, mayLead: true,  keepsLeases: true,  mayLoseData: false },
  diskFailed:   { presence: "down",    isConnected: true,  serves: true,  takesTasks: false, getsVisitors: false, mayLead: false, keepsLeases: false, mayLoseData: false },
  faulty:       { presence: "down",    isConnected: true,  serves: false, takesTasks: false, getsVisitors: false, mayLead: true,  keepsLeases: false, mayLoseData: false },
  rebooting:    { presence: "down",    isConnected: false, serves: false, takesTasks: false, getsVisitors: false, mayLead: false, keepsLeases: true,  mayLoseData: false },
  poweringOff:  { presence: "down",    isConnected: false, serves: false, takesTasks: false, getsVisitors: false, mayLead: false, keepsLeases: true,  mayLoseData: true  },
  silent:       { presence: "down",    isConnected: false, serves: false, takesTasks: false, getsVisitors: false, mayLead: true,  keepsLeases: true,  mayLoseData: true  },
  removed:      { presence: "removed", isConnected: false, serves: false, takesTasks: false, getsVisitors: false, mayLead: true,  keepsLeases: false, mayLoseData: true  },
};

const STATE_NAMES: Readonly<Record<NodeStatus_State, string>> = {
  [NodeStatus_State.UNKNOWN]: "unknown",
  [NodeStatus_State.DOWN]: "down",
  [NodeStatus_State.READY]: "ready",
  [NodeStatus_State.DISCONNECTED]: "disconnected",
};

export function conditionOf(node: AnyNode): NodeCondition {
  if (node === undefined) return "removed";
  const state = "status" in node ? STATE_NAMES[node.status.state] : node.Status.State;
  if (state === "ready") return isUnfit(node) ? "unfit" : state;
  if (state === "disconnected") return state;
  if (state !== "down") return "unknown";
  const message = "status" in node ? node.status.message : (node.Status.Message ?? "");
  if (isHostShutdown(message))
    return LABELS.poweringOff.isSet(engineLabelsOf(node)) ? "poweringOff" : "rebooting";
  if (isDiskFailure(message)) return "diskFailed";
  return message === lastFaultOf(node) ? "faulty" : "silent";
}

const rowOf = (node: AnyNode): Consequences => CONDITIONS[conditionOf(node)];

export const presenceOf = (node: AnyNode): Consequences["presence"] => rowOf(node).presence;
export const isConnected = (node: AnyNode): boolean => rowOf(node).isConnected;
export const serves = (node: AnyNode): boolean => rowOf(node).serves;
export const takesTasks = (node: AnyNode): boolean => rowOf(node).takesTasks;
export const getsVisitors = (node: AnyNode): boolean => rowOf(node).getsVisitors;
export const mayLead = (node: AnyNode): boolean => rowOf(node).mayLead;
export const keepsLeases = (node: AnyNode): boolean => rowOf(node).keepsLeases;
export const mayLoseData = (node: AnyNode): boolean => rowOf(node).mayLoseData;

export function isUp(node: AnyNode): boolean {
  return presenceOf(node) === "up";
}

/** True if the node's tasks are to be replaced, once their patience has ended. */
export function isDown(node: AnyNode): boolean {
  return presenceOf(node) === "down";
}

export function isDownOrRemoved(node: AnyNode): boolean {
  return node === undefined || isDown(node);
}

export function isShutDown(node: AnyNode): boolean {
  const condition = conditionOf(node);
  return condition === "rebooting" || condition === "poweringOff";
}

/** Returns Swarm's word for the condition, as `node ls` prints it. */
export function stateWordOf(node: AnyNode): string {
  return isDown(node) ? "down" : conditionOf(node);
}

/** True if the node has not registered since the cluster was restored. */
export function awaitsAdoption({ status }: Node): boolean {
  return isAdoptionWait(status.message);
}

/** Returns why the node could not run tasks at its last report. It may have fallen silent since. */
export function lastFaultOf(node: AnyNode): string | undefined {
  return node && LABELS.engineMissing.read(engineLabelsOf(node));
}
