import { OperationalError } from "../../../base/errors.ts";
import { Condition } from "../../../system/async/condition.ts";
import { childController } from "../../../system/async/deadline.ts";

/** Runs long work while the group's rounds continue. No round runs once it has returned. */
export type BesideRounds = <T>(work: () => Promise<T>) => Promise<T>;

/** A step or a command that has a group's volumes to itself. */
export interface Turn {
  readonly signal: AbortSignal;
  readonly abort: (reason: Error) => void;
  /** Keeps a failover that becomes due from interrupting it. */
  readonly protect: () => void;
  /** Ends it as soon as a turn with long work needs the volumes back. */
  readonly giveWay: () => void;
  /** Ends other long work on the volumes first, such as a fill. */
  readonly besideRounds: BesideRounds;
  /** Lets the rounds continue until `reclaim`, or to the end of the turn. A fill continues too. */
  readonly lend: () => void;
  /** Ends `lend`: waits for the round in progress, and lets no other begin. */
  readonly reclaim: () => Promise<void>;
  readonly holdsRounds: () => boolean;
}

export interface Holder {
  readonly controller: AbortController;
  readonly done: Promise<unknown>;
  /** True if a failover may interrupt it. */
  yields: boolean;
  givesWay: boolean;
}

/** Only one turn at a time has long work beside a volume's rounds. */
export function longWorkKeys(names: readonly string[]): readonly string[] {
  return names.map((name) => `/long ${name}`);
}

/** Says who works on what, during one term. A key is a volume's name, or begins with "/", or is a record's ID. */
export class Turns {
  readonly #holders = new Map<string, Holder>();
  /** The volumes that a turn has left to the rounds. */
  readonly #lent = new Map<Holder, readonly string[]>();
  /** The volumes that a turn is waiting to get back. */
  readonly #reclaimed = new Map<Holder, readonly string[]>();
  readonly #released = new Condition();
  readonly #onLent: () => void;

  constructor(onLent: () => void) {
    this.#onLent = onLent;
  }

  isTaken(keys: readonly string[]): boolean {
    const reclaimed = [...this.#reclaimed.values()].flat();
    return keys.some((key) => this.#holders.has(key) || reclaimed.includes(key));
  }

  holdersOf(keys: readonly string[]): readonly Holder[] {
    return [...new Set(keys.flatMap((key) => this.#holders.get(key) ?? []))];
  }

  /** Returns the turns that work on one of the volumes beside its rounds. */
  lendersOf(names: readonly string[]): readonly Holder[] {
    return [...this.#lent].flatMap(([holder, lent]) =>
      lent.some((name) => names.includes(name)) ? holder : [],
    );
  }

  abortAll(reason: Error): void {
    for (const { controller } of [...this.#holders.values(), ...this.#lent.keys()])
      controller.abort(reason);
  }

  /** Takes the volumes and the other keys at once. The caller deals with their present holders. */
  take<T>(
    { names, keys = [] }: { readonly names: readonly string[]; readonly keys?: readonly string[] },
    parent: AbortSignal,
    work: (turn: Turn) => Promise<T>,
  ): Promise<T> {
    const { controller, release } = childController(parent);
    const turn: Turn = {
      signal: controller.signal,
      abort: (reason) => controller.abort(reason),
      protect: () => (holder.yields = false),
      giveWay: () => (holder.givesWay = true),
      besideRounds: (long) => this.#besideRounds(holder, names, long),
      lend: () => this.#lend(holder, names),
      reclaim: () => this.#reclaim(holder, names),
      holdsRounds: () => !this.#lent.has(holder),
    };
    // Starts after the caller's view of the store has ended.
    const done = Promise.resolve()
      .then(() => work(turn))
      .finally(() => {
        release();
        // A `reclaim` that has outlived the work must take nothing.
        if (this.#lent.delete(holder))
          controller.abort(new OperationalError("cancelled", "The command has ended"));
        this.#release(holder, [...names, ...keys, ...longWorkKeys(names)]);
      });
    const holder: Holder = { controller, done, yields: true, givesWay: false };
    for (const key of [...names, ...keys]) this.#holders.set(key, holder);
    return done;
  }

  async #besideRounds<T>(
    holder: Holder,
    names: readonly string[],
    work: () => Promise<T>,
  ): Promise<T> {
    const { signal } = holder.controller;
    signal.throwIfAborted();
    const earlier = this.holdersOf(longWorkKeys(names)).filter((each) => each !== holder);
    for (const key of longWorkKeys(names)) this.#holders.set(key, holder);
    for (const { controller } of earlier)
      controller.abort(new OperationalError("cancelled", "A move needs the volume"));
    await Promise.allSettled(earlier.map(({ done }) => done));
    this.#lend(holder, names);
    return work().finally(() => this.#reclaim(holder, names));
  }

  #lend(holder: Holder, names: readonly string[]): void {
    this.#lent.set(holder, names);
    this.#release(holder, names);
    this.#onLent();
  }

  async #reclaim(holder: Holder, names: readonly string[]): Promise<void> {
    const { signal } = holder.controller;
    signal.throwIfAborted();
    if (!this.#lent.has(holder)) return;
    this.#reclaimed.set(holder, names);
    for (const { controller, givesWay } of this.holdersOf(names))
      if (givesWay) controller.abort(new OperationalError("cancelled", "A fill needs the volume"));
    while (!signal.aborted && names.some((name) => this.#holders.has(name)))
      await this.#released.wait(signal);
    this.#reclaimed.delete(holder);
    signal.throwIfAborted();
    this.#lent.delete(holder);
    for (const name of names) this.#holders.set(name, holder);
  }

  #release(holder: Holder, keys: readonly string[]): void {
    for (const key of keys) if (this.#holders.get(key) === holder) this.#holders.delete(key);
    this.#released.changed();
  }
}
