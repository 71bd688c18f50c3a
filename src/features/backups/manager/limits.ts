import { OperationalError } from "../../../base/errors.ts";
import { childController } from "../../../system/async/deadline.ts";
import type { BackupProgress } from "../../../model/generated/types.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";

/** A larger first backup needs several attempts. Each reuses what the last one has uploaded. */
const LIMIT_HOURS = 12;
const STALL_MINUTES = 30;

interface ReportingCall extends CommandCall {
  readonly report: (progress: Partial<BackupProgress>) => void;
}

/** Cancels `work` if it takes too long, or if an upload that it reports stops advancing. */
export async function withLimits<Call extends ReportingCall, T>(
  call: Call,
  work: (call: Call) => Promise<T>,
): Promise<T> {
  const { controller, release } = childController(call.signal);
  const failAfter = (ms: number, message: string): (() => void) =>
    call.clock.after(ms, () => controller.abort(new OperationalError("aborted", message)));
  const cancelLimit = failAfter(
    LIMIT_HOURS * 3_600_000,
    `it did not finish within ${LIMIT_HOURS} hours: check its backup command and the storage`,
  );
  let upload: { readonly position: string; readonly cancel: () => void } | undefined;
  const report: ReportingCall["report"] = (progress) => {
    const position = `${progress.name ?? ""} ${progress.doneBytes ?? 0}`;
    if (progress.step === "uploading" && position !== upload?.position) {
      upload?.cancel();
      const message = `its upload has not advanced for ${STALL_MINUTES} minutes: check the node's connection to the storage`;
      upload = { position, cancel: failAfter(STALL_MINUTES * 60_000, message) };
    }
    call.report(progress);
  };
  try {
    return await work({ ...call, report, signal: controller.signal });
  } catch (error) {
    controller.signal.throwIfAborted();
    throw error;
  } finally {
    upload?.cancel();
    cancelLimit();
    release();
  }
}
