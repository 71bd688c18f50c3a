import { OperationalError } from "../../base/errors.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import type { HistoryFiles } from "../../system/storage/history-files.ts";
import type { Archive } from "./archive.ts";
import { BUDGETS, FILE_SPAN_MS, excessFiles } from "./core/retention.ts";

/** A budget can be exceeded by this much. */
const CHECK_BYTES = 8 << 20;
/** Logs shrink to leave this much beyond the disk's reserve, for their own new lines and for events. */
const HEADROOM_BYTES = 64 << 20;
const RETRY_MS = 5000;

interface PrunerDeps extends Pick<Context, "clock" | "log"> {
  readonly archive: Archive;
  readonly files: HistoryFiles;
  readonly barrier: (signal: AbortSignal) => Promise<void>;
}

/** Deletes the files that are too old, purged or over budget: hourly, after growth, and on `wake`. */
export async function runPruner(deps: PrunerDeps, wake: Wake, signal: AbortSignal): Promise<void> {
  const { clock, log, archive } = deps;
  let grownBytes = 0;
  const stop = archive.onGrowth((_file, bytes) => {
    grownBytes += bytes;
    if (grownBytes >= CHECK_BYTES) wake.set();
  });
  while (!signal.aborted) {
    grownBytes = 0;
    const ms = await prune(deps, signal).then(
      () => FILE_SPAN_MS,
      (error: unknown) => {
        if (!(error instanceof OperationalError) && !signal.aborted) throw error;
        log.debug("cannot delete old events, samples and logs yet", { error });
        return RETRY_MS;
      },
    );
    await wake.wait(signal, { clock, ms });
  }
  stop();
}

async function prune(deps: PrunerDeps, signal: AbortSignal): Promise<void> {
  const { clock, archive, files, barrier } = deps;
  await archive.load();
  const unwanted = archive.stored(archive.folders()).filter((each) => !archive.isWanted(each));
  // A store that is replaying its log has the settings of an earlier time.
  if (unwanted.length > 0) await withDeadline(clock, RETRY_MS, signal, barrier);
  for (const file of unwanted)
    if (!signal.aborted && !archive.isWanted(file)) await archive.remove(file);
  for (const [kind, budget] of Object.entries(BUDGETS)) {
    const stored = archive.stored(archive.folders(kind));
    const used = stored.reduce((sum, { size }) => sum + size, 0);
    const room = kind === "logs" ? used + (await files.spareBytes()) - HEADROOM_BYTES : Infinity;
    // The last lines may explain why the disk has filled.
    const bytes = Math.min(budget.bytes, Math.max(room, CHECK_BYTES));
    for (const file of excessFiles(stored, { ...budget, bytes }))
      if (!signal.aborted) await archive.remove(file);
  }
}
