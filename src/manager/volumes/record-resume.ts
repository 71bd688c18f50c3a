import type { Task } from "../../model/generated/types.ts";
import { namedVolumesOf } from "../../model/task/named-volumes.ts";
import type { WriteTx } from "../store/store.ts";
import { observed } from "./core/standby-state.ts";
import { standbyRecordOf } from "./core/standby.ts";
import { STANDBYS, volumeView } from "./volume-records.ts";

/** A standby's lag stands still while the task's gate is closed, and must count again before that opens. */
export function recordResume(tx: WriteTx, task: Task, seenMs: number): void {
  for (const { name } of namedVolumesOf(task)) {
    const record = standbyRecordOf(volumeView(tx), name);
    if (record && record.seenMs !== seenMs)
      STANDBYS.put(tx, record.id, observed(record, { seenMs }));
  }
}
