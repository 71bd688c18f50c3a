import { OperationalError } from "../../base/errors.ts";
import { LEAVING_LOCKED } from "../membership/docker-errors.ts";
import { REMOVED } from "../membership/member.ts";
import { hasClusterState, phaseStatus, type Phase } from "../membership/phase.ts";

/** Throws if a node whose manager is not running needs `--force` to leave. */
export function checkUnforcedLeave(phase: Phase, lastError: string): void {
  // A locked node cannot authenticate, so it cannot notify the cluster.
  if (phase.kind === "locked") throw new OperationalError("unavailable", LEAVING_LOCKED);
  // Docker's remedy for an expired certificate is a plain leave. `skein leave` asks first.
  if (phase.kind === "failed" && phase.hasInvalidCertificate === true) return;
  const { error } = phaseStatus(phase, lastError);
  if (!hasClusterState(phase) || error === "" || error === REMOVED) return;
  throw new OperationalError(
    "unavailable",
    "This node is a manager that cannot run, and may have the only copy of the swarm's state. " +
      `Leaving erases it, and needs \`--force\`. To keep it, repair this: ${error}`,
  );
}
