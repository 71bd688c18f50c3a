import { AddressAllocator, type ObjectChange } from "../allocator/address-allocator.ts";
import type { Change, Store } from "../store/store.ts";

/** Creates an address allocator and keeps it in sync with the store until `stop` is called. */
export function watchAddresses(store: Store): {
  readonly allocator: AddressAllocator;
  readonly stop: () => void;
} {
  const allocator = store.view((tx) => new AddressAllocator(tx));
  const stop = store.onCommit(({ changes }) => {
    for (const change of changes) applyChange(allocator, change);
  });
  return { allocator, stop };
}

function applyChange(allocator: AddressAllocator, change: Change): void {
  switch (change.kind) {
    case "task":
      allocator.onTaskChange(toObjectChange(change));
      return;
    case "service":
      allocator.onServiceChange(toObjectChange(change));
      return;
    case "node":
      allocator.onNodeChange(toObjectChange(change));
      return;
    case "network":
      allocator.onNetworkChange(toObjectChange(change));
      return;
    default:
      return;
  }
}

function toObjectChange<T>(
  change: { readonly object: T } & (
    { readonly action: "create" | "remove" } | { readonly action: "update"; readonly previous: T }
  ),
): ObjectChange<T> {
  switch (change.action) {
    case "create":
      return { before: undefined, after: change.object };
    case "remove":
      return { before: change.object, after: undefined };
    case "update":
      return { before: change.previous, after: change.object };
  }
}
