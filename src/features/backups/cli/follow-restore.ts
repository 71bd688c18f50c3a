import { restoreProgress, restoreVolumes } from "../../../api/json/restore-json.ts";
import { listNames } from "../../../base/text.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import { humanDuration } from "../../../cli/format/ago.ts";
import { formatBytes } from "../../../cli/format/quantity.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { TransferBar } from "../../../cli/progress/transfer-bar.ts";
import {
  makeRestoreVolumesRequest,
  type RestoreProgress,
  type RestoreVolumesRequest,
  type BackupSnapshot,
} from "../../../model/generated/types.ts";
import { resultLines } from "../../volumes/cli/volume-client.ts";
import { BACKUPS_PATH } from "./follow.ts";
import { OperationalError } from "../../../base/errors.ts";

/** With an age in `--at`, a repeated command would choose a later point. */
const MAY_CONTINUE =
  'The rewind may continue in the background: see "skein volume ls". If you repeat the command, give the time printed above in --at';

export interface RestoreOutcome {
  readonly planned: readonly string[];
  readonly failed: readonly string[];
  /** The backup of each planned volume. */
  readonly snapshots: ReadonlyMap<string, BackupSnapshot>;
  /** The ID of a surviving copy that is newer than the backup, by volume. */
  readonly newerCopies: ReadonlyMap<string, string>;
}

/** Runs a restore of volumes, and prints its steps. */
export async function followRestore(
  { client, stdout, stderr, clock, interrupt }: CommandContext,
  request: Partial<RestoreVolumesRequest>,
): Promise<RestoreOutcome> {
  const body = restoreVolumes.write(makeRestoreVolumesRequest(request));
  const snapshots = new Map<string, BackupSnapshot>();
  const newerCopies = new Map<string, string>();
  const outcome = { planned: [] as string[], failed: [] as string[], snapshots, newerCopies };
  let shown = { name: "", bar: new TransferBar(stdout, clock) };
  let isRewinding = false;
  try {
    for await (const line of resultLines(client.download(`${BACKUPS_PATH}/restore`, { body }))) {
      const progress = escapeForTerminal(stdout, restoreProgress.read(line, ""));
      const { name, step, message } = progress;
      if (step === "done") return outcome;
      isRewinding = step === "switching" && progress.isPoint;
      if (step !== "copying" || name !== shown.name) {
        shown.bar.erase();
        shown = { name, bar: new TransferBar(stdout, clock) };
      }
      if (step === "copying") shown.bar.show(progress.doneBytes, progress.totalBytes);
      if (step === "planned" || step === "failed") outcome[step].push(name);
      if (step === "planned" && progress.snapshot) snapshots.set(name, progress.snapshot);
      if (progress.newerPoolId !== "") newerCopies.set(name, progress.newerPoolId);
      stdout.write(stepText(progress, clock.wallMs()));
      if (message !== "")
        stderr.write(`${step === "failed" ? "" : "WARNING: "}${name}: ${message}\n`);
    }
  } catch (error) {
    if (!isRewinding || interrupt.aborted || !(error instanceof OperationalError)) throw error;
    refuse(`${error.message}\n${MAY_CONTINUE}`);
  } finally {
    shown.bar.erase();
  }
  return refuse(
    `The daemon is stopping${isRewinding ? `. ${MAY_CONTINUE}` : ": repeat the command"}`,
  );
}

export function checkComplete({ failed }: RestoreOutcome, advice = ""): void {
  if (failed.length > 0) refuse(`Not restored: ${listNames([...new Set(failed)])}${advice}`);
}

function stepText(progress: RestoreProgress, nowMs: number): string {
  const {
    name,
    step,
    hostname,
    services,
    keptAs,
    isPoint,
    snapshot: { timeMs = 0, bytes = 0 } = {},
  } = progress;
  const stops = services.length === 0 ? "" : `, with a restart of ${listNames(services)}`;
  const time = `${new Date(timeMs).toISOString()} (${humanDuration(nowMs - timeMs).toLowerCase()} ago)`;
  switch (step) {
    case "waiting":
      return "Waiting for the nodes to list their volumes\n";
    case "planned":
      return isPoint
        ? `${name}: point of ${time}, on ${hostname}${stops}\n`
        : `${name}: backup of ${time}, ${formatBytes(bytes)}, to ${hostname}${stops}\n`;
    case "preparing":
      return `Preparing ${name}. Its services keep running.\n`;
    case "switching":
      return isPoint ? `Rewinding ${name}. This continues if you interrupt the command.\n` : "";
    case "restored":
      return `Restored ${name} on ${hostname}.${keptAs && keptText(keptAs)}\n`;
    default:
      return "";
  }
}

/** `keptAs` is a volume's name, or a directory's path. */
function keptText(keptAs: string): string {
  const removal = keptAs.startsWith("/") ? "" : ` until you run "skein volume rm ${keptAs}"`;
  return ` Its former data is kept as ${keptAs}${removal}`;
}
