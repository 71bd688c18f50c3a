import { messageOf } from "../../../../base/errors.ts";
import { volumeView } from "../../../../manager/volumes/volume-records.ts";
import { FEATURES, hasFeature } from "../../../../model/node/features.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import type { CommandCall } from "../../../volumes/manager/command-call.ts";
import type { VolumePoint } from "../../../volumes/manager/volume-history.ts";
import { type StandbyGroup, standbyGroups } from "../../core/groups.ts";
import { pooledNames } from "../../core/history-policy.ts";
import { holdersOf, isCopyCurrent, isSettled } from "../points.ts";
import { sameGroup } from "../records.ts";
import { type StandbyCall, ignoreOperational, poolOrder } from "../standby-call.ts";
import type { Standbys } from "../standbys.ts";
import { planRewind } from "./begin.ts";
import { copyPresent, keepPresent } from "./present-data.ts";

/** A pool that hangs must not keep a project locked. */
const LIMIT_MS = 600_000;

/** Clones the points' files on homes and standbys while the services run. After a failure, the rewind does that itself. */
export async function prepareRewind(
  standbys: Standbys,
  call: CommandCall,
  targets: readonly VolumePoint[],
): Promise<void> {
  const prepare = async (group: StandbyGroup): Promise<void> => {
    const own = targets.filter(({ name }) => pooledNames(group).includes(name));
    const sourcePointId = own[0]?.point.id;
    if (sourcePointId === undefined) return;
    const names = own.filter(({ point }) => point.id === sourcePointId).map(({ name }) => name);
    try {
      await withDeadline(call.clock, LIMIT_MS, call.signal, (signal) =>
        preparePool(standbys, { ...call, signal }, group, sourcePointId, names),
      );
    } catch (error) {
      if (call.signal.aborted) return;
      ignoreOperational(error);
      call.log.warn("a rewind was not prepared", {
        volume: names.join(", "),
        reason: messageOf(error),
      });
    }
  };
  await Promise.all(call.store.view((tx) => standbyGroups(volumeView(tx))).map(prepare));
  call.signal.throwIfAborted();
  // A home may have failed meanwhile.
  for (const target of targets) planRewind(call, target);
}

async function preparePool(
  standbys: Standbys,
  call: CommandCall,
  group: StandbyGroup,
  sourcePointId: string,
  names: readonly string[],
): Promise<void> {
  const { store, relay, clock, signal } = call;
  const [name = ""] = names;
  const { home } = store.view((tx) => holdersOf(tx, group));
  const isUndisturbed = (): boolean => store.view((tx) => isSettled(tx, sameGroup(tx, group)));
  if (!home || !hasFeature(home.node, FEATURES.preparedRewinds) || !isUndisturbed()) return;
  // A first copy is not interrupted: it would begin again.
  const hasStandby = isCopyCurrent(group, clock.wallMs());
  await relay.call(
    home.node,
    poolOrder("pool-prepare", { id: home.poolId, sourcePointId }, names),
    signal,
  );
  if (!isUndisturbed()) return;
  // The first point after the cloning measures every file, which must not fall into the stop.
  if (!hasStandby) return keepPresent(call, name, false);
  const send = async (inner: StandbyCall): Promise<void> => {
    if (!isUndisturbed()) return;
    // The second round has the writes made during the first.
    const isCopied = (await copyPresent(inner, name)) && (await copyPresent(inner, name));
    await keepPresent(inner, name, isCopied);
  };
  await standbys.command(call, group.names, send, { yields: true });
}
