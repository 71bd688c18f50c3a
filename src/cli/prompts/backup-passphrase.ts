import { resolve } from "node:path";
import { PASSPHRASE_HEADER } from "../../api/json/backup-json.ts";
import { passphraseOf, readKeyFile } from "../../security/backup/passphrase.ts";
import { refuse, type CommandContext } from "../command.ts";
import { textFlag } from "../flags/flag.ts";

export const KEY_FILE_FLAG = textFlag(
  "key-file",
  "File with the passphrase or key (default: SKEIN_BACKUP_PASSPHRASE, then a prompt or stdin)",
  { takes: "file" },
);

/**
 * With `confirm`, a terminal asks twice: a mistyped passphrase would make the backup useless.
 * `advice` follows the error for a missing passphrase.
 */
export async function readPassphrase(
  context: CommandContext,
  keyFile: string | undefined,
  { confirm = false, advice = "" } = {},
): Promise<Uint8Array> {
  const passphrase =
    keyFile === undefined
      ? passphraseOf(context.env["SKEIN_BACKUP_PASSPHRASE"] ?? (await prompt(context, confirm)))
      : await readKeyFile(resolve(context.folder, keyFile));
  if (passphrase.length > 0) return passphrase;
  if (keyFile !== undefined) refuse(`the key file ${keyFile} is empty`);
  return refuse(
    `no passphrase was given: type one, set SKEIN_BACKUP_PASSPHRASE or use --key-file${advice}`,
  );
}

async function prompt(context: CommandContext, confirm: boolean): Promise<string> {
  const text = await context.readSecret("Passphrase: ");
  if (confirm && context.ask && text !== (await context.readSecret("Repeat the passphrase: "))) {
    refuse("the passphrases do not match");
  }
  return text;
}

export function passphraseHeaders(passphrase: Uint8Array): Readonly<Record<string, string>> {
  return { [PASSPHRASE_HEADER]: Buffer.from(passphrase).toString("base64") };
}
