import { assert } from "../../../base/assert.ts";
import { TEXT, type ValueType } from "./value-types.ts";

export type Labels = Readonly<Record<string, string>>;

/** The maps that can hold a label, with their names in messages and docs. */
export const SCOPES = {
  service: "a service",
  container: "a container",
  cluster: "the swarm",
  node: "a node",
  engine: "a node's engine",
  task: "a task",
  secret: "a secret",
  config: "a config",
  network: "a network",
  volume: "a volume",
  image: "an image",
  networkOption: "a network's driver",
  endpointOption: "an endpoint's driver",
} as const;

export type Scope = keyof typeof SCOPES;

/**
 * The nodes that act on a setting: only the managers, every node that runs Skein, or the nodes with
 * one of the `FEATURES`.
 */
export type Support =
  "managers" | "skein" | { readonly feature: string; readonly onlyManagers?: true };

/** A shorthand for a label of services or of the cluster. */
export interface LabelOption {
  readonly flag: string;
  /** Key below `x-skein` in a service of a Compose file. */
  readonly composeKey?: string;
  readonly example: readonly [value: string, effect: string];
}

interface Declaration<T> {
  readonly key: string;
  /** Pattern and placeholder of what may follow `key`, for a family of labels. */
  readonly suffix?: { readonly pattern: RegExp; readonly name: string };
  readonly scopes: readonly Scope[];
  readonly type: ValueType<T>;
  /** Sentence for the help and the docs, without a full stop. */
  readonly description: string;
  readonly default?: string;
  /** Reads an invalid value that an earlier release stored. Without this, the default applies. */
  readInvalid?(text: string): T;
  /** Absent for a label that Skein writes itself. */
  readonly setting?: Setting;
}

/** The properties of a label that users set. */
export interface Setting {
  /** Name in `inspect --pretty`. */
  readonly title: string;
  /** Effect of a new invalid value. A value that a release has accepted must only warn. */
  readonly onInvalid: "reject" | "warn";
  /** True if a change starts a rolling update. */
  readonly replacesTasks: boolean;
  readonly support: Support;
  /** Set if managers of 0.1.0 accept the label and ignore it, which causes a warning. */
  readonly since?: "0.2.0";
  readonly option?: LabelOption;
  /** For the docs: other flags and Compose keys that write the label. */
  readonly setBy?: { readonly flag?: string; readonly composeKey?: string };
}

/** A row of the table of labels. `Absent` is `never` if the label has a default. */
export interface Label<T = unknown, Absent = undefined> extends Declaration<T> {
  /** True for the key, and for each key of the family. */
  matches(key: string): boolean;
  /** Returns the value without applying the default. */
  find(labels: Labels | undefined): T | undefined;
  read(labels: Labels | undefined): T | Absent;
  /** True if the label has a valid value other than its default. */
  isSet(labels: Labels | undefined): boolean;
}

export function label<T>(row: Declaration<T> & { readonly default: string }): Label<T, never>;
export function label<T>(row: Declaration<T>): Label<T>;
export function label<T>(row: Declaration<T>): Label<T> {
  const { key, suffix, type } = row;
  const fallback = row.default === undefined ? undefined : type.parse(row.default);
  assert(fallback?.ok !== false, `the default of ${key} is invalid`);
  const find = (labels: Labels | undefined): T | undefined => {
    const text = labels?.[key];
    if (text === undefined) return undefined;
    const parsed = type.parse(text);
    return parsed.ok ? parsed.value : row.readInvalid?.(text);
  };
  return {
    ...row,
    matches: (other) =>
      other === key ||
      (other.startsWith(key) && suffix?.pattern.test(other.slice(key.length)) === true),
    find,
    read: (labels) => find(labels) ?? fallback?.value,
    isSet: (labels) => (find(labels) ?? fallback?.value) !== fallback?.value,
  };
}

/** Declares a text label that Skein writes itself. */
export function internalLabel(key: string, scope: Scope, description: string): Label<string> {
  return label({ key, scopes: [scope], type: TEXT, description });
}
