import type { Clock } from "../../system/clock.ts";
import type { Entropy } from "../../system/entropy.ts";
import type { Log } from "../../system/log.ts";
import type { AddressAllocator } from "../allocator/address-allocator.ts";
import type { Store } from "../store/store.ts";

export interface LeaderDeps {
  readonly store: Store;
  readonly clock: Clock;
  readonly entropy: Entropy;
  readonly log: Log;
  /** A further loop that creates tasks, and whose owner outlives the term. */
  readonly rebalance?: ControlLoop;
  /** Called with the allocator when the loops start, and with undefined when they end. */
  readonly onAllocator?: (allocator: AddressAllocator | undefined) => void;
}

export interface LoopDeps extends LeaderDeps {
  /** Shared by all loops during one leadership term. */
  readonly allocator: AddressAllocator;
}

export type ControlLoop = (deps: LoopDeps, signal: AbortSignal) => Promise<void>;
