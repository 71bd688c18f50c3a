import { errorCodeOf } from "../../../../base/errors.ts";
import type { ReadTx, WriteTx } from "../../../../manager/store/store.ts";
import { notFound, orPrecondition, precondition } from "../../../../manager/validation/refuse.ts";
import { withLoss } from "../../../../manager/volumes/core/losses.ts";
import { poolOn } from "../../../../manager/volumes/core/standby.ts";
import {
  makeBackupOrder,
  makeVolumeChunk,
  type RestoreItem,
  type VolumeChunk,
  type VolumeFacts,
  type VolumeHold,
} from "../../../../model/generated/types.ts";
import { displayName } from "../../../../model/node/node-name.ts";
import { childController, unlessAborted, withDeadline } from "../../../../system/async/deadline.ts";
import { newId } from "../../../../system/entropy.ts";
import { homeOn } from "../../../../manager/volumes/core/homes.ts";
import { identityOn } from "../../../../manager/volumes/core/identity.ts";
import { hasCopy, isMarked } from "../../../../manager/volumes/core/volume-view.ts";
import { untilStored, untilStopped } from "../../../volumes/manager/command-call.ts";
import {
  abandonRewind,
  changeHome,
  checkLock,
  interruptUses,
  putLock,
  recordHome,
} from "../../../../manager/volumes/locks.ts";
import { putHome, volumeView, VOLUME_HOMES } from "../../../../manager/volumes/volume-records.ts";
import type { OpenHistory } from "../../../volumes/manager/volume-history.ts";
import { joinedByNode, usesToStop, type GroupPlan } from "../../core/group-plan.ts";
import { backupsLock } from "../upkeep.ts";
import type { RestoreCall } from "./plan-group.ts";

const INVENTORY_MS = 30_000;

/** One node's share of a restore. */
interface Part extends GroupPlan {
  readonly lock: VolumeHold;
  readonly download: PromiseWithResolvers<void>;
}

/**
 * The nodes download everything while the tasks still run. Then all tasks stop before the first rename:
 * a service that ran beside restored data could confirm a write that the next rename drops.
 */
export function restoreGroup(
  call: RestoreCall,
  plans: readonly GroupPlan[],
  openHistory: OpenHistory,
): Promise<void> {
  const { locks, entropy, request } = call;
  const parts = joinedByNode(plans).map((plan): Part => ({
    ...plan,
    lock: { id: newId(entropy), activity: `restored on ${displayName(plan.target)}` },
    download: Promise.withResolvers(),
  }));
  const { controller, release } = childController(call.signal);
  const inner = { ...call, signal: controller.signal };
  let isPermitted = false;
  const permit = async (): Promise<void> => {
    await Promise.all(parts.map(({ download }) => download.promise));
    await stopTasks(inner, parts, openHistory);
    // From here on, neither a client that disconnects nor a failing node may leave the other services stopped.
    release();
    isPermitted = true;
  };
  const restore = async (): Promise<void> => {
    const permitted = permit();
    const failures: unknown[] = [];
    const fail = (error: unknown): void => {
      failures.push(error);
      if (!isPermitted) controller.abort(error);
    };
    await Promise.all(parts.map((part) => restorePart(inner, part, permitted).catch(fail)));
    if (failures.length > 0) throw failures[0];
  };
  const names = parts.flatMap((part) => part.names);
  const sources = (request.newName === "" ? names : request.names).map(backupsLock);
  return locks.whileLocked([...names, ...sources], call.signal, restore).finally(release);
}

async function stopTasks(
  call: RestoreCall,
  parts: readonly Part[],
  openHistory: OpenHistory,
): Promise<void> {
  const names = parts.flatMap((part) => part.names);
  await call.update((tx) => parts.forEach((part) => begin(tx, call, part)));
  call.report({ step: "switching", name: names.join(", ") });
  for (const part of parts) await untilStopped(call, part.target, part.names);
  if (call.store.view((tx) => names.some((name) => isInPool(tx, name))))
    await (await openHistory()).keepBeforeRestore(call, names);
}

async function restorePart(call: RestoreCall, part: Part, permitted: Promise<void>): Promise<void> {
  const { relay, log, report, signal } = call;
  const { items, names, target, lock } = part;
  /** The node reads this once its downloads are complete. */
  async function* permission(): AsyncGenerator<VolumeChunk> {
    part.download.resolve();
    await unlessAborted(permitted, signal);
    yield makeVolumeChunk({ isEnd: true });
  }
  const order = { action: "restore" as const, names, backup: makeBackupOrder({ restores: items }) };
  const written = new Map<string, VolumeFacts>();
  for await (const { backup, facts } of relay.stream(target, order, signal, permission())) {
    if (backup) {
      const { name, doneBytes, totalBytes } = backup;
      report({ step: "copying", name, doneBytes, totalBytes });
    }
    if (facts && names.includes(facts.name)) written.set(facts.name, facts);
  }
  await untilReported(call, part, written);
  await call.update((tx) => {
    const node = tx.nodes.get(target.id) ?? notFound("node", target.id);
    for (const name of names) {
      checkLock(tx, name, lock);
      if (written.has(name)) changeHome(tx, call, name, node);
      // An inner directory that is younger than the backup starts empty.
      else putHome(tx, { ...homeOn(volumeView(tx), name, node), hold: undefined });
    }
    if (call.request.newName === "") recordLosses(tx, part, call.clock.wallMs());
  });
  log.info("restored volumes", { volume: names.join(", "), nodeId: target.id });
  for (const item of items) {
    const { name, snapshot } = item;
    const message = call.store.view((tx) => poolWarning(tx, item));
    const keptAs = written.get(name)?.keptAs ?? "";
    report({ step: "restored", name, snapshot, hostname: displayName(target), keptAs, message });
  }
}

function recordLosses(tx: WriteTx, { items, names }: GroupPlan, nowMs: number): void {
  for (const home of names.flatMap((name) => VOLUME_HOMES.get(tx, name) ?? [])) {
    // An inner directory has no item of its own.
    const item =
      items.find(({ name }) => name === home.name) ??
      items.find(({ inner }) => Object.hasOwn(inner, home.name));
    VOLUME_HOMES.put(tx, home.name, withLoss(home, "restore", item?.snapshot?.timeMs ?? 0, nowMs));
  }
}

function poolWarning(tx: ReadTx, { name, keepsPool }: RestoreItem): string {
  if (!keepsPool || isInPool(tx, name)) return "";
  return `its pool is full or damaged, so the data is outside it until the service restarts once more. Keep the old data until "skein volume history ${name}" shows no point to copy`;
}

function isInPool(tx: ReadTx, name: string): boolean {
  return poolOn(volumeView(tx), VOLUME_HOMES.get(tx, name)?.nodeId ?? "", name) !== "";
}

function begin(tx: WriteTx, call: RestoreCall, { lock, ...plan }: Part): void {
  const running = orPrecondition(usesToStop(volumeView(tx), call.request, plan));
  for (const name of plan.names) {
    if (running.some((use) => use.name === name)) recordHome(tx, name, plan.target, running);
    abandonRewind(tx, name);
    putLock(tx, name, lock, plan.target);
  }
  interruptUses(tx, call, running, `volume ${plan.names.join(", ")} is being ${lock.activity}`);
}

/** The identities must be equal, because the inventory may still show the replaced files. */
async function untilReported(
  { store, clock, signal }: RestoreCall,
  { names, target }: GroupPlan,
  written: ReadonlyMap<string, VolumeFacts>,
): Promise<void> {
  const isReported = (tx: ReadTx): boolean =>
    names.every((name) => {
      const view = volumeView(tx);
      const facts = written.get(name);
      if (hasCopy(view, target.id, name) !== true) return !facts;
      return (
        !isMarked(view, target.id, name) && identityOn(view, target.id, name) === facts?.identity
      );
    });
  await withDeadline(clock, INVENTORY_MS, signal, (inner) =>
    untilStored(store, isReported, inner),
  ).catch((error: unknown) => {
    if (errorCodeOf(error) !== "deadlineExceeded") throw error;
    precondition(
      `${displayName(target)} has not listed its volumes: check its daemon, and try again`,
    );
  });
}
