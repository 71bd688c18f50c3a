// Of a directory and its converted volume, the one with a home has the data. One transaction swaps
// them, after the node has finished. See src/model/task/origins.ts.

import { OperationalError } from "../../../base/errors.ts";
import { optionalNode, usesOf } from "../../../manager/control-api/volumes.ts";
import { isLive, isWanted } from "../../../manager/orchestrator/task-order.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { invalid, orPrecondition, precondition } from "../../../manager/validation/refuse.ts";
import { sourceOf } from "../../../manager/volumes/core/move-plan.ts";
import { dataProblem, unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { currentHome, type VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import { changeHome, checkLock, putLock } from "../../../manager/volumes/locks.ts";
import {
  putHome,
  releaseStandby,
  removeHome,
  setNodeLabel,
  VOLUME_HOMES,
  volumeView,
} from "../../../manager/volumes/volume-records.ts";
import {
  makeConversion,
  makeVolumeHome,
  type Conversion,
  type ConvertRequest,
  type Node,
  type TaskSpec,
  type Cutover,
  type VolumeChunk,
  type VolumeReply,
  makePoolOrder,
  makeVolumeChunk,
} from "../../../model/generated/types.ts";
import { isValidDirectory } from "../../../model/labels/schema/volume-types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { directoriesOf, hostPathOf, isInside } from "../../../model/task/directories.ts";
import { mountsOf, plainVolumeNamesOf } from "../../../model/task/named-volumes.ts";
import { convertedName, convertedNames, directoryNameOf } from "../../../model/task/origins.ts";
import { childController } from "../../../system/async/deadline.ts";
import { newId } from "../../../system/entropy.ts";
import { untilListed, untilStopped, type CommandCall } from "./command-call.ts";
import { conversionPoolOf, cutoverWith, untilTurn } from "./convert-turn.ts";
import { watchPools } from "./emptied-pools.ts";

const RETURNED = "its data has returned to its path";

interface Convert extends ConvertRequest {
  readonly node: Node;
  readonly directory: string;
  readonly isBack: boolean;
  readonly cutover: Cutover | undefined;
  /** Without one, the data goes to a plain volume in one pass. */
  readonly poolId: string | undefined;
}

/** Converts an unused directory to a volume on the same node, or the reverse. Completes an interrupted call. */
export async function convert(
  call: CommandCall,
  request: ConvertRequest,
  onProgress: (progress: Conversion) => void,
): Promise<void> {
  const { store, locks, signal } = call;
  const work = checkRequest(call, request);
  if (request.check) {
    onProgress(await check(call, work));
    return;
  }
  const { node, directory, isBack } = work;
  const names = [directory, ...convertedNames(directory)];
  const done = await locks.whileLocked(names, signal, async () => {
    let found = await check(call, work);
    const lock = { id: newId(call.entropy), activity: "converted" };
    // A directory without a record has no task yet.
    const isRecorded = store.view((tx) => isBack || VOLUME_HOMES.get(tx, directory) !== undefined);
    const stop = async (inner: AbortSignal): Promise<void> => {
      if (work.cutover) {
        onProgress({ ...found, step: "prepared" });
        await untilTurn(store, work.cutover, work.name, inner);
      }
      await call.update((tx) => {
        inner.throwIfAborted();
        checkUnused(tx, work);
        if (isRecorded) putLock(tx, work.name, lock);
      });
      await untilStopped({ ...call, signal: inner }, node, names);
    };
    let keptAs = "";
    // A path without files needs no first pass, and starts even on a host that cannot have a pool.
    if (work.poolId !== undefined && found.totalBytes > 0)
      keptAs = await copyIntoPool(call, work, found, { id: work.poolId, stop, onProgress });
    else {
      await stop(signal);
      // A task may have written between the first check and the lock.
      if (isBack && found.step === "done") found = await check(call, work);
      const order = { action: actionOf(work), names: [found.volume], path: work.path };
      if (found.step !== "done")
        keptAs = await follow(call.relay.stream(node, order, signal), found, onProgress);
    }
    const update: CommandCall["update"] = (change) =>
      call.update((tx) => {
        if (isRecorded) checkLock(tx, work.name, lock);
        return change(tx);
      });
    await (isBack
      ? recordDirectory(call, update, work)
      : recordVolume(call, update, work, found.volume));
    if (isBack && !found.hasDiverged) await removeConverted(call, work);
    return { ...found, step: "done" as const, keptAs };
  });
  call.log.info("converted a directory", { volume: done.volume, nodeId: node.id });
  onProgress(done);
}

function checkUnused(tx: ReadTx, work: Convert): void {
  const user = tx.tasks
    .onNode(work.node.id)
    .find((task) => isWanted(task) && isLive(task) && isUser(task.spec, work));
  if (user) precondition(`${user.serviceAnnotations.name} uses ${work.path}: stop it first`);
}

function checkRequest({ store }: CommandCall, request: ConvertRequest): Convert {
  const { name, nodeId } = request;
  const directory = directoryNameOf(name) ?? name;
  if (directoryNameOf(convertedName(directory, true)) === undefined)
    invalid('name: give a project\'s directory, as "skein volume ls" shows it');
  if (!isValidDirectory(request)) invalid('path: give an absolute path without "." or ".."');
  return store.view((tx) => {
    const node = optionalNode(tx, nodeId) ?? invalid("node: give the name or ID of a node");
    const unreachable = unreachableProblem(volumeView(tx), node);
    if (unreachable !== undefined) precondition(unreachable);
    if (!hasFeature(node, FEATURES.origins))
      precondition(
        `${displayName(node)} needs ${FEATURES.origins.requirement}: run "skein upgrade"`,
      );
    const isBack = directory !== name;
    const cutover = isBack ? undefined : cutoverWith(tx, name);
    const poolId =
      cutover && hasFeature(node, FEATURES.cutovers)
        ? conversionPoolOf(volumeView(tx), cutover, request)
        : undefined;
    return { ...request, node, directory, isBack, cutover, poolId };
  });
}

async function check({ store, relay, signal }: CommandCall, work: Convert): Promise<Conversion> {
  const { name, path, node, directory, isBack } = work;
  const home = store.view((tx) => {
    const view = volumeView(tx);
    const other = (isBack ? [directory] : convertedNames(name)).find((each) =>
      currentHome(view, each),
    );
    if (other !== undefined)
      precondition(`the data of ${name} is in ${other}: run "skein up" again`);
    const holderId = isBack
      ? orPrecondition(sourceOf(view, name, usesOf(tx, name))).id
      : (currentHome(view, name)?.nodeId ?? node.id);
    if (holderId !== node.id) precondition(`${name} has moved: run "skein up" again`);
    // Labels on several nodes give no home. Another node must not claim the data by listing its volume.
    const tied = currentHome(view, name)
      ? undefined
      : tx.nodes
          .all()
          .find(
            ({ id, spec }) =>
              id !== node.id && LABELS.tiedPath.key + directory in spec.annotations.labels,
          );
    if (tied)
      precondition(
        `${path} is on ${displayName(tied)}, not on ${displayName(node)}: see "skein volume ls"`,
      );
    return currentHome(view, name);
  });
  // The label precedes the home. Data that the user has given up must not return either.
  const replace = store.view(
    (tx) =>
      [name, ...convertedNames(name)].some((each) => VOLUME_HOMES.get(tx, each)) ||
      LABELS.tiedPath.key + name in node.spec.annotations.labels,
  );
  const live = work.poolId !== undefined;
  const order = { action: actionOf(work), names: [name], path, verify: true, live, replace };
  const found = (await relay.call(node, order, signal))[0]?.conversion ?? makeConversion();
  if (!convertedNames(directory).includes(found.volume))
    precondition(`${displayName(node)} has named another volume: check its daemon`);
  return store.view((tx) => {
    const view = volumeView(tx);
    // An empty directory in place of a disk that is not mounted must not become the data.
    const problem =
      home?.path === path && found.step !== "done" ? dataProblem(view, home) : undefined;
    if (problem !== undefined) precondition(problem);
    return { ...found, services: usersOf(view, work) };
  });
}

function actionOf({ isBack }: Convert): "put-back" | "convert" {
  return isBack ? "put-back" : "convert";
}

function isUser(spec: TaskSpec, { name, path }: Convert): boolean {
  return (
    plainVolumeNamesOf(spec).includes(name) ||
    mountsOf(spec).some((mount) => isInside(hostPathOf(mount) ?? "", path)) ||
    directoriesOf(spec).some((each) => isInside(path, each.path))
  );
}

/** Omits the services that mount the same path of another node. */
function usersOf(view: VolumeView, work: Convert): string[] {
  const isElsewhere = (spec: TaskSpec): boolean =>
    directoriesOf(spec).some(
      ({ name }) => (currentHome(view, name)?.nodeId ?? work.nodeId) !== work.nodeId,
    );
  return view.services
    .all()
    .flatMap(({ spec }) =>
      isUser(spec.task, work) && !isElsewhere(spec.task) ? spec.annotations.name : [],
    );
}

interface PoolCopy {
  readonly id: string;
  readonly stop: (signal: AbortSignal) => Promise<void>;
  readonly onProgress: (progress: Conversion) => void;
}

async function copyIntoPool(
  { relay, signal }: CommandCall,
  { node, path }: Convert,
  found: Conversion,
  { id, stop, onProgress }: PoolCopy,
): Promise<string> {
  const { controller, release } = childController(signal);
  let stopping: Promise<void> | undefined;
  /** The node reads this once its first pass is complete. */
  async function* permission(): AsyncGenerator<VolumeChunk> {
    await (stopping = stop(controller.signal));
    yield makeVolumeChunk({ isEnd: true });
  }
  const pool = makePoolOrder({ id });
  const order = { action: "pool-convert", names: [found.volume], path, pool } as const;
  try {
    const keptAs = await follow(relay.stream(node, order, signal, permission()), found, onProgress);
    // A node that finds the work done does not ask.
    await (stopping ?? stop(signal));
    return keptAs;
  } finally {
    controller.abort(new OperationalError("cancelled", "The command has ended"));
    release();
  }
}

/** Returns the path of the original. */
async function follow(
  replies: AsyncIterable<VolumeReply>,
  found: Conversion,
  onProgress: (progress: Conversion) => void,
): Promise<string> {
  let keptAs = "";
  for await (const { conversion } of replies) {
    keptAs ||= conversion?.keptAs ?? "";
    if (conversion?.copiedBytes)
      onProgress({ ...found, step: "copying", copiedBytes: conversion.copiedBytes });
  }
  return keptAs;
}

async function recordVolume(
  call: CommandCall,
  update: CommandCall["update"],
  { node, directory, path }: Convert,
  volume: string,
): Promise<void> {
  const identity = await call.relay.call(
    node,
    { action: "identify", names: [volume] },
    call.signal,
  );
  await untilListed(call, node, [volume], "usable", identity);
  const links = await update((tx) => {
    changeHome(tx, call, volume, node);
    setNodeLabel(tx, node.id, LABELS.tiedPath.key + directory);
    const inner = volumeView(tx)
      .homes.all()
      .filter((home) => home.nodeId === node.id && home.path !== "")
      .filter((home) => home.name === directory || isInside(home.path, path));
    for (const { name } of inner) removeHome(tx, name);
    return inner;
  });
  for (const { name } of links)
    await call.relay.call(node, { action: "remove", names: [name] }, call.signal);
}

export async function recordDirectory(
  call: CommandCall,
  update: CommandCall["update"],
  { node, name, directory, path }: Pick<Convert, "node" | "name" | "directory" | "path">,
): Promise<void> {
  const { relay, signal } = call;
  await relay.call(node, { action: "link", names: [directory], path }, signal);
  await relay.call(node, { action: "unmark", names: [directory] }, signal);
  await untilListed(call, node, [directory], "usable");
  await update((tx) => {
    putHome(tx, makeVolumeHome({ name: directory, path }));
    changeHome(tx, call, directory, node);
    const standbyId = VOLUME_HOMES.get(tx, name)?.standbyId ?? "";
    changeHome(tx, call, name, undefined);
    releaseStandby(tx, standbyId, RETURNED);
  });
}

export async function removeConverted(
  call: CommandCall,
  { node, name }: Pick<Convert, "node" | "name">,
): Promise<void> {
  const { relay, log, signal } = call;
  const reportPools = watchPools(call, node.id, [name]);
  try {
    await relay.call(node, { action: "remove", names: [name] }, signal);
    await untilListed(call, node, [name], "gone");
  } catch (error) {
    signal.throwIfAborted();
    log.warn("a converted volume stays as a superseded copy", { volume: name, error });
    return;
  }
  // Other superseded copies have the writes that a failover lost.
  await call.update((tx) => {
    if (VOLUME_HOMES.get(tx, name)?.supersededNodeIds.every((id) => id === node.id))
      removeHome(tx, name);
  });
  await reportPools(RETURNED);
}
