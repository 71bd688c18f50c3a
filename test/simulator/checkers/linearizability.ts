/** One client request to one object, with its outcome. */
export interface Operation<S> {
  /**
   * For example `scale web to 3`. Unanswered operations with the same name must have the same
   * effect.
   */
  readonly name: string;
  /** True if the operation never changes the state. */
  readonly isRead?: boolean;
  /** Invocation time, on a logical clock shared by all clients. */
  readonly calledAt: number;
  /** Response time, or undefined if the outcome is unknown. */
  readonly answeredAt: number | undefined;
  /** Returns the next state, or undefined if the observed response is impossible in `state`. */
  readonly apply: (state: S) => { readonly state: S } | undefined;
}

/** The search throws after this many states, far more than any run needs. */
const MAX_STATES = 200_000;

/**
 * Searches for an order that explains all responses, with each operation taking effect between its
 * call and its response. An unanswered operation may take effect at any time after its call, or
 * never.
 * Source: Wing & Gong 1993, with the memoization of Lowe 2017.
 */
export function isLinearizable<S>(initial: S, operations: readonly Operation<S>[]): boolean {
  // Try answered operations first, since unanswered ones are optional.
  const ordered = [...operations].sort(
    (a, b) => (a.answeredAt ?? Infinity) - (b.answeredAt ?? Infinity) || a.calledAt - b.calledAt,
  );
  const answered = ordered.filter(({ answeredAt }) => answeredAt !== undefined).length;
  const answeredMask = (1n << BigInt(answered)) - 1n;
  const duplicates = previousDuplicates(ordered);
  const visited = new VisitedStates();
  const stack: Step<S>[] = [{ done: 0n, state: initial }];
  for (let top = stack.pop(); top !== undefined; top = stack.pop()) {
    const { state } = top;
    const done = withReads(ordered, top);
    const previous = done === top.done ? top.previous : undefined;
    if ((done & answeredMask) === answeredMask) return true;
    if (
      !visited.add(
        `${(done & answeredMask).toString(36)} ${String(state)}`,
        done >> BigInt(answered),
      )
    ) {
      continue;
    }
    if (visited.size > MAX_STATES) throw new Error(`No verdict on ${operations.length} operations`);
    const deadline = firstAnswer(ordered, done);
    // Pushed in reverse, so that the first to be answered is tried first.
    for (let at = ordered.length - 1; at >= 0; at--) {
      const operation = ordered[at]!;
      const bit = 1n << BigInt(at);
      if ((done & bit) !== 0n || operation.calledAt > deadline) continue;
      const duplicate = duplicates[at];
      if (duplicate !== undefined && (done & duplicate) === 0n) continue;
      const next = operation.apply(state);
      if (next === undefined) continue;
      if (operation.answeredAt !== undefined) {
        stack.push({ done: done | bit, state: next.state });
        continue;
      }
      // Prune unanswered operations that have no effect or are overwritten before any read.
      const isIdle = next.state === state;
      const replaces = previous && operation.apply(previous.state)?.state === next.state;
      if (isIdle || replaces === true) continue;
      stack.push({ done: done | bit, state: next.state, previous: { state } });
    }
  }
  return false;
}

/**
 * Applies all reads that are possible now. This is safe: a valid order stays valid if such a read
 * moves earlier.
 */
function withReads<S>(ordered: readonly Operation<S>[], { done, state }: Step<S>): bigint {
  const deadline = firstAnswer(ordered, done);
  let all = done;
  ordered.forEach(({ isRead, calledAt, apply }, at) => {
    if (isRead === true && calledAt <= deadline && apply(state)) all |= 1n << BigInt(at);
  });
  return all === done ? done : withReads(ordered, { done: all, state });
}

interface Step<S> {
  /** A bit for each operation that has happened. */
  readonly done: bigint;
  readonly state: S;
  /** The state before the last operation, if that operation is unanswered. */
  readonly previous?: { readonly state: S };
}

/**
 * Maps each unanswered operation to the bit of the previous identical one. Identical operations are
 * interchangeable, so the search applies them only in call order.
 */
function previousDuplicates<S>(ordered: readonly Operation<S>[]): readonly (bigint | undefined)[] {
  const last = new Map<string, bigint>();
  return ordered.map(({ name, answeredAt }, at) => {
    if (answeredAt !== undefined) return undefined;
    const duplicate = last.get(name);
    last.set(name, 1n << BigInt(at));
    return duplicate;
  });
}

/**
 * Visited search states. Among states with the same value and answered operations, one that used a
 * subset of the unanswered operations dominates the others.
 */
class VisitedStates {
  size = 0;
  readonly #used = new Map<string, readonly bigint[]>();

  /**
   * Returns false if a visited state dominates this one. `used` is the bit set of applied
   * unanswered operations.
   */
  add(key: string, used: bigint): boolean {
    const before = this.#used.get(key) ?? [];
    if (before.some((other) => (other & used) === other)) return false;
    this.#used.set(key, [...before.filter((other) => (other & used) !== used), used]);
    this.size++;
    return true;
  }
}

/**
 * Returns the earliest response time of the remaining operations. No operation called later can be
 * next.
 */
function firstAnswer<S>(ordered: readonly Operation<S>[], done: bigint): number {
  const next = ordered.findIndex((_, at) => (done & (1n << BigInt(at))) === 0n);
  return ordered[next]?.answeredAt ?? Infinity;
}
