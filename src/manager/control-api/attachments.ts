import { OperationalError } from "../../base/errors.ts";
import {
  TaskState,
  makeAnnotations,
  makeAttachNetworkResponse,
  makeDetachNetworkResponse,
  makeNetworkAttachmentSpec,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
  type NetworkAttachmentConfig,
  type Task,
  type Network,
} from "../../model/generated/types.ts";
import { isTerminal } from "../../model/task/task-state.ts";
import { timestampOf } from "../../model/time.ts";
import { newId } from "../../system/entropy.ts";
import { callerIdOf, serve, type Route } from "../../system/rpc.ts";
import { ResourceAllocatorService } from "../../wire/generated/services.ts";
import { heldByNode, heldByService, heldByTask, isNodeLocal } from "../allocator/attachments.ts";
import type { ReadTx } from "../store/store.ts";
import { onBehalfOf, type ControlDeps } from "./control-deps.ts";
import { nameOf } from "../store/filters.ts";
import { invalid, notFound } from "../validation/refuse.ts";
import { NetworkPool } from "../allocator/network-pool.ts";
import { updateTask } from "../store/update-task.ts";

/**
 * Attaches standalone containers to networks. Each attachment is a task on the container's node and
 * is allocated like any other task. Attaching is idempotent.
 * Source: swarmkit manager/resourceapi/allocator.go.
 */
export function attachmentCalls({
  store,
  clock,
  entropy,
}: Pick<ControlDeps, "store" | "clock" | "entropy">): readonly Route[] {
  return [
    serve(ResourceAllocatorService.AttachNetwork, async ({ config, containerId }, context) => {
      const nodeId = callerIdOf(context);
      if (!config || config.target === "") invalid("config: a network must be named");
      if (containerId === "") invalid("container id: a container must be named");
      const attachmentId = await store.update((tx) => {
        const target = attachableNetworkId(tx, config.target);
        if (!tx.nodes.get(nodeId)) notFound("node", nodeId);
        const existing = tx.tasks
          .onNode(nodeId)
          .find((task) => isWanted(task) && isAttachmentOf(task, containerId, target));
        if (existing) return existing.id;
        checkAddresses(tx, target, config.addresses);
        const id = newId(entropy);
        const wanted = { ...config, target };
        tx.create("task", newAttachment(id, nodeId, containerId, wanted, clock.wallMs()));
        return id;
      }, onBehalfOf(context));
      return makeAttachNetworkResponse({ attachmentId });
    }),
    serve(ResourceAllocatorService.DetachNetwork, async ({ attachmentId }, context) => {
      const nodeId = callerIdOf(context);
      await store.update((tx) => {
        const task = tx.tasks.get(attachmentId);
        if (!task?.spec.attachment) notFound("attachment", attachmentId);
        if (task.nodeId !== nodeId) {
          const message = `attachment ${attachmentId} belongs to another node`;
          throw new OperationalError("permissionDenied", message);
        }
        updateTask(tx, { ...task, desiredState: TaskState.REMOVE });
      }, onBehalfOf(context));
      return makeDetachNetworkResponse();
    }),
  ];
}

/** `target` is a network id, name or unique id prefix. Throws if the network is not attachable. */
function attachableNetworkId(tx: ReadTx, target: string): string {
  const network = tx.networks.get(target) ?? tx.networks.byName(target) ?? byIdPrefix(tx, target);
  if (!network) notFound("network", target);
  if (!network.spec.attachable || isNodeLocal(network)) {
    const name = nameOf(network.spec.annotations);
    throw new OperationalError(
      "permissionDenied",
      `network ${name} not manually attachable: create it with --attachable`,
    );
  }
  return network.id;
}

function byIdPrefix(tx: ReadTx, prefix: string): Network | undefined {
  const matches = tx.networks.all().filter(({ id }) => id.startsWith(prefix));
  return matches.length === 1 ? matches[0] : undefined;
}

/**
 * Rejects fixed addresses for which the task would wait indefinitely. The allocator still decides:
 * it waits for an address whose owner is stopping.
 */
function checkAddresses(tx: ReadTx, networkId: string, addresses: readonly string[]): void {
  const network = tx.networks.get(networkId);
  if (!network || addresses.length === 0) return;
  const pool = new NetworkPool(network);
  const held = [
    ...tx.tasks.using("network", networkId).filter(isWanted).flatMap(heldByTask),
    ...tx.services.using("network", networkId).flatMap(heldByService),
    ...tx.nodes.all().flatMap(heldByNode),
  ];
  for (const each of held) if (each.networkId === networkId) pool.take(each.addresses);
  const code = addresses.some((each) => pool.isTaken(each)) ? "alreadyExists" : "invalidArgument";
  const result = pool.allocateExact("", addresses);
  if (!result.ok) throw new OperationalError(code, result.error);
}

function newAttachment(
  id: string,
  nodeId: string,
  containerId: string,
  config: NetworkAttachmentConfig,
  atMs: number,
): Task {
  const attachment = makeNetworkAttachmentSpec({ containerId });
  return makeTask({
    id,
    nodeId,
    // The node passes the container's name as the first alias.
    annotations: makeAnnotations({ name: config.aliases[0] ?? containerId.slice(0, 12) }),
    spec: makeTaskSpec({ attachment, networks: [config] }),
    status: makeTaskStatus({
      state: TaskState.NEW,
      timestamp: timestampOf(atMs),
      message: "created",
    }),
    desiredState: TaskState.RUNNING,
  });
}

function isAttachmentOf({ spec }: Task, containerId: string, networkId: string): boolean {
  return (
    spec.attachment?.containerId === containerId &&
    spec.networks.some(({ target }) => target === networkId)
  );
}

function isWanted({ desiredState, status }: Task): boolean {
  return desiredState <= TaskState.RUNNING && !isTerminal(status.state);
}
