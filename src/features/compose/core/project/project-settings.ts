import { nearest } from "../../../../base/notation/nearest.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { entriesOf, fieldOf, mapValues } from "../edit.ts";
import { settingLabels } from "../fields/read-labels.ts";
import { MISPLACED_SETTINGS } from "../fields/read.ts";
import type { Located, LocatedMap } from "../located.ts";
import type { Report } from "../report.ts";

/** The keys of a service's `x-skein` that the top level can set for every service with data, or with a route. */
export const PROJECT_KEYS = ["standby", "confirm", "history", "history_size", "pool_size"];

/** Reads the top-level `x-skein` as service labels. */
export function readProjectSettings(document: LocatedMap, report: Report): Labels {
  const path = "x-skein";
  // Compose ignores every key that begins with "x-".
  for (const [key, { keyAt, value }] of document.entries) {
    const hasSetting = PROJECT_KEYS.some((each) => fieldOf(value, each));
    if (hasSetting && !document.entries.has(path) && nearest(key, [path]))
      report.warn(keyAt, key, `is ignored: did you mean ${path}?`);
  }
  const node = fieldOf(document, path);
  if (!node || isAnchor(node, fieldOf(document, "services"))) return {};
  if (node.kind !== "map") {
    report.warn(node.at, path, "is ignored: write a map, such as { standby: auto }");
    return {};
  }
  const known = mapValues(node, (value, key) => {
    if (PROJECT_KEYS.includes(key)) return value;
    // YAML reads `{standby:auto}` as one key.
    const closest = key.includes(":") ? key.replace(":", ": ") : nearest(key, PROJECT_KEYS);
    const message = closest ? `is ignored: did you mean ${closest}?` : MISPLACED_SETTINGS;
    report.warn(value.at, `${path}.${key}`, message);
    return undefined;
  });
  return settingLabels(known, { path, report }) ?? {};
}

/** Up to 0.4, the key could only hold an anchor. Such a file means only the services with the alias. */
function isAnchor(node: Located, services: Located | undefined): boolean {
  const aliased = [...entriesOf(services).values()].flatMap(({ value }) =>
    leavesOf(fieldOf(value, "x-skein")),
  );
  return leavesOf(node).some(({ at }) => aliased.some((each) => deepEqual(each.at, at)));
}

function leavesOf(node: Located | undefined): readonly Located[] {
  if (node?.kind !== "map") return node ? [node] : [];
  return [...node.entries.values()].flatMap(({ value }) => leavesOf(value));
}
