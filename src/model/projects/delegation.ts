// A project that deployers change has two states: one that everybody writes, and one that only admins do.
// An admin's command reads its own, and from the other only the entries that this file delegates.

import { deepEqual } from "../../base/object/deep-equal.ts";
import { makeProjectState, type ProjectState } from "../generated/types.ts";

/** The part of a project that a deployer could deploy itself. */
export interface Delegation {
  readonly keys: ReadonlySet<string>;
  /** The images that only those services use. */
  readonly tags: ReadonlySet<string>;
}

export interface States {
  readonly state: ProjectState;
  readonly adminState: ProjectState;
}

type Field = keyof ProjectState;
type Entries = ReadonlyMap<string, unknown>;

/** A field without a rule is never read from a deployer. */
const RULES: Partial<Record<Field, (name: string, delegation: Delegation) => boolean>> = {
  images: (tag, { tags }) => tags.has(tag),
  pending: (key, { keys }) => keys.has(key),
  kinds: (key, { keys }) => keys.has(key),
  // The leader lets a deployer change only the entries of its own volumes.
  volumes: () => true,
};

const FIELDS = Object.keys(makeProjectState()) as readonly Field[];

/** Returns the state on which an admin's command works. */
export function trustedState({ state, adminState }: States, delegation: Delegation): ProjectState {
  const trusted = mapFields(adminState, (field, own) => [
    ...[...own].filter(([name]) => RULES[field]?.(name, delegation) !== true),
    ...[...entriesOf(state[field])].filter(([name]) => RULES[field]?.(name, delegation)),
  ]);
  // It can only keep a record.
  return { ...trusted, hasUnlistedData: state.hasUnlistedData || adminState.hasUnlistedData };
}

/** Applies a command's change of `trustedState` to both states. */
export function withChange(states: States, next: ProjectState, delegation: Delegation): States {
  const before = trustedState(states, delegation);
  const apply = (
    target: ProjectState,
    admits: (field: Field, name: string) => boolean,
  ): ProjectState =>
    mapFields(target, (field, own) => {
      const [old, wanted, result] = [
        entriesOf(before[field]),
        entriesOf(next[field]),
        new Map(own),
      ];
      for (const name of new Set([...old.keys(), ...wanted.keys()])) {
        if (deepEqual(old.get(name), wanted.get(name)) || !admits(field, name)) continue;
        result.delete(name);
        if (wanted.has(name)) result.set(name, wanted.get(name));
      }
      return result;
    });
  return {
    state: apply(states.state, () => true),
    // A delegated entry may derive from a deployer's service. A pending change is the command's own plan.
    adminState: apply(
      states.adminState,
      (field, name) => field === "pending" || RULES[field]?.(name, delegation) !== true,
    ),
  };
}

/** A list's items go by their name or service, and any other value is one entry. */
function entriesOf(value: unknown): Entries {
  if (Array.isArray(value))
    return new Map(
      value.map((item: { name?: string; service?: string }) => [
        item.name ?? item.service ?? "",
        item,
      ]),
    );
  return new Map(
    typeof value === "object" && value !== null ? Object.entries(value) : [["", value]],
  );
}

function mapFields(
  state: ProjectState,
  change: (field: Field, entries: Entries) => Iterable<readonly [string, unknown]>,
): ProjectState {
  const fields = FIELDS.map((field) => {
    const value: unknown = state[field];
    const entries = new Map(change(field, entriesOf(value)));
    if (Array.isArray(value)) return [field, [...entries.values()]];
    return [field, typeof value === "object" ? Object.fromEntries(entries) : entries.get("")];
  });
  return Object.fromEntries(fields) as ProjectState; // Each field has kept its type.
}
