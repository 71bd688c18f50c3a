import { promisify } from "node:util";
import { deflateRaw, inflateRaw } from "node:zlib";
import { SerialQueue } from "../async/serial-queue.ts";
import type { Compressor } from "../compressor.ts";

/** Higher levels gain only a few percent on a database's files. */
const LEVEL = 1;
/** With room for the whole result, a call needs only one turn on the thread pool. */
const SPARE_BYTES = 1024;
/** Takes at most one core, and one of the threads that Raft's writes also need. */
const DEFLATES = new SerialQueue();

export const realCompressor: Compressor = {
  deflate: (data) =>
    DEFLATES.run(() =>
      promisify(deflateRaw)(data, { level: LEVEL, chunkSize: data.length + SPARE_BYTES }),
    ),
  inflate: (data, maxBytes) =>
    promisify(inflateRaw)(data, {
      maxOutputLength: maxBytes,
      chunkSize: maxBytes + SPARE_BYTES,
    }).catch(() => undefined),
};
