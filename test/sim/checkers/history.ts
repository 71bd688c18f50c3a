import { assert } from "../../../src/base/assert.ts";
import type { Commit, ReadTx, Store } from "../../../src/manager/store/store.ts";
import { StateHash } from "./state-hash.ts";

interface Moment {
  readonly version: number;
  readonly hash: string;
}

const BEGINNING: Moment = { version: 0, hash: "" };

/** Called once per commit, when the first manager applies it. */
export type CommitWitness = (commit: Commit, tx: ReadTx) => void;

/**
 * Checks state machine safety across all managers and restarts: each version has the same state
 * everywhere, and no manager skips a version when it extends the history.
 */
export class HistoryChecker {
  /** Ascending by version. */
  readonly #moments: Moment[] = [];
  readonly #witnesses: CommitWitness[] = [];
  readonly #isForced: boolean;

  /** The history of a forced cluster starts at its first manager's state, not at version 0. */
  constructor({ isForced = false }: { readonly isForced?: boolean } = {}) {
    this.#isForced = isForced;
  }

  /** The newest version that any manager has applied. */
  get lastVersion(): number {
    return this.#last.version;
  }

  witness(witness: CommitWitness): void {
    this.#witnesses.push(witness);
  }

  /** Checks the store of one manager process, starting at `version`. */
  follow(manager: string, store: Store, version = 0): () => void {
    const hash = store.view((tx) => StateHash.of(tx));
    let at = version;
    this.#begin(manager, { version, hash: hash.value });
    return store.onCommit((commit) => {
      hash.apply(commit.changes);
      this.#onCommit(manager, commit, { hash: hash.value, previous: at }, store);
      at = commit.version;
    });
  }

  /** Checks a manager's starting state against the history, or appends it if it is ahead. */
  #begin(manager: string, moment: Moment): void {
    if (moment.version === 0) return;
    const known = this.#before(moment.version);
    if (this.#isOlder(known)) return;
    if (moment.version <= this.#last.version || known.hash === moment.hash) {
      agree(manager, moment, known);
    } else {
      this.#moments.push(moment);
    }
  }

  get #last(): Moment {
    return this.#moments.at(-1) ?? BEGINNING;
  }

  #onCommit(
    manager: string,
    commit: Commit,
    { hash, previous }: { readonly hash: string; readonly previous: number },
    store: Store,
  ): void {
    const moment: Moment = { version: commit.version, hash };
    assert(
      moment.version > previous,
      `${manager} applied ${moment.version} after ${previous}: history goes one way`,
    );
    const known = this.#before(moment.version);
    if (this.#isOlder(known)) return;
    if (known.version === moment.version || moment.version <= this.#last.version) {
      agree(manager, moment, known);
      return;
    }
    // A snapshot may be taken at an index that changed nothing.
    if (known.hash === hash) return;
    assert(
      this.#before(previous) === this.#last,
      `${manager} went from ${previous} to ${moment.version}, and the history is at ${this.#last.version}`,
    );
    this.#moments.push(moment);
    store.view((tx) => {
      for (const witness of this.#witnesses) witness(commit, tx);
    });
  }

  /**
   * New managers also replay versions from before the cluster was forced. These cannot be checked.
   */
  #isOlder(known: Moment): boolean {
    return this.#isForced && known === BEGINNING && this.#moments.length > 0;
  }

  /** Returns the last checkpoint at or before `version`. */
  #before(version: number): Moment {
    let [low, high] = [0, this.#moments.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#moments[middle]!.version <= version) low = middle + 1;
      else high = middle;
    }
    return this.#moments[low - 1] ?? BEGINNING;
  }
}

function agree(manager: string, moment: Moment, known: Moment): void {
  assert(
    moment.hash === known.hash,
    `${manager} holds another state at ${moment.version}: ${moment.hash}, not ${known.hash}`,
  );
}
