// Each volume has its own repository, so a failed run can leave backups of only a part of a group.

import { err, ok, type Result } from "../../../base/result.ts";
import { listNames } from "../../../base/text.ts";
import type { BackupSnapshot } from "../../../model/generated/types.ts";
import { backupAt, type PointInTime } from "../../../model/backups/point-in-time.ts";

/** The backups of the volumes that one command restores, by name. */
export type Listings = ReadonlyMap<string, readonly BackupSnapshot[]>;

const tagOf = (name: string): string => `with=${name}`;

/** Returns the tags that name the other volumes of the same instant. */
export function groupTags(name: string, group: readonly string[]): readonly string[] {
  return group.filter((other) => other !== name).map(tagOf);
}

/** Skips the backups whose instant another listed volume lacks. */
function commonBackup(
  listings: Listings,
  name: string,
  point: PointInTime,
): Result<BackupSnapshot, string> {
  const own = listings.get(name) ?? [];
  const lacking = ({ tags, timeMs }: BackupSnapshot): readonly string[] =>
    [...listings]
      .filter(
        ([other, list]) =>
          tags.includes(tagOf(other)) && !list.some((each) => each.timeMs === timeMs),
      )
      .map(([other]) => other);
  const nearest = backupAt(own, point, `volume ${name}`);
  if (!nearest.ok || lacking(nearest.value).length === 0) return nearest;
  const common = backupAt(
    own.filter((each) => lacking(each).length === 0),
    point,
    name,
  );
  return common.ok
    ? common
    : err(
        `it has no backup from the same instant as ${listNames(lacking(nearest.value))}: give a later time in --at, or run "skein volume restore ${name}" for it alone`,
      );
}

interface Choice {
  readonly snapshot: BackupSnapshot;
  readonly warning: string;
}

export interface ChosenBackup extends Choice {
  /** The volume to write. It differs from `source` with `--as`. */
  readonly name: string;
  readonly source: string;
}

/**
 * By default, chooses the backup that the cluster has recorded. After a restore of an older state, the
 * repository has later ones, and may no longer have that one.
 */
export function chooseBackup(
  listings: Listings,
  name: string,
  point: PointInTime,
  recorded: BackupSnapshot | undefined,
): Result<Choice, string> {
  const latest = commonBackup(listings, name, point);
  if (!latest.ok) return latest;
  if (!recorded || point.atMs !== 0 || point.snapshotId !== "")
    return ok({ snapshot: latest.value, warning: "" });
  const advice = `for the latest, add "--at now" to "skein volume restore"`;
  const known = commonBackup(listings, name, { ...point, atMs: recorded.timeMs });
  if (!known.ok || !listings.get(name)?.some(({ timeMs }) => timeMs === recorded.timeMs))
    return err(`the backup that this cluster recorded is no longer stored: ${advice}`);
  const warning = known.value === latest.value ? "" : `a later backup exists: ${advice}`;
  return ok({ snapshot: known.value, warning });
}

/** Returns the backup that the user has agreed to. A later one may have the damage that they want to undo. */
export function shownBackup(listings: Listings, name: string, id: string): Result<Choice, string> {
  const snapshot = listings.get(name)?.find((each) => each.id === id);
  return snapshot
    ? ok({ snapshot, warning: "" })
    : err("the backup that was shown has been pruned since: repeat the command");
}
