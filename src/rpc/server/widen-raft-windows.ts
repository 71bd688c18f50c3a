import type { Http2Session } from "node:http2";
import type grpc from "@grpc/grpc-js";
import {
  RaftService,
  RaftTransportService,
  VolumeOrdersService,
} from "../../wire/generated/services.ts";
import { interceptStreams } from "./intercept-streams.ts";

const WINDOW_BYTES: ReadonlyMap<string | undefined, number> = new Map([
  // Heartbeats share this connection, and on a slow link they wait behind one window of entries.
  [RaftTransportService.Carry.path, 256 << 10],
  // A snapshot has its own connection.
  [RaftService.StreamRaftMessage.path, 2 << 20],
  // So has the data of a volume, unless a follower forwards it.
  [VolumeOrdersService.Reply.path, 1 << 20],
]);

/**
 * Raises the HTTP/2 flow-control window of Raft connections and volume copies. A leader sends at most one window per
 * round trip or event-loop turn, so the default of 64 KiB limits a busy one to a few MB/s.
 */
export function widenRaftWindows(server: grpc.Server): void {
  const widened = new WeakSet<Http2Session>();
  interceptStreams(server, (stream, path, next) => {
    const { session } = stream;
    const bytes = WINDOW_BYTES.get(path);
    if (bytes !== undefined && session?.destroyed === false && !widened.has(session)) {
      widened.add(session);
      session.settings({ initialWindowSize: bytes });
      session.setLocalWindowSize(bytes);
    }
    next();
  });
}
