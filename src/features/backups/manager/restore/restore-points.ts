import { OperationalError } from "../../../../base/errors.ts";
import { ownValue } from "../../../../base/object/own-value.ts";
import { listNames } from "../../../../base/text.ts";
import { precondition } from "../../../../manager/validation/refuse.ts";
import { BACKUP_RECORDS, BACKUP_SETTINGS } from "../../../../manager/volumes/backup-records.ts";
import { isLost } from "../../../../manager/volumes/core/backup-advice.ts";
import { poolOn, standbyRecordOf } from "../../../../manager/volumes/core/standby.ts";
import { volumeView } from "../../../../manager/volumes/volume-records.ts";
import {
  makeBackupSnapshot,
  type Point,
  type RestoreProgress,
} from "../../../../model/generated/types.ts";
import { displayName } from "../../../../model/node/node-name.ts";
import { isAnchor } from "../../../../model/task/named-volumes.ts";
import { instantText } from "../../../../model/time.ts";
import type { VolumeHistory, VolumePoint } from "../../../volumes/manager/volume-history.ts";
import { commonPoints } from "../../core/choose-points.ts";
import { dataGroupsOf } from "../../core/restore-plan.ts";
import { chooseBackups } from "./choose-backups.ts";
import type { RestoreCall } from "./plan-group.ts";
import { omittedText } from "../../core/group-plan.ts";

/** Distinguishes a point from a backup in `snapshotIds`. */
const POINT_PREFIX = "point:";

/** Returns the volumes that a point serves better than a backup. Those that share a service take the same kind. */
export async function choosePoints(
  call: RestoreCall,
  history: VolumeHistory,
  sources: readonly string[],
): Promise<readonly VolumePoint[]> {
  const { store, request } = call;
  const chosen: VolumePoint[] = [];
  for (const group of store.view((tx) => dataGroupsOf(volumeView(tx), sources))) {
    const listings = new Map<string, readonly Point[]>();
    for (const name of sources.filter((each) => group.names.includes(each)))
      listings.set(name, await candidatesOf(call, history, name));
    const points = [...(commonPoints(listings, request.atMs || Infinity) ?? [])];
    const targets = points.map(([name, point]) => ({ name, point }));
    if (targets.length === 0) checkBackupsOn(call, listings);
    else if (!(await hasNearerBackups(call, targets))) chosen.push(...targets);
  }
  return chosen;
}

async function candidatesOf(
  call: RestoreCall,
  history: VolumeHistory,
  name: string,
): Promise<readonly Point[]> {
  const { newName, nodeId, snapshotIds } = call.request;
  const shownId = ownValue(snapshotIds, name);
  const isEligible = call.store.view((tx) => {
    const view = volumeView(tx);
    const homeId = view.homes.get(name)?.nodeId ?? "";
    if (poolOn(view, homeId, name) === "" && !standbyRecordOf(view, name)) return false;
    // A rewind needs the home. Without backups, its refusal has the better advice.
    const needsBackup = isLost(view, name) && BACKUP_SETTINGS.get(tx, "") !== undefined;
    return newName !== "" || (!needsBackup && ["", homeId].includes(nodeId));
  });
  if (shownId?.startsWith(POINT_PREFIX) === false) return [];
  const points = isEligible ? await history.list(call, name) : [];
  if (shownId === undefined) return points;
  const shown = points.find(({ id }) => POINT_PREFIX + id === shownId);
  return [
    shown ?? precondition("the point that was shown has been deleted since: repeat the command"),
  ];
}

/** Storage that fails is no obstacle to a rewind. */
async function hasNearerBackups(
  call: RestoreCall,
  targets: readonly VolumePoint[],
): Promise<boolean> {
  const names = targets.map(({ name }) => name);
  if (names.some((name) => ownValue(call.request.snapshotIds, name))) return false;
  const pointMs = Math.min(...targets.map(({ point }) => point.takenMs));
  const lastMs = (name: string): number =>
    call.store.view((tx) => BACKUP_RECORDS.get(tx, name)?.last?.timeMs ?? 0);
  if (names.some((name) => lastMs(name) <= pointMs)) return false;
  const backups = await chooseBackups({ ...call, report: () => undefined }, names);
  return backups.filter(({ snapshot }) => snapshot.timeMs > pointMs).length === names.length;
}

function checkBackupsOn(
  { store }: RestoreCall,
  listings: ReadonlyMap<string, readonly Point[]>,
): void {
  if (store.view((tx) => BACKUP_SETTINGS.get(tx, ""))) return;
  const [name] = [...listings].find(([, points]) => points.length === 0) ?? [];
  const firstMs = Math.max(...[...listings.values()].map(([first]) => first?.takenMs ?? 0));
  precondition(
    name === undefined
      ? `backups are off, and the history of ${listNames([...listings.keys()])} begins at ${instantText(firstMs)}: give a later time in --at`
      : `backups are off, and volume ${name} has no point to use: see "skein volume history ${name}", or run "skein backup enable LOCATION"`,
  );
}

/** Rewinds the volumes together, or copies one with `--as`. Reports a failure. */
export async function restorePoints(
  call: RestoreCall,
  history: VolumeHistory,
  targets: readonly VolumePoint[],
): Promise<void> {
  const { request, report, signal } = call;
  try {
    if (request.newName === "") await rewind(call, history, targets);
    else for (const target of targets) await copy(call, history, target);
  } catch (error) {
    if (signal.aborted || !(error instanceof OperationalError)) throw error;
    const name = request.newName || targets.map((each) => each.name).join(", ");
    report({ step: "failed", name, message: error.message });
  }
}

async function rewind(
  call: RestoreCall,
  history: VolumeHistory,
  targets: readonly VolumePoint[],
): Promise<void> {
  const { request, report } = call;
  const plans = targets.map((target) => {
    const { node, services } = history.planRewind(call, target);
    return { ...described(target.point), name: target.name, hostname: displayName(node), services };
  });
  for (const plan of plans)
    report({ ...plan, step: "planned", message: partialText(call, plan.name) });
  if (request.dryRun) return;
  const name = plans.map((plan) => plan.name).join(", ");
  report({ step: "preparing", name, isPoint: true });
  await history.prepareRewind(call, targets);
  report({ step: "switching", name, isPoint: true });
  const kept = await history.rewind(call, targets);
  for (const plan of plans)
    report({ ...plan, step: "restored", keptAs: ownValue(kept, plan.name) ?? "" });
}

async function copy(call: RestoreCall, history: VolumeHistory, target: VolumePoint): Promise<void> {
  const { request, report } = call;
  const { node, bytes, run } = await history.planCopy(call, { ...request, ...target });
  const plan = {
    ...described(target.point, bytes),
    name: request.newName,
    hostname: displayName(node),
  };
  report({ ...plan, step: "planned" });
  if (request.dryRun) return;
  await run((doneBytes) =>
    report({ step: "copying", name: plan.name, doneBytes, totalBytes: bytes }),
  );
  report({ ...plan, step: "restored" });
}

function described({ id, takenMs: timeMs }: Point, bytes = 0): Partial<RestoreProgress> {
  return { isPoint: true, snapshot: makeBackupSnapshot({ id: POINT_PREFIX + id, timeMs, bytes }) };
}

function partialText({ store, request }: RestoreCall, name: string): string {
  const others = store
    .view((tx) => dataGroupsOf(volumeView(tx), [name]))
    .flatMap(({ names }) =>
      names.filter((each) => !isAnchor(each) && !request.names.includes(each)),
    );
  return omittedText(others);
}
