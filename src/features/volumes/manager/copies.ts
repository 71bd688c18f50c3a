import type {
  Node,
  RemoveVolumeCopiesRequest,
  SetVolumeHomeRequest,
  VolumeCopy,
  VolumeSize,
} from "../../../model/generated/types.ts";
import { owesInventory, unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { planRemoval } from "../../../manager/volumes/core/removal.ts";
import { isMarked, hasCopy } from "../../../manager/volumes/core/volume-view.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import { Semaphore } from "../../../system/async/semaphore.ts";
import {
  VOLUME_HOMES,
  volumeView,
  releaseStandby,
  removeHome,
} from "../../../manager/volumes/volume-records.ts";
import { precondition, orPrecondition } from "../../../manager/validation/refuse.ts";
import { untilInventory, untilListed, type CommandCall, untilStopped } from "./command-call.ts";
import { chooseHome } from "../../../manager/volumes/locks.ts";
import { checkReplaceable, optionalNode, usesOf } from "../../../manager/control-api/volumes.ts";
import { markCopies, linkDirectory } from "./tidy.ts";
import {
  directoryPath,
  linkedPath,
  unsupportedProblem,
} from "../../../manager/volumes/core/directories.ts";
import { isPromotedOn } from "../../../manager/volumes/core/standby.ts";
import { standbyAheadOf } from "../../../manager/volumes/core/copy-faults.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { watchPools } from "./emptied-pools.ts";
import { keepData, mayKeepData } from "./removed-data.ts";

/** Time for the sizes of all volumes, and for those of one. Counting many files is slow. */
const MEASURE_ALL_MS = 3_000;
const MEASURE_ONE_MS = 15_000;
const MEASURED_NODES = 64;

/** Runs `volume choose`, or `volume forget` if the request names no node. */
export function setHome(call: CommandCall, { name, nodeId }: SetVolumeHomeRequest): Promise<void> {
  const { store, locks, relay, signal } = call;
  return locks.whileLocked([name], signal, async () => {
    if (store.view((tx) => outdatedGroup(tx, name, nodeId)).length > 0)
      return call.update((tx) => {
        const standbyId = VOLUME_HOMES.get(tx, name)?.standbyId ?? "";
        for (const each of outdatedGroup(tx, name, nodeId))
          chooseHome(tx, call, each, optionalNode(tx, nodeId));
        releaseStandby(tx, standbyId, "volume choose has given up its writes");
      });
    const chosen = store.view((tx) => optionalNode(tx, nodeId));
    // A node that has just joined has not told yet whether it has a copy, or a marked one.
    if (chosen) await untilInventory(call, chosen, (view) => !owesInventory(view, chosen));
    store.view((tx) => {
      if (!isPromotedOn(volumeView(tx), nodeId, name)) checkReplaceable(tx, name);
    });
    await findDirectory(call, name, nodeId);
    const marked = store.view((tx) => {
      usesOf(tx, name);
      const view = volumeView(tx);
      const node = optionalNode(tx, nodeId);
      if (!node) return undefined;
      const problem = unreachableProblem(view, node);
      if (problem !== undefined && isMarked(view, nodeId, name)) precondition(problem);
      // The inventory may not show a new mark yet.
      const mayBeMarked = view.homes.get(name)?.supersededNodeIds.includes(nodeId) === true;
      return problem === undefined && (mayBeMarked || isMarked(view, nodeId, name))
        ? node
        : undefined;
    });
    if (marked) await relay.call(marked, { action: "unmark", names: [name] }, signal);
    await call.update((tx) => chooseHome(tx, call, name, optionalNode(tx, nodeId)));
    // If this fails, `tidy` repeats it.
    await markCopies(call, name).catch(() => undefined);
  });
}

/** Returns the volumes to choose together, if the node is a home that lacks writes of its standby. */
function outdatedGroup(tx: ReadTx, name: string, nodeId: string): readonly string[] {
  const view = volumeView(tx);
  const names = standbyAheadOf(view, name)?.names ?? [];
  return names.filter((each) => view.homes.get(each)?.nodeId === nodeId);
}

/** The user may have put a directory's files on a node that does not list them yet. */
async function findDirectory(call: CommandCall, name: string, nodeId: string): Promise<void> {
  const node = call.store.view((tx) => {
    const view = volumeView(tx);
    const chosen = optionalNode(tx, nodeId);
    if (!chosen || directoryPath(view, name) === "") return undefined;
    const isLinked = linkedPath(view, nodeId, name) === directoryPath(view, name);
    if (isLinked && hasCopy(view, nodeId, name) === true) return undefined;
    const problem = unreachableProblem(view, chosen) ?? unsupportedProblem(view, chosen, name);
    return problem === undefined ? chosen : precondition(problem);
  });
  if (!node) return;
  await linkDirectory(call, name, nodeId);
  // Fails if the path does not exist.
  await call.relay.call(node, { action: "measure", names: [name] }, call.signal);
  await call.relay.call(node, { action: "unmark", names: [name] }, call.signal);
  await untilListed(call, node, [name], "usable");
}

/** `check` may throw to refuse. It runs again just before each deletion. */
export function removeCopies(
  call: CommandCall,
  request: RemoveVolumeCopiesRequest,
  check: (tx: ReadTx) => void = () => undefined,
): Promise<readonly VolumeCopy[]> {
  const { store, locks, relay, log, signal } = call;
  const { name } = request;
  const plan = () =>
    store.view((tx) => {
      check(tx);
      return orPrecondition(planRemoval(volumeView(tx), request, usesOf(tx, name)));
    });
  return locks.whileLocked([name], signal, async () => {
    const { copies, isComplete } = plan();
    const keptAs = new Map<string, string>();
    for (const { nodeId } of copies) {
      const node = store.view((tx) => optionalNode(tx, nodeId));
      if (!node) continue;
      await untilStopped(call, node, [name]);
      plan(); // A new service may mount the volume by now.
      const reportPools = watchPools(call, nodeId, [name]);
      if (request.keepsData && store.view((tx) => mayKeepData(tx, nodeId, name)))
        keptAs.set(nodeId, await keepData(call, node, name));
      else await relay.call(node, { action: "remove", names: [name] }, signal);
      log.info("removed a volume", { volume: name, nodeId });
      await untilListed(call, node, [name], "gone");
      await reportPools("its volumes were removed");
    }
    await unlinkDirectory(call, name, isComplete);
    await call.update((tx) => {
      const home = VOLUME_HOMES.get(tx, name);
      if (isComplete) return removeHome(tx, name);
      const isLeft = (id: string): boolean => !copies.some(({ nodeId }) => nodeId === id);
      if (home)
        VOLUME_HOMES.put(tx, name, {
          ...home,
          supersededNodeIds: home.supersededNodeIds.filter(isLeft),
        });
    });
    return copies.map((each) => ({ ...each, keptAs: keptAs.get(each.nodeId) ?? "" }));
  });
}

/** A node also watches a directory whose path is missing. */
async function unlinkDirectory(
  { store, relay, signal }: CommandCall,
  name: string,
  isComplete: boolean,
): Promise<void> {
  const nodes = store.view((tx) => {
    const view = volumeView(tx);
    const isEmptied = ({ id }: Node): boolean =>
      id !== view.homes.get(name)?.nodeId && hasCopy(view, id, name) === false;
    return tx.nodes
      .all()
      .filter((node) => isComplete || isEmptied(node))
      .filter((node) => linkedPath(view, node.id, name) && !unreachableProblem(view, node));
  });
  for (const node of nodes) await relay.call(node, { action: "remove", names: [name] }, signal);
}

export async function measureCopies(
  call: CommandCall,
  name: string,
): Promise<readonly VolumeSize[]> {
  const { store, relay, clock, signal } = call;
  const sizes: VolumeSize[] = [];
  const permits = new Semaphore(MEASURED_NODES);
  const measure = async (
    node: Node,
    names: readonly string[],
    deadline: AbortSignal,
  ): Promise<void> => {
    const order = { action: "measure", names, onlySizes: true } as const;
    for await (const { facts } of relay.stream(node, order, deadline))
      if (facts && names.includes(facts.name))
        sizes.push({ name: facts.name, nodeId: node.id, bytes: facts.bytes });
  };
  const work = store.view((tx) => {
    const view = volumeView(tx);
    return tx.nodes.all().flatMap((node) => {
      const names =
        view.inventoryOf(node.id)?.names.filter((each) => name === "" || each === name) ?? [];
      return names.length === 0 || unreachableProblem(view, node) !== undefined
        ? []
        : { node, names };
    });
  });
  await withDeadline(clock, name === "" ? MEASURE_ALL_MS : MEASURE_ONE_MS, signal, (deadline) =>
    Promise.allSettled(
      work.map(({ node, names }) => permits.run(deadline, () => measure(node, names, deadline))),
    ),
  );
  return sizes;
}
