import { ownValue } from "../../../base/object/own-value.ts";
import { listNames, shortened } from "../../../base/text.ts";
import { type GatedNode } from "../../node/feature-gate.ts";
import { FEATURES, announces, type Feature } from "../../node/features.ts";
import { LABELS, settingsOf, type SettingLabel } from "../table.ts";
import type { Labels, Scope } from "./label.ts";

const MAX_QUOTED = 200;

/** A setting that some nodes would ignore or misread. Unlike a gated feature, it is not refused. */
export interface SupportCheck {
  readonly affects: (node: GatedNode) => boolean;
  readonly warning: (hostnames: string) => string;
}

/** Returns no checks for most labels, so that callers need not list the nodes. */
export function supportChecks(scope: Scope, labels: Labels): readonly SupportCheck[] {
  const checks: SupportCheck[] = [];
  for (const row of settingsOf(scope)) {
    const text = labels[row.key];
    if (text !== undefined && row.type.parse(text).ok) checks.push(...checksOf(scope, row, text));
  }
  return checks;
}

export function supportWarnings(
  checks: readonly SupportCheck[],
  nodes: readonly GatedNode[],
): readonly string[] {
  return checks.flatMap(({ affects, warning }) => {
    const hostnames = nodes.filter(affects).map(({ hostname }) => hostname);
    return hostnames.length === 0 ? [] : warning(listNames(hostnames.sort()));
  });
}

function checksOf(scope: Scope, row: SettingLabel, text: string): readonly SupportCheck[] {
  const { key, type, setting } = row;
  const checks: SupportCheck[] = [];
  if (setting.support === "skein" && row.read({ [key]: text }) !== row.read({})) {
    checks.push({
      affects: ({ labels }) => labels !== undefined && LABELS.version.read(labels) === undefined,
      warning: (names) =>
        `Docker Engine on ${names} ignores ${key} on the connections that it balances`,
    });
  }
  const feature =
    typeof setting.support === "object"
      ? ownValue<Feature>(FEATURES, setting.support.feature)
      : undefined;
  if (
    feature?.level !== undefined &&
    scope === "cluster" &&
    row.read({ [key]: text }) !== row.read({})
  ) {
    checks.push({
      affects: ({ isManager, labels }) =>
        isManager && labels !== undefined && !announces(labels, feature),
      warning: (names) =>
        `${names} ignores ${key} while it leads: run ${feature.requirement} there`,
    });
  }
  const normalized = type.normalize?.(text) ?? text;
  if (setting.since) {
    checks.push({
      affects: (node) => node.isManager && runsOldRelease(node),
      warning: (names) =>
        `skeind 0.1.0 on ${names} ignores ${key} while it leads: upgrade it to ${setting.since}`,
    });
  } else if (normalized !== text) {
    checks.push({
      affects: runsOldRelease,
      warning: (names) =>
        `skeind 0.1.0 on ${names} cannot read ${key}=${shortened(text, MAX_QUOTED)}: write ${normalized}`,
    });
  }
  return checks;
}

/** True for 0.1.0, the only release that does not announce its number. */
function runsOldRelease({ labels }: GatedNode): boolean {
  return LABELS.version.read(labels) !== undefined && LABELS.release.read(labels) === undefined;
}
