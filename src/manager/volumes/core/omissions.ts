import { OMISSIONS, type Omission } from "../../../model/status/omissions.ts";
import type { Task } from "../../../model/generated/types.ts";
import { volumesByName } from "../../../model/task/named-volumes.ts";
import { currentHome, type VolumeView } from "./volume-view.ts";

/** Returns what the home reports. SQLite has no log unless one of the tasks can write. */
export function omissionsOf(
  view: VolumeView,
  name: string,
  users: readonly { readonly task: Task }[],
): readonly Omission[] {
  const home = currentHome(view, name);
  const inventory = home && view.inventoryOf(home.nodeId);
  const isWritten = (): boolean =>
    users.some(({ task }) =>
      volumesByName(task)
        .get(name)
        ?.some(({ mount }) => !mount.readonly),
    );
  return OMISSIONS.filter(
    ({ kind, listedIn }) =>
      inventory?.[listedIn].includes(name) && (kind !== "sqlite" || isWritten()),
  );
}
