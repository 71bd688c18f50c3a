import { InvalidArgumentError, type Command } from "commander";

export interface BackupSchedule {
  readonly directory: string;
  readonly keyFile: string;
  /** Number of daily backups to keep, including the newest. */
  readonly keep: number;
  /** Local time of day, as HH:MM. */
  readonly time: string;
}

export interface BackupStatus {
  isFailing: boolean;
  /** Wall time at which the latest due backup was written. 0 until one is written or found. */
  lastSuccessMs: number;
}

const DEFAULT_KEEP = 7;
const DEFAULT_TIME = "03:00";

interface RawOptions {
  readonly backupDirectory?: string;
  readonly backupKeyFile?: string;
  readonly backupKeep: number;
  readonly backupTime: string;
}

export function addBackupOptions(command: Command, parseCount: (text: string) => number): void {
  command
    .option(
      "--backup-directory <path>",
      "while this node is a manager: write a backup here every night",
    )
    .option("--backup-key-file <file>", "passphrase or key that encrypts the nightly backups")
    .option("--backup-keep <n>", "number of nightly backups to keep", parseCount, DEFAULT_KEEP)
    .option("--backup-time <HH:MM>", "local time of the nightly backup", parseTime, DEFAULT_TIME);
}

export function backupScheduleOf(command: Command): BackupSchedule | undefined {
  const raw = command.opts<RawOptions>();
  const { backupDirectory: directory = "", backupKeyFile: keyFile = "" } = raw;
  if (directory === "" && keyFile === "") {
    if (raw.backupKeep !== DEFAULT_KEEP)
      command.error("error: --backup-keep needs --backup-directory");
    if (raw.backupTime !== DEFAULT_TIME)
      command.error("error: --backup-time needs --backup-directory");
    return undefined;
  }
  if (directory === "") command.error("error: --backup-key-file needs --backup-directory");
  if (keyFile === "") {
    command.error(
      "error: --backup-directory needs --backup-key-file: backups contain the swarm's secrets " +
        'and are always encrypted. Create a key with "openssl rand -base64 32"',
    );
  }
  return { directory, keyFile, keep: raw.backupKeep, time: raw.backupTime };
}

function parseTime(text: string): string {
  if (/^([01]?\d|2[0-3]):[0-5]\d$/.test(text)) return text.padStart(5, "0");
  throw new InvalidArgumentError("It must be a time from 00:00 to 23:59.");
}
