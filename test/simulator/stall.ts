/** Defers the operations of a component while it hangs. */
export class Stall {
  #deferred: (() => void)[] | undefined;

  get isOn(): boolean {
    return this.#deferred !== undefined;
  }

  /** At the end of a stall, the deferred operations run in order. */
  set(isOn: boolean): void {
    if (isOn === this.isOn) return;
    const deferred = this.#deferred ?? [];
    this.#deferred = isOn ? [] : undefined;
    for (const work of deferred) work();
  }

  /** Returns false, and does not call `work`, if there is no stall. */
  defers(work: () => void): boolean {
    this.#deferred?.push(work);
    return this.isOn;
  }
}
