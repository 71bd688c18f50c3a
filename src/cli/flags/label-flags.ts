import { ok, type Result } from "../../base/result.ts";
import type { Labels, Scope } from "../../model/labels/schema/label.ts";
import { labelWarnings } from "../../model/labels/schema/checks.ts";
import { labelValue } from "../../model/labels/schema/value-types.ts";
import { LABELS, settingsOf, type SettingLabel } from "../../model/labels/table.ts";
import type { CliEnvironment } from "../cli-environment.ts";
import type { Flag } from "./flag.ts";
import type { FlagTable } from "./parse-flags.ts";

/** Value of an update flag that removes the label. */
const DEFAULT = "default";

/** Returns the flags of the scope's labels, keyed by label. Their value `null` removes the label. */
export function labelFlags(scope: Scope, command: "create" | "update"): FlagTable {
  return Object.fromEntries(
    settingsOf(scope).flatMap((row) => {
      const name = row.setting.option?.flag;
      return name === undefined ? [] : [[row.key, labelFlag(name, row, scope, command)]];
    }),
  );
}

export function labelFlag(
  name: string,
  row: SettingLabel,
  scope: Scope,
  command: "create" | "update",
): Flag<string | null> {
  const { key, type, description } = row;
  const removal = command === "update" ? [DEFAULT] : [];
  const choices = type.choices && [...type.choices, ...removal];
  const isInherited = scope === "service" && row.scopes.includes("cluster");
  const fallback = isInherited ? "as the swarm" : row.default;
  const notes = [
    type.choices?.join("|"),
    type.separator && "repeatable",
    fallback && `default: ${fallback}`,
    `label ${key}`,
  ];
  // Without this label, `risks` would take the choice of "manual" for an upgraded cluster's default.
  const dropsDefault = scope === "cluster" && key !== LABELS.rebalance.key;
  const accept = (input: string, before?: string | null): Result<string | null, string> => {
    const word = input.toLowerCase();
    const isDefault = word === DEFAULT || (dropsDefault && word === row.default);
    if (command === "update" && isDefault) return ok(null);
    return labelValue(type, type.separator && before ? before + type.separator + input : input);
  };
  return {
    name,
    ...(!type.isSwitch && { takes: type.name }),
    describe: `${description} (${notes.filter(Boolean).join("; ")})`,
    heading: command === "update" ? `Skein settings ("${DEFAULT}" removes one)` : "Skein settings",
    ...(choices && { choices }),
    accept,
  };
}

/** Applies the values of `labelFlags`. Returns `labels` itself if none was given. */
export function withLabelFlags<Current extends Labels | undefined>(
  labels: Current,
  flags: Readonly<Record<string, unknown>>,
): Current | Labels {
  const given = settingsOf().filter(({ key, setting }) => setting.option && key in flags);
  if (given.length === 0) return labels;
  const changed = new Map<string, string>(Object.entries(labels ?? {}));
  for (const { key } of given) {
    const value = flags[key];
    if (typeof value === "string") changed.set(key, value);
    else changed.delete(key);
  }
  return Object.fromEntries(changed);
}

/** Returns an example for each of the flags of an update command, and one of a removal. */
export function labelExamples(
  scope: Scope,
  line: (flag: string) => string,
): readonly (readonly [line: string, effect: string])[] {
  const options = settingsOf(scope).flatMap(({ type, setting: { option } }) =>
    option ? { ...option, value: type.isSwitch ? "" : ` ${option.example[0]}` } : [],
  );
  return [
    ...options.map(({ flag, value, example }) => [line(`--${flag}${value}`), example[1]] as const),
    ...options
      .slice(0, 1)
      .map(({ flag }) => [line(`--${flag} ${DEFAULT}`), "Remove a setting"] as const),
  ];
}

/** For routes whose response has no warnings. */
export function warnAboutLabels(
  { stderr }: Pick<CliEnvironment, "stderr">,
  scope: Scope,
  labels: Labels | undefined,
): void {
  for (const warning of labelWarnings(scope, labels)) stderr.write(`${warning}\n`);
}
