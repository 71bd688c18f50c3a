import { OperationalError, errorCodeOf } from "../../../base/errors.ts";
import type {
  MoveVolumeRequest,
  Node,
  VolumeProgress,
  VolumeReply,
  Task,
} from "../../../model/generated/types.ts";
import { isUp } from "../../../model/node/condition.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { hasCopy, isMarked, type VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import { watchStore } from "../../../system/async/watch-store.ts";
import type { Context } from "../../../system/context.ts";
import { VOLUME_HOMES, volumeView } from "../../../manager/volumes/volume-records.ts";
import type { ReadTx, Store, WriteTx } from "../../../manager/store/store.ts";
import type { OrderRelay, OrderRequest } from "./order-relay.ts";
import type { VolumeLocks } from "./volume-locks.ts";
import { isOtherData } from "../../../model/task/data-identity.ts";
import { identityOn } from "../../../manager/volumes/core/identity.ts";
import { namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { isWanted } from "../../../manager/orchestrator/task-order.ts";

/** The leader's parts that one `skein volume` command works with. */
export interface CommandCall extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly store: Pick<Store, "view" | "onCommit">;
  /** Runs a transaction on behalf of the command's client. */
  readonly update: <T>(change: (tx: WriteTx) => T) => Promise<T>;
  readonly relay: OrderRelay;
  readonly managers: {
    readonly leaderId: string;
    /** Returns the node's cluster port, or undefined for a worker. */
    readonly addressOf: (nodeId: string) => string | undefined;
  };
  readonly locks: VolumeLocks;
  /** Aborts when the client disconnects or the leadership ends. */
  readonly signal: AbortSignal;
  readonly moveToStandby?: MoveToStandby | undefined;
}

/** Carries out a move to the volume's standby, or into a pool. Returns false for any other move. */
export type MoveToStandby = (
  call: CommandCall,
  request: MoveVolumeRequest,
  onProgress: (progress: VolumeProgress) => void,
) => Promise<boolean>;

const INVENTORY_MS = 15_000;

export function readOrder({ store }: CommandCall, node: Node, name: string): OrderRequest {
  const identity = store.view((tx) => VOLUME_HOMES.get(tx, name)?.identities[node.id]) ?? "";
  return { action: "read", names: [name], identity };
}

/** Waits until `isTrue` holds in the store. It may throw to end the wait. */
export async function untilStored(
  store: CommandCall["store"],
  isTrue: (tx: ReadTx) => boolean,
  signal: AbortSignal,
): Promise<void> {
  using changed = watchStore(store, () => true);
  while (!store.view(isTrue)) {
    await changed.wait(signal);
    signal.throwIfAborted();
  }
}

/** Waits until the node's inventory shows usable copies, or none, so that the next decision sees that. */
export function untilListed(
  call: CommandCall,
  node: Node,
  names: readonly string[],
  state: "usable" | "gone",
  written: readonly VolumeReply[] = [],
): Promise<void> {
  return untilInventory(call, node, (view) =>
    names.every((name) => {
      const exists = hasCopy(view, node.id, name) === true;
      const identity = written.find(({ facts }) => facts?.name === name)?.facts?.identity;
      // The inventory may still show the copy that was overwritten.
      if (isOtherData(identity, identityOn(view, node.id, name))) return false;
      return state === "gone" ? !exists : exists && !isMarked(view, node.id, name);
    }),
  );
}

/** Waits for the node's report of a change that it has just made. */
export async function untilInventory(
  { store, clock, signal }: CommandCall,
  node: Node,
  isListed: (view: VolumeView) => boolean,
): Promise<void> {
  await withDeadline(clock, INVENTORY_MS, signal, (inner) =>
    untilStored(store, (tx) => isListed(volumeView(tx)), inner),
  ).catch((error: unknown) => {
    if (errorCodeOf(error) !== "deadlineExceeded") throw error;
    const message = `${displayName(node)} has not listed its volumes: check its daemon, and try again`;
    throw new OperationalError("unavailable", message);
  });
}

/** Waits until the node has stopped every task that mounts one of the volumes and is meant to stop. */
export function untilStopped(
  { store, signal }: CommandCall,
  node: Node,
  names: readonly string[],
): Promise<void> {
  const isStopping = (task: Task): boolean =>
    !isWanted(task) &&
    !isTerminal(task.status.state) &&
    namedVolumesOf(task).some(({ name }) => names.includes(name));
  const isStopped = (tx: ReadTx): boolean => {
    if (!tx.tasks.onNode(node.id).some(isStopping)) return true;
    if (isUp(tx.nodes.get(node.id))) return false;
    throw new OperationalError(
      "unavailable",
      `${displayName(node)} is down: start it, and try again`,
    );
  };
  return untilStored(store, isStopped, signal);
}
