import type { ReadTx } from "../../../manager/store/store.ts";
import { invalid, notFound, precondition } from "../../../manager/validation/refuse.ts";
import {
  leftoverObstacle,
  leftoversOf,
  oldFilesOn,
  removalOf,
} from "../../../manager/volumes/core/leftovers.ts";
import { unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { usesByName } from "../../../manager/volumes/core/summaries.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import { STANDBYS, volumeView } from "../../../manager/volumes/volume-records.ts";
import {
  makeStandby,
  type Leftover,
  type Node,
  type PoolCopy,
  type RemoveLeftoverRequest,
} from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import { Semaphore } from "../../../system/async/semaphore.ts";
import { newId } from "../../../system/entropy.ts";
import { untilInventory, type CommandCall } from "./command-call.ts";
import { measureCopies, removeCopies } from "./copies.ts";
import type { OrderRequest } from "./order-relay.ts";

const KINDS = ["superseded", "replaced", "surviving", "files"];
/** A node sends the paths first, so only their sizes are missing after this time. */
const LIST_MS = 5_000;
const ASKED_NODES = 64;

export async function listLeftovers(call: CommandCall): Promise<readonly Leftover[]> {
  const [sizes, files] = await Promise.all([measureCopies(call, ""), allOldFiles(call)]);
  return call.store.view((tx) => {
    const view = volumeView(tx);
    const uses = usesByName(view);
    return [...leftoversOf(view), ...files].map((each) => {
      const size = sizes.find(({ name, nodeId }) => name === each.name && nodeId === each.nodeId);
      const obstacle = leftoverObstacle(view, uses, each) ?? "";
      return { ...each, obstacle, bytes: size?.bytes ?? each.bytes };
    });
  });
}

export async function removeLeftover(
  call: CommandCall,
  { kind, name, nodeId }: RemoveLeftoverRequest,
): Promise<Leftover> {
  const { store, locks, relay, log, signal } = call;
  if (!KINDS.includes(kind)) invalid(`kind: give one of ${KINDS.join(", ")}`);
  const node = store.view((tx) => tx.nodes.get(nodeId)) ?? notFound("node", nodeId);
  const files: Leftover[] = [];
  if (kind === "files") for await (const each of oldFilesOf(call, node, false)) files.push(each);
  const checked = (tx: ReadTx): Leftover => {
    const view = volumeView(tx);
    const found =
      [...leftoversOf(view), ...files].find(
        (each) => each.kind === kind && each.name === name && each.nodeId === nodeId,
      ) ?? notFound("leftover", name);
    const obstacle = leftoverObstacle(view, usesByName(view), found);
    return obstacle === undefined ? found : precondition(`${name} stays: ${obstacle}`);
  };
  const leftover = store.view(checked);
  if (kind === "superseded" || kind === "replaced") {
    await removeCopies(call, removalOf(leftover), checked);
    return leftover;
  }
  await locks.whileLocked(leftover.volumes, signal, async () => {
    store.view(checked);
    if (kind === "surviving") return removeSurvivor(call, node, leftover);
    await relay.call(
      node,
      { ...filesOrder(call, node), action: "remove-old-files", path: name },
      signal,
    );
    log.info("removed old files", { volume: leftover.volumes.join(), nodeId });
  });
  return leftover;
}

/** Records the pool as a standby that the user has ended. The disposal of that record deletes it. */
async function removeSurvivor(call: CommandCall, node: Node, leftover: Leftover): Promise<void> {
  const { name: poolId, nodeId, hostname, volumes: names } = leftover;
  const poolIn = (view: VolumeView): PoolCopy | undefined =>
    view.inventoryOf(nodeId)?.poolCopies.find((each) => each.poolId === poolId);
  const id = newId(call.entropy);
  const order = {
    copiedMs: Math.floor(call.clock.wallMs()),
    releaseReason: "it was removed as a leftover",
  };
  await call.update((tx) => {
    const snapshot = poolIn(volumeView(tx))?.snapshot ?? notFound("leftover", poolId);
    STANDBYS.put(tx, id, makeStandby({ id, nodeId, poolId, names, snapshot, ...order }));
  });
  await untilInventory(call, node, (view) => !poolIn(view)).catch((error: unknown) => {
    if (call.signal.aborted || call.store.view((tx) => STANDBYS.get(tx, id))) throw error;
    precondition(
      `${poolId} stays, because it has been a home: run "skein volume copies rm ${poolId}" on ${hostname}`,
    );
  });
}

async function allOldFiles(call: CommandCall): Promise<readonly Leftover[]> {
  const found = new Map<string, Leftover>();
  const permits = new Semaphore(ASKED_NODES);
  const nodes = call.store.view((tx) =>
    tx.nodes.all().filter((node) => unreachableProblem(volumeView(tx), node) === undefined),
  );
  await withDeadline(call.clock, LIST_MS, call.signal, (signal) => {
    const ask = async (node: Node): Promise<void> => {
      for await (const each of oldFilesOf({ ...call, signal }, node, true))
        found.set(`${node.id} ${each.name}`, each);
    };
    return Promise.allSettled(nodes.map((node) => permits.run(signal, () => ask(node))));
  });
  return [...found.values()];
}

/** With `withSizes`, each path comes a second time, with its size. */
async function* oldFilesOf(
  call: CommandCall,
  node: Node,
  withSizes: boolean,
): AsyncGenerator<Leftover> {
  if (!hasFeature(node, FEATURES.leftovers)) return;
  const order = { ...filesOrder(call, node), onlySizes: withSizes };
  for await (const { facts } of call.relay.stream(node, order, call.signal)) {
    const files =
      facts && call.store.view((tx) => oldFilesOn(volumeView(tx), node, facts.name, facts.keptAs));
    if (files) yield { ...files, bytes: facts.bytes };
  }
}

function filesOrder({ store }: CommandCall, { id }: Node): OrderRequest {
  const directories = store.view((tx) => volumeView(tx).inventoryOf(id)?.directories);
  return { action: "list-old-files", names: Object.keys(directories ?? {}) };
}
