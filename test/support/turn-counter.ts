/** Counts events per turn of the real event loop. */
export class TurnCounter {
  total = 0;
  maxPerTurn = 0;
  #current = 0;

  add(): void {
    if (this.#current === 0) setImmediate(() => (this.#current = 0));
    this.total++;
    this.maxPerTurn = Math.max(this.maxPerTurn, ++this.#current);
  }
}
