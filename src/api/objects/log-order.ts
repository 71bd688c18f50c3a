import { LogStream, type LogMessage } from "../../model/generated/types.ts";
import { orderByTime, type TimedLine } from "../../system/async/order-by-time.ts";
import type { Clock } from "../../system/clock.ts";

const NEWLINE = 0x0a;
/** Estimated memory of an attribute without its text. */
const ATTRIBUTE_OVERHEAD_BYTES = 80;

/** Sorts the messages of several tasks, so that the newest line comes last. See `orderByTime`. */
export function newestLast(
  messages: AsyncIterable<LogMessage>,
  clock: Clock,
): AsyncIterable<LogMessage> {
  return orderByTime(timedLines(messages), clock);
}

async function* timedLines(
  messages: AsyncIterable<LogMessage>,
): AsyncGenerator<TimedLine<LogMessage>> {
  /** The stream of each task whose last chunk did not end its line. */
  const unfinished = new Map<string, LogStream>();
  for await (const message of messages) {
    const { context, stream, data, attrs } = message;
    const source = context?.taskId ?? "";
    // A message of no stream is Skein's own notice. It has the time of the request, so sorting would
    // put it last. The rest of a line must stay behind its start.
    const hasTime = stream !== LogStream.LOG_STREAM_UNKNOWN && unfinished.get(source) !== stream;
    if (data.at(-1) === NEWLINE) unfinished.delete(source);
    else unfinished.set(source, stream);
    const bytes = attrs.reduce(
      (sum, { key, value }) => sum + key.length + value.length + ATTRIBUTE_OVERHEAD_BYTES,
      data.length,
    );
    // The copy releases the batch that `data` may be a view of.
    const value = { ...message, data: new Uint8Array(data) };
    yield { value, source, at: hasTime ? message.timestamp : undefined, bytes };
  }
}
