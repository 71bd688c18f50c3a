import { defineCommand, entryOf, refuse, type CommandGroup } from "../../cli/command.ts";
import type { Secret } from "../../cli/engine-api/stored-data.ts";
import { listFlag, textFlag } from "../../cli/flags/flag.ts";
import { warnAboutLabels } from "../../cli/flags/label-flags.ts";
import { parseLabel } from "../../cli/notation/key-value.ts";
import {
  SECRET_STYLE,
  secretPretty,
  secretRow,
  sortByName,
} from "../../cli/format/objects/stored-data.ts";
import {
  createData,
  inspectCommand,
  listCommand,
  readData,
  removeCommand,
  type DataKind,
} from "../../cli/objects/stored-data.ts";

const SECRETS: DataKind<Secret> = {
  name: "secret",
  filters: ["id", "label", "name", "names"],
  style: SECRET_STYLE,
  sort: sortByName,
  row: secretRow,
  pretty: secretPretty,
  removalDetails:
    "A secret cannot be removed while a service uses it, or an unfinished update may return " +
    "to it. To rotate a secret, create a new one with a different name and update the services.",
};

const create = defineCommand({
  name: "create",
  usage: "[OPTIONS] SECRET [file|-]",
  summary: "Create a secret from a file or STDIN as content",
  details:
    "The content (at most 500 KiB) is stored in the swarm's encrypted log. It is sent only to " +
    "nodes whose tasks use it, and mounted there as an in-memory file. The API never returns " +
    "it.",
  examples: [
    ["skein secret create tls-key server.key", "From a file"],
    ["skein secret create db-password -", "From stdin, without writing a file"],
    [
      "skein service create --name db --secret db-password postgres",
      "Mount the secret at /run/secrets/db-password",
    ],
    [
      "skein service create --secret source=tls-key,target=key.pem,uid=33,mode=0400 nginx",
      "Choose the file's name, owner and mode",
    ],
  ],
  seeAlso: ["skein config create   for non-sensitive files"],
  arity: { least: 1, most: 2 },
  flags: {
    label: listFlag("label", "Label of the secret (key=value)", parseLabel, { short: "l" }),
    driver: textFlag("driver", "Secret driver", { short: "d", since: "1.31" }),
    templateDriver: textFlag("template-driver", 'Template driver for the content: "golang"', {
      since: "1.37",
    }),
  },
  run: async (context, { label = [], driver, templateDriver }, [name = "", file]) => {
    if (driver !== undefined && file !== undefined) {
      refuse("When using secret driver secret data must be empty: omit the file");
    }
    if (driver === undefined && file === undefined) {
      refuse('secret file is required: specify a file, or "-" for stdin');
    }
    const data = file === undefined ? undefined : await readData(context, file, unreadable(name));
    const request = { name, data, labels: label, templateDriver, driver };
    warnAboutLabels(context, "secret", Object.fromEntries(request.labels));
    context.stdout.write(`${await createData(context.client, "secret", request)}\n`);
  },
});

/** Does not repeat the argument, which is often the secret itself. */
function unreadable(name: string): string {
  return (
    "cannot read the file of the second argument: check that it exists and is readable. " +
    `To give the secret itself, send it to standard input:\n  printf %s "$VALUE" | skein secret create ${name} -`
  );
}

export const secret: CommandGroup = {
  name: "secret",
  summary: "Manage passwords and keys for services",
  commands: [create, inspectCommand(SECRETS), listCommand(SECRETS), removeCommand(SECRETS)].map(
    entryOf,
  ),
};
