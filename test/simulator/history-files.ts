import { OperationalError } from "../../src/base/errors.ts";
import type { HistoryFiles } from "../../src/system/storage/history-files.ts";

/** A machine's history, without compression. */
export class SimHistory {
  readonly blocks = new Map<string, Uint8Array[]>();
  spareBytes = 2 ** 40;
  isFailing = false;
  #markMs: number | undefined;

  textOf(prefix: string): string {
    const files = [...this.blocks].filter(([name]) => name.startsWith(prefix));
    return Buffer.concat(files.flatMap(([, blocks]) => blocks)).toString();
  }

  /** Every operation first waits for `delay`, which never ends in a dead process. */
  open(delay: () => Promise<void>): HistoryFiles {
    const run = async <T>(operation: () => T): Promise<T> => {
      await delay();
      if (this.isFailing) throw new OperationalError("internal", "I/O error");
      return operation();
    };
    const bytesOf = (name: string): Buffer => Buffer.concat(this.blocks.get(name) ?? []);
    return {
      list: () =>
        run(() => [...this.blocks.keys()].map((name) => ({ name, size: bytesOf(name).length }))),
      pack: async (text) => Buffer.from(text),
      unpack: async (blocks) => Buffer.from(blocks).toString(),
      append: (name, offset, blocks) =>
        run(() => {
          if (bytesOf(name).length !== offset) throw new OperationalError("notFound", name);
          this.blocks.set(name, [...(this.blocks.get(name) ?? []), blocks]);
        }),
      read: (name, offset) => run(() => bytesOf(name).subarray(offset)),
      remove: (name) => run(() => void this.blocks.delete(name)),
      spareBytes: () => run(() => this.spareBytes),
      mark: (atMs) => run(() => void (this.#markMs = atMs)),
      lastMarkMs: () => run(() => this.#markMs),
    };
  }
}
