import { isCompletedJobTask } from "../../../manager/orchestrator/mode.ts";
import { byAge } from "../../../manager/orchestrator/task-order.ts";
import {
  NodeRole,
  RaftMemberStatus_Reachability,
  TaskState,
  type Node,
  type Task,
} from "../../../model/generated/types.ts";
import { isDockerEngine } from "../../../model/labels/engine-kind.ts";
import { isUp } from "../../../model/node/condition.ts";
import { hasHoldLabel, holdProgress } from "../../../model/node/hold.ts";
import { isPilot, yieldsToDocker } from "../../../model/node/leadership.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { sortedNames } from "./findings.ts";
import { serviceNameOf } from "./impact.ts";

export type Program = "docker" | "skein";

/** All that decides the next step on one host. It is read again before each step. */
export interface Observed {
  /** The program that runs the host's node. "none" after one has left and before the other joins. */
  readonly agent: Program | "none";
  /** The file with the node's identity and its standalone containers, kept from the hold to the end. */
  readonly record: "none" | "saved" | "reconnected";
  readonly pilot: PilotState | undefined;
  /** True if a key that the switch needs is sealed with the swarm's unlock key. */
  readonly isLocked: boolean;
  /** True until this run has moved the socket, or found that it need not. */
  readonly isSocketPending: boolean;
  /** Undefined if no leader answers. */
  readonly swarm: SwarmView | undefined;
}

/** The pilot on this host. */
export interface PilotState {
  readonly nodeId: string;
  readonly isVoter: boolean;
  readonly hasBackup: boolean;
}

/** The swarm as it concerns one node. Plain JSON, so that the leader can send it to a worker. */
export interface SwarmView {
  readonly nodeId: string;
  readonly isManager: boolean;
  readonly isHeld: boolean;
  /** The program that has a session as this node. */
  readonly connected: Program | "none";
  /** The services that have a task here which has not stopped. */
  readonly live: readonly string[];
  /** The services that have a successor here which does not run yet. */
  readonly waiting: readonly string[];
  /** The services that have a task here which runs, or has completed its work. */
  readonly started: readonly string[];
  /** The newest error of each service here, unless the task history has dropped it. */
  readonly errors: readonly (readonly [service: string, error: string])[];
  readonly members: readonly MemberView[];
  readonly pilots: readonly { readonly nodeId: string; readonly isYielding: boolean }[];
  /** The names of the other nodes that are held, or that Skein runs. */
  readonly dependents: readonly string[];
  /** The number of nodes that Docker runs. */
  readonly engineCount: number;
}

export interface MemberView {
  readonly nodeId: string;
  /** In decimal. */
  readonly raftId: string;
  readonly address: string;
  readonly kind: Program | "pilot";
  readonly isLeader: boolean;
  readonly isReachable: boolean;
}

/** `nodes` are all nodes, as the leader lists them. `tasks` are those of `node`. */
export function swarmViewOf(node: Node, nodes: readonly Node[], tasks: readonly Task[]): SwarmView {
  const { live, waiting } = holdProgress(tasks);
  const failed = tasks.filter(({ status }) => status.err !== "").sort(byAge);
  const namesOf = (some: readonly Task[]): readonly string[] =>
    sortedNames(some.map((task) => serviceNameOf(task) || "a standalone container"));
  const isDependent = (other: Node): boolean =>
    hasHoldLabel(other) || (kindOf(other) === "skein" && isUp(other));
  return {
    nodeId: node.id,
    isManager: node.role === NodeRole.MANAGER,
    isHeld: hasHoldLabel(node),
    connected: isUp(node) ? programOf(node) : "none",
    live: namesOf(live),
    waiting: namesOf(waiting),
    started: namesOf(tasks.filter(hasStarted)),
    errors: [...new Map(failed.map((task) => [serviceNameOf(task), task.status.err]))],
    members: nodes.flatMap(memberViewOf),
    pilots: nodes
      .filter(isPilot)
      .map((each) => ({ nodeId: each.id, isYielding: yieldsToDocker(each) })),
    dependents: nodes
      .filter((other) => other.id !== node.id && isDependent(other))
      .map(displayName),
    engineCount: nodes.filter(isDockerEngine).length,
  };
}

function hasStarted(task: Task): boolean {
  return task.status.state === TaskState.RUNNING || isCompletedJobTask(task);
}

/** Returns a line for each of the services that has not started on the node. */
export function missingServices(
  { started, errors }: SwarmView,
  expected: readonly string[],
): readonly string[] {
  const errorOf = new Map(errors);
  return expected
    .filter((name) => !started.includes(name))
    .map((name) => `${name}: ${errorOf.get(name) ?? "it has no running task here"}`);
}

function memberViewOf(node: Node): readonly MemberView[] {
  if (!node.managerStatus) return [];
  const { raftId, addr: address, leader: isLeader, reachability } = node.managerStatus;
  const isReachable = reachability === RaftMemberStatus_Reachability.REACHABLE;
  const kind = kindOf(node);
  return [{ nodeId: node.id, raftId: String(raftId), address, kind, isLeader, isReachable }];
}

function kindOf(node: Node): MemberView["kind"] {
  return isPilot(node) ? "pilot" : programOf(node);
}

function programOf(node: Node): Program {
  return isDockerEngine(node) ? "docker" : "skein";
}
