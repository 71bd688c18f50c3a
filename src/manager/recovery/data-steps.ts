import type { Step } from "../../model/board/messages.ts";
import type { Task } from "../../model/generated/types.ts";
import { isAnchor, namedVolumesOf } from "../../model/task/named-volumes.ts";
import { backupWith, restoreOf } from "../volumes/core/backup-advice.ts";
import type { VolumeView } from "../volumes/core/volume-view.ts";

/** Further volumes without a backup are named once these have been dealt with. */
const MAX_FORGOTTEN = 3;

/** Returns the steps that give the volumes of a lost node a new home. `tasks` wait for that node. */
export function dataSteps(
  view: VolumeView,
  nodeId: string,
  tasks: readonly Task[],
  nowMs: number,
): readonly Step[] {
  const names = view.homes
    .all()
    .flatMap((home) => (home.nodeId === nodeId && !isAnchor(home.name) ? home.name : []))
    .sort();
  const restore = restoreOf(view, names, nowMs);
  const needed = new Set(tasks.flatMap((task) => namedVolumesOf(task).map(({ name }) => name)));
  const unsaved = names.filter((name) => needed.has(name) && !backupWith(view, name)?.last);
  return [
    ...(restore
      ? [
          {
            text: `${restore.ages}. Restore it, without the later writes:`,
            command: restore.command,
          },
        ]
      : []),
    ...unsaved.slice(0, MAX_FORGOTTEN).map((name) => ({
      text: `${name} has no backup. Unless you have an archive to import, start it empty:`,
      command: `skein volume forget ${name}`,
    })),
  ];
}
