import { OperationalError, errorCodeOf, messageOf } from "../../../base/errors.ts";
import type {
  BackupProgress,
  BackupSnapshot,
  RepositoryAccess,
} from "../../../model/generated/types.ts";
import { STATE_RECORD } from "../../../model/status/backup-status.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { withLimits } from "./limits.ts";
import type { BackupSeams } from "./seams.ts";
import { destinationOf } from "./settings.ts";
import type { Turns } from "./turns.ts";

export interface BackupCall extends CommandCall {
  readonly seams: BackupSeams;
  /** Lets one run or verification at a time work on a repository, which has the key of its name. */
  readonly turns: Turns;
  readonly report: (progress: Partial<BackupProgress>) => void;
}

/** Detects a server that accepts connections but never answers. */
const LIST_MS = 120_000;
/** Errors are stored, and a node chooses their text. */
const MAX_ERROR_CHARS = 1000;

export function accessOf(
  { store, seams }: Pick<BackupCall, "store" | "seams">,
  name: string,
): RepositoryAccess {
  const destination = store.view(destinationOf);
  return name === STATE_RECORD
    ? seams.stateAccess(destination)
    : seams.volumeAccess(destination, name);
}

export function listBackups(
  { seams, clock, signal }: Pick<BackupCall, "seams" | "clock" | "signal">,
  access: RepositoryAccess,
  limitMs = LIST_MS,
): Promise<readonly BackupSnapshot[]> {
  return withDeadline(clock, limitMs, signal, (inner) => seams.open(access).snapshots(inner)).catch(
    (error: unknown) => {
      if (errorCodeOf(error) !== "deadlineExceeded") throw error;
      throw new OperationalError(
        "failedPrecondition",
        `${access.url} has not answered for ${limitMs / 1000} s`,
      );
    },
  );
}

/** Reports a failure of `work` and returns its text, or "" after a success. A cancellation is thrown. */
export async function attempt(
  call: BackupCall,
  names: readonly string[],
  work: (limited: BackupCall) => Promise<unknown>,
): Promise<string> {
  const { signal, log, report } = call;
  try {
    signal.throwIfAborted();
    await withLimits(call, work);
    return "";
  } catch (cause) {
    signal.throwIfAborted();
    const error = messageOf(cause).slice(0, MAX_ERROR_CHARS);
    log.warn("a backup step failed", { volume: names.join(), error: cause });
    for (const name of names) report({ name, step: "failed", error });
    return error;
  }
}
