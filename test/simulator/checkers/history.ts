import { assert } from "../../../src/base/assert.ts";
import type { Commit, ReadTx, Store } from "../../../src/manager/store/store.ts";
import { StateHash } from "./state-hash.ts";

interface Checkpoint {
  readonly version: number;
  readonly hash: string;
}

const INITIAL: Checkpoint = { version: 0, hash: "" };

/** Called once per commit, when the first manager applies it. */
export type CommitListener = (commit: Commit, tx: ReadTx) => void;

/**
 * Checks state machine safety across all managers and restarts: each version has the same state
 * everywhere, and no manager skips a version when it extends the history.
 */
export class HistoryChecker {
  /** Ascending by version. */
  readonly #checkpoints: Checkpoint[] = [];
  readonly #listeners: CommitListener[] = [];
  readonly #isForced: boolean;

  /** The history of a forced cluster starts at its first manager's state, not at version 0. */
  constructor({ isForced = false }: { readonly isForced?: boolean } = {}) {
    this.#isForced = isForced;
  }

  /** The newest version that any manager has applied. */
  get lastVersion(): number {
    return this.#last.version;
  }

  /** Call it when the disk of the only manager goes back in time: its commits then begin a new history. */
  forget(): void {
    this.#checkpoints.length = 0;
  }

  witness(witness: CommitListener): void {
    this.#listeners.push(witness);
  }

  /** Checks the store of one manager process, starting at `version`. */
  follow(manager: string, store: Store, version = 0): () => void {
    const hash = store.view((tx) => StateHash.of(tx));
    let at = version;
    this.#checkInitialState(manager, { version, hash: hash.value });
    return store.onCommit((commit) => {
      hash.apply(commit.changes);
      this.#onCommit(manager, commit, { hash: hash.value, previous: at }, store);
      at = commit.version;
    });
  }

  /** Checks a manager's starting state against the history, or appends it if it is ahead. */
  #checkInitialState(manager: string, checkpoint: Checkpoint): void {
    if (checkpoint.version === 0) return;
    const expected = this.#checkpointAt(checkpoint.version);
    if (this.#predatesHistory(expected)) return;
    if (checkpoint.version <= this.#last.version || expected.hash === checkpoint.hash) {
      assertSameState(manager, checkpoint, expected);
    } else {
      this.#checkpoints.push(checkpoint);
    }
  }

  get #last(): Checkpoint {
    return this.#checkpoints.at(-1) ?? INITIAL;
  }

  #onCommit(
    manager: string,
    commit: Commit,
    { hash, previous }: { readonly hash: string; readonly previous: number },
    store: Store,
  ): void {
    const checkpoint: Checkpoint = { version: commit.version, hash };
    assert(
      checkpoint.version > previous,
      `${manager} applied ${checkpoint.version} after ${previous}: versions must increase`,
    );
    const expected = this.#checkpointAt(checkpoint.version);
    if (this.#predatesHistory(expected)) return;
    if (expected.version === checkpoint.version || checkpoint.version <= this.#last.version) {
      assertSameState(manager, checkpoint, expected);
      return;
    }
    // A snapshot may be taken at an index that changed nothing.
    if (expected.hash === hash) return;
    assert(
      this.#checkpointAt(previous) === this.#last,
      `${manager} went from ${previous} to ${checkpoint.version}, and the history is at ${this.#last.version}`,
    );
    this.#checkpoints.push(checkpoint);
    store.view((tx) => {
      for (const witness of this.#listeners) witness(commit, tx);
    });
  }

  /**
   * New managers also replay versions from before the cluster was forced. These cannot be checked.
   */
  #predatesHistory(expected: Checkpoint): boolean {
    return this.#isForced && expected === INITIAL && this.#checkpoints.length > 0;
  }

  /** Returns the last checkpoint at or before `version`. */
  #checkpointAt(version: number): Checkpoint {
    let [low, high] = [0, this.#checkpoints.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#checkpoints[middle]!.version <= version) low = middle + 1;
      else high = middle;
    }
    return this.#checkpoints[low - 1] ?? INITIAL;
  }
}

function assertSameState(manager: string, checkpoint: Checkpoint, expected: Checkpoint): void {
  assert(
    checkpoint.hash === expected.hash,
    `${manager} has a different state at ${checkpoint.version}: ${checkpoint.hash}, not ${expected.hash}`,
  );
}
