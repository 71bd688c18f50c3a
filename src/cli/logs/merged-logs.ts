import { messageOf } from "../../base/errors.ts";
import type { Timestamp } from "../../model/generated/types.ts";
import { orderByTime, type TimedLine } from "../../system/async/order-by-time.ts";
import type { CommandContext } from "../command.ts";
import { EXIT, ExitError, exitCodeOf, forEachItem } from "../exit.ts";
import { logChunks, printLogs, type LogChunk, type LogFlags } from "./service-logs.ts";

const SECONDS_CHARS = "2026-01-02T13:23:37".length;

interface LogSource {
  /** A service or a task. */
  readonly name: string;
  readonly flags: LogFlags;
}

/** Prints several logs as one that ends with the newest line. Reports failures after the lines. */
export async function printMerged(
  context: CommandContext,
  sources: readonly LogSource[],
): Promise<void> {
  if (sources.length === 1 || sources.some(({ flags }) => flags.follow))
    return forEachItem(sources, ({ name, flags }) => printLogs(context, flags, name));
  for await (const { output, bytes } of orderByTime(timedLines(context, sources), context.clock))
    await output.writeBytes(bytes);
}

/** Reads one source after the other, so that the daemon holds the lines of only one. */
async function* timedLines(
  context: CommandContext,
  sources: readonly LogSource[],
): AsyncGenerator<TimedLine<LogChunk>> {
  const failures: unknown[] = [];
  for (const { name: source, flags } of sources) {
    try {
      for await (const { output, bytes, time } of logChunks(context, flags, source, true)) {
        // The copy releases the chunk that `bytes` may be a view of.
        const value = { output, bytes: new Uint8Array(bytes) };
        yield { value, source, at: timestampOf(time), bytes: bytes.length };
      }
    } catch (error) {
      if (exitCodeOf(error) === EXIT.interrupted) throw error;
      failures.push(error);
    }
  }
  if (failures.length > 0)
    throw new ExitError(failures.map(messageOf).join("\n"), EXIT.failed, { cause: failures[0] });
}

/** Parses the daemon's format, which has nine fractional digits and is in UTC. */
function timestampOf(time = ""): Timestamp | undefined {
  const seconds = Date.parse(`${time.slice(0, SECONDS_CHARS)}Z`) / 1000;
  const nanos = Number(time.slice(SECONDS_CHARS + 1, -1));
  return Number.isNaN(seconds + nanos) ? undefined : { seconds, nanos };
}
