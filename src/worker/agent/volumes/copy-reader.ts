import { errorCodeOf } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import type { PoolCopy } from "../../../model/generated/types.ts";
import { MAX_INVENTORY_NAMES, volumeNameProblem } from "../../../model/task/named-volumes.ts";
import { unlessAborted, withDeadline } from "../../../system/async/deadline.ts";
import type { Wake } from "../../../system/async/wake.ts";
import type { Clock } from "../../../system/clock.ts";

export interface PoolReport extends PoolCopy {
  /** The volumes that contain a Btrfs subvolume. */
  readonly nestedNames?: readonly string[];
}

export interface PoolCopies {
  /** Describes every pool that can be read, also those without a snapshot. */
  copies(signal: AbortSignal): Promise<readonly PoolReport[]>;
  /** Set after any change of a pool, except for a round. */
  readonly copiesChanged: Wake;
}

const POLL_MS = 10_000;
/** Longer than the pause between two rounds, so that rounds cause no writes of the inventory. */
const SETTLE_MS = 30_000;
/** A disk that hangs must not keep the other volumes from being listed. The first read mounts the pools. */
const READ_MS = { first: 30_000, later: 5_000 };

interface Seen {
  readonly snapshot: string;
  readonly sinceMs: number;
  readonly reported: PoolCopy;
}

/** Reads the host's pools for the inventories of one session. */
export class CopyReader {
  /** Of all pools, at the latest read. */
  nestedNames: ReadonlySet<string> = new Set();
  readonly #source: PoolCopies;
  readonly #clock: Clock;
  #seen: ReadonlyMap<string, Seen> | undefined;
  #isReading = false;

  constructor(source: PoolCopies, clock: Clock) {
    this.#source = source;
    this.#clock = clock;
  }

  async read(signal: AbortSignal): Promise<readonly PoolCopy[]> {
    if (!this.#isReading)
      await withDeadline(this.#clock, READ_MS[this.#seen ? "later" : "first"], signal, (inner) =>
        unlessAborted(this.#refresh(signal), inner),
      ).catch((error: unknown) => {
        if (!this.#isReading || errorCodeOf(error) !== "deadlineExceeded") throw error;
      });
    let count = 0;
    return [...(this.#seen?.values() ?? [])]
      .map(({ reported }) => reported)
      .filter(({ snapshot, names }) => snapshot !== "" && names.length > 0)
      .sort((left, right) => (left.poolId < right.poolId ? -1 : 1))
      .filter(({ names }) => (count += names.length) <= MAX_INVENTORY_NAMES);
  }

  /** Resolves when the pools may have changed. A host without pools does not poll. */
  wait(signal: AbortSignal): Promise<void> {
    const isIdle = this.#seen?.size === 0 && !this.#isReading;
    return this.#source.copiesChanged.wait(
      signal,
      isIdle ? undefined : { clock: this.#clock, ms: POLL_MS },
    );
  }

  async #refresh(signal: AbortSignal): Promise<void> {
    this.#isReading = true;
    const copies = await this.#source.copies(signal).finally(() => (this.#isReading = false));
    this.nestedNames = new Set(copies.flatMap(({ nestedNames = [] }) => nestedNames));
    this.#seen = new Map(copies.map((copy) => [copy.poolId, this.#next(copy)]));
  }

  #next({ nestedNames: _nested, ...copy }: PoolReport): Seen {
    const before = this.#seen?.get(copy.poolId);
    const nowMs = this.#clock.monotonicMs();
    // Another node has written the names.
    const names = copy.names.filter((name) => volumeNameProblem(name) === undefined);
    const sinceMs = before?.snapshot === copy.snapshot ? before.sinceMs : nowMs;
    const isAdvancing =
      !!before?.reported.snapshot &&
      deepEqual(before.reported.names, names) &&
      nowMs - sinceMs < SETTLE_MS;
    return {
      snapshot: copy.snapshot,
      sinceMs,
      reported: isAdvancing ? before.reported : { ...copy, names },
    };
  }
}
