export interface Capabilities {
  readonly CapabilityAdd?: readonly string[];
  readonly CapabilityDrop?: readonly string[];
}

const ALL = "ALL";
/** Empties a list instead of adding to it. */
const RESET = "CAP_RESET";

/** If a capability is both added and dropped, adding wins. */
export function newCapabilities(
  added: readonly string[] = [],
  dropped: readonly string[] = [],
): Capabilities {
  return effective(new Set(added), new Set(dropped));
}

/**
 * Adding a dropped capability only cancels the drop, and vice versa.
 * Source: docker, service/update.go updateCapabilities.
 */
export function changedCapabilities(
  current: Capabilities,
  added: readonly string[] = [],
  dropped: readonly string[] = [],
): Capabilities {
  const add = new Set(added.includes(RESET) ? [] : current.CapabilityAdd);
  const drop = new Set(dropped.includes(RESET) ? [] : current.CapabilityDrop);
  for (const each of added) {
    if (!drop.delete(each)) add.add(each);
  }
  for (const each of dropped) {
    if (!added.includes(each) && !add.delete(each)) drop.add(each);
  }
  return effective(add, drop);
}

function effective(add: ReadonlySet<string>, drop: ReadonlySet<string>): Capabilities {
  const normalize = (names: ReadonlySet<string>): readonly string[] =>
    names.has(ALL) ? [ALL] : [...names].filter((name) => name !== RESET).sort();
  return {
    CapabilityAdd: normalize(add),
    CapabilityDrop: normalize(drop).filter((name) => !add.has(name)),
  };
}
