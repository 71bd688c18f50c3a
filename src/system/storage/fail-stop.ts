/**
 * Rejects every write after one that failed. LevelDB does not: it writes the next batch behind the
 * truncated record of the failed one, where no reader finds it again.
 */
export class FailStop {
  #failure: { readonly error: unknown } | undefined;

  /** One call at a time. */
  async write(work: () => Promise<void>): Promise<void> {
    if (this.#failure) throw this.#failure.error;
    try {
      await work();
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
  }
}
