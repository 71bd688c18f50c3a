// A node's own view of its cluster, which needs no leader.

import type { MemberJson } from "../../../model/node/known-member.ts";

/** The upper bits of a term count the forced clusters (src/raft/core/epoch.ts). */
const TERMS_PER_EPOCH = 2 ** 32;

/** The record of an unfinished recovery. It is on the chosen host, because the store takes no write before. */
export interface RecoveryMark {
  readonly nodeId: string;
  /** Before the recovery. */
  readonly epoch: number;
  /** The managers that the user has confirmed to be off. */
  readonly lostIds: readonly string[];
  readonly managerIds: readonly string[];
}

export interface DaemonReport {
  readonly state: string;
  /** Empty unless the node is a running member. */
  readonly nodeId: string;
  readonly clusterId: string;
  readonly isManager: boolean;
  readonly seesLeader: boolean;
  readonly epoch: number;
  readonly commitIndex: number;
}

export interface NodeReport extends DaemonReport {
  /** Undefined for the machine that runs the command. */
  readonly login: string | undefined;
  /** The node that a manager expects at this login. Undefined if the user has named it. */
  readonly expectedId: string | undefined;
  /** False if only the host itself says that it is a manager. */
  readonly isTrusted: boolean;
  /** "disabled" is a stopped daemon that a boot does not start. */
  readonly reach: "daemon" | "stopped" | "disabled" | "none";
  /** Why no daemon answers. */
  readonly problem: string;
  readonly members: readonly MemberJson[];
  /** Term and index of its last entry. Managers before 0.5.0 do not report them. */
  readonly last?: readonly [number, number];
  readonly mark?: RecoveryMark | undefined;
}

/** Reads metrics, because older daemons have them too, and `/info` waits for a leader. */
export function parseMetrics(text: string): DaemonReport {
  const value = (name: string): number =>
    Number(new RegExp(`^${name} (\\S+)$`, "m").exec(text)?.[1] ?? 0);
  const label = (name: string, key: string): string =>
    new RegExp(`^${name}\\{[^}]{0,200}\\b${key}="(\\w+)"[^}]{0,200}\\} 1$`, "m").exec(text)?.[1] ??
    "";
  const isManager = value("swarm_node_manager") === 1;
  return {
    state: label("skein_node_state", "state"),
    nodeId: label("swarm_node_info", "node_id"),
    clusterId: label("swarm_node_info", "swarm_id"),
    isManager,
    seesLeader: value("skein_raft_has_leader") + value("skein_agent_session_open") > 0,
    epoch: Math.floor(value("skein_raft_term") / TERMS_PER_EPOCH),
    commitIndex: value("skein_raft_commit_index"),
  };
}

export function formatMark({ nodeId, epoch, lostIds, managerIds }: RecoveryMark): string {
  return `recovery ${nodeId} ${epoch} lost=${lostIds.join()} managers=${managerIds.join()}\n`;
}

export function parseMark(text: string): RecoveryMark | undefined {
  const match = /^recovery (\w+) (\d+) lost=([\w,]*) managers=([\w,]*)$/m.exec(text);
  if (!match) return undefined;
  const [, nodeId = "", epoch, lost = "", managers = ""] = match;
  const ids = (list: string): readonly string[] => list.split(",").filter(Boolean);
  return { nodeId, epoch: Number(epoch), lostIds: ids(lost), managerIds: ids(managers) };
}
