import { JobRun_State, TaskState, WriterState_Pause } from "../../../model/generated/types.ts";
import { isEntryJob } from "../../../model/task/service-mode.ts";
import { newId } from "../../../system/entropy.ts";
import { openRun } from "../../orchestrator/schedules/runs.ts";
import { isLive } from "../../orchestrator/task-order.ts";
import { JOB_HISTORIES } from "../../replicated-store/records/job-histories.ts";
import type { WriteTx } from "../../store/store.ts";
import { changeWriter, ownLocation, pauseWriter } from "../../volumes/writer-records.ts";
import type { LeaderDeps } from "../loop-deps.ts";
import { requestStop } from "../task-writes.ts";

type PauseDeps = Pick<LeaderDeps, "clock" | "entropy">;

const PAUSED = "entry jobs were paused";

/** Even with nothing to pause, the new id keeps a copy from taking the original's later backups for its own. */
export function pauseAfterMove(tx: WriteTx, deps: PauseDeps): void {
  changeWriter(tx, { id: newId(deps.entropy) });
  const hasEntryJob = tx.services.all().some(({ spec }) => isEntryJob(spec));
  if (hasEntryJob || ownLocation(tx) !== undefined) pauseWriter(tx, WriterState_Pause.MOVED);
  interruptEntryRuns(tx, deps, PAUSED);
}

export function pauseAsDisplaced(tx: WriteTx, deps: PauseDeps): void {
  pauseWriter(tx, WriterState_Pause.DISPLACED);
  interruptEntryRuns(tx, deps, PAUSED);
}

/** Also stops their tasks, so that no node receives one afterwards. The jobs are then due again. */
export function interruptEntryRuns(tx: WriteTx, deps: PauseDeps, reason: string): void {
  const result = { state: JobRun_State.REPLACED, reason, endedMs: Math.floor(deps.clock.wallMs()) };
  for (const { id } of tx.services.all().filter(({ spec }) => isEntryJob(spec))) {
    const history = JOB_HISTORIES.get(tx, id);
    const open = history && openRun(history);
    if (!open) continue;
    const runs = history.runs.map((run) => (run === open ? { ...run, ...result } : run));
    JOB_HISTORIES.put(tx, id, { ...history, runs });
    for (const task of tx.tasks.ofService(id).filter(isLive))
      requestStop(tx, deps, task, TaskState.SHUTDOWN, reason);
  }
}
