import { AddressAllocator, type ObjectChange } from "../allocator/address-allocator.ts";
import type { Change, Store } from "../store/store.ts";
import { TASKS_PER_TURN, forEachInTurns } from "../../system/async/pacing.ts";
import type { Clock } from "../../system/clock.ts";
import { followStore } from "../../system/async/watch-store.ts";

interface WatchedAllocator {
  readonly allocator: AddressAllocator;
  readonly stop: () => void;
}

/**
 * Like `watchAddresses`, but loads nodes and tasks over several turns and then replays the commits.
 * Throws if `signal` aborts, because an incomplete allocator would assign addresses twice.
 */
export async function loadAddresses(
  store: Store,
  clock: Clock,
  signal: AbortSignal,
): Promise<WatchedAllocator> {
  const none = { all: () => [] };
  const allocator = store.view((tx) => new AddressAllocator({ ...tx, nodes: none, tasks: none }));
  const [nodes, tasks] = store.view((tx) => [tx.nodes.all(), tx.tasks.all()] as const);
  const missed: (readonly Change[])[] = [];
  using _commits = followStore(store, (changes) => missed.push(changes));
  await forEachInTurns(
    clock,
    nodes,
    TASKS_PER_TURN,
    (after) => allocator.onNodeChange({ before: undefined, after }),
    signal,
  );
  await forEachInTurns(
    clock,
    tasks,
    TASKS_PER_TURN,
    (after) => allocator.onTaskChange({ before: undefined, after }),
    signal,
  );
  signal.throwIfAborted();
  for (const changes of missed) for (const change of changes) applyChange(allocator, change);
  return watchAddresses(store, allocator);
}

/** Keeps an address allocator in sync with the store until `stop` is called. */
export function watchAddresses(
  store: Store,
  allocator = store.view((tx) => new AddressAllocator(tx)),
): WatchedAllocator {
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
