import type { Context } from "../../system/context.ts";
import type { AddressAllocator } from "../allocator/address-allocator.ts";
import type { Store } from "../store/store.ts";

/** Delays an entry run until the leader has checked that no other cluster has adopted its backups. */
export interface EntryGate {
  /** Starts the check for a run that is expected within `inMs`. */
  prepare(inMs: number): void;
  /** Returns true if a run may start now. Otherwise a check is in progress. */
  tryPass(): boolean;
}

export interface LeaderDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly store: Store;
  /** A further loop that creates tasks, and whose owner outlives the term. */
  readonly rebalance?: ControlLoop;
  /** True if the node has not registered in this term, so that its stored state may be outdated. */
  readonly isNodeMissing?: (nodeId: string) => boolean;
  readonly entryGate?: EntryGate;
  /** Called with the allocator when the loops start, and with undefined when they end. */
  readonly onAllocator?: (allocator: AddressAllocator | undefined) => void;
}

export interface LoopDeps extends LeaderDeps {
  /** Shared by all loops during one leadership term. */
  readonly allocator: AddressAllocator;
}

export type ControlLoop = (deps: LoopDeps, signal: AbortSignal) => Promise<void>;
