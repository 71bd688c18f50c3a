import { err, ok } from "../../../base/result.ts";
import { internalLabel, label } from "../schema/label.ts";
import { TEXT, choice, durationMs, type ValueType } from "../schema/value-types.ts";

const MAX_CHARS = 4096;
const DURATION = durationMs(1);

const PAUSE_LIMIT: ValueType<number> = {
  ...DURATION,
  parse: (text) => {
    const ms = DURATION.parse(text);
    return ms.ok && ms.value >= 1000 ? ms : err("it must be a duration from 1s to 1h, such as 30s");
  },
};

const COMMAND: ValueType<string> = {
  ...TEXT,
  parse: (text) =>
    text.trim() !== "" && text.length <= MAX_CHARS && !text.includes("\0")
      ? ok(text)
      : err(`it must be a shell command of up to ${MAX_CHARS} characters`),
};

const PATH: ValueType<string> = {
  ...TEXT,
  parse: (text) =>
    text.startsWith("/") && text.length <= MAX_CHARS && !/\/\.\.?(?:\/|$)|\0/.test(text)
      ? ok(text)
      : err(`it must be an absolute path of up to ${MAX_CHARS} characters, without "." or ".."`),
};

const SETTING = { onInvalid: "reject", replacesTasks: false, support: "managers" } as const;

export const COPY_LABELS = {
  twoPassMoves: internalLabel(
    "io.skein.volumes.two-passes",
    "engine",
    "`true` if the node can copy a volume for a move before its services stop",
  ),
  backupMethod: label({
    key: "skein.backup",
    scopes: ["service"],
    type: choice("pause", "live", "off"),
    default: "pause",
    description:
      "How backups copy the service's volumes: with a short pause, while files may change, or not at all",
    setting: {
      ...SETTING,
      title: "Backup",
      option: {
        flag: "backup",
        composeKey: "backup",
        example: ["live", "Back up a folder of uploads without a pause"],
      },
    },
  }),
  backupPauseLimit: label({
    key: "skein.backup.pause-limit",
    scopes: ["service"],
    type: PAUSE_LIMIT,
    default: "10s",
    description: "Longest pause for a backup, from 1s to 1h. A backup that needs longer fails",
    setting: {
      ...SETTING,
      title: "Backup pause limit",
      option: {
        flag: "backup-pause-limit",
        composeKey: "backup_pause_limit",
        example: ["30s", "Allow a longer pause for a backup"],
      },
    },
  }),
  backupCommand: label({
    key: "skein.backup.command",
    scopes: ["service"],
    type: COMMAND,
    description:
      "Shell command that backups run in the task instead of pausing it. It prints a tar archive of the volume",
    setting: {
      ...SETTING,
      title: "Backup command",
      option: {
        flag: "backup-command",
        composeKey: "backup_command",
        example: ["/backup.sh", "Let a database copy its own files for a backup"],
      },
    },
  }),
  backupPath: label({
    key: "skein.backup.path",
    scopes: ["service"],
    type: PATH,
    description:
      "Directory in the container that the backup command archives, unless it is the service's only volume",
    setting: {
      ...SETTING,
      title: "Backup path",
      option: {
        flag: "backup-path",
        composeKey: "backup_path",
        example: ["/data/db", "Name the directory that the backup command archives"],
      },
    },
  }),
};
