import type { Log, LogFields } from "../../../system/log.ts";

/** These names appear in log messages. */
export type RepairKind =
  | "networks"
  | "encryption"
  | "bridges"
  | "tunnels"
  | "entries"
  | "routes"
  | "mesh"
  | "isolation"
  | "containers"
  | "strays";

/** Counts and logs repairs of network state that another program changed or removed. */
export class Repairs {
  readonly #log: Log;
  readonly #counts = new Map<RepairKind, number>();

  constructor(log: Log) {
    this.#log = log;
  }

  add(kind: RepairKind, count = 1, fields: Pick<LogFields, "network" | "reason"> = {}): void {
    if (count === 0) return;
    this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + count);
    this.#log.warn(`repaired ${kind} that another program had changed`, { ...fields, count });
  }

  get counts(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#counts);
  }
}
