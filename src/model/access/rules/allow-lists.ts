import type { Label, Labels } from "../../labels/schema/label.ts";
import { STACK_LABEL } from "../../labels/stack-labels.ts";
import { deny, requireShare, type StackScope } from "./scope.ts";

/** No share covers these: Skein and the engine act on them. */
const RESERVED_LABEL = /^(skein|io\.skein|com\.docker)\./i;
/** Other labels need a share, because tools such as Traefik act on them for the whole cluster. */
const FREE_LABEL = /^(app\.|org\.opencontainers\.|com\.docker\.stack\.image$)/;

/** Other fields only begin with a capital in Docker's JSON. */
const JSON_NAMES = new Map([
  ["apparmor", "AppArmor"],
  ["selinuxContext", "SELinuxContext"],
  ["generic", "GenericResources"],
  ["network", "ConfigFrom"],
]);

/** Returns a check that refuses every other field that is set, including those of later releases. */
export function onlyFields<T extends object>(
  path: string,
  ...allowed: readonly (readonly (keyof T)[])[]
): (value: T | undefined) => void {
  const names = new Set(allowed.flat());
  return (value) => {
    for (const key in value) {
      if (names.has(key) || isUnset(value[key as keyof T])) continue;
      const name = JSON_NAMES.get(key) ?? key.charAt(0).toUpperCase() + key.slice(1);
      deny(path + name, "a deployer cannot set this field");
    }
  };
}

/** Clients send empty structures for options that the user has not given. */
function isUnset(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return !value;
  if (Array.isArray(value) || value instanceof Uint8Array) return value.length === 0;
  return Object.values(value).every(isUnset);
}

export function checkNames(
  field: string,
  names: readonly string[],
  allowed: readonly string[],
): void {
  const other = names.find((name) => !allowed.includes(name));
  if (other === undefined) return;
  const rule =
    allowed.length === 0 ? "cannot set this field" : `can use only ${allowed.join(", ")}`;
  deny(`${field}[${other}]`, `a deployer ${rule}`);
}

export function checkLabels(
  scope: StackScope,
  path: string,
  labels: Labels,
  allowed: readonly Label[] = [],
): void {
  for (const key of Object.keys(labels)) {
    const field = `${path}[${key}]`;
    if (key === STACK_LABEL) {
      if (labels[key] !== scope.stack) deny(field, `it must be ${scope.stack}`);
    } else if (!FREE_LABEL.test(key) && !allowed.some((row) => row.matches(key))) {
      const rule = "a deployer cannot set this label";
      if (RESERVED_LABEL.test(key)) deny(field, rule);
      requireShare(scope, ["label", key], field, rule);
    }
  }
}
