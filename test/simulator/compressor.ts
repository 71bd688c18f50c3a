import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { Compressor } from "../../src/system/compressor.ts";

/** Takes no virtual time, and uses no other thread. */
export const simCompressor: Compressor = {
  deflate: async (data) => deflateRawSync(data, { level: 1 }),
  async inflate(data, maxBytes) {
    try {
      return inflateRawSync(data, { maxOutputLength: maxBytes });
    } catch {
      return undefined;
    }
  },
};
