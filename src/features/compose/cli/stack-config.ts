import { stringify } from "yaml";
import { defineCommand } from "../../../cli/command.ts";
import { choiceFlag, switchFlag } from "../../../cli/flags/flag.ts";
import { findingText } from "../core/report.ts";
import { validateStack } from "./stack/validate-stack.ts";
import { readStackFiles } from "./files/stack-files.ts";
import { printedConfig } from "./printed-config.ts";
import { STACK_FILE_FLAGS } from "./stack-flags.ts";

export const config = defineCommand({
  name: "config",
  usage: "[OPTIONS]",
  summary: "Print the merged and interpolated Compose files",
  details:
    "Validates the files and prints them as one document. Warns about values that a manager would reject.",
  examples: [
    ["skein stack config -c compose.yaml -c production.yaml", "Merge two files"],
    [
      "skein stack config -c compose.yaml --format json",
      "Print JSON; exits with 1 if a file is invalid",
    ],
  ],
  seeAlso: ["skein stack deploy   deploy the files"],
  arity: { least: 0, most: 0 },
  flags: {
    ...STACK_FILE_FLAGS,
    skipInterpolation: switchFlag("skip-interpolation", "Do not expand variables"),
    format: choiceFlag("format", "Output format, default yaml", ["yaml", "json"]),
  },
  run: async (context, flags) => {
    const files = await readStackFiles(context, flags);
    if (flags.skipInterpolation !== true) {
      // Only warn: the output helps to find the cause.
      const findings = validateStack("stack", files, {
        secrets: [],
        configs: [],
        environments: new Map(),
      });
      for (const finding of findings) context.stderr.write(`${findingText(finding)}\n`);
    }
    const plain = printedConfig(files, {
      isInterpolated: flags.skipInterpolation !== true,
      folder: context.folder,
    });
    const isJson = flags.format === "json";
    // Quote `yes` and `22:22`, which YAML 1.1 parsers do not read as strings.
    context.stdout.write(
      isJson ? `${JSON.stringify(plain, null, 2)}\n` : stringify(plain, { compat: "yaml-1.1" }),
    );
  },
});
