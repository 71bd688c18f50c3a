import type grpc from "@grpc/grpc-js";
import type { Clock } from "../../system/clock.ts";
import type { StreamHandler } from "./ended-streams.ts";

const DISPATCHER_PREFIX = "/docker.swarmkit.v1.Dispatcher/";
/** About 30 ms of work. */
const CALLS_PER_TURN = 96;
/** With a fixed limit, slow turns would let the backlog grow until all heartbeats time out. */
const BACKLOG_SHARE = 1 / 3;

/**
 * Spreads a burst of heartbeats and reports over several turns, so that Raft's messages are read
 * in between.
 */
export function paceAgentCalls(server: grpc.Server, clock: Clock): void {
  const internals = server as unknown as { _streamHandler: StreamHandler }; // Private API.
  const handle = internals._streamHandler.bind(server);
  const backlog: Parameters<StreamHandler>[] = [];
  const serveBacklog = (): void => {
    const calls = backlog.splice(0, Math.max(CALLS_PER_TURN, backlog.length * BACKLOG_SHARE));
    if (backlog.length > 0) clock.after(0, serveBacklog);
    for (const [interceptors, stream, headers] of calls) {
      if (stream.closed) continue;
      handle(interceptors, stream, headers);
      // A request without a body ends while it waits, before grpc-js listens for the event.
      if (stream.readableEnded) stream.emit("end");
    }
  };
  internals._streamHandler = (interceptors, stream, headers) => {
    if (headers[":path"]?.startsWith(DISPATCHER_PREFIX) !== true) {
      handle(interceptors, stream, headers);
      return;
    }
    stream.on("error", () => undefined);
    if (backlog.push([interceptors, stream, headers]) === 1) clock.after(0, serveBacklog);
  };
}
