// The source of the JSON schema, docs/reference/x-skein.md and `skein help x-skein`.

import { LABELS, settingsOf, type SettingLabel } from "../../../../model/labels/table.ts";
import { NO_STANDBY } from "../fields/read-labels.ts";
import { PROJECT_KEYS } from "../project/project-settings.ts";

export interface SettingKey {
  readonly name: string;
  readonly row: SettingLabel;
  /** All values, if they are few. */
  readonly choices: readonly string[] | undefined;
  /** Absent if the cluster's label decides. */
  readonly default: string | undefined;
  readonly example: string;
  /** The row's description, with what only a Compose file needs. */
  readonly description: string;
  readonly isProjectKey: boolean;
}

/** Returns the keys of a service's `x-skein`, in the order of the table of labels. */
export function settingKeys(): readonly SettingKey[] {
  return settingsOf("service").flatMap((row) => {
    const { composeKey: name, example: [example = ""] = [] } = row.setting.option ?? {};
    if (name === undefined) return [];
    const { choices, separator, isSwitch } = row.type;
    const isInherited = row.scopes.includes("cluster");
    const sentences = [
      row.description,
      separator && `Separate several with "${separator}"`,
      isInherited && "The default is the cluster's setting",
    ];
    const extra = row.key === LABELS.standby.key ? [NO_STANDBY] : [];
    return {
      name,
      row,
      choices: isSwitch ? ["true", "false"] : choices && [...choices, ...extra],
      default: isInherited ? undefined : row.default,
      example,
      description: sentences.filter(Boolean).join(". "),
      isProjectKey: PROJECT_KEYS.includes(name),
    };
  });
}

/** Returns the example as YAML. */
export function exampleOf({ name, example }: SettingKey): string {
  return `${name}: ${/^[\w/]/.test(example) ? example : JSON.stringify(example)}`;
}
