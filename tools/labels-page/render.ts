import { readFileSync } from "node:fs";
import { format, resolveConfig } from "prettier";
import type { Label, Support } from "../../src/model/labels/schema/label.ts";
import { ALL_LABELS, settingsOf, type SettingLabel } from "../../src/model/labels/table.ts";

export const PAGE = "docs/reference/labels.md";

/** A generated table lies between its two comments. The rest of the page is prose. */
const TABLE = /(<!-- generated: (\w+) -->)[^]*?(<!-- end -->)/g;

const TABLES: Readonly<Record<string, () => readonly (readonly string[])[]>> = {
  settings: () => [
    ["label", "set on", "value", "default", "effect"],
    ...settingsOf().map((row) => [
      nameOf(row),
      scopesOf(row),
      row.type.choices?.map(code).join(", ") ?? row.type.name,
      code(row.default),
      row.description,
    ]),
  ],
  usage: () => [
    ["label", "flag", "Compose key", "replaces tasks", "applied by", "invalid value"],
    ...settingsOf().map(usageOf),
  ],
  internal: () => [
    ["label", "on", "meaning"],
    ...ALL_LABELS.filter(({ setting }) => !setting).map((row) => [
      nameOf(row),
      scopesOf(row),
      row.description,
    ]),
  ],
};

/** Returns the page with its tables written from the table of labels. */
export async function labelsPage(): Promise<string> {
  const page = readFileSync(PAGE, "utf8").replace(
    TABLE,
    (_, start: string, name: string, end: string) => {
      const [head = [], ...rows] = TABLES[name]?.() ?? [];
      const lines = [head, head.map(() => "-"), ...rows].map((cells) => `| ${cells.join(" | ")} |`);
      return [start, lines.join("\n"), end].join("\n\n");
    },
  );
  return format(page, { ...(await resolveConfig(PAGE)), parser: "markdown" });
}

function usageOf(row: SettingLabel): readonly string[] {
  const { option, setBy, replacesTasks, support, since, onInvalid } = row.setting;
  return [
    nameOf(row),
    code(option ? `--${option.flag}` : setBy?.flag),
    code(option?.composeKey ? `x-skein.${option.composeKey}` : setBy?.composeKey),
    replacesTasks ? "yes" : "no",
    supportText(support) + (since ? ` of ${since} or newer` : ""),
    row.type.name === "text" ? "" : onInvalid === "reject" ? "error" : "warning",
  ];
}

function supportText(support: Support): string {
  if (support === "managers" || (support !== "skein" && support.onlyManagers)) return "managers";
  return support === "skein" ? "Skein nodes" : "nodes with the [feature](releases.md#features)";
}

function nameOf({ key, suffix }: Label): string {
  if (!suffix) return code(key);
  const names = suffix.pattern.test("") ? [key, key + suffix.name] : [key + suffix.name];
  return names.map(code).join(", ");
}

function scopesOf({ scopes }: Label): string {
  return scopes.map((scope) => scope.replace("Option", " driver option")).join(", ");
}

function code(text: string | undefined): string {
  return text === undefined ? "" : `\`${text}\``;
}
