import { backupOverview, backupProgress, backupSnapshot } from "../../../api/json/backups-json.ts";
import { OperationalError, reasonOf } from "../../../base/errors.ts";
import { listNames } from "../../../base/text.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import { formatBytes } from "../../../cli/format/quantity.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { TransferBar } from "../../../cli/progress/transfer-bar.ts";
import { resultLines } from "../../volumes/cli/volume-client.ts";
import { ExitError } from "../../../cli/exit.ts";
import type {
  BackupOverview,
  BackupProgress,
  BackupSnapshot,
} from "../../../model/generated/types.ts";
import { DELETED } from "../../../model/status/backup-status.ts";

export const BACKUPS_PATH = "/skein/backups";

export async function fetchOverview(client: CommandContext["client"]): Promise<BackupOverview> {
  const json = await client.get(BACKUPS_PATH).catch((error: unknown) => {
    if (reasonOf(error) !== "unknownRoute") throw error;
    return refuse(
      `The cluster at ${client.host} cannot back up volumes: upgrade its managers to 0.3.0 or newer`,
    );
  });
  return backupOverview.read(json, "");
}

export async function fetchBackups(
  client: CommandContext["client"],
  name: string,
): Promise<readonly BackupSnapshot[]> {
  const list = await client.get<unknown[]>(`${BACKUPS_PATH}/${encodeURIComponent(name)}/snapshots`);
  return list.map((each) => backupSnapshot.read(each, ""));
}

/** Prints the steps of a run or a verification. Throws if any has failed. */
export async function followBackup(
  context: CommandContext,
  action: "run" | "verify",
  names: readonly string[],
): Promise<void> {
  const failed = await printSteps(context, action, names);
  if (action === "run" && names.length === 0) {
    const { records } = escapeForTerminal(context.stderr, await fetchOverview(context.client));
    for (const { name, omission } of records)
      if (omission !== "" && omission !== DELETED)
        context.stderr.write(`${name} is not covered: ${omission}\n`);
  }
  if (failed.length > 0) throw new ExitError(`Failed for ${listNames(failed)}`);
}

/** Returns the names that have failed. */
async function printSteps(
  { client, stdout, stderr, clock }: CommandContext,
  action: "run" | "verify",
  names: readonly string[],
): Promise<readonly string[]> {
  const query = names.length > 0 ? { volumes: names.join() } : {};
  const failed = new Set<string>();
  /** The latest progress of each name. Nodes work in parallel, so one bar shows the sum. */
  const latest = new Map<string, BackupProgress>();
  const bar = new TransferBar(stdout, clock);
  const sum = (key: "doneBytes" | "totalBytes"): number =>
    [...latest.values()].reduce((total, each) => total + each[key], 0);
  try {
    for await (const line of resultLines(client.download(`${BACKUPS_PATH}/${action}`, { query }))) {
      const progress = escapeForTerminal(stdout, backupProgress.read(line, ""));
      const { name, step, error, warning } = progress;
      if (step === "done") return [...failed];
      const before = latest.get(name);
      if (step === "restarting") for (const each of [failed, latest]) each.clear();
      latest.set(name, step === "uploading" || !before ? progress : { ...before, step });
      if (step === before?.step) {
        if (step === "uploading") bar.show(sum("doneBytes"), sum("totalBytes"));
        continue;
      }
      bar.erase();
      if (step === "failed") {
        failed.add(name);
        stderr.write(`${name}: failed: ${error}\n`);
      } else stdout.write(`${stepText(progress)}\n`);
      if (warning !== "")
        stderr.write(`WARNING: the backup of ${name} is incomplete: ${warning}\n`);
    }
  } finally {
    bar.erase();
  }
  throw new OperationalError(
    "unavailable",
    'The daemon is stopping: "skein backup ls" shows what is saved',
  );
}

function stepText({ name, step, snapshot }: BackupProgress): string {
  if (step === "waiting") return "Waiting for another backup or verification";
  if (step === "restarting") return "The leader has changed: starting again";
  return `${name}: ${step}${snapshot ? ` ${formatBytes(snapshot.bytes)}` : ""}`;
}
