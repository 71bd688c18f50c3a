import { PROJECTS } from "../replicated-store/records/project-records.ts";
import type { ReadTx, Store } from "../store/store.ts";
import { precondition } from "../validation/refuse.ts";
import { authorOf, lostLockText } from "../../model/projects/releases.ts";
import { ownTrialOf } from "../../model/projects/trials.ts";
import { withTrialWrites } from "./trial-writes.ts";

/** Returns a store that refuses the transactions of a command that has lost its project's lock. */
export function fencingStore(store: Store): Store {
  return {
    view: (read) => store.view(read),
    onCommit: (listener) => store.onCommit(listener),
    update: (change, options) =>
      store.update((tx) => {
        const [name, id] = options?.caller?.lock?.split(" ") ?? [];
        if (name === undefined) return change(tx);
        const project = PROJECTS.get(tx, name);
        if (project?.lock?.id !== id) precondition(lostLockText(name));
        return project && ownTrialOf(project) ? withTrialWrites(tx, project, change) : change(tx);
      }, options),
  };
}

/** A deployer need not name its lock, so none may write while an admin has taken it. */
export function checkNotTaken(tx: ReadTx, stack: string): void {
  const lock = PROJECTS.get(tx, stack)?.lock;
  if (lock?.isTaken === true && !lock.isReleased)
    precondition(`${authorOf(lock)} has taken the lock of project ${stack}: try again later`);
}
