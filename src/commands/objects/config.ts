import { defineCommand, entryOf, type CommandGroup } from "../../cli/command.ts";
import type { Config } from "../../cli/engine-api/stored-data.ts";
import { listFlag, textFlag } from "../../cli/flags/flag.ts";
import { warnAboutLabels } from "../../cli/flags/label-flags.ts";
import { parseLabel } from "../../cli/notation/key-value.ts";
import {
  CONFIG_STYLE,
  configPretty,
  configRow,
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

const CONFIGS: DataKind<Config> = {
  name: "config",
  filters: ["id", "label", "name"],
  style: CONFIG_STYLE,
  sort: sortByName,
  row: configRow,
  pretty: configPretty,
  removalDetails:
    "A config cannot be removed while a service uses it, or an unfinished update may return " +
    "to it. To change a config, create a new one with a different name and update the services.",
};

const create = defineCommand({
  name: "create",
  usage: "[OPTIONS] CONFIG file|-",
  summary: "Create a config from a file or STDIN",
  details:
    "The content (at most 1000 KiB) is mounted as a file in the containers of services that " +
    "use the config. Anyone with API access to a manager can read it, so store passwords in " +
    "secrets.",
  examples: [
    ["skein config create site nginx.conf", "From a file"],
    [
      "skein service create --config source=site,target=/etc/nginx/nginx.conf nginx",
      "Mount the config at a custom path",
    ],
    [
      "skein config create --template-driver golang motd motd.tmpl",
      "Expand placeholders such as {{.Service.Name}} for each task",
    ],
  ],
  seeAlso: ["skein secret create   for passwords and keys"],
  arity: { least: 2, most: 2 },
  flags: {
    label: listFlag("label", "Label of the config (key=value)", parseLabel, { short: "l" }),
    templateDriver: textFlag("template-driver", 'Template driver for the content: "golang"', {
      since: "1.37",
    }),
  },
  run: async (context, { label = [], templateDriver }, [name = "", file = ""]) => {
    const data = await readData(context, file);
    const request = { name, data, labels: label, templateDriver };
    warnAboutLabels(context, "config", Object.fromEntries(request.labels));
    context.stdout.write(`${await createData(context.client, "config", request)}\n`);
  },
});

export const config: CommandGroup = {
  name: "config",
  summary: "Manage configuration files for services",
  commands: [create, inspectCommand(CONFIGS), listCommand(CONFIGS), removeCommand(CONFIGS)].map(
    entryOf,
  ),
};
