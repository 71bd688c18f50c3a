import { defineCommand, entryOf, type CommandGroup } from "../../../cli/command.ts";
import { enable } from "./enable.ts";
import { BACKUPS_PATH, followBackup } from "./follow.ts";
import { list } from "./list.ts";

const run = defineCommand({
  name: "run",
  usage: "[VOLUME...]",
  summary: "Back up now",
  details:
    "Saves the volumes, by default all, and then the state and the stored images. Volumes that " +
    "share a task are saved together. Without arguments, it also names what is not covered. The exit status is 1 if any part fails. Ctrl-C cancels the rest.",
  examples: [
    ["skein backups run", "Back up everything"],
    ["skein backups run shop_db", "Back up a database before a migration"],
  ],
  seeAlso: ["skein backups ls   show what is saved"],
  arity: { least: 0, most: Infinity },
  flags: {},
  run: (context, _flags, names) => followBackup(context, "run", names),
});

const verify = defineCommand({
  name: "verify",
  usage: "[VOLUME...]",
  summary: "Read all stored data, and check that it is intact",
  details:
    "The leader downloads every backup of the volumes. Without this command, it checks a tenth each week.",
  examples: [["skein backups verify", "Check the state, the images and all volumes"]],
  seeAlso: ["skein backups ls   show what is saved"],
  arity: { least: 0, most: Infinity },
  flags: {},
  run: (context, _flags, names) => followBackup(context, "verify", names),
});

const disable = defineCommand({
  name: "disable",
  usage: "",
  summary: "Stop backing up, and keep the stored backups",
  details:
    "The cluster forgets the key and the credentials. To continue later, enable backups with --key-file.",
  examples: [["skein backups disable", "Stop all backups"]],
  seeAlso: ["skein backups enable   with --schedule off, stops only the schedule"],
  arity: { least: 0, most: 0 },
  flags: {},
  run: async ({ client, stdout }) => {
    await client.delete(BACKUPS_PATH);
    stdout.write("Backups are off. The stored ones remain: keep their key.\n");
  },
});

export const BACKUPS_COMMANDS = [enable, run, list, verify, disable];

export const backups: CommandGroup = {
  name: "backups",
  summary: "Back up the state, images and volumes on a schedule",
  commands: BACKUPS_COMMANDS.map(entryOf),
};
