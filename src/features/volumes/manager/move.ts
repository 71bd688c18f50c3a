import { OperationalError } from "../../../base/errors.ts";
import {
  makePoolOrder,
  makeVolumeChunk,
  type MoveVolumeRequest,
  type Node,
  type VolumeFacts,
  type VolumeHold,
  type VolumeProgress,
} from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { uncreatedOn, type MovePlan } from "../../../manager/volumes/core/move-plan.ts";
import { isSetAside } from "../../../manager/volumes/core/targets.ts";
import { usesByName } from "../../../manager/volumes/core/summaries.ts";
import { newId } from "../../../system/entropy.ts";
import {
  volumeView,
  VOLUME_HOMES,
  releaseStandby,
} from "../../../manager/volumes/volume-records.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import { notFound, precondition, orPrecondition } from "../../../manager/validation/refuse.ts";
import { chooseTarget, destinationOf } from "./choose-target.ts";
import { untilListed, type CommandCall, untilStopped } from "./command-call.ts";
import {
  changeHome,
  checkLock,
  putLock,
  recordHome,
  interruptUses,
} from "../../../manager/volumes/locks.ts";
import { moveReporter, warnOfLoss } from "./move-progress.ts";
import { markCopies, linkDirectory } from "./tidy.ts";
import { inheritedService } from "../../../manager/specs/successor.ts";
import { hasCopy } from "../../../manager/volumes/core/volume-view.ts";
import { outermost } from "../../../manager/volumes/core/directories.ts";
import { EMPTY_ARCHIVE } from "../../../model/task/sent-files.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { childController } from "../../../system/async/deadline.ts";
import {
  copyFirstPass,
  copyInOnePass,
  type Report,
  type SecondPass,
  type Transfer,
} from "./transfers.ts";
import { planPoolMove } from "../../../manager/volumes/core/pool-move.ts";
import { leftPointsText } from "../../../manager/volumes/core/history.ts";
import { subvolumeRefusal } from "../../../model/status/omissions.ts";
import { standbyRecordOf } from "../../../manager/volumes/core/standby.ts";

/** Each keeps one of a node's 32 orders open. Further volumes of a group are copied after the stop. */
const MAX_FIRST_PASSES = 8;

interface Move {
  readonly request: MoveVolumeRequest;
  readonly plan: MovePlan;
  readonly target: Node;
  readonly volumes: readonly VolumeFacts[];
  readonly report: Report;
}

/**
 * Copies a volume, stops its users, copies the changes, verifies, and changes its home. Only the last
 * transaction changes which data counts. Nothing stops before all checks have passed.
 */
export async function moveVolume(
  call: CommandCall,
  request: MoveVolumeRequest,
  onProgress: (progress: VolumeProgress) => void,
): Promise<void> {
  const { store, locks, entropy, log, signal } = call;
  if (await call.moveToStandby?.(call, request, onProgress)) return;
  const plan = store.view((tx) => movePlanOf(tx, request));
  const { names, source } = plan;
  await locks.whileLocked(names, signal, async () => {
    await createMissing(call, plan);
    const outer = store.view((tx) => outermost(volumeView(tx), names));
    const volumes = await measureFiles(call, { ...plan, names: outer });
    const bytes = volumes.reduce((sum, each) => sum + each.bytes, 0);
    const needs = { ...request, ...plan, sourceId: source.id, copies: volumes };
    const target = await chooseTarget(call, needs, async (node) => {
      moveReporter(call, plan, node, bytes, onProgress)("pulling");
      if (plan.services.length > 0)
        await call.relay.call(node, { action: "pull", images: imagesOf(plan) }, signal);
    });
    const loss = store.view((tx) =>
      leftPointsText(volumeView(tx), request.name, target, plan.services),
    );
    warnOfLoss(request, loss, onProgress);
    await setAsideOldCopies(call, request, target, names);
    const report = moveReporter(call, plan, target, bytes, onProgress);
    const lock = { id: newId(entropy), activity: `moved to ${displayName(target)}` };
    await copyAll(call, { request, plan, target, volumes, report }, async (inner) => {
      await call.update((tx) => begin(tx, call, request, plan, lock, target));
      report("stopping");
      await untilStopped(inner, source, names);
    });
    for (const name of names.filter((each) => !outer.includes(each))) {
      await linkDirectory(call, name, target.id);
      await call.relay.call(target, { action: "unmark", names: [name] }, signal);
    }
    await untilListed(call, target, names, "usable");
    await call.update((tx) => {
      for (const name of names) {
        checkLock(tx, name, lock);
        recordMove(tx, call, name, target);
      }
    });
    log.info("moved volumes", { volume: names.join(", "), nodeId: target.id, bytes });
    // If this fails, `tidy` repeats it.
    for (const name of names) await markCopies(call, name).catch(() => undefined);
    report("moved");
  });
}

export function recordMove(tx: WriteTx, call: CommandCall, name: string, target: Node): void {
  const standby = standbyRecordOf(volumeView(tx), name);
  changeHome(tx, call, name, tx.nodes.get(target.id) ?? notFound("node", target.id));
  // The new home has all the writes of this copy, but no pool that could prove it.
  if (standby?.conflict === "") releaseStandby(tx, standby.id, "its volumes were moved");
}

export function lockForMove(tx: WriteTx, name: string, lock: VolumeHold, target: Node): void {
  const home = VOLUME_HOMES.get(tx, name);
  if (home && hasCopy(volumeView(tx), target.id, name) === false)
    VOLUME_HOMES.put(tx, name, { ...home, unfinishedNodeId: target.id });
  putLock(tx, name, lock, target);
}

/** The target's superseded copies may have writes of their own, so they stay as replaced data. */
export async function setAsideOldCopies(
  call: CommandCall,
  request: Pick<MoveVolumeRequest, "nodeId" | "replace">,
  target: Node,
  moved: readonly string[],
): Promise<void> {
  const names = moved.filter(
    (name) =>
      !destinationOf(call, target, name, request).replace &&
      call.store.view((tx) => isSetAside(volumeView(tx), target, name)),
  );
  if (names.length === 0) return;
  await call.relay.call(
    target,
    { action: "pool-vacate", names, pool: makePoolOrder() },
    call.signal,
  );
  await untilListed(call, target, names, "gone");
}

async function copyAll(
  outer: CommandCall,
  { request, plan: { source, running }, target, volumes, report }: Move,
  stopUsers: (call: CommandCall) => Promise<void>,
): Promise<void> {
  const { controller, release } = childController(outer.signal);
  const call = { ...outer, signal: controller.signal };
  const abort = (error: unknown): void => controller.abort(error);
  const transferOf = ({ name, labels }: VolumeFacts): Transfer => {
    const destination = destinationOf(call, target, name, request);
    const order = { names: [name], labels, verify: true, ...destination };
    return { source, target, name, order, report };
  };
  const largest = volumes.toSorted((left, right) => right.bytes - left.bytes);
  const secondPasses = new Map<VolumeFacts, SecondPass>();
  try {
    if (
      running.length > 0 &&
      [source, target].every((each) => hasFeature(each, FEATURES.twoPassMoves))
    )
      for (const volume of largest.slice(0, MAX_FIRST_PASSES))
        secondPasses.set(volume, await copyFirstPass(call, transferOf(volume), abort));
    await stopUsers(call);
    for (const volume of volumes) {
      const written = await (secondPasses.get(volume)?.() ??
        copyInOnePass(call, transferOf(volume)));
      await untilListed(call, target, [volume.name], "usable", written);
    }
  } finally {
    abort(new OperationalError("cancelled", "The command has ended"));
    release();
  }
}

export function movePlanOf(tx: ReadTx, { name, nodeId }: MoveVolumeRequest): MovePlan {
  const view = volumeView(tx);
  const uses = usesByName(view);
  if (!uses.has(name)) notFound("volume", name);
  const plan = orPrecondition(planPoolMove(view, uses, name, nodeId));
  if (plan.source.id === nodeId)
    precondition(`volume ${name} is already on ${displayName(plan.source)}`);
  // The target must suit the specs that the successors get.
  const services = plan.services.map((service) => {
    const use = plan.running.find(({ task }) => task.serviceId === service.id);
    return use ? inheritedService(tx, service, use.task) : service;
  });
  return { ...plan, services };
}

/** An empty volume moves like any other, even if a task starts on it now. The node overwrites none. */
async function createMissing(call: CommandCall, { names, source }: MovePlan): Promise<void> {
  for (const name of names) {
    if (!call.store.view((tx) => uncreatedOn(volumeView(tx), name))) continue;
    const chunks = [{ data: EMPTY_ARCHIVE }, { isEnd: true }].map((each) => makeVolumeChunk(each));
    await call.relay.call(source, { action: "write", names: [name] }, call.signal, chunks);
    await untilListed(call, source, [name], "usable");
  }
}

/** Measures for a move by snapshots, and throws if those would omit files. */
export async function measure(
  call: CommandCall,
  plan: Pick<MovePlan, "source" | "names">,
): Promise<readonly VolumeFacts[]> {
  const volumes = await measureFiles(call, plan);
  const nested = volumes.find(({ hasSubvolumes }) => hasSubvolumes);
  return nested ? precondition(subvolumeRefusal(nested.name)) : volumes;
}

/** Also throws if a container that is not a task uses a volume. */
export async function measureFiles(
  { relay, signal }: CommandCall,
  plan: Pick<MovePlan, "source" | "names">,
): Promise<readonly VolumeFacts[]> {
  const { source, names } = plan;
  const replies = await relay.call(source, { action: "measure", names, verify: true }, signal);
  return names.map((name) => {
    const facts = replies.find((reply) => reply.facts?.name === name)?.facts;
    if (!facts)
      throw new OperationalError("internal", `${displayName(source)} did not measure ${name}`);
    const [container] = facts.otherContainers;
    if (container !== undefined)
      precondition(`${displayName(source)}: container ${container} uses volume ${name}: stop it`);
    return facts;
  });
}

/** A target that cannot get the images would leave the services down after the move. */
export function imagesOf({
  services,
}: Pick<MovePlan, "services">): Readonly<Record<string, string>> {
  const containers = services.flatMap(({ spec }) => spec.task.container ?? []);
  return Object.fromEntries(
    containers.map(({ image, pullOptions }) => [image, pullOptions?.registryAuth ?? ""]),
  );
}

function begin(
  tx: WriteTx,
  call: CommandCall,
  request: MoveVolumeRequest,
  planned: MovePlan,
  lock: VolumeHold,
  target: Node,
): void {
  const { names, source, running } = movePlanOf(tx, request);
  if (source.id !== planned.source.id || names.some((name) => !planned.names.includes(name)))
    throw new OperationalError(
      "aborted",
      `the users of volume ${request.name} have changed: try again`,
    );
  for (const name of planned.names) {
    recordHome(tx, name, source, running);
    lockForMove(tx, name, lock, target);
  }
  interruptUses(tx, call, running, `volume ${request.name} is being ${lock.activity}`);
}
