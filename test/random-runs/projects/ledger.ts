import { assert, must } from "../../../src/base/assert.ts";
import { Mount_Type } from "../../../src/model/generated/types.ts";
import { mountsOf } from "../../../src/model/task/named-volumes.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { versionOf } from "./versions.ts";

export interface Write {
  /** Such as "order 7" or "migration VERSION=2". An order has the same text in all volumes. */
  readonly text: string;
  readonly host: string;
  readonly wallMs: number;
  readonly previous: Write | undefined;
}

/** A container that clients can reach, and the volume or path that it mounts. */
interface Writer {
  readonly machine: SimMachine;
  readonly source: string;
  readonly isPath: boolean;
  readonly version: string;
}

/** The confirmed writes of one service. Its volume stores only the key of the last one, which implies the others. */
export class Ledger {
  readonly service: string;
  /** Every volume and path that the service has mounted. */
  readonly sources = new Set<string>();
  /** The writes in the data at the last `read`. */
  present = new Set<Write>();
  readonly #cluster: SimCluster;
  readonly #writes = new Map<string, Write>();
  #lastKey = "";

  constructor(cluster: SimCluster, service: string) {
    this.#cluster = cluster;
    this.service = service;
  }

  get writers(): readonly Writer[] {
    return this.#cluster.machines.flatMap((machine) =>
      machine.engine.answering
        .filter(({ task }) => task.serviceAnnotations.name === this.service)
        .flatMap(({ task }) =>
          mountsOf(task.spec).map(({ source, type }) => ({
            machine,
            source,
            isPath: type === Mount_Type.BIND,
            version: versionOf(task.spec),
          })),
        ),
    );
  }

  get missing(): readonly Write[] {
    return [...this.#writes.values()].filter((write) => !this.present.has(write));
  }

  /** Returns the writes in a volume, snapshot or point with this data. */
  writesIn(data: string): Set<Write> {
    assert(data === "" || this.#writes.has(data), `${this.service} never wrote "${data}"`);
    const writes = new Set<Write>();
    for (let write = this.#writes.get(data); write; write = write.previous) writes.add(write);
    return writes;
  }

  /** Updates `present`. Returns false if the service does not answer. */
  read(): boolean {
    const [writer] = this.writers;
    if (!writer) return false;
    const { machine, source, isPath } = writer;
    const { volumes } = machine.engine;
    const data = isPath ? volumes.paths.get(source) : volumes.get(source)?.data;
    const key = must(data, `${this.service} runs on ${machine.name}, which has no ${source}`);
    if (key !== this.#lastKey) this.present = this.writesIn(key);
    this.#lastKey = key;
    this.sources.add(source);
    return true;
  }

  /** Does nothing if the service does not answer. */
  write(text: string): void {
    if (!this.read()) return;
    const { machine, source, isPath } = this.writers[0]!;
    const wallMs = Math.floor(this.#cluster.sim.wallMs);
    const write = { text, host: machine.name, wallMs, previous: this.#writes.get(this.#lastKey) };
    this.#lastKey = `${this.service} ${this.#writes.size};`;
    this.#writes.set(this.#lastKey, write);
    this.present.add(write);
    if (isPath) machine.engine.volumes.paths.set(source, this.#lastKey);
    else machine.engine.volumes.write(source, this.#lastKey);
  }
}
