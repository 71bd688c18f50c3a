import type { Channel } from "../../system/rpc.ts";
import { BULK_STREAMS, WINDOW_HEADER } from "../windows.ts";

/** Asks the server for this window on the streams that `channel` sends. */
export function withWindow(channel: Channel, windowBytes: number): Channel {
  return {
    ...channel,
    clientStream: (method, options) =>
      channel.clientStream(method, {
        ...options,
        metadata: { ...options.metadata, [WINDOW_HEADER]: String(windowBytes) },
      }),
  };
}

/**
 * Sends the `BULK_STREAMS` over a second connection, so that no heartbeat waits behind their data.
 * `openBulk` is called at the first such stream.
 */
export function separateBulkStreams(shared: Channel, openBulk: () => Channel): Channel {
  let bulk: Channel | undefined;
  let isClosed = false;
  const channelFor = (path: string): Channel =>
    BULK_STREAMS.has(path) && !isClosed ? (bulk ??= openBulk()) : shared;
  return {
    unary: (method, request, options) => shared.unary(method, request, options),
    serverStream: (method, request, options) =>
      channelFor(method.path).serverStream(method, request, options),
    clientStream: (method, options) => channelFor(method.path).clientStream(method, options),
    close: () => {
      isClosed = true;
      shared.close();
      bulk?.close();
    },
  };
}
