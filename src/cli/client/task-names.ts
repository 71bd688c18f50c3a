import { ignoreNotFound } from "../../base/errors.ts";
import { isDown } from "../../model/node/condition.ts";
import type { EngineClient } from "./client.ts";
import type { Node } from "../engine-api/node.ts";
import type { Service } from "../engine-api/service.ts";
import type { Task } from "../engine-api/task.ts";
import type { NamedTask } from "../format/objects/task-rows.ts";

interface NameOptions {
  readonly resolve: boolean;
  /** These services need no request. */
  readonly known?: readonly Service[];
  readonly onNode?: (node: Node) => void;
}

/** Looks up the service and node names of tasks. Uses IDs if `resolve` is false. */
export async function nameTasks(
  client: EngineClient,
  tasks: readonly Task[],
  { resolve, known = [], onNode }: NameOptions,
): Promise<readonly NamedTask[]> {
  const services = new Map<string, string>();
  const nodes = new Map<string, string>();
  const downIds = new Set<string>();
  if (resolve) {
    for (const id of new Set(tasks.map((task) => task.ServiceID))) {
      const service =
        known.find(({ ID }) => ID === id) ?? (await findObject<Service>(client, `/services/${id}`));
      if (service?.Spec.Name) services.set(id, service.Spec.Name);
    }
    for (const id of new Set(tasks.map((task) => task.NodeID ?? "").filter((id) => id !== ""))) {
      const node = await findObject<Node>(client, `/nodes/${id}`);
      if (node) onNode?.(node);
      if (isDown(node)) downIds.add(id);
      const name = node?.Spec.Name ?? node?.Description.Hostname;
      if (name) nodes.set(id, name);
    }
  }
  return tasks.map((task) => {
    const { ServiceID: serviceId, NodeID: nodeId = "", Slot: slot = 0 } = task;
    const suffix = slot === 0 ? nodeId : slot;
    return {
      task,
      name: resolve
        ? `${services.get(serviceId) ?? serviceId}.${suffix}`
        : `${serviceId}.${suffix}`,
      node: nodes.get(nodeId) ?? nodeId,
      isNodeDown: downIds.has(nodeId),
    };
  });
}

/** Returns undefined if the object has been removed. */
async function findObject<T>(client: EngineClient, path: string): Promise<T | undefined> {
  return client.get<T>(path).catch(ignoreNotFound);
}
