import { resolve } from "node:path";
import { nearest } from "../../base/notation/nearest.ts";
import {
  readBackupFile,
  verifyBackup,
  writeBackupFile,
} from "../../security/backup/backup-file.ts";
import type { Manifest } from "../../security/backup/manifest.ts";
import { defineCommand, refuse, type CommandContext } from "../../cli/command.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import type { FlagValues } from "../../cli/flags/parse-flags.ts";
import {
  KEY_FILE_FLAG,
  passphraseHeaders,
  readPassphrase,
} from "../../cli/prompts/backup-passphrase.ts";

export const NO_VOLUMES =
  'A state file has no volumes or images: "skein backup enable" saves those too.';

const FLAGS = {
  keyFile: KEY_FILE_FLAG,
  stale: switchFlag("stale", "Write this manager's state even if the swarm has no leader"),
} as const;

export const exportState = defineCommand({
  name: "export",
  usage: "[OPTIONS] FILE",
  summary: "Write the swarm's state to an encrypted file",
  details:
    "Works on any manager while the swarm runs. The file contains services, secrets, configs, " +
    "networks, nodes, join tokens and the root key, but no volumes or images.",
  examples: [
    ["skein swarm export swarm.backup", "Ask for a passphrase"],
    ["skein swarm export --key-file ../backup.key swarm.backup", "For a script"],
  ],
  seeAlso: [
    "skein backup enable   back up the state with the volumes and images, on a schedule",
    "skein backup verify   check the file and its key",
    "skein swarm restore   create a swarm from the file",
  ],
  arity: { least: 1, most: 1 },
  flags: FLAGS,
  run: writeStateFile,
});

/** Words that look like a subcommand. A file of such a name would be mistaken for a backup of the data. */
const MISTAKEN_COMMANDS = ["help", "restore", "status"];
const LIKELY_COMMANDS = "enable disable run ls list verify restore now create".split(" ");

/** A script may write a file of any name, so a typing error is suspected only before a prompt on a terminal. */
function isMistaken(context: CommandContext, word: string): boolean {
  if (MISTAKEN_COMMANDS.includes(word)) return true;
  const wouldAsk =
    context.ask !== undefined && context.env["SKEIN_BACKUP_PASSPHRASE"] === undefined;
  return wouldAsk && resemblesCommand(word);
}

function resemblesCommand(word: string): boolean {
  return /^[a-z]+$/.test(word) && nearest(word, LIKELY_COMMANDS) !== undefined;
}

/** The released spelling of `swarm export FILE`. */
export const backup = defineCommand({
  ...exportState,
  name: "backup",
  usage: "[verify] [OPTIONS] FILE",
  arity: { least: 1, most: Infinity },
  flags: FLAGS,
  run: async (context, flags, operands) => {
    const [first = "", ...rest] = operands;
    if (first === "verify") return verifyStateFile(context, flags.keyFile, rest);
    if (rest.length > 0 || (isMistaken(context, first) && Object.keys(flags).length === 0))
      refuse(
        `"backup ${first}" is not a command. See "skein backup run", "skein backup ls", "skein volume restore" and "skein swarm restore". ` +
          `To write a state file of that name, run "skein swarm export ./${first}"`,
      );
    const advice = `\nThis would write a state file called ${first}. To back up the volumes now:\n  skein backup run`;
    return writeStateFile(context, flags, operands, resemblesCommand(first) ? advice : "");
  },
});

async function writeStateFile(
  context: CommandContext,
  { keyFile, stale }: FlagValues<typeof FLAGS>,
  operands: readonly string[],
  advice = "",
): Promise<void> {
  const file = oneFile(operands);
  const passphrase = await readPassphrase(context, keyFile, { confirm: true, advice });
  const options = { query: { stale }, headers: passphraseHeaders(passphrase) };
  const manifest = await writeBackupFile(
    resolve(context.folder, file),
    context.client.download("/swarm/backup", options),
    passphrase,
  );
  context.stdout.write(`Wrote and verified ${file}.\n${describe(manifest)}`);
}

export async function verifyStateFile(
  context: CommandContext,
  keyFile: string | undefined,
  operands: readonly string[],
): Promise<void> {
  const file = oneFile(operands);
  const passphrase = await readPassphrase(context, keyFile, { confirm: false });
  const manifest = await verifyBackup(readBackupFile(resolve(context.folder, file)), passphrase);
  context.stdout.write(`${file} is intact.\n${describe(manifest)}`);
}

function oneFile([file = "", ...extra]: readonly string[]): string {
  if (file !== "" && file !== "-" && extra.length === 0) return file;
  return refuse("name one file: 'skein swarm export FILE' or 'skein backup verify FILE'");
}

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
