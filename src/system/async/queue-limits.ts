import type { LogMessage } from "../../model/generated/types.ts";
import type { QueueLimits } from "./bounded-queue.ts";

/** Estimated size of a log message without its data. */
const LOG_OVERHEAD_BYTES = 64;

export const LOG_QUEUE_LIMITS: QueueLimits<LogMessage> = {
  capacity: 512 * 1024,
  batchSize: 256 * 1024, // Well below the gRPC message size limit.
  sizeOf: ({ data }) => data.length + LOG_OVERHEAD_BYTES,
};

export const BYTE_STREAM_LIMITS: QueueLimits<Uint8Array> = {
  capacity: 256 * 1024,
  sizeOf: (chunk) => chunk.length,
};

/** Each write waits until the reader has taken the item. */
export const UNBUFFERED: QueueLimits<unknown> = { capacity: 1, sizeOf: () => 1 };
