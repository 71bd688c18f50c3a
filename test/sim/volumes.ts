import { Mount_Type, type Task } from "../../src/model/generated/types.ts";
import { mountsOf } from "../../src/model/task/named-volumes.ts";
import { Wake } from "../../src/system/async/wake.ts";
import type { EngineVolume, EngineVolumes } from "../../src/worker/engine/engine.ts";
import type { SimProcess } from "./process.ts";

/** The named volumes of one host's engine. They survive a power loss. */
export class SimVolumes {
  readonly #byName = new Map<string, EngineVolume>();
  readonly #watchers = new Set<() => void>();

  has(name: string): boolean {
    return this.#byName.has(name);
  }

  create(name: string, isPlain = true): void {
    if (this.has(name)) return;
    this.#byName.set(name, { name, isPlain });
    this.#notify();
  }

  /** As in Docker, creating a container creates its missing volumes. */
  createFor({ spec }: Task): void {
    for (const { type, source, volumeOptions } of mountsOf(spec)) {
      if (type === Mount_Type.VOLUME && source !== "")
        this.create(source, volumeOptions?.driverConfig === undefined);
    }
  }

  remove(name: string): void {
    if (this.#byName.delete(name)) this.#notify();
  }

  clear(): void {
    this.#byName.clear();
    this.#notify();
  }

  /** Creates the client of one agent process. `request` runs a function on the engine. */
  connect(
    process: SimProcess,
    request: <T>(signal: AbortSignal, work: () => T) => Promise<T>,
  ): EngineVolumes {
    const [byName, watchers] = [this.#byName, this.#watchers];
    return {
      exists: (name, signal) => request(signal, () => byName.has(name)),
      async *watch(signal) {
        const wake = new Wake();
        const notify = (): void => process.post(() => wake.set());
        watchers.add(notify);
        try {
          while (!signal.aborted) {
            yield await request(signal, () => [...byName.values()]);
            await wake.wait(signal);
          }
        } finally {
          watchers.delete(notify);
        }
      },
    };
  }

  #notify(): void {
    for (const notify of this.#watchers) notify();
  }
}
