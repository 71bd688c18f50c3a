import type { ServiceSpec } from "../../model/generated/types.ts";
import { isDatabaseImage } from "../../model/images/databases.ts";
import { isNamedVolume } from "../../model/task/mount-kind.ts";
import { mountsOf } from "../../model/task/named-volumes.ts";
import { isOfProject } from "../../model/task/project-habits.ts";
import { rivalryOf, writerOf, writtenStorageOf } from "../../model/task/second-writer.ts";
import type { ReadTx } from "../store/store.ts";
import { precondition } from "../validation/refuse.ts";

/** `up` refuses a second database on a volume before its builds, but two commands can pass that check at once. */
export function checkSecondDatabase(tx: ReadTx, { annotations, task }: ServiceSpec): void {
  const created = writerOf(annotations, task);
  if (!isOfProject(annotations) || !isDatabaseImage(created.image ?? "")) return;
  for (const mount of mountsOf(task).filter((each) => isNamedVolume(each) && !each.readonly)) {
    const writers = tx.services
      .all()
      .filter(({ spec }) => writtenStorageOf(spec.task).includes(mount.source))
      .map(({ spec }) => writerOf(spec.annotations, spec.task));
    // A project may keep what it already shares.
    if (writers.some(({ project }) => project === created.project)) continue;
    const rival = writers.find((each) => rivalryOf(each, created, mount.target) === "databases");
    if (rival)
      precondition(
        `volume ${mount.source} has the data of service ${rival.name}, and a second database could destroy it: give this project another volume name`,
      );
  }
}
