import { randomBytes } from "node:crypto";
import { resolve } from "node:path";
import { backupOverview } from "../../../api/json/backups-json.ts";
import { errorCodeOf } from "../../../base/errors.ts";
import { defineCommand, refuse, type CommandContext } from "../../../cli/command.ts";
import { switchFlag, textFlag } from "../../../cli/flags/flag.ts";
import { readKeyFile } from "../../../security/backup/passphrase.ts";
import { DEFAULT_KEEP } from "../../../model/backups/retention.ts";
import { BACKUPS_PATH, fetchOverview, followBackup } from "./follow.ts";
import { printNotes } from "./list.ts";

const KEY_BYTES = 32;

export const enable = defineCommand({
  name: "enable",
  usage: "[OPTIONS] [LOCATION]",
  summary: "Turn on backups, or change their settings",
  details:
    "LOCATION is s3:https://HOST/BUCKET, sftp:USER@HOST:/PATH, or a directory that all nodes share. " +
    "The first call prints a new key, once. Later calls change only the settings that they name. " +
    "Credentials for S3 are the lines AWS_ACCESS_KEY_ID=… and AWS_SECRET_ACCESS_KEY=…; for SFTP, " +
    "a private key and the server's lines of known_hosts.",
  examples: [
    [
      "skein backup enable s3:https://s3.example.com/shop --credentials-file ../s3.env",
      "Back up every night",
    ],
    ["skein backup enable --schedule @hourly --keep hourly=24,daily=30", "Back up more often"],
    ["skein backup enable --adopt", "Resume after the only manager has moved to another machine"],
  ],
  seeAlso: ["skein restore --rehearse   restore the backups on a spare host"],
  arity: { least: 0, most: 1 },
  flags: {
    credentials: textFlag("credentials", "Copy the storage's credentials from this secret"),
    credentialsFile: textFlag("credentials-file", "Read the storage's credentials from this file"),
    keyFile: textFlag("key-file", "Use the key in this file instead of a new one"),
    schedule: textFlag("schedule", 'Cron expression, or "off" (default "0 3 * * *")'),
    timezone: textFlag("timezone", "Time zone of the schedule (default UTC)"),
    keep: textFlag("keep", `Backups to keep (default ${DEFAULT_KEEP})`),
    now: switchFlag(
      "now",
      "Take a backup and verify it (default: on a terminal, before any backup)",
    ),
    adopt: switchFlag(
      "adopt",
      "Continue and prune the backups of another cluster, which then pauses",
    ),
  },
  run: async (context, flags, [location]) => {
    const { client, stdout, stderr } = context;
    if ([location, ...Object.values(flags)].includes(""))
      refuse("an argument is empty: give a value, or omit it");
    const { settings } = await fetchOverview(client);
    const newKey = (settings ?? flags.keyFile) ? undefined : randomBytes(KEY_BYTES).toString("hex");
    const printKey = (note: string): void => {
      if (newKey === undefined) return;
      stderr.write(`${note}\n`);
      stdout.write(`${newKey}\n`);
    };
    const body = {
      Location: location,
      Credentials: flags.credentialsFile && (await context.readTextFile(flags.credentialsFile)),
      CredentialsSecret: flags.credentials,
      Key: flags.keyFile ? await readKey(context, flags.keyFile) : newKey,
      Schedule: flags.schedule,
      TimeZone: flags.timezone,
      Keep: flags.keep,
      Adopt: flags.adopt,
    };
    if (body.Credentials === "") refuse("--credentials-file: the file is empty");
    const response = await client.post<unknown>(BACKUPS_PATH, body).catch((error: unknown) => {
      if (["cancelled", "unavailable", "deadlineExceeded"].includes(errorCodeOf(error)))
        printKey(
          "The location may have this key already. Save it, and repeat the command with --key-file:",
        );
      throw error;
    });
    printKey("Save this key outside the cluster. It is not shown again, and a restore needs it:");
    const overview = backupOverview.read(response, "");
    printNotes(context, overview);
    const isFirst = !overview.records.some(({ last }) => last);
    const isAttended = context.ask !== undefined && stdout.isTerminal;
    // After --adopt, a backup would become the latest one of the other cluster's data.
    if (flags.now ?? (isAttended && isFirst && flags.adopt !== true)) await saveAndVerify(context);
    else if (isFirst) stderr.write('To back up now, run "skein backup run".\n');
    else if (isAttended) stderr.write('To verify the stored backups, run "skein backup verify".\n');
  },
});

/** Prints to stderr, because stdout has only the key. */
async function saveAndVerify(context: CommandContext): Promise<void> {
  const { stderr } = context;
  try {
    for (const action of ["run", "verify"] as const)
      await followBackup({ ...context, stdout: stderr }, action, []);
  } catch (error) {
    stderr.write(
      'Backups are on, so keep the key. To try again, run "skein backup enable --now".\n',
    );
    throw error;
  }
  stderr.write("The backup is saved and verified.\n");
}

async function readKey({ folder }: CommandContext, path: string): Promise<string> {
  return (
    Buffer.from(await readKeyFile(resolve(folder, path))).toString() ||
    refuse("--key-file: the file is empty")
  );
}
