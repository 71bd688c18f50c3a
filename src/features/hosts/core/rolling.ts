// Decisions that `upgrade` and `node reboot` share.

import { isUp, stateWordOf } from "../../../model/node/condition.ts";
import { isAtMostOne } from "../../../model/node/leases.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import { ENDED_STATES, type Task } from "../../../cli/engine-api/task.ts";
import { compareNames } from "../../../model/board/text.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isLocked, nodeIdsOf, type HostFacts } from "./host-facts.ts";
import { isVoting, nameOf } from "./nodes.ts";

export interface Workload {
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  /** The tasks whose desired state is "running". */
  readonly tasks: readonly Task[];
}

/** Number of tasks by service ID. */
export type TaskCounts = ReadonlyMap<string, number>;

/** Unfinished nodes come first, then the followers, the leader and the workers. */
export function rollingOrder(nodes: readonly Node[]): readonly Node[] {
  const rank = (node: Node): number => {
    if (LABELS.hold.isSet(node.Spec.Labels) || nodeWait(node) !== undefined) return 0;
    if (!node.ManagerStatus) return 3;
    return node.ManagerStatus.Leader === true ? 2 : 1;
  };
  return nodes.toSorted((a, b) => rank(a) - rank(b) || compareNames(nameOf(a), nameOf(b)));
}

export function losesQuorum(nodes: readonly Node[], nodeId: string): boolean {
  const managers = nodes.filter((node) => node.ManagerStatus);
  const others = managers.filter(({ ID }) => ID !== nodeId);
  return others.length < managers.length && others.filter(isVoting).length * 2 <= managers.length;
}

/** Returns the sorted names of the matching services that have one of `tasks`. */
export function namesOf(
  services: readonly Service[],
  tasks: readonly Task[],
  matches: (service: Service) => boolean,
): readonly string[] {
  const ids = new Set(tasks.map(({ ServiceID }) => ServiceID));
  const found = services.filter((service) => ids.has(service.ID) && matches(service));
  return found.map(({ ID, Spec }) => Spec.Name ?? ID).sort(compareNames);
}

/** Without a quorum, no node can renew the lease of an at-most-one task. */
export function quorumWarning({ services, tasks }: Workload): string {
  const leased = namesOf(services, tasks, ({ Spec }) => isAtMostOne(Spec.Labels));
  const warning = "the cluster loses its quorum, and cannot replace tasks until this host is back";
  if (leased.length === 0) return warning;
  return `${warning}; down on every host if that outlasts their patience: ${leased.join(", ")}`;
}

/** A locked or stopped daemon does not report its ID, so the host name must do. */
export function isHostOf(facts: HostFacts, node: Node): boolean {
  if (nodeIdsOf(facts).includes(node.ID)) return true;
  return (isLocked(facts) || !facts.swarm) && facts.hasState && facts.hostname === nameOf(node);
}

/** Returns the reason why the node is not back yet. */
export function nodeWait(node: Node): string | undefined {
  if (!isUp(node)) return `the node is ${stateWordOf(node)}`;
  return node.ManagerStatus && !isVoting(node) ? "its manager is unreachable" : undefined;
}

/** False for a service whose tasks are meant to end. */
export function isLasting({ Spec: { Mode: mode, Labels: labels } }: Service): boolean {
  return !mode?.ReplicatedJob && !mode?.GlobalJob && !LABELS.oneOff.isSet(labels);
}

export function isRunning(task: Task): boolean {
  return task.Status.State === "running";
}

/** Counts the tasks that must run after a step. Those that a hold has stopped count too. */
export function expectedCounts({ tasks }: Workload): TaskCounts {
  const isReturning = ({ Labels: labels, Status: status }: Task): boolean =>
    LABELS.heldTask.isSet(labels) && !ENDED_STATES.includes(status.State);
  return countSlots(tasks.filter((task) => isRunning(task) || isReturning(task)));
}

/** Names the services that have fewer tasks than expected, unless they were scaled down or removed. */
export function servicesWait(
  { services, tasks }: Workload,
  expected: TaskCounts,
): string | undefined {
  const counts = countSlots(tasks.filter(isRunning));
  const short = services.filter(isLasting).flatMap(({ ID, Spec: spec }) => {
    const wanted = Math.min(
      expected.get(ID) ?? 0,
      Number(spec.Mode?.Replicated?.Replicas ?? Infinity),
    );
    const count = counts.get(ID) ?? 0;
    return count < wanted ? `${spec.Name ?? ID} runs ${count} of ${wanted} tasks` : [];
  });
  return short.length > 0 ? short.sort(compareNames).join(", ") : undefined;
}

/** During a start-first update, a slot has two tasks. */
function countSlots(tasks: readonly Task[]): TaskCounts {
  const slots = new Map(
    tasks.map((task) => [`${task.ServiceID}/${task.Slot ?? task.NodeID ?? ""}`, task]),
  );
  const counts = new Map<string, number>();
  for (const { ServiceID: id } of slots.values()) counts.set(id, (counts.get(id) ?? 0) + 1);
  return counts;
}
