import type { Entry, Snapshot } from "../../../src/raft/core/messages.ts";
import type { Write } from "../../../src/raft/core/ready.ts";
import { LogStore } from "../../../src/raft/disk/log-store.ts";
import type { Storage } from "../../../src/system/storage/storage.ts";
import { SimDisk } from "../../simulator/disk.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { text } from "./lab-member.ts";

export const entry = (index: number, term: number): Entry => ({
  index,
  term,
  type: index % 7 === 0 ? "confChange" : "normal",
  data: text(`${index}@${term}`),
});

export const write = (fields: Partial<Write>): Write => ({
  hardState: undefined,
  entries: [],
  snapshot: undefined,
  mustSync: true,
  promises: [],
  ownVotes: [],
  term: 1,
  last: { term: 0, index: 0 },
  ...fields,
});

export const hardState = (term: number, commitIndex: number): Write["hardState"] => ({
  term,
  vote: 7n,
  commitIndex,
});

export const snapshotAt = (index: number, term: number): Snapshot => ({
  index,
  term,
  conf: { voters: [1n, 1n << 62n] },
  data: text(`state at ${index}`),
});

/** A log store on a simulated disk that can be reopened after a crash. */
export class LogStoreFixture {
  readonly sim: Simulation;
  readonly disk: SimDisk;
  store!: LogStore;
  storage!: Storage;
  #count = 0;

  constructor(seed = 1) {
    this.sim = new Simulation(seed);
    this.disk = new SimDisk(this.sim, "raft");
  }

  static async fresh(seed = 1): Promise<LogStoreFixture> {
    const fixture = new LogStoreFixture(seed);
    await fixture.open();
    await fixture.run(fixture.store.initialise({ identity: { raftId: 7n, introduced: [] } }));
    return fixture;
  }

  run<T>(work: Promise<T>): Promise<T> {
    return this.sim.finish(work);
  }

  /** Simulates a power failure and reopens the store. */
  async open(): Promise<void> {
    for (const process of this.sim.processes) process.kill();
    this.disk.losePower();
    await this.reopen();
  }

  /** Reopens the store in a new process, without a power failure. */
  async reopen(): Promise<void> {
    for (const process of this.sim.processes) process.kill();
    const process = this.sim.process(`opener ${this.#count++}`);
    this.storage = this.disk.open(process);
    this.store = await this.run(LogStore.open(this.storage));
  }

  async write(...writes: Write[]): Promise<void> {
    await this.run(this.store.write(writes));
  }

  async snapshot(): Promise<Snapshot | undefined> {
    const found = this.store.openSnapshot();
    if (!found) return undefined;
    const data = await this.run(readAll(found.reader));
    await this.run(found.reader.close());
    return { ...found.meta, data };
  }

  get chunkKeys(): string[] {
    return [...this.disk.contents.keys()].filter((key) => key.startsWith("raft/snapshot-data/"));
  }

  get terms(): string {
    return this.store
      .takeLog()
      .entries.map(({ index, term }) => `${index}@${term}`)
      .join(" ");
  }
}

export async function readAll(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const parts: number[] = [];
  for await (const chunk of chunks) for (const byte of chunk) parts.push(byte);
  return Uint8Array.from(parts);
}

/** Stores a snapshot at index 3 and entries 4 to 6, one per batch. */
export async function fill(fixture: LogStoreFixture): Promise<void> {
  for (let index = 1; index <= 6; index++) {
    await fixture.write(write({ entries: [entry(index, 1)], hardState: hardState(1, index) }));
  }
  await fixture.run(fixture.store.saveSnapshot(snapshotAt(3, 1), { term: 1, index: 3 }));
}
