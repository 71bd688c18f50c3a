import type { Store } from "../../manager/store/store.ts";
import type { Labels } from "../../model/labels/schema/label.ts";

type Source = Pick<Store, "onCommit"> & Partial<Pick<Store, "view">>;

/** The cluster's labels in this node's store. Subscriptions survive restarts of its manager. */
export class ClusterSettings {
  readonly #listeners = new Set<() => void>();
  #store: Source | undefined;

  /** Undefined unless this node runs a manager. */
  get labels(): Labels | undefined {
    return this.#store?.view?.((tx) => tx.clusters.all()[0]?.spec.annotations.labels);
  }

  /** Returns a function that unsubscribes. */
  listen(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Reads from `store` until the returned function is called. */
  follow(store: Source): () => void {
    const unsubscribe = store.onCommit(({ changes }) => {
      if (changes.some(({ kind }) => kind === "cluster")) this.#notify();
    });
    this.#store = store;
    this.#notify();
    return () => {
      unsubscribe();
      if (this.#store === store) this.#store = undefined;
      this.#notify();
    };
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }
}
