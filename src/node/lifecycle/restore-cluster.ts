import type { RestoreReport } from "../../api/json/backup-json.ts";
import type { RestoreFromRequest, RestoreRequest } from "../../api/node-control.ts";
import { errorCodeOf } from "../../base/errors.ts";
import { prepareRestore, type RestoreHooks } from "../state-backup/restore.ts";
import { leadsNewCluster } from "../membership/create-cluster.ts";
import { checkOutside } from "../membership/phase.ts";
import type { DaemonDeps } from "../membership/start-member.ts";
import type { Supervisor } from "./supervisor.ts";

/** Makes this node the only manager of a cluster with the contents of a backup. */
export async function restoreCluster(
  supervisor: Supervisor,
  deps: DaemonDeps,
  request: RestoreRequest | RestoreFromRequest,
  signal: AbortSignal,
  hooks?: RestoreHooks,
): Promise<RestoreReport> {
  if ("destination" in request) {
    const { restoreFromLocation } = await import("../backups/restore-cluster.ts");
    const restore = (file: RestoreRequest, own: RestoreHooks): Promise<RestoreReport> =>
      restoreCluster(supervisor, deps, file, signal, own);
    return restoreFromLocation({ stateDirectory: deps.directory.path, restore }, request, signal);
  }
  // Outside the queue, so that a stalled upload does not block other membership changes.
  const { options, report, commit } = await prepareRestore(request, deps, signal, hooks);
  if (request.dryRun) return report;
  await supervisor.transitions.run(async () => {
    checkOutside(supervisor.phase);
    await supervisor.withRollback(options, async () => {
      // Commit before starting: workers must never follow a cluster that a crash would discard.
      supervisor.start(await commit(deps.directory));
      await untilLeading(supervisor, signal);
    });
  });
  return report;
}

/** Has no deadline, because the time to load the store depends on its size. */
async function untilLeading(supervisor: Supervisor, signal: AbortSignal): Promise<void> {
  for (;;) {
    try {
      await supervisor.until(leadsNewCluster, signal);
      return;
    } catch (error) {
      if (signal.aborted || errorCodeOf(error) !== "deadlineExceeded") throw error;
    }
  }
}
