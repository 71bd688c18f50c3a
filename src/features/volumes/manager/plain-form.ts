import { usesOf } from "../../../manager/control-api/volumes.ts";
import type { WriteTx } from "../../../manager/store/store.ts";
import { invalid, orPrecondition, precondition } from "../../../manager/validation/refuse.ts";
import { isInUse } from "../../../manager/volumes/core/copies.ts";
import { directoryPath } from "../../../manager/volumes/core/directories.ts";
import { poolOn, standbyRecordOf } from "../../../manager/volumes/core/standby.ts";
import { targetsOf } from "../../../manager/volumes/core/targets.ts";
import { currentHome, supersededIdsOf } from "../../../manager/volumes/core/volume-view.ts";
import { checkLock, putLock, recordHome } from "../../../manager/volumes/locks.ts";
import { releaseStandby, volumeView } from "../../../manager/volumes/volume-records.ts";
import type { Node, VolumeHold } from "../../../model/generated/types.ts";
import { isValidDirectory } from "../../../model/labels/schema/volume-types.ts";
import { isInside } from "../../../model/task/directories.ts";
import { directoryNameOf, holdsSingleFile } from "../../../model/task/origins.ts";
import { newId } from "../../../system/entropy.ts";
import { destinationOf } from "./choose-target.ts";
import { untilListed, untilStopped, type CommandCall } from "./command-call.ts";
import { convert, recordDirectory, removeConverted } from "./convert.ts";
import { watchPools } from "./emptied-pools.ts";
import { changePool, copyAroundStop, holderOf, type FormStep, type Stop } from "./form-copies.ts";
import { lockForMove, recordMove, setAsideOldCopies } from "./move.ts";
import { linkDirectory, markCopies } from "./tidy.ts";

const ACTIVITY = "handed back to docker compose";

interface Plain extends FormStep {
  readonly source: Node;
  readonly lock: VolumeHold;
  /** Waits for the step's turn, locks the data with `write`, and waits for its users' end. */
  readonly stopWith: (write: (tx: WriteTx) => void) => Stop;
}

/** Puts data where Compose expects it on the step's node: a volume outside any pool, and a directory at its path. */
export async function makePlain(call: CommandCall, step: FormStep): Promise<void> {
  const { store, locks, signal } = call;
  const { name, node } = step;
  const directory = directoryNameOf(name);
  if (directory !== undefined && !isValidDirectory(step))
    invalid('Path: give an absolute path without "." or ".."');
  const names = directory === undefined ? [name] : [name, directory];
  await locks.whileLocked(names, signal, async () => {
    const work = plainOf(call, step);
    if (directory !== undefined && !holdsSingleFile(name)) await toPath(call, work, directory);
    else if (work.source.id !== node.id) await toNode(call, work);
    else if (directory === undefined && store.view((tx) => poolOn(volumeView(tx), node.id, name)))
      await outOfPool(call, work);
    else await step.untilDue(signal);
  });
  // The two passes cannot copy a single file to a path.
  if (holdsSingleFile(name)) await convert(call, { ...step, form: "" }, () => undefined);
}

function plainOf(call: CommandCall, step: FormStep): Plain {
  const { name, untilDue } = step;
  const source = holderOf(call, name);
  const stopWith: Plain["stopWith"] = (write) => async (signal) => {
    await untilDue(signal);
    if (holderOf(call, name).id !== source.id) precondition(`${name} has moved: try again`);
    await call.update((tx) => {
      const user = usesOf(tx, name).find(isInUse)?.service.spec.annotations.name;
      if (user !== undefined) precondition(`${user} uses ${name}: stop it first`);
      recordHome(tx, name, source, []);
      write(tx);
    });
    await untilStopped({ ...call, signal }, source, [name]);
  };
  return { ...step, source, stopWith, lock: { id: newId(call.entropy), activity: ACTIVITY } };
}

async function toPath(call: CommandCall, work: Plain, directory: string): Promise<void> {
  const { name, path, source, lock } = work;
  const stop = work.stopWith((tx) => putLock(tx, name, lock));
  await copyAroundStop(call, work, { source, order: { names: [directory], path } }, stop);
  const update: CommandCall["update"] = (change) =>
    call.update((tx) => {
      checkLock(tx, name, lock);
      return change(tx);
    });
  await recordDirectory(call, update, { ...work, directory });
  await removeConverted(call, { node: source, name });
}

async function toNode(call: CommandCall, work: Plain): Promise<void> {
  const { store, relay, signal } = call;
  const { name, node, source, lock } = work;
  const { replace, inner } = store.view((tx) => {
    const view = volumeView(tx);
    const path = directoryPath(view, name);
    // The outdated files at a directory's path are renamed.
    const isOutdated = path !== "" && supersededIdsOf(view, name).includes(node.id);
    const request = { names: [name], tasks: [], node, sourceId: source.id, replace: isOutdated };
    orPrecondition(targetsOf(view, request));
    const isInner = (other: string): boolean =>
      other !== name &&
      currentHome(view, other)?.nodeId === source.id &&
      isInside(directoryPath(view, other), path);
    const all = path === "" ? [] : view.homes.all().map((home) => home.name);
    return { replace: isOutdated, inner: all.filter(isInner) };
  });
  const request = { nodeId: node.id, replace };
  await setAsideOldCopies(call, request, node, [name]);
  const [found] = await relay.call(source, { action: "measure", names: [name] }, signal);
  const order = { names: [name], labels: found?.facts?.labels ?? {} };
  const destination = destinationOf(call, node, name, request);
  const stop = work.stopWith((tx) => lockForMove(tx, name, lock, node));
  await copyAroundStop(call, work, { source, order: { ...order, ...destination } }, stop);
  for (const each of inner) {
    await linkDirectory(call, each, node.id);
    await relay.call(node, { action: "unmark", names: [each] }, signal);
  }
  await untilListed(call, node, inner, "usable");
  await call.update((tx) => {
    checkLock(tx, name, lock);
    for (const each of [name, ...inner]) recordMove(tx, call, each, node);
  });
  // If this fails, `tidy` repeats it.
  for (const each of [name, ...inner]) await markCopies(call, each).catch(() => undefined);
}

async function outOfPool(call: CommandCall, work: Plain): Promise<void> {
  const { name, node, lock } = work;
  const reason = `its volumes were ${ACTIVITY}`;
  const reportPools = watchPools(call, node.id, [name]);
  const stop = work.stopWith((tx) => {
    releaseStandby(tx, standbyRecordOf(volumeView(tx), name)?.id ?? "", reason);
    putLock(tx, name, lock);
  });
  await changePool(call, work, "", stop);
  await reportPools(reason);
}
