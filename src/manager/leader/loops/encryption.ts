import {
  TaskState,
  type Network,
  type NetworkAttachment,
  type Task,
} from "../../../model/generated/types.ts";
import { withEncryption } from "../../../model/labels/encryption.ts";
import { copyForNode } from "../../allocator/attachments.ts";
import type { ReadTx } from "../../store/store.ts";
import { updateTask } from "../../store/update-task.ts";
import type { Reconciler } from "../reconciler.ts";
import { isEncrypted } from "../../../model/overlay-options.ts";

/**
 * Applies a change of the cluster's encryption to the existing overlays, and to the copies of them in
 * nodes and tasks. The scheduler reads those copies, and so does Docker after a hand-back.
 */
export function encryption(): Reconciler {
  return {
    name: "encryption",

    allKeys: outdatedKeys,

    resyncKeyOf: taskKey,

    *keysFor(change, tx) {
      if (change.kind === "cluster") yield* outdatedKeys(tx);
      if (change.kind !== "network" || change.action !== "update") return;
      if (isEncrypted(change.previous.driverState) === isEncrypted(change.object.driverState))
        return;
      for (const { id } of tx.nodes.all()) yield `node/${id}`;
      yield* tx.tasks.all().flatMap((task) => taskKey(task, tx) ?? []);
    },

    reconcile(tx, key) {
      const [kind, id = ""] = key.split("/");
      const network = kind === "network" ? tx.networks.get(id) : undefined;
      const changed = network && withEncryption(network, tx.clusters.all()[0]);
      if (changed && changed !== network) tx.update("network", changed);
      const node = kind === "node" ? tx.nodes.get(id) : undefined;
      const attachments = node && updated(node.attachments, tx, copyForNode);
      if (attachments) tx.update("node", { ...node, attachments });
      const task = kind === "task" ? tx.tasks.get(id) : undefined;
      const networks = task && updated(task.networks, tx);
      if (networks) updateTask(tx, { ...task, networks });
      return undefined;
    },
  };
}

function* outdatedKeys(tx: ReadTx): Iterable<string> {
  const [cluster] = tx.clusters.all();
  for (const network of tx.networks.all())
    if (withEncryption(network, cluster) !== network) yield `network/${network.id}`;
  for (const { id, attachments } of tx.nodes.all())
    if (updated(attachments, tx, copyForNode)) yield `node/${id}`;
}

function taskKey({ id, networks, status }: Task, tx: ReadTx): string | undefined {
  return status.state <= TaskState.RUNNING && updated(networks, tx) ? `task/${id}` : undefined;
}

/** Returns undefined if all copies are current. */
function updated(
  attachments: readonly NetworkAttachment[],
  tx: ReadTx,
  copyOf = (network: Network): Network => network,
): readonly NetworkAttachment[] | undefined {
  const current = ({ network }: NetworkAttachment): Network =>
    copyOf(tx.networks.get(network.id) ?? network);
  const isOutdated = (each: NetworkAttachment): boolean =>
    isEncrypted(each.network.driverState) !== isEncrypted(current(each).driverState);
  if (!attachments.some(isOutdated)) return undefined;
  return attachments.map((each) => ({ ...each, network: current(each) }));
}
