import { Wake } from "./wake.ts";

/** The manager's store, which is a higher layer. */
interface CommitSource<Change> {
  onCommit(listener: (commit: { readonly changes: readonly Change[] }) => void): () => void;
}

/** Calls `listener` during each commit, until the result is disposed. It should only queue work. */
export function followStore<Change>(
  store: CommitSource<Change>,
  listener: (changes: readonly Change[]) => void,
): Disposable {
  return { [Symbol.dispose]: store.onCommit(({ changes }) => listener(changes)) };
}

/**
 * Wakes a loop after each commit with a change that passes `test`. Call it before the loop's first
 * read. `test` receives every change, so it may also record them.
 */
export function watchStore<Change>(
  store: CommitSource<Change>,
  test: (change: Change) => boolean,
  wake = new Wake(),
): Pick<Wake, "set" | "wait"> & Disposable {
  return {
    ...followStore(store, (changes) => {
      for (const change of changes) if (test(change)) wake.set();
    }),
    set: () => wake.set(),
    wait: (signal, timeout) => wake.wait(signal, timeout),
  };
}
