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
 * Sends the `BULK_STREAMS` over connections of their own, so that no heartbeat waits behind their
 * data. `openBulk` is called at the first such stream, once for each size of window.
 */
export function separateBulkStreams(
  shared: Channel,
  openBulk: (windowBytes: number) => Channel,
): Channel {
  const bulk = new Map<number, Channel>();
  let isClosed = false;
  const channelFor = (path: string): Channel => {
    const windowBytes = BULK_STREAMS.get(path);
    if (windowBytes === undefined || isClosed) return shared;
    const channel = bulk.get(windowBytes) ?? openBulk(windowBytes);
    bulk.set(windowBytes, channel);
    return channel;
  };
  return {
    unary: (method, request, options) => shared.unary(method, request, options),
    serverStream: (method, request, options) =>
      channelFor(method.path).serverStream(method, request, options),
    clientStream: (method, options) => channelFor(method.path).clientStream(method, options),
    close: () => {
      isClosed = true;
      for (const channel of [shared, ...bulk.values()]) channel.close();
    },
  };
}
