import type { Cluster, Node, Service, Task } from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";

/** The subset of `ReadTx` that the orchestrator reads. */
export interface ClusterView {
  readonly tasks: {
    get(id: string): Task | undefined;
    ofService(serviceId: string): readonly Task[];
    inSlot(serviceId: string, slot: number): readonly Task[];
    onNode(nodeId: string): readonly Task[];
  };
  readonly services: { get(id: string): Service | undefined };
  readonly nodes: { get(id: string): Node | undefined; all(): readonly Node[] };
  readonly clusters: { all(): readonly Cluster[] };
  /** True if a volume keeps the task on its node. Only explanations need it. */
  readonly isBound?: (task: Task) => boolean;
}

/** Returns the service's tasks in the same slot or, for global services, on the same node. */
export function tasksInSlotOf(
  view: ClusterView,
  { serviceId, slot, nodeId }: Pick<Task, "serviceId" | "slot" | "nodeId">,
): readonly Task[] {
  if (slot > 0) return view.tasks.inSlot(serviceId, slot);
  // Job slots start at 0.
  const spec = view.services.get(serviceId)?.spec;
  if (spec?.replicatedJob) return view.tasks.inSlot(serviceId, slot);
  return view.tasks.onNode(nodeId).filter((task) => task.serviceId === serviceId);
}

/** The hostname, or the id if the hostname is unknown. */
export function nodeName(view: ClusterView, nodeId: string): string {
  const node = view.nodes.get(nodeId);
  return node ? displayName(node) : nodeId;
}

/** Formats a name such as `web.3`, or `agent.host1` for a global task. */
export function slotName(view: ClusterView, task: Task): string {
  const { name } = view.services.get(task.serviceId)?.spec.annotations ?? task.serviceAnnotations;
  const suffix = task.slot > 0 ? String(task.slot) : nodeName(view, task.nodeId);
  return `${name === "" ? task.serviceId : name}.${suffix}`;
}
