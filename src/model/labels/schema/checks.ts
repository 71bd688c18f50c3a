import { nearest } from "../../../base/notation/nearest.ts";
import { ownValue } from "../../../base/object/own-value.ts";
import { shortened } from "../../../base/text.ts";
import type { Node, ServiceSpec } from "../../generated/types.ts";
import { ALL_LABELS, settingsOf } from "../table.ts";
import { SCOPES, type Label, type Labels, type Scope } from "./label.ts";

// An unknown or misplaced label is only a warning, because it may belong to a newer release or to
// the user.

const PREFIX = "skein.";
const SETTINGS = settingsOf().filter(({ key }) => key.startsWith(PREFIX));
/** The first word of a key, and the rest without a port. */
const KEY_PARTS = /^(?:io\.)?([a-z]+)[._/-](.+?)(?:\.(?:target-)?\d.*)?$/;
/** These limits bound the size of a response, and the time spent on suggestions. */
const MAX_QUOTED = 200;
const MAX_WARNINGS = 10;
const MAX_LISTED = 10;

/** Returns the labels that an update sets. A stored invalid value must not block other changes. */
export function labelsSetBy(labels: Labels, stored: Labels): Labels {
  return Object.fromEntries(
    Object.entries(labels).filter(([key, value]) => ownValue(stored, key) !== value),
  );
}

/** Returns an error message for the first value that must be rejected. */
export function findLabelError(scope: Scope, labels: Labels): string | undefined {
  for (const [key, value] of Object.entries(labels)) {
    const row = rowOf(key);
    if (row?.setting?.onInvalid !== "reject" || !row.scopes.includes(scope)) continue;
    const error = valueError(row, key, value);
    if (error !== undefined) return error;
  }
  return undefined;
}

/** Describes the labels that look like settings but do not work as written. */
export function labelWarnings(scope: Scope, labels: Labels = {}): readonly string[] {
  const warnings: string[] = [];
  for (const [key, value] of Object.entries(labels)) {
    const warning = labelWarning(scope, key, value);
    if (warning !== undefined && warnings.push(warning) === MAX_WARNINGS) break;
  }
  return warnings;
}

export function serviceLabelWarnings({ annotations, task }: ServiceSpec): readonly string[] {
  const labels = annotations.labels;
  // Stack files often share one list of labels between a service and its containers.
  const containerLabels = labelsSetBy(task.container?.labels ?? {}, labels);
  return [...labelWarnings("service", labels), ...labelWarnings("container", containerLabels)];
}

export function nodeLabelWarnings(nodes: readonly Node[]): readonly string[] {
  const warnings: string[] = [];
  for (const { id, spec, description } of nodes) {
    const own = [
      ...labelWarnings("node", spec.annotations.labels),
      ...labelWarnings("engine", description?.engine?.labels),
    ];
    warnings.push(...own.map((text) => `node ${description?.hostname ?? id}: ${text}`));
    if (warnings.length >= MAX_WARNINGS) break;
  }
  return warnings;
}

function rowOf(key: string): Label | undefined {
  return key.startsWith(PREFIX) ? ALL_LABELS.find((row) => row.matches(key)) : undefined;
}

function valueError({ type }: Label, key: string, value: string): string | undefined {
  const parsed = type.parse(value);
  if (parsed.ok) return undefined;
  // An error about one item of a list quotes that item.
  const subject = parsed.error.startsWith("it ") ? `${key}=${value}` : key;
  return `label ${quoted(subject)}: ${quoted(parsed.error)}`;
}

function labelWarning(scope: Scope, key: string, value: string): string | undefined {
  const row = rowOf(key);
  if (!row) {
    const advice =
      suggestion(scope, key) ?? (key.startsWith(PREFIX) ? settingList(scope) : undefined);
    return advice && `${SCOPES[scope]} has no setting ${quoted(key)}: ${advice}`;
  }
  if (!row.scopes.includes(scope)) {
    const kind = scope.endsWith("Option") ? "driver option" : `${scope} label`;
    return `${kind} ${quoted(key)} has no effect: ${whereToSet(row)}`;
  }
  const error = valueError(row, key, value);
  if (error === undefined) return undefined;
  const effect = row.readInvalid
    ? `It counts as ${row.type.format(row.readInvalid(value))}`
    : "It is ignored";
  return `${SCOPES[scope]} has the ${error}. ${effect}`;
}

/** True for "skein" in any case, and for a typo of it such as "skien". */
export function resemblesSkein(word: string): boolean {
  return /^s[a-z]{3,5}$/i.test(word) && nearest(word.toLowerCase(), ["skein"]) !== undefined;
}

/** Names the setting that the key resembles, also if its prefix is mistyped. */
function suggestion(scope: Scope, key: string): string | undefined {
  const [, prefix = "", name = ""] = KEY_PARTS.exec(key.slice(0, MAX_QUOTED).toLowerCase()) ?? [];
  if (!resemblesSkein(prefix) || ALL_LABELS.some((row) => row.matches(key))) return undefined;
  // The common prefix would make all names look similar.
  const names = SETTINGS.map((row) => row.key.slice(PREFIX.length));
  const closest = nearest(name, names);
  const row = SETTINGS.find((_, index) => names[index] === closest);
  if (!row) return undefined;
  return `did you mean ${row.key}?${row.scopes.includes(scope) ? "" : ` If so, ${whereToSet(row)}`}`;
}

function settingList(scope: Scope): string {
  const keys = SETTINGS.filter(({ scopes }) => scopes.includes(scope)).map(({ key }) => key);
  if (keys.length === 0) return "Skein ignores it";
  const page = scope === "service" ? "docs/reference/x-skein.md" : "docs/reference/labels.md";
  const rest = keys.length > MAX_LISTED ? ` and the others in ${page}` : "";
  return `its settings are ${keys.slice(0, MAX_LISTED).join(", ")}${rest}`;
}

const HOW_TO_SET: Partial<Record<Scope, string>> = {
  service: "the service, with --label or deploy.labels",
  cluster: "the swarm, with skein swarm update",
  networkOption: "the network, with --opt or driver_opts",
};

function whereToSet({ scopes, setting }: Label): string {
  if (!setting) return `Skein writes it on ${scopes.map((scope) => SCOPES[scope]).join(" or ")}`;
  return `set it on ${scopes.map((scope) => HOW_TO_SET[scope] ?? SCOPES[scope]).join(", or on ")}`;
}

function quoted(text: string): string {
  return shortened(text, MAX_QUOTED);
}
