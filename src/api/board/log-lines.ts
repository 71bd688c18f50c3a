import { stripVTControlCharacters } from "node:util";
import type { BoardLogLine } from "../../model/board/details.ts";
import {
  LogStream,
  makeLogSelector,
  makeLogSubscriptionOptions,
  type LogSelector,
} from "../../model/generated/types.ts";
import { timestampMs } from "../../model/time.ts";
import { readLogs } from "../objects/log-reader.ts";
import type { BoardSource } from "./board-source.ts";

/** Longer lines are truncated. */
const MAX_LINE_BYTES = 1000;

interface LogQuery {
  readonly selector: Partial<LogSelector>;
  /** Number of earlier lines per task. */
  readonly tail: number;
  readonly follow: boolean;
}

export async function* logLines(
  deps: Parameters<typeof readLogs>[0] & {
    readonly node: Pick<BoardSource, "control" | "keptLogs">;
  },
  { selector, tail, follow }: LogQuery,
  signal: AbortSignal,
): AsyncGenerator<BoardLogLine> {
  const streams = [LogStream.LOG_STREAM_STDOUT, LogStream.LOG_STREAM_STDERR];
  const options = makeLogSubscriptionOptions({ streams, follow, tail: -(tail + 1) });
  const decoder = new TextDecoder();
  const query = { selector: makeLogSelector(selector), options };
  const live = readLogs(deps, query.selector, options, signal);
  const messages = deps.node.keptLogs?.complete(live, query, signal) ?? live;
  for await (const { timestamp, context, stream, data } of messages) {
    yield {
      atMs: timestampMs(timestamp) || deps.clock.wallMs(),
      taskId: context?.taskId ?? "",
      isError: stream !== LogStream.LOG_STREAM_STDOUT,
      text: stripVTControlCharacters(decoder.decode(data.subarray(0, MAX_LINE_BYTES))).trimEnd(),
    };
  }
}
