import { unreachable } from "../../../base/assert.ts";
import { OperationalError } from "../../../base/errors.ts";
import {
  type Service,
  UpdateStatus_UpdateState,
  makeUpdateStatus,
} from "../../../model/generated/types.ts";
import { pullFailureIn, taskFailureIn } from "../../../model/status/stored-texts.ts";
import { timestampOf } from "../../../model/time.ts";
import { returnsByDefault } from "../../orchestrator/update/bad-release.ts";
import { promoted, hasCanary } from "../../orchestrator/update/canary-specs.ts";
import { refusedRollback } from "../../orchestrator/update/canary.ts";
import type { UpdateVerdict } from "../../orchestrator/update/update.ts";
import { recordRevision } from "../../replicated-store/records/revision-records.ts";
import { changeSpec } from "../../specs/change-spec.ts";
import type { WriteTx } from "../../store/store.ts";
import type { LoopDeps } from "../loop-deps.ts";

/** The status messages are Swarm's: clients match on them. */
export function writeUpdateStatus(
  tx: WriteTx,
  deps: LoopDeps,
  service: Service,
  verdict: UpdateVerdict,
): void {
  const { clock, log } = deps;
  const now = timestampOf(clock.wallMs());
  const status = service.updateStatus;
  const { ROLLBACK_STARTED, UPDATING } = UpdateStatus_UpdateState;
  const { ROLLBACK_PAUSED, PAUSED, ROLLBACK_COMPLETED, COMPLETED } = UpdateStatus_UpdateState;
  const rollback = status?.state === ROLLBACK_STARTED;
  switch (verdict.kind) {
    case "goOn":
      break;
    case "start":
      setUpdateStatus(tx, service, {
        state: UPDATING,
        startedAt: now,
        message: "update in progress",
      });
      break;
    case "canary":
      if (verdict.status.message !== status?.message)
        setUpdateStatus(tx, service, { ...status, ...verdict.status });
      break;
    case "promote":
      tx.update("service", promoted(service, now));
      break;
    case "complete":
      setUpdateStatus(tx, service, {
        ...status,
        state: rollback ? ROLLBACK_COMPLETED : COMPLETED,
        completedAt: now,
        message: rollback ? rollbackCompleted(service, status.message) : "update completed",
      });
      break;
    case "pause":
      log.warn("update paused", { serviceId: service.id, reason: verdict.message });
      setUpdateStatus(tx, service, {
        ...status,
        state: rollback ? ROLLBACK_PAUSED : PAUSED,
        message: verdict.message,
      });
      break;
    case "rollBack":
      rollBack(tx, deps, service, verdict);
      break;
    default:
      unreachable(verdict);
  }
}

/** Pauses the update instead if the previous spec is no longer valid, as after a secret's removal. */
function rollBack(
  tx: WriteTx,
  deps: LoopDeps,
  service: Service,
  { message, cause }: Extract<UpdateVerdict, { kind: "rollBack" }>,
): void {
  const at = timestampOf(deps.clock.wallMs());
  let next: Service;
  try {
    next = changeSpec(tx, service, { kind: "automaticRollback", message }, at);
  } catch (error) {
    if (!(error instanceof OperationalError)) throw error;
    return writeUpdateStatus(tx, deps, service, refusedRollback(service, cause, error.message));
  }
  deps.log.warn("update rolled back", { serviceId: service.id, reason: message });
  tx.update("service", next);
  recordRevision(tx, service.id, service, { at, author: "leader", cause: "automatic rollback" });
}

/** A failed pull or probe leaves no failed task behind, so only this message can show the cause. */
function rollbackCompleted({ spec }: Service, startMessage: string): string {
  const cause = returnsByDefault(spec) ? taskFailureIn(startMessage)?.cause : undefined;
  const failure = pullFailureIn(startMessage) ?? cause;
  return failure === undefined ? "rollback completed" : `rollback completed after ${failure}`;
}

/** Continues an update that has paused for a task which has now answered. */
export function resumeUpdate(tx: WriteTx, service: Service): void {
  const { PAUSED, UPDATING } = UpdateStatus_UpdateState;
  const status = service.updateStatus;
  if (status?.state !== PAUSED || !returnsByDefault(service.spec) || hasCanary(service)) return;
  setUpdateStatus(tx, service, { ...status, state: UPDATING, message: "update in progress" });
}

export function setUpdateStatus(
  tx: WriteTx,
  service: Service,
  status: Parameters<typeof makeUpdateStatus>[0],
): void {
  tx.update("service", { ...service, updateStatus: makeUpdateStatus(status) });
}
