import type {
  ExportVolumeRequest,
  ImportVolumeRequest,
  Node,
  VolumeChunk,
  VolumeHold,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isUp } from "../../../model/node/condition.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { plainVolumeNamesOf, volumeNameProblem } from "../../../model/task/named-volumes.ts";
import { isInUse } from "../../../manager/volumes/core/copies.ts";
import { sourceOf, stoppableUses } from "../../../manager/volumes/core/move-plan.ts";
import { unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { usesByName } from "../../../manager/volumes/core/summaries.ts";
import { newId } from "../../../system/entropy.ts";
import { VOLUME_HOMES, volumeView } from "../../../manager/volumes/volume-records.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import {
  invalid,
  notFound,
  precondition,
  orPrecondition,
} from "../../../manager/validation/refuse.ts";
import { chooseTarget, destinationOf } from "./choose-target.ts";
import { readOrder, untilListed, type CommandCall, untilStopped } from "./command-call.ts";
import {
  abandonRewind,
  changeHome,
  checkLock,
  putLock,
  recordHome,
  interruptUses,
} from "../../../manager/volumes/locks.ts";
import {
  checkReplaceable,
  optionalNode,
  summaryIn,
  usesOf,
} from "../../../manager/control-api/volumes.ts";
import { nodeOfOthers } from "../../../manager/volumes/core/groups.ts";
import { OperationalError } from "../../../base/errors.ts";

/** An export fails once its reader has taken nothing for this long, so that the services start again. */
const STALL_MS = 60_000;

export async function* exportVolume(
  call: CommandCall,
  request: ExportVolumeRequest,
): AsyncGenerator<VolumeChunk> {
  const { store, locks, relay, clock, entropy, log, signal } = call;
  const { name, live } = request;
  if (live && request.stop) invalid("use only one of --stop and --live");
  const unlock = await locks.lock([name], signal);
  try {
    const node = store.view((tx) => exportedNode(tx, request));
    if (!live) {
      await call.update((tx) =>
        beginExport(tx, call, request, { id: newId(entropy), activity: "exported" }),
      );
      await untilStopped(call, node, [name]);
    }
    const replies = relay.stream(node, { ...readOrder(call, node, name), live }, signal);
    const stalled = new AbortController();
    // This generator is suspended while its reader stalls, so the timer must release everything.
    const onStall = (): void => {
      log.warn("the reader of an export has stalled", { volume: name });
      const message = `the export of ${name} was not read for ${STALL_MS / 1000} s`;
      stalled.abort(new OperationalError("deadlineExceeded", message));
      void replies.return(undefined);
      unlock();
    };
    for await (const { chunk } of replies) {
      const cancel = clock.after(STALL_MS, onStall);
      try {
        if (chunk) yield chunk;
      } finally {
        cancel();
      }
      stalled.signal.throwIfAborted();
    }
  } finally {
    unlock();
  }
}

function exportedNode(tx: ReadTx, { name, nodeId }: ExportVolumeRequest): Node {
  if (LABELS.remoteContainers.read(tx.clusters.all()[0]?.spec.annotations.labels) === "off")
    precondition(
      'this swarm forbids reading volumes: "skein swarm update --remote-containers on" allows it',
    );
  const [view, uses, node] = [volumeView(tx), usesOf(tx, name), optionalNode(tx, nodeId)];
  if (!node) return orPrecondition(sourceOf(view, name, uses));
  const problem = unreachableProblem(view, node);
  return problem === undefined ? node : precondition(problem);
}

function beginExport(
  tx: WriteTx,
  call: CommandCall,
  request: ExportVolumeRequest,
  lock: VolumeHold,
): void {
  const { name, stop } = request;
  const [view, uses, node] = [volumeView(tx), usesOf(tx, name), exportedNode(tx, request)];
  const user = uses.find((use) => isInUse(use) && use.task.nodeId === node.id);
  if (user && !stop) {
    precondition(
      `volume ${name} is in use by ${user.service.spec.annotations.name}: add --stop to stop it during the export, ` +
        "or --live if files that change while they are read will do",
    );
  }
  const current = sourceOf(view, name, uses);
  // Tasks do not start on the other copies, so they need not wait.
  if (!current.ok || current.value.id !== node.id) return;
  const running = orPrecondition(stoppableUses(view, name, node, uses));
  if (running.length > 0) recordHome(tx, name, node, running);
  putLock(tx, name, lock);
  interruptUses(tx, call, running, `volume ${name} is being exported`);
}

/** Unpacks an archive into a new copy, which becomes the home. */
export async function importVolume(
  call: CommandCall,
  request: ImportVolumeRequest,
  chunks: AsyncIterable<VolumeChunk>,
): Promise<void> {
  const { store, locks, relay, entropy, log, signal } = call;
  const { name, labels } = request;
  const problem = volumeNameProblem(name);
  if (problem !== undefined) invalid(problem);
  await locks.whileLocked([name], signal, async () => {
    if (request.update) return updateVolume(call, request, chunks);
    store.view((tx) => checkReplaceable(tx, name));
    store.view((tx) => checkImport(tx, request));
    const services = store
      .view((tx) => tx.services.all())
      .filter(({ spec }) => spec.replicated && plainVolumeNamesOf(spec.task).includes(name));
    const uses = store.view((tx) => usesByName(volumeView(tx)).get(name) ?? []);
    const target = await chooseTarget(call, {
      nodeId:
        request.nodeId || store.view((tx) => nodeOfOthers(volumeView(tx), name, services, uses)),
      replace: request.replace && request.nodeId !== "",
      names: [name],
      services,
      sourceId: "",
      copies: [{ name, bytes: 0 }],
    });
    const lock = { id: newId(entropy), activity: `imported on ${displayName(target)}` };
    await call.update((tx) => {
      checkImport(tx, request);
      abandonRewind(tx, name);
      putLock(tx, name, lock, target);
    });
    const written = await relay.call(
      target,
      { action: "write", names: [name], labels, ...destinationOf(call, target, name, request) },
      signal,
      chunks,
    );
    await untilListed(call, target, [name], "usable", written);
    await call.update((tx) => {
      checkLock(tx, name, lock);
      changeHome(tx, call, name, tx.nodes.get(target.id) ?? notFound("node", target.id));
    });
    log.info("imported a volume", { volume: name, nodeId: target.id });
  });
}

/** Changes the files in place, while tasks keep running. */
async function updateVolume(
  { store, relay, log, signal }: CommandCall,
  { name }: ImportVolumeRequest,
  chunks: AsyncIterable<VolumeChunk>,
): Promise<void> {
  const node = store.view((tx) => {
    if (VOLUME_HOMES.get(tx, name)?.path)
      precondition(`${name} is a directory: change its files on its node`);
    return orPrecondition(sourceOf(volumeView(tx), name, usesOf(tx, name)));
  });
  await relay.call(node, { action: "update", names: [name] }, signal, chunks);
  log.info("updated the files of a volume", { volume: name, nodeId: node.id });
}

function checkImport(tx: ReadTx, { name, replace }: ImportVolumeRequest): void {
  const user = usesByName(volumeView(tx))
    .get(name)
    ?.find((use) => isInUse(use) && isUp(tx.nodes.get(use.task.nodeId)))?.service.spec
    .annotations.name;
  if (user !== undefined)
    precondition(`volume ${name} is in use by ${user}: run "skein service scale ${user}=0" first`);
  const copy = summaryIn(tx, name).copies.find(({ role }) => role === "home" || role === "other");
  if (copy && !replace)
    precondition(
      `volume ${name} exists on ${copy.hostname}: use another name, or add --replace to supersede it`,
    );
}
