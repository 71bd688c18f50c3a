/**
 * Rejects all writes after the first failure. LevelDB would append the next batch after the
 * truncated record, where recovery cannot read it.
 */
export class FailStop {
  #failure: { readonly error: unknown } | undefined;

  /** Must not be called concurrently. */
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
