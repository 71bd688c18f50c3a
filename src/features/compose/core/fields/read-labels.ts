import { ok } from "../../../../base/result.ts";
import { findLabelError, labelWarnings } from "../../../../model/labels/schema/checks.ts";
import type { Labels, Scope } from "../../../../model/labels/schema/label.ts";
import { labelValue } from "../../../../model/labels/schema/value-types.ts";
import { LABELS, settingsOf } from "../../../../model/labels/table.ts";
import { positionOf } from "../located.ts";
import { notation, pairs, record, type Read } from "./read.ts";

type Pairs = ReadonlyMap<string, string>;

/** Reads labels or driver options, and warns about those that do not work as written. */
export function labels(scope: Scope, read: Read<Pairs> = pairs("")): Read<Pairs> {
  return (node, context) => {
    const values = read(node, context);
    for (const [key, value] of values ?? []) {
      // The managers' validation reports this one.
      if (findLabelError(scope, { [key]: value }) !== undefined) continue;
      for (const warning of labelWarnings(scope, { [key]: value })) {
        context.report.warn(positionOf(node, [key]), context.path, warning);
      }
    }
    return values;
  };
}

/** Exempts a service from its project's standby. No spec has this value. */
export const NO_STANDBY = "off";

const SETTINGS = settingsOf("service").flatMap(({ key, type, setting }) => {
  const composeKey = setting.option?.composeKey;
  const read = notation((text) =>
    key === LABELS.standby.key && /^(?:off|false)$/i.test(text)
      ? ok(NO_STANDBY)
      : labelValue(type, text),
  );
  return composeKey === undefined ? [] : { key, composeKey, read };
});

/** The names of labels, which are easily mistaken for keys. */
const refused = Object.fromEntries(
  settingsOf("service").flatMap(({ key, setting: { option, setBy } }) => {
    if (option?.composeKey) return [[key, `write ${option.composeKey}`]];
    const hint = `use ${setBy?.composeKey ?? "deploy.labels"}`;
    return [key, key.slice(key.indexOf(".") + 1)].map((name) => [name, hint] as const);
  }),
);

const settings = record(Object.fromEntries(SETTINGS.map((each) => [each.composeKey, each.read])), {
  refused,
});

/** Reads the key `x-skein` of a service as service labels. */
export const settingLabels: Read<Labels> = (node, context) => {
  const values = settings(node, context);
  return Object.fromEntries(
    SETTINGS.flatMap(({ key, composeKey }) => {
      const value = values?.[composeKey];
      return value === undefined ? [] : [[key, value]];
    }),
  );
};
