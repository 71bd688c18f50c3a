import { messageOf } from "../../../base/errors.ts";
import { unmarkedCopies, withoutLock } from "../../../manager/volumes/core/home-change.ts";
import type { Node } from "../../../model/generated/types.ts";
import { presenceOf } from "../../../model/node/condition.ts";
import { isEvacuated } from "../../../model/node/findings.ts";
import { mountsNamedVolume } from "../../../model/task/named-volumes.ts";
import { STALL_TOLERANT, withDeadline } from "../../../system/async/deadline.ts";
import type { Wake } from "../../../system/async/wake.ts";
import { watchStore } from "../../../system/async/watch-store.ts";
import {
  VOLUME_HOMES,
  VOLUME_INVENTORIES,
  volumeView,
} from "../../../manager/volumes/volume-records.ts";
import type { Change, WriteTx } from "../../../manager/store/store.ts";
import type { CommandCall } from "./command-call.ts";
import type { OrderRequest } from "./order-relay.ts";
import {
  directoryPath,
  linkedPath,
  unsupportedProblem,
} from "../../../manager/volumes/core/directories.ts";
import { unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { guardChangesOf } from "../../../manager/volumes/core/prune-guards.ts";
import { isRewinding } from "../../../manager/volumes/core/rewinding.ts";

/** Limits how often all homes are read. */
const PAUSE_MS = 500;
const RETRY_MS = 15_000;
/** A node whose disk hangs keeps the order open, and with it this loop and the volume's lock. */
const ORDER_MS = 15_000;

/**
 * Ends the locks of commands that no longer run, marks superseded copies, links directories and guards
 * data from a prune. Runs for one term of leadership. `changed` must be set when a command ends.
 */
export async function tidy(call: CommandCall, changed: Wake): Promise<void> {
  const { store, clock, signal } = call;
  using _watch = watchStore(store, mayNeedOrders, changed);
  while (!signal.aborted) {
    const isDone = await tidyOnce(call);
    await clock.sleep(PAUSE_MS, signal);
    await changed.wait(signal, isDone ? undefined : { clock, ms: RETRY_MS });
  }
}

function mayNeedOrders(change: Change): boolean {
  if (change.kind === "service") {
    const before = change.action === "update" ? [change.previous] : [];
    return [change.object, ...before].some(({ spec }) => mountsNamedVolume(spec.task));
  }
  if (change.kind !== "node")
    return VOLUME_INVENTORIES.isChangedBy(change) || VOLUME_HOMES.isChangedBy(change);
  if (change.action !== "update") return false;
  const { previous, object } = change;
  return (
    presenceOf(previous) !== presenceOf(object) ||
    isEvacuated(previous) !== isEvacuated(object) ||
    previous.spec.availability !== object.spec.availability
  );
}

/** Returns false if work remains. Locks come first, because tasks wait for them. */
async function tidyOnce(call: CommandCall): Promise<boolean> {
  const { store, locks, log, signal } = call;
  let isDone = true;
  const attempt = (name: string, work: () => Promise<void>): Promise<void> =>
    locks.ifIdle(name, work).catch((error: unknown) => {
      isDone = false;
      if (!signal.aborted)
        log.debug("a volume was not tidied", { volume: name, reason: messageOf(error) });
    });
  const homes = store.view((tx) => volumeView(tx).homes.all());
  for (const { name } of homes.filter((home) => home.hold && !isRewinding(home)))
    await attempt(name, () => call.update((tx) => unlock(tx, name)));
  for (const { name } of homes.filter(({ supersededNodeIds }) => supersededNodeIds.length > 0))
    await attempt(name, () => markCopies(call, name));
  for (const { name } of homes.filter(({ path }) => path !== ""))
    await attempt(name, () => linkDirectory(call, name));
  return (await guardVolumes(call)) && isDone;
}

/** Returns false if an order failed. */
async function guardVolumes(call: CommandCall): Promise<boolean> {
  const changes = call.store.view((tx) => guardChangesOf(volumeView(tx)));
  const results = await Promise.allSettled(
    changes.map(({ node, names }) => briefOrder(call, node, { action: "guard", names })),
  );
  return results.every(({ status }) => status === "fulfilled");
}

/** Has a node, by default the home, watch the directory. The caller must have its lock. */
export async function linkDirectory(
  call: CommandCall,
  name: string,
  nodeId?: string,
): Promise<void> {
  const { store, relay, signal } = call;
  const link = store.view((tx) => {
    const view = volumeView(tx);
    const node = tx.nodes.get(nodeId ?? view.homes.get(name)?.nodeId ?? "");
    const path = directoryPath(view, name);
    if (!node || path === "" || linkedPath(view, node.id, name) === path) return undefined;
    const problem = unreachableProblem(view, node) ?? unsupportedProblem(view, node, name);
    return problem === undefined ? { node, path } : undefined;
  });
  if (link) await relay.call(link.node, { action: "link", names: [name], path: link.path }, signal);
}

function unlock(tx: WriteTx, name: string): void {
  const home = VOLUME_HOMES.get(tx, name);
  if (home?.hold) VOLUME_HOMES.put(tx, name, withoutLock(volumeView(tx), home));
}

/** The caller must have the volume's lock, so that no copy becomes the home in between. */
export async function markCopies(call: CommandCall, name: string): Promise<void> {
  for (const node of call.store.view((tx) => unmarkedCopies(volumeView(tx), name)))
    await briefOrder(call, node, { action: "mark", names: [name] });
}

function briefOrder(
  { relay, clock, signal }: CommandCall,
  node: Node,
  order: OrderRequest,
): Promise<unknown> {
  return withDeadline(
    clock,
    ORDER_MS,
    signal,
    (inner) => relay.call(node, order, inner),
    STALL_TOLERANT,
  );
}
