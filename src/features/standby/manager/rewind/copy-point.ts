import {
  checkReplaceable,
  optionalNode,
  summaryIn,
} from "../../../../manager/control-api/volumes.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import { notFound, precondition } from "../../../../manager/validation/refuse.ts";
import { unreachableProblem } from "../../../../manager/volumes/core/problems.ts";
import { poolOn, standbyRecordOf } from "../../../../manager/volumes/core/standby.ts";
import { changeHome, checkLock, putLock } from "../../../../manager/volumes/locks.ts";
import { volumeView } from "../../../../manager/volumes/volume-records.ts";
import type { Node, VolumeChunk, VolumeReply } from "../../../../model/generated/types.ts";
import { displayName } from "../../../../model/node/node-name.ts";
import { newId } from "../../../../system/entropy.ts";
import { firstWithRoom } from "../../../volumes/manager/choose-target.ts";
import { untilListed, type CommandCall } from "../../../volumes/manager/command-call.ts";
import type { CopyPlan, PointCopy } from "../../../volumes/manager/volume-history.ts";
import { poolOrder } from "../standby-call.ts";
import { checkArrived } from "../points.ts";

/** A node that has the point. */
interface Holder {
  readonly node: Node;
  readonly pool: { readonly id: string; readonly sourcePointId: string };
}

/** Plans `volume restore --as`. The copy leaves the pool, so that writes to it cannot fill that. */
export async function planCopy(call: CommandCall, copy: PointCopy): Promise<CopyPlan> {
  const { store, relay, locks, entropy, signal } = call;
  const { name, newName } = copy;
  store.view((tx) => checkFree(tx, newName));
  checkArrived(name, copy.point);
  const holders = store.view((tx) => holdersOf(tx, copy));
  const first = holders[0] ?? precondition("no node with the point is within reach: try again");
  const [size] = await relay.call(first.node, poolOrder("pool-size", first.pool, [name]), signal);
  const bytes = size?.facts?.bytes ?? 0;
  const chosen = store.view((tx) => optionalNode(tx, copy.nodeId));
  const problem = chosen && store.view((tx) => unreachableProblem(volumeView(tx), chosen));
  if (problem !== undefined) precondition(problem);
  const needs = { copies: [{ name: newName, bytes }], nodeId: "", replace: false };
  const node = await firstWithRoom(
    call,
    chosen ? [chosen] : holders.map((each) => each.node),
    needs,
  );
  const source = holders.find((each) => each.node.id === node.id) ?? first;
  const lock = { id: newId(entropy), activity: `restored on ${displayName(node)}` };
  const run: CopyPlan["run"] = (onBytes) =>
    locks.whileLocked([newName], signal, async () => {
      await call.update((tx) => {
        checkFree(tx, newName);
        putLock(tx, newName, lock, node);
      });
      const written = await write(call, copy, { source, node }, onBytes);
      await untilListed(call, node, [newName], "usable", written);
      await call.update((tx) => {
        checkLock(tx, newName, lock);
        changeHome(tx, call, newName, tx.nodes.get(node.id) ?? notFound("node", node.id));
      });
    });
  return { node, bytes, run };
}

async function write(
  { relay, signal }: CommandCall,
  { name, newName, labels }: PointCopy,
  { source, node }: { readonly source: Holder; readonly node: Node },
  onBytes: (doneBytes: number) => void,
): Promise<readonly VolumeReply[]> {
  async function* chunks(): AsyncGenerator<VolumeChunk> {
    let bytes = 0;
    const order = poolOrder("pool-read", source.pool, [name]);
    for await (const { chunk } of relay.stream(source.node, order, signal)) {
      if (!chunk) continue;
      onBytes((bytes += chunk.data.length));
      yield chunk;
    }
  }
  if (source.node.id !== node.id)
    return relay.call(node, { action: "write", names: [newName], labels }, signal, chunks());
  const order = {
    ...poolOrder("pool-extract", { ...source.pool, newNames: [newName] }, [name]),
    labels,
  };
  const written: VolumeReply[] = [];
  for await (const reply of relay.stream(node, order, signal)) {
    if (reply.backup) onBytes(reply.backup.doneBytes);
    if (reply.facts?.name === newName) written[0] = reply;
  }
  return written;
}

/** The home comes first: a container there can mount the copy beside the original. */
function holdersOf(tx: ReadTx, { name, point }: PointCopy): readonly Holder[] {
  const view = volumeView(tx);
  const homeId = view.homes.get(name)?.nodeId ?? "";
  const home = { nodeId: homeId, poolId: poolOn(view, homeId, name) };
  return [home, standbyRecordOf(view, name) ?? []].flat().flatMap(({ nodeId, poolId: id }) => {
    const node = tx.nodes.get(nodeId);
    const isUsable = node && point.nodeIds.includes(nodeId) && !unreachableProblem(view, node);
    return isUsable ? { node, pool: { id, sourcePointId: point.id } } : [];
  });
}

function checkFree(tx: ReadTx, name: string): void {
  checkReplaceable(tx, name);
  const { copies, path } = summaryIn(tx, name);
  if (copies.length > 0 || path !== "")
    precondition(`--as: volume ${name} exists: choose another name`);
}
