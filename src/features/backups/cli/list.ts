import { defineCommand, type CommandContext } from "../../../cli/command.ts";
import { humanDuration } from "../../../cli/format/ago.ts";
import { LISTING_FLAGS } from "../../../cli/format/listing-flags.ts";
import { printListing, type ListingStyle, type Row } from "../../../cli/format/listing.ts";
import { formatBytes } from "../../../cli/format/quantity.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import type {
  BackupOverview,
  BackupRecord,
  BackupSnapshot,
} from "../../../model/generated/types.ts";
import { backupProblem, lastBackupText } from "../../../model/status/backup-status.ts";
import { fetchOverview, fetchBackups } from "./follow.ts";
import { switchFlag } from "../../../cli/flags/flag.ts";
import { UNCLAIMED } from "./await-claim.ts";

const RECORDS: ListingStyle = {
  table: "{{.Name}}\t{{.Last}}\t{{.Size}}\t{{.Method}}",
  headings: {
    Name: "NAME",
    Last: "LAST BACKUP",
    Time: "TIME",
    Size: "SIZE",
    Method: "METHOD",
    Omission: "NOT COVERED",
    Problem: "PROBLEM",
  },
};
const BACKUPS: ListingStyle = {
  table: "{{.ID}}\t{{.Time}}\t{{.Size}}",
  headings: { ID: "ID", Time: "TIME", Size: "SIZE" },
};

export const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS] [VOLUME]",
  summary: "Show each volume's last backup, or all backups of one",
  examples: [
    ["skein backup ls", "What is saved, what has failed, and what is not covered"],
    ["skein backup ls shop_db", "The times to which a volume can be restored"],
  ],
  seeAlso: ["skein backup verify   check the stored data"],
  arity: { least: 0, most: 1 },
  shortNames: { of: "volume", in: "first" },
  flags: {
    ...LISTING_FLAGS,
    quiet: switchFlag("quiet", "Print only names or IDs", { short: "q" }),
  },
  run: async (context, { quiet, format }, [name]) => {
    const { client, stdout, clock } = context;
    if (name !== undefined) {
      const snapshots = await fetchBackups(client, name);
      printListing(stdout, snapshots.map(backupRow), BACKUPS, quiet ? "{{.ID}}" : format);
      return;
    }
    const overview = await fetchOverview(client);
    printListing(
      stdout,
      overview.records.map((each) => recordRow(each, clock.wallMs())),
      RECORDS,
      quiet ? "{{.Name}}" : format,
    );
    if (!quiet && format === undefined) printNotes(context, overview);
  },
});

export function printNotes({ stderr }: CommandContext, overview: BackupOverview): void {
  const { settings, records, isReadOnly, nextRunMs, pause, isAdopting } = escapeForTerminal(
    stderr,
    overview,
  );
  if (!settings) return stderr.write('Backups are off: run "skein backup enable LOCATION".\n');
  const { location, schedule, timeZone, keep } = settings;
  const next =
    nextRunMs === 0 ? "" : ` (${timeZone}), next at ${new Date(nextRunMs).toISOString()}`;
  stderr.write(
    isReadOnly
      ? `WARNING: this cluster is a restored copy, and is not backed up. It only reads ${location}\n`
      : `Location:  ${location}\nSchedule:  ${schedule}${next}\nKeep:      ${keep}\n`,
  );
  if (pause !== "") stderr.write(`WARNING: backups are paused: ${pause}\n`);
  if (isAdopting) stderr.write(UNCLAIMED);
  for (const record of records) {
    const problem = backupProblem(record);
    if (record.omission !== "") stderr.write(`${record.name} is not covered: ${record.omission}\n`);
    if (problem !== undefined) stderr.write(`WARNING: the backup of ${record.name} ${problem}\n`);
  }
}

function recordRow(record: BackupRecord, nowMs: number): Row {
  const { name, last, method, omission } = record;
  return {
    Name: name,
    Last: lastBackupText(record, (ms) => `${humanDuration(nowMs - ms)} ago`),
    Time: last ? new Date(last.timeMs).toISOString() : "",
    Size: last ? formatBytes(last.bytes) : "",
    Method: method,
    Omission: omission,
    Problem: backupProblem(record) ?? "",
  };
}

function backupRow({ id, timeMs, bytes }: BackupSnapshot): Row {
  return { ID: id.slice(0, 8), Time: new Date(timeMs).toISOString(), Size: formatBytes(bytes) };
}
