import { stat } from "node:fs/promises";
import { resolve } from "node:path";
import { defineCommand, entryOf, type CommandGroup } from "../../cli/command.ts";
import { KEY_FILE_FLAG } from "../../cli/prompts/backup-passphrase.ts";
import { disable, run } from "../../features/backups/cli/backups.ts";
import { enable } from "../../features/backups/cli/enable.ts";
import { followBackup } from "../../features/backups/cli/follow.ts";
import { list } from "../../features/backups/cli/list.ts";
import { backup, verifyStateFile } from "./backup.ts";

const verify = defineCommand({
  name: "verify",
  usage: "[OPTIONS] [VOLUME...|FILE]",
  summary: "Read all stored data, and check that it is intact",
  details:
    "The leader downloads every backup of the volumes. Without this command, it checks a tenth each week. " +
    "For a file from 'skein swarm export', the command checks every byte itself, without a daemon.",
  examples: [
    ["skein backup verify", "Check the state, the images and all volumes"],
    ["skein backup verify --key-file ../backup.key swarm.backup", "Check a state file and its key"],
  ],
  seeAlso: ["skein backup ls   show what is saved"],
  arity: { least: 0, most: Infinity },
  flags: { keyFile: KEY_FILE_FLAG },
  run: async (context, { keyFile }, operands) => {
    const found = await stat(resolve(context.folder, operands[0] ?? "")).catch(() => undefined);
    if (keyFile !== undefined || found?.isDirectory() === false)
      return verifyStateFile(context, keyFile, operands);
    // Only now, because a file's check needs no daemon.
    const names = await context.fullNames?.({ of: "volume", in: "all" }, operands);
    return followBackup(context, "verify", names ?? operands);
  },
});

export const backups: CommandGroup = {
  name: "backup",
  summary: "Back up the state, images and volumes on a schedule",
  commands: [enable, run, list, verify, disable].map(entryOf),
  fallback: backup,
};
