import { OperationalError } from "../../../../base/errors.ts";
import { usesOf } from "../../../../manager/control-api/volumes.ts";
import type { ReadTx, WriteTx } from "../../../../manager/store/store.ts";
import { orPrecondition, precondition } from "../../../../manager/validation/refuse.ts";
import type { VolumeUse } from "../../../../manager/volumes/core/copies.ts";
import { sourceOf, stoppableUses } from "../../../../manager/volumes/core/move-plan.ts";
import { dataProblem, homeProblem } from "../../../../manager/volumes/core/problems.ts";
import { isRewinding } from "../../../../manager/volumes/core/rewinding.ts";
import { checkRestartable, interruptUses, putLock } from "../../../../manager/volumes/locks.ts";
import { VOLUME_HOMES, volumeView } from "../../../../manager/volumes/volume-records.ts";
import { NodeRole, makeRewind, type Node } from "../../../../model/generated/types.ts";
import { isDownOrRemoved } from "../../../../model/node/condition.ts";
import { FEATURES, hasFeature } from "../../../../model/node/features.ts";
import { displayName, nodeArgument } from "../../../../model/node/node-name.ts";
import { pointTimeText } from "../../../../model/time.ts";
import { newId } from "../../../../system/entropy.ts";
import { untilStored, type CommandCall } from "../../../volumes/manager/command-call.ts";
import type { RewindPlan, VolumePoint } from "../../../volumes/manager/volume-history.ts";
import { checkArrived } from "../points.ts";

export function planRewind({ store }: CommandCall, target: VolumePoint): RewindPlan {
  const { node, running } = store.view((tx) => checked(tx, target));
  const services = new Set(running.map(({ service }) => service.spec.annotations.name));
  return { node, services: [...services].sort() };
}

/**
 * Stores the rewind of all volumes in one transaction, and waits until `completeRewinds` has carried it out.
 * `check` runs in that transaction. Returns the volumes with the replaced data.
 */
export async function rewindVolumes(
  call: CommandCall,
  targets: readonly VolumePoint[],
  check?: (tx: WriteTx) => void,
  chosenId?: string,
): Promise<Record<string, string>> {
  const { store, locks, entropy, signal } = call;
  const names = targets.map(({ name }) => name);
  const runningId = store.view((tx) => idInProgress(tx, targets));
  const id = runningId ?? chosenId ?? newId(entropy);
  if (runningId === undefined)
    await locks.whileLocked(names, signal, () =>
      call.update((tx) => {
        check?.(tx);
        begin(tx, call, targets, id);
      }),
    );
  return followRewind(call, names, id);
}

export async function followRewind(
  { store, signal }: CommandCall,
  names: readonly string[],
  id: string,
): Promise<Record<string, string>> {
  await untilStored(store, (tx) => names.every((name) => hasEnded(tx, name)), signal);
  return store.view((tx) => outcomeOf(tx, names, id));
}

/** A repeated command follows the rewind of its first run. */
function idInProgress(tx: ReadTx, targets: readonly VolumePoint[]): string | undefined {
  const id = targets.flatMap(({ name }) => VOLUME_HOMES.get(tx, name) ?? []).find(isRewinding)
    ?.hold?.id;
  const isPart = ({ name, point }: VolumePoint): boolean => {
    const rewind = VOLUME_HOMES.get(tx, name)?.rewind;
    return rewind?.id === id && rewind?.pointId === point.id;
  };
  return targets.every(isPart) ? id : undefined;
}

function begin(tx: WriteTx, call: CommandCall, targets: readonly VolumePoint[], id: string): void {
  const running = targets.flatMap((target) => checked(tx, target).running);
  for (const { name, point } of targets) {
    putLock(tx, name, { id, activity: `rewound to ${pointTimeText(point.takenMs)}` });
    const home = VOLUME_HOMES.get(tx, name);
    const rewind = makeRewind({ id, pointId: point.id, atMs: Math.floor(call.clock.wallMs()) });
    // A return to the former home would undo the rewind.
    const failover = home?.failover && { ...home.failover, unusedSnapshot: "" };
    if (home) VOLUME_HOMES.put(tx, name, { ...home, rewind, failover });
  }
  const names = targets.map(({ name }) => name).join(", ");
  interruptUses(tx, call, running, `volume ${names} is being rewound`);
}

function checked(
  tx: ReadTx,
  { name, point }: VolumePoint,
): { readonly node: Node; readonly running: readonly VolumeUse[] } {
  const view = volumeView(tx);
  const uses = usesOf(tx, name);
  const node = orPrecondition(sourceOf(view, name, uses));
  // An older leader would end the lock, and start the services before the standby has the result.
  const older = tx.nodes
    .all()
    .find((each) => each.role === NodeRole.MANAGER && !hasFeature(each, FEATURES.history));
  if (older)
    precondition(
      `a rewind needs ${FEATURES.history.requirement} on ${displayName(older)}: upgrade it`,
    );
  checkArrived(name, point);
  if (!point.nodeIds.includes(node.id)) {
    const host = nodeArgument(view, point.nodeIds[0] ?? "");
    precondition(
      `only the standby on ${host} has the point of ${pointTimeText(point.takenMs)}: run "skein volume move ${name} ${host}", and repeat the command`,
    );
  }
  const running = orPrecondition(stoppableUses(view, name, node, uses));
  checkRestartable(tx, running);
  return { node, running };
}

/** Throws if the rewind waits for a repair or a failover. */
function hasEnded(tx: ReadTx, name: string): boolean {
  const view = volumeView(tx);
  const home = VOLUME_HOMES.get(tx, name);
  if (!home || !isRewinding(home)) return true;
  if (
    !isDownOrRemoved(tx.nodes.get(home.nodeId)) &&
    !dataProblem(view, home) &&
    !home.rewind?.error
  )
    return false;
  throw new OperationalError(
    "aborted",
    `${homeProblem(view, home) ?? ""}. The rewind continues in the background: see "skein volume ls"`,
  );
}

function outcomeOf(tx: ReadTx, names: readonly string[], id: string): Record<string, string> {
  const results = names.map((name) => {
    const rewind = VOLUME_HOMES.get(tx, name)?.rewind;
    const own =
      rewind?.id === id ? rewind : makeRewind({ error: "another command has replaced it" });
    return { ...own, name };
  });
  const failed = results.find(({ keptAs }) => keptAs === "");
  if (!failed) return Object.fromEntries(results.map(({ name, keptAs }) => [name, keptAs]));
  const done = results.map(
    ({ name, keptAs }) =>
      keptAs && `. Volume ${name} was rewound, and its former data is ${keptAs}`,
  );
  return precondition(`volume ${failed.name} was not rewound: ${failed.error}${done.join("")}`);
}
