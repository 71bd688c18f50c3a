import type { ReadTx } from "../../../manager/store/store.ts";
import { orPrecondition, precondition } from "../../../manager/validation/refuse.ts";
import type { VolumeUse } from "../../../manager/volumes/core/copies.ts";
import { stoppableUses } from "../../../manager/volumes/core/move-plan.ts";
import { POOL_ACTIVITIES } from "../../../manager/volumes/core/problems.ts";
import { withoutFailure } from "../../../manager/volumes/core/standby-state.ts";
import { poolOn } from "../../../manager/volumes/core/standby.ts";
import { checkRestartable, interruptUses, putLock } from "../../../manager/volumes/locks.ts";
import { volumeView, STANDBYS } from "../../../manager/volumes/volume-records.ts";
import { makeVolumeChunk, type VolumeChunk } from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { newId } from "../../../system/entropy.ts";
import { untilInventory, untilStopped } from "../../volumes/manager/command-call.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { releaseCopy, sameGroup, changeRecord } from "./records.ts";
import { homeNodeOf, poolOrder, type TurnCall } from "./standby-call.ts";
import { requireCurrentHome } from "./compare.ts";
import { withProgress } from "./progress.ts";
import { watchPools } from "../../volumes/manager/emptied-pools.ts";

const LEFT = "its volumes have left their pool";

interface Relocation {
  /** The pool to enter, or "" for none. */
  readonly id: string;
  readonly names: readonly string[];
  /** The other groups whose pools change. */
  readonly others: readonly StandbyGroup[];
}

/**
 * Moves volumes of the group into a pool, or out of theirs. The caller must have their locks. The home copies them while
 * the services and the rounds run, and these stop only for the changes. The data keeps its identity, so no record changes.
 */
export function relocate(
  call: TurnCall,
  group: StandbyGroup,
  move: Relocation,
  onStop: () => void,
): Promise<void> {
  return call.borrow(
    move.others.flatMap(({ names }) => names),
    (borrowed) => {
      // On an older home, a round of the pool would cancel the copy into it.
      if (move.id === "" || hasFeature(homeNodeOf(call, group), FEATURES.liveRelocations)) {
        borrowed.lend();
        call.lend();
      }
      return copyAndSwap({ ...borrowed, reclaim: call.reclaim }, group, move, onStop);
    },
  );
}

async function copyAndSwap(
  call: TurnCall,
  group: StandbyGroup,
  { id, names }: Relocation,
  onStop: () => void,
): Promise<void> {
  const { store, relay, entropy, log, signal } = call;
  const home = homeNodeOf(call, group);
  if (!hasFeature(home, FEATURES.standby))
    precondition(`${displayName(home)} does not run ${FEATURES.standby.requirement}: upgrade it`);
  const activity = id === "" ? POOL_ACTIVITIES.outOf : POOL_ACTIVITIES.into;
  const lock = { id: newId(entropy), activity };
  const runningIn = (tx: ReadTx): readonly VolumeUse[] => {
    const { uses } = sameGroup(tx, group);
    return names.flatMap((name) =>
      orPrecondition(
        stoppableUses(
          volumeView(tx),
          name,
          home,
          uses.filter((use) => use.name === name),
        ),
      ),
    );
  };
  /** The node reads this once its first pass is complete. */
  async function* permission(): AsyncGenerator<VolumeChunk> {
    await call.reclaim();
    signal.throwIfAborted();
    await call.update((tx) => {
      const running = runningIn(tx);
      // The copy belongs to the lineage of the pool that the volumes leave.
      if (id !== group.poolId) releaseCopy(tx, call, group.record?.id ?? "", LEFT);
      for (const name of names) putLock(tx, name, lock);
      interruptUses(tx, call, running, `volume ${names.join(", ")} is being ${activity}`);
    });
    onStop();
    await untilStopped(call, home, names);
    yield makeVolumeChunk({ isEnd: true });
  }
  store.view((tx) => checkRestartable(tx, runningIn(tx)));
  await requireCurrentHome(call, group);
  const reportPools = watchPools(call, home.id, names);
  await withProgress(call, names, "pooling", 0, async () => {
    await relay.call(home, poolOrder("pool-relocate", { id }, names), signal, permission());
    await untilInventory(call, home, (view) =>
      names.every(
        (name) =>
          view.inventoryOf(home.id)?.names.includes(name) && poolOn(view, home.id, name) === id,
      ),
    );
  });
  await call.update((tx) =>
    changeRecord(tx, STANDBYS.get(tx, group.record?.id ?? ""), withoutFailure),
  );
  await reportPools(LEFT);
  log.info("moved volumes into or out of a pool", { volume: names.join(", "), nodeId: home.id });
}
