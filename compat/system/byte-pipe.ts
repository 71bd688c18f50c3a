import { BoundedQueue } from "../../src/system/async/bounded-queue.ts";
import { BYTE_STREAM_LIMITS } from "../../src/system/async/queue-limits.ts";

export class BytePipe extends BoundedQueue<Uint8Array> {
  constructor() {
    super(BYTE_STREAM_LIMITS);
  }
}
