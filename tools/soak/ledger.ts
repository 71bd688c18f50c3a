/** Observed state of a service: the number in its label, or "absent". */
export type Value = number | "absent";

/** An "unsent" write definitely had no effect. An "unknown" write may have been applied. */
export type Outcome = "acknowledged" | "unsent" | "unknown";

interface Entry {
  acknowledged: Value;
  /** Values of writes with an unknown outcome. A read may return any of them. */
  readonly candidates: Set<Value>;
  /** Time until which a write with an unknown outcome may still take effect. */
  unsettledUntilMs: number;
}

/** Upper bound on how long a daemon keeps processing a request after the client disconnects. */
const REQUEST_MS = 25_000;

/** Records write outcomes by service name. Each name has a single writer. */
export class Ledger {
  readonly #entries = new Map<string, Entry>();
  acknowledgedCount = 0;
  unknownCount = 0;

  names(): readonly string[] {
    return [...this.#entries.keys()];
  }

  /** True once no write with an unknown outcome can overtake a new write. */
  isSettled(name: string): boolean {
    const entry = this.#entries.get(name);
    return entry === undefined || performance.now() >= entry.unsettledUntilMs;
  }

  /** True if the current value is uncertain and must be read before the next write. */
  needsRead(name: string): boolean {
    return (this.#entries.get(name)?.candidates.size ?? 0) > 0;
  }

  value(name: string): Value {
    return this.#entries.get(name)?.acknowledged ?? "absent";
  }

  recordWrite(name: string, value: Value, outcome: Outcome): void {
    if (outcome === "unsent") return;
    const entry = this.#entry(name);
    if (outcome === "acknowledged") {
      entry.acknowledged = value;
      entry.candidates.clear();
      this.acknowledgedCount++;
    } else {
      entry.candidates.add(value);
      entry.unsettledUntilMs = performance.now() + REQUEST_MS;
      this.unknownCount++;
    }
  }

  /** Returns a violation message if `found` contradicts the recorded writes. */
  check(name: string, found: Value): string | undefined {
    const { acknowledged, candidates } = this.#entry(name);
    if (found === acknowledged || candidates.has(found)) return undefined;
    const others = candidates.size > 0 ? ` (or, unknown: ${[...candidates].join(", ")})` : "";
    return `${name} is ${found}, but ${acknowledged} was acknowledged${others}`;
  }

  /** Accepts `found` as the current value. Call only when `isSettled` is true. */
  settle(name: string, found: Value): void {
    const entry = this.#entry(name);
    entry.acknowledged = found;
    entry.candidates.clear();
  }

  #entry(name: string): Entry {
    let entry = this.#entries.get(name);
    if (!entry) {
      entry = { acknowledged: "absent", candidates: new Set(), unsettledUntilMs: 0 };
      this.#entries.set(name, entry);
    }
    return entry;
  }
}
