import type { Http2Session, IncomingHttpHeaders } from "node:http2";
import type grpc from "@grpc/grpc-js";
import {
  RaftService,
  RaftTransportService,
  VolumeOrdersService,
} from "../../wire/generated/services.ts";
import { MIN_WINDOW_BYTES, paceWindow } from "../pace-window.ts";
import { BULK_WINDOW_BYTES, WINDOW_HEADER } from "../windows.ts";
import { interceptStreams } from "./intercept-streams.ts";

const WINDOW_BYTES: ReadonlyMap<string | undefined, number> = new Map([
  // Heartbeats share this connection, and on a slow link they wait behind one window of entries.
  [RaftTransportService.Carry.path, 256 << 10],
  // A snapshot has its own connection.
  [RaftService.StreamRaftMessage.path, 2 << 20],
  // So has the data of a volume. Releases up to 0.3.0 do not ask for a window.
  [VolumeOrdersService.Reply.path, 1 << 20],
]);

/** Raises the HTTP/2 flow-control window of the connections that carry Raft or bulk streams. */
export function widenWindows(server: grpc.Server): void {
  const widened = new WeakSet<Http2Session>();
  interceptStreams(server, (stream, path, next, headers) => {
    const { session } = stream;
    const maxBytes = requestedWindow(headers);
    const fixedBytes = WINDOW_BYTES.get(path);
    if (session?.destroyed === false && !widened.has(session)) {
      if (maxBytes !== undefined) paceWindow(session, maxBytes);
      else if (fixedBytes !== undefined) setWindow(session, fixedBytes);
      if ((maxBytes ?? fixedBytes) !== undefined) widened.add(session);
    }
    next();
  });
}

function setWindow(session: Http2Session, bytes: number): void {
  session.settings({ initialWindowSize: bytes });
  session.setLocalWindowSize(bytes);
}

function requestedWindow(headers: IncomingHttpHeaders): number | undefined {
  const bytes = Number(headers[WINDOW_HEADER]);
  const isWider = Number.isInteger(bytes) && bytes >= MIN_WINDOW_BYTES;
  return isWider ? Math.min(bytes, BULK_WINDOW_BYTES) : undefined;
}
