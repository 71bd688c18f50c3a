import { REVISIONS, removeRevisions } from "../../replicated-store/records/revision-records.ts";
import type { LoopDeps } from "../loop-deps.ts";

/** An older leader removes a service without its revisions, so one pass per term finds them all. */
export async function removeOrphanedRevisions({ store }: LoopDeps): Promise<void> {
  const ids = store.view((tx) => REVISIONS.keys(tx).filter((id) => !tx.services.get(id)));
  for (const id of ids) await store.update((tx) => removeRevisions(tx, id), { divisible: true });
}
