import { OperationalError } from "../../base/errors.ts";
import { StoreActionKind, makeStoreAction, type StoreAction } from "../../model/generated/types.ts";
import type { ObjectKind, ObjectTypes } from "./store.ts";

export type ActionName = "create" | "update" | "remove";

/** A create, update or remove with the complete object. A log entry is a list of actions. */
export type ActionOf<K extends ObjectKind> = {
  readonly [P in K]: {
    readonly action: ActionName;
    readonly kind: P;
    readonly object: ObjectTypes[P];
  };
}[K];

export type Action = ActionOf<ObjectKind>;

export const OBJECT_KINDS: readonly ObjectKind[] = [
  "node",
  "service",
  "network",
  "task",
  "cluster",
  "secret",
  "resource",
  "extension",
  "config",
  "volume",
];

const WIRE_KINDS: Readonly<Record<ActionName, StoreActionKind>> = {
  create: StoreActionKind.STORE_ACTION_CREATE,
  update: StoreActionKind.STORE_ACTION_UPDATE,
  remove: StoreActionKind.STORE_ACTION_REMOVE,
};

export function toStoreAction(action: Action): StoreAction {
  // A computed key is slow, and most actions are on tasks.
  if (action.kind === "task") return { action: WIRE_KINDS[action.action], task: action.object };
  return makeStoreAction({ action: WIRE_KINDS[action.action], [action.kind]: action.object });
}

/** Throws `unimplemented` for an unknown action, which a newer manager may have written. */
export function fromStoreAction(stored: StoreAction): Action {
  const name = nameOf(stored.action);
  const kind = OBJECT_KINDS.find((candidate) => stored[candidate] !== undefined);
  const object = kind && stored[kind];
  if (name === undefined || kind === undefined || object === undefined) {
    throw new OperationalError("unimplemented", "The entry holds a store action of unknown kind");
  }
  return { action: name, kind, object } as Action; // Safe: `object` was read from the property `kind`.
}

function nameOf(kind: StoreActionKind): ActionName | undefined {
  switch (kind) {
    case StoreActionKind.STORE_ACTION_CREATE:
      return "create";
    case StoreActionKind.STORE_ACTION_UPDATE:
      return "update";
    case StoreActionKind.STORE_ACTION_REMOVE:
      return "remove";
    default:
      return undefined;
  }
}
