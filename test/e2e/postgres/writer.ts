import { setTimeout } from "node:timers/promises";
import { Connection } from "./connection.ts";

const PAUSE_MS = 100;
/** The writer then reconnects through the next address. */
const TIMEOUT_MS = 3000;

/** Inserts numbered rows through a published port, and records those that were acknowledged. */
export class Writer implements AsyncDisposable {
  /** Row numbers by the server's host. Each host has its own volume. */
  readonly acknowledged = new Map<string, number[]>();
  lastError = "";
  readonly #loop: Promise<void>;
  #lastRow = 0;
  #isStopped = false;

  constructor(addresses: readonly string[], port: number) {
    this.#loop = this.#run(addresses, port);
  }

  /** Returns a copy of the rows that servers on `host` have acknowledged. */
  rowsOn(host: string): readonly number[] {
    return [...(this.acknowledged.get(host) ?? [])];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#loop;
  }

  async #run(addresses: readonly string[], port: number): Promise<void> {
    for (let attempt = 0; !this.#isStopped; attempt++) {
      try {
        await this.#write(addresses[attempt % addresses.length]!, port);
      } catch (error) {
        this.lastError = String(error);
        await setTimeout(PAUSE_MS);
      }
    }
  }

  async #write(address: string, port: number): Promise<void> {
    using connection = await Connection.open(address, port, TIMEOUT_MS);
    const host = await connection.query("SHOW cluster_name");
    const rows = this.acknowledged.get(host) ?? [];
    this.acknowledged.set(host, rows);
    while (!this.#isStopped) {
      const row = ++this.#lastRow;
      await connection.query(`INSERT INTO ledger VALUES (${row})`);
      rows.push(row);
      await setTimeout(PAUSE_MS);
    }
  }
}
