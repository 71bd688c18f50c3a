import { backupOverview, backupProgress, backupSnapshot } from "../../api/json/backups-json.ts";
import { OperationalError, reasonOf } from "../../base/errors.ts";
import { listNames } from "../../base/text.ts";
import { refuse, type CommandContext } from "../../cli/command.ts";
import { formatBytes } from "../../cli/format/quantity.ts";
import { escapeForTerminal } from "../../cli/format/terminal-text.ts";
import { TransferBar } from "../../cli/progress/transfer-bar.ts";
import { resultLines } from "../../volumes/cli/volume-client.ts";
import { ExitError } from "../../cli/exit.ts";
import type { BackupOverview, BackupSnapshot } from "../../model/generated/types.ts";

export const BACKUPS_PATH = "/skein/backups";

export async function fetchOverview(client: CommandContext["client"]): Promise<BackupOverview> {
  const json = await client.get(BACKUPS_PATH).catch((error: unknown) => {
    if (reasonOf(error) !== "unknownRoute") throw error;
    return refuse(`The cluster at ${client.host} cannot back up volumes: upgrade its managers`);
  });
  return backupOverview.read(json, "");
}

export async function fetchSnapshots(
  client: CommandContext["client"],
  name: string,
): Promise<readonly BackupSnapshot[]> {
  const list = await client.get<unknown[]>(`${BACKUPS_PATH}/${encodeURIComponent(name)}/snapshots`);
  return list.map((each) => backupSnapshot.read(each, ""));
}

/** Prints the steps of a run or a verification. Throws if any has failed. */
export async function followBackup(
  { client, stdout, stderr, clock }: CommandContext,
  action: "run" | "verify",
  names: readonly string[],
): Promise<void> {
  const query = names.length > 0 ? { volumes: names.join() } : {};
  const failed = new Set<string>();
  let bar = new TransferBar(stdout, clock);
  let shown = "";
  try {
    for await (const line of resultLines(client.download(`${BACKUPS_PATH}/${action}`, { query }))) {
      const { name, step, error, snapshot, doneBytes, totalBytes } = escapeForTerminal(
        stdout,
        backupProgress.read(line, ""),
      );
      if (step === "done" && failed.size === 0) return;
      if (step === "done") throw new ExitError(`Failed for ${listNames([...failed])}`);
      const text =
        step === "waiting" ? "Waiting for another backup or verification" : `${name}: ${step}`;
      if (text === shown) {
        bar.show(doneBytes, totalBytes);
        continue;
      }
      bar.erase();
      [shown, bar] = [text, new TransferBar(stdout, clock)];
      if (step === "failed") {
        failed.add(name);
        stderr.write(`${text}: ${error}\n`);
      } else stdout.write(snapshot ? `${text} ${formatBytes(snapshot.bytes)}\n` : `${text}\n`);
    }
  } finally {
    bar.erase();
  }
  throw new OperationalError(
    "unavailable",
    'The daemon is stopping: "skein backups ls" shows what is saved',
  );
}
