import type { KeyFiles } from "../../src/node/state/key-files.ts";
import type { Storage } from "../../src/system/storage/storage.ts";

/** Key files on a simulated disk. */
export function keyFiles(storage: Storage): KeyFiles {
  return {
    read: async (path) => {
      const bytes = await storage.get(path);
      return bytes && new TextDecoder().decode(bytes);
    },
    write: (path, text) => {
      const value = new TextEncoder().encode(text);
      return storage.batch([{ type: "put", key: path, value }], { sync: true });
    },
  };
}
