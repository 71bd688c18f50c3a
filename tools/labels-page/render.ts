import { readFileSync } from "node:fs";
import { format, resolveConfig } from "prettier";
import { settingKeys } from "../../src/features/compose/core/x-skein/keys.ts";
import type { Label, Support } from "../../src/model/labels/schema/label.ts";
import { ALL_LABELS, settingsOf, type SettingLabel } from "../../src/model/labels/table.ts";

export const PAGE = "docs/reference/labels.md";
export const KEYS_PAGE = "docs/reference/x-skein.md";
export const SCHEMA = "docs/reference/x-skein.schema.json";

/** A generated table lies between its two comments. The rest of the page is prose. */
const TABLE = /(<!-- generated: (\w+) -->)[^]*?(<!-- end -->)/g;

const TABLES: Readonly<Record<string, () => readonly (readonly string[])[]>> = {
  keys: () => [
    ["key", "value", "default", "effect", "label", "replaces tasks", "applied by"],
    ...settingKeys().map((key) => [
      code(key.name) + (key.isProjectKey ? " (project)" : ""),
      key.choices?.map(code).join(", ") ?? `${key.row.type.name}, such as ${code(key.example)}`,
      code(key.default),
      key.description,
      nameOf(key.row),
      ...rolloutOf(key.row),
    ]),
  ],
  settings: () => [
    ["label", "set on", "value", "default", "effect", "set with", "replaces tasks", "applied by"],
    ...settingsOf()
      .filter(({ setting, scopes }) => !setting.option?.composeKey || scopes.length > 1)
      .map(settingOf),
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
export async function labelsPage(path = PAGE): Promise<string> {
  const page = readFileSync(path, "utf8").replace(
    TABLE,
    (_, start: string, name: string, end: string) => {
      const [head = [], ...rows] = TABLES[name]?.() ?? [];
      const lines = [head, head.map(() => "-"), ...rows].map((cells) => `| ${cells.join(" | ")} |`);
      return [start, lines.join("\n"), end].join("\n\n");
    },
  );
  return format(page, { ...(await resolveConfig(path)), parser: "markdown" });
}

function settingOf(row: SettingLabel): readonly string[] {
  const { option, setBy, onInvalid } = row.setting;
  const onlyWarns = onInvalid === "warn" && row.type.name !== "text";
  const setters = [option ? `--${option.flag}` : setBy?.flag, setBy?.composeKey];
  return [
    nameOf(row),
    scopesOf(row),
    row.type.choices?.map(code).join(", ") ?? row.type.name,
    code(row.default),
    row.description + (onlyWarns ? ". An invalid value only warns" : ""),
    setters.filter(Boolean).map(code).join(", "),
    ...rolloutOf(row),
  ];
}

function rolloutOf({ setting }: SettingLabel): readonly string[] {
  const { replacesTasks, support, since } = setting;
  return [
    replacesTasks ? "yes" : "no",
    supportText(support) + (since ? ` of ${since} or newer` : ""),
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
