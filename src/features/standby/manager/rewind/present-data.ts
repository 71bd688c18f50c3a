import { messageOf } from "../../../../base/errors.ts";
import { precondition } from "../../../../manager/validation/refuse.ts";
import { dataProblem } from "../../../../manager/volumes/core/problems.ts";
import { historyKey } from "../../../../manager/volumes/core/history.ts";
import { HISTORIES, volumeView } from "../../../../manager/volumes/volume-records.ts";
import { makePoint } from "../../../../model/generated/types.ts";
import { DEFAULT_HISTORY_MS } from "../../../../model/task/history.ts";
import { type CommandCall } from "../../../volumes/manager/command-call.ts";
import { groupWith, standbyGroups } from "../../core/groups.ts";
import { takesRounds } from "../../core/next-step.ts";
import { copyOnce } from "../round.ts";
import { ignoreOperational, type StandbyCall } from "../standby-call.ts";
import { policyOf, pooledNames } from "../../core/history-policy.ts";
import { pointId } from "../../core/points.ts";
import { takenMsOf } from "../../core/snapshots.ts";
import { holdersOf, orderPoints, recordFirstPoint } from "../points.ts";

/** Takes a point on the homes of stopped volumes, so that their restore can be undone. A failure is only logged. */
export async function keepBeforeRestore(
  call: CommandCall,
  names: readonly string[],
): Promise<void> {
  const firstNames = call.store.view((tx) => {
    const view = volumeView(tx);
    const isSound = (name: string): boolean => {
      const home = view.homes.get(name);
      return !!home && !dataProblem(view, home);
    };
    return standbyGroups(view)
      .filter((group) => !group.record?.conflict && policyOf(view, group).keepMs > 0)
      .flatMap(
        (group) => pooledNames(group).find((name) => names.includes(name) && isSound(name)) ?? [],
      );
  });
  for (const name of firstNames)
    await keepPresent(call, name, false).catch((error: unknown) => {
      call.signal.throwIfAborted();
      ignoreOperational(error);
      call.log.warn("no point was taken before a restore", {
        volume: name,
        reason: messageOf(error),
      });
    });
}

/** Returns true once the standby has the present files of the volume's pool. Makes no first copy. */
export async function copyPresent(call: StandbyCall, name: string): Promise<boolean> {
  const group = call.store.view((tx) => groupWith(volumeView(tx), name));
  const standby = call.store.view((tx) => tx.nodes.get(group?.record?.nodeId ?? ""));
  if (!group?.record?.snapshot || !takesRounds(standby)) return false;
  try {
    await copyOnce(call, group);
    return true;
  } catch (error) {
    call.signal.throwIfAborted();
    ignoreOperational(error);
    call.log.warn("a rewind did not reach the standby", { volume: name, reason: messageOf(error) });
    return false;
  }
}

/** Takes a point of the volume's pool: of the latest round on both nodes if `isCopied`, or else on the home. */
export async function keepPresent(
  call: CommandCall,
  name: string,
  isCopied: boolean,
): Promise<void> {
  const { store, clock } = call;
  const group = store.view((tx) => groupWith(volumeView(tx), name));
  if (!group) return;
  const { home, standby } = store.view((tx) => holdersOf(tx, group));
  // A pool whose services have lost their history still has points to restore, and that can be undone too.
  const keepMs = store.view((tx) => policyOf(volumeView(tx), group)).keepMs || DEFAULT_HISTORY_MS;
  const snapshot = isCopied ? (group.record?.snapshot ?? "") : "";
  const takenMs = snapshot === "" ? Math.floor(clock.wallMs()) : takenMsOf(snapshot);
  const point = makePoint({ id: pointId(takenMs), takenMs, keepMs });
  if (!home) return;
  const { pointError } = await orderPoints(call, home, { point, snapshot });
  if (isCopied && standby) await orderPoints(call, standby, { point, snapshot });
  if (pointError !== "") precondition(pointError);
  // `up --data-from` chooses its instant from this record.
  await call.update((tx) => {
    const key = historyKey(group.homeId, group.poolId);
    const status = HISTORIES.get(tx, key);
    if (status) HISTORIES.put(tx, key, { ...status, newestMs: takenMs });
    else recordFirstPoint(tx, group, point);
  });
}
