import type { TextOutput } from "../../../cli/cli-environment.ts";
import { EXIT, ExitError } from "../../../cli/exit.ts";
import { exampleOf, settingKeys, type SettingKey } from "../core/x-skein/keys.ts";
import { settingsSchema } from "../core/x-skein/schema.ts";

const MAX_COLUMNS = 100;
const INDENT = "      ";

const INTRODUCTION = `Skein's settings in a Compose file go below a service:

  services:
    web:
      image: nginx
      x-skein:
        route: shop.example.org:80

To give your editor their JSON schema:
  skein help x-skein --json > x-skein.schema.json
Then begin the Compose file with this line:
  # yaml-language-server: $schema=x-skein.schema.json
`;

/** Prints `skein help x-skein`. `line` has the words after that. */
export function printSettingsHelp(stdout: TextOutput, line: readonly string[]): void {
  if (line.join(" ") === "--json") return stdout.write(settingsSchema());
  if (line.length > 0)
    throw new ExitError("'skein help x-skein' accepts only --json, for the schema", EXIT.usage);
  const width = Math.max(20, Math.min(stdout.columns, MAX_COLUMNS) - INDENT.length);
  const keys = settingKeys().map((key) => {
    const lines = describe(key).match(new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S+`, "g")) ?? [];
    return `  ${[exampleOf(key), ...lines].join(`\n${INDENT}`)}\n`;
  });
  stdout.write(`${INTRODUCTION}\nKeys, each with an example:\n${keys.join("")}`);
}

function describe(key: SettingKey): string {
  const notes = [
    key.choices?.join("|"),
    key.default && `default: ${key.default}`,
    key.isProjectKey && "also at the top level",
  ].filter(Boolean);
  return key.description + (notes.length > 0 ? ` (${notes.join("; ")})` : "");
}
