import { defineCommand } from "../../../cli/command.ts";
import { BACKUPS_PATH, followBackup } from "./follow.ts";

export const run = defineCommand({
  name: "run",
  usage: "[VOLUME...]",
  summary: "Back up now",
  details:
    "Saves the volumes, by default all, and then the state and the stored images. Volumes that " +
    "share a task are saved together. Without arguments, it also names what is not covered. The exit status is 1 if any part fails. Ctrl-C cancels the rest.",
  examples: [
    ["skein backup run", "Back up everything"],
    ["skein backup run shop_db", "Back up a database before a migration"],
  ],
  seeAlso: ["skein backup ls   show what is saved"],
  arity: { least: 0, most: Infinity },
  shortNames: { of: "volume", in: "all" },
  flags: {},
  run: (context, _flags, names) => followBackup(context, "run", names),
});

export const disable = defineCommand({
  name: "disable",
  usage: "",
  summary: "Stop backing up, and keep the stored backups",
  details:
    "The cluster forgets the key and the credentials. To continue later, enable backups with --key-file.",
  examples: [["skein backup disable", "Stop all backups"]],
  seeAlso: ["skein backup enable   with --schedule off, stops only the schedule"],
  arity: { least: 0, most: 0 },
  flags: {},
  run: async ({ client, stdout }) => {
    await client.delete(BACKUPS_PATH);
    stdout.write("Backups are off. The stored ones remain: keep their key.\n");
  },
});
