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
import { childController, withDeadline } from "../../../../system/async/deadline.ts";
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
import { usesToStop, type GroupPlan } from "../../core/group-plan.ts";
import { backupsLock } from "../upkeep.ts";
import type { RestoreCall } from "./plan-group.ts";

const INVENTORY_MS = 30_000;

/** The node downloads everything while the tasks still run. They stop only for the renames. */
export function restoreGroup(
  call: RestoreCall,
  plan: GroupPlan,
  openHistory: OpenHistory,
): Promise<void> {
  const { locks, relay, entropy, log, report } = call;
  const { items, names, target } = plan;
  const hostname = displayName(target);
  const lock = { id: newId(entropy), activity: `restored on ${hostname}` };
  const { controller, release } = childController(call.signal);
  /** The node reads this once its downloads are complete. */
  async function* permission(): AsyncGenerator<VolumeChunk> {
    await call.update((tx) => begin(tx, call, plan, lock));
    report({ step: "switching", name: names.join(", ") });
    await untilStopped(call, target, names);
    if (call.store.view((tx) => names.some((name) => isInPool(tx, name))))
      await (await openHistory()).keepBeforeRestore(call, names);
    // From here on, a client that disconnects must not leave the services stopped.
    release();
    yield makeVolumeChunk({ isEnd: true });
  }
  const restore = async (): Promise<void> => {
    const order = { names, backup: makeBackupOrder({ restores: items }) };
    const written = new Map<string, VolumeFacts>();
    for await (const { backup, facts } of relay.stream(
      target,
      { action: "restore", ...order },
      controller.signal,
      permission(),
    )) {
      if (backup)
        report({
          step: "copying",
          name: backup.name,
          doneBytes: backup.doneBytes,
          totalBytes: backup.totalBytes,
        });
      if (facts && names.includes(facts.name)) written.set(facts.name, facts);
    }
    await untilReported({ ...call, signal: controller.signal }, plan, written);
    await call.update((tx) => {
      const node = tx.nodes.get(target.id) ?? notFound("node", target.id);
      for (const name of names) {
        checkLock(tx, name, lock);
        if (written.has(name)) changeHome(tx, call, name, node);
        // An inner directory that is younger than the backup starts empty.
        else putHome(tx, { ...homeOn(volumeView(tx), name, node), hold: undefined });
      }
      if (call.request.newName === "") recordLosses(tx, plan, call.clock.wallMs());
    });
    log.info("restored volumes", { volume: names.join(", "), nodeId: target.id });
    for (const item of items) {
      const { name, snapshot } = item;
      const message = call.store.view((tx) => poolWarning(tx, item));
      const keptAs = written.get(name)?.keptAs ?? "";
      report({ step: "restored", name, snapshot, hostname, keptAs, message });
    }
  };
  const sources = (call.request.newName === "" ? names : call.request.names).map(backupsLock);
  return locks.whileLocked([...names, ...sources], call.signal, restore).finally(release);
}

function recordLosses(tx: WriteTx, { items, names }: GroupPlan, nowMs: number): void {
  for (const home of names.flatMap((name) => VOLUME_HOMES.get(tx, name) ?? [])) {
    // An inner directory has no item of its own.
    const item = items.find(({ name }) => name === home.name) ?? items[0];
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

function begin(tx: WriteTx, call: RestoreCall, plan: GroupPlan, lock: VolumeHold): void {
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
