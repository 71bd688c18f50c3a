import { resolve } from "node:path";
import {
  readBackupFile,
  verifyBackup,
  writeBackupFile,
} from "../../security/backup/backup-file.ts";
import type { Manifest } from "../../security/backup/manifest.ts";
import { defineCommand, refuse, type CommandDefinition } from "../../cli/command.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import {
  KEY_FILE_FLAG,
  passphraseHeaders,
  readPassphrase,
} from "../../cli/prompts/backup-passphrase.ts";
import { BACKUPS_COMMANDS } from "../../features/backups/cli/backups.ts";

export const NO_VOLUMES = 'A state file has no volumes or images: "skein backups" saves those too.';

const stateFile = defineCommand({
  name: "backup",
  usage: "[verify] [OPTIONS] FILE",
  summary: "Write or verify an encrypted backup of the swarm",
  details:
    "Works on any manager while the swarm runs. The file contains services, secrets, configs, " +
    "networks, nodes, join tokens and the root key, but no volumes or images. With 'verify', " +
    "checks every byte of an existing file, without a daemon. Without --key-file or --stale, " +
    "a subcommand of 'skein backups' in place of FILE runs that command.",
  examples: [
    ["skein backup swarm.backup", "Back up with a passphrase"],
    ["skein backup --key-file backup.key swarm.backup", "Back up from a script"],
    ["skein backup verify --key-file backup.key swarm.backup", "Check a backup and its key"],
  ],
  seeAlso: [
    "skein backups enable   also back up volumes and images, on a schedule",
    "skein restore   create a swarm from a backup",
  ],
  arity: { least: 1, most: 2 },
  flags: {
    keyFile: KEY_FILE_FLAG,
    stale: switchFlag("stale", "Back up this manager's state even if the swarm has no leader"),
  },
  run: async (context, { keyFile, stale }, operands) => {
    const { client, stdout, folder, program } = context;
    const isVerify = operands[0] === "verify";
    const [file = "", ...extra] = operands.slice(isVerify ? 1 : 0);
    if (file === "" || file === "-" || extra.length > 0) {
      refuse(`name one file: '${program} backup FILE' or '${program} backup verify FILE'`);
    }
    const path = resolve(folder, file);
    const passphrase = await readPassphrase(context, keyFile, { confirm: !isVerify });
    if (isVerify) {
      const manifest = await verifyBackup(readBackupFile(path), passphrase);
      stdout.write(`${file} is intact.\n${describe(manifest)}`);
      return;
    }
    const options = { query: { stale }, headers: passphraseHeaders(passphrase) };
    const manifest = await writeBackupFile(
      path,
      client.download("/swarm/backup", options),
      passphrase,
    );
    stdout.write(`Wrote and verified ${file}.\n${describe(manifest)}`);
  },
});

/** Words that look like a subcommand, although "skein backups" has none of that name. */
const MISTAKEN_COMMANDS = ["help", "restore", "status"];

const notACommand = defineCommand({
  ...stateFile,
  flags: {},
  run: async (_context, _flags, [word = ""]) =>
    refuse(
      `"backup ${word}" is not a command. See "skein backups ls", "skein restore" and "skein volume restore". ` +
        `To write a state file of that name, name it ./${word}`,
    ),
});

/** One missing letter must not write a file called "run", which looks like a backup of the data. */
export const backup: CommandDefinition = {
  ...stateFile,
  prepare: (line) => {
    const [first = "", ...rest] = line;
    const isForFile = (word: string): boolean => /^--(key-file|stale)(=|$)/.test(word);
    const meant = BACKUPS_COMMANDS.find(({ name, aliases = [] }) =>
      [name, ...aliases].includes(first),
    );
    // `backup verify FILE` has its own meaning.
    const isOwn = rest.some(isForFile) || (first === "verify" && rest.length > 0);
    if (MISTAKEN_COMMANDS.includes(first) && rest.length === 0) return notACommand.prepare(line);
    return meant && !isOwn ? meant.prepare(rest) : stateFile.prepare(line);
  },
};

function describe({ clusterId, createdAt, skeinVersion, index, counts }: Manifest): string {
  const contents = Object.entries(counts).map(
    ([kind, count]) => `${count} ${count === 1 ? kind.slice(0, -1) : kind}`,
  );
  return (
    `  Cluster:   ${clusterId}\n` +
    `  Created:   ${createdAt} by Skein ${skeinVersion}\n` +
    `  Index:     ${index}\n` +
    `  Contents:  ${contents.join(", ")}\n${NO_VOLUMES}\n`
  );
}
