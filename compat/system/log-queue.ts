import type { LogMessage } from "../../src/model/generated/types.ts";
import { BoundedQueue } from "../../src/system/async/bounded-queue.ts";
import { LOG_QUEUE_LIMITS } from "../../src/system/async/queue-limits.ts";

export class LogQueue extends BoundedQueue<LogMessage> {
  constructor() {
    super(LOG_QUEUE_LIMITS);
  }
}
