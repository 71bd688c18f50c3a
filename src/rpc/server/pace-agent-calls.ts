import type grpc from "@grpc/grpc-js";
import { TurnLimit } from "../../system/async/pacing.ts";
import type { Clock } from "../../system/clock.ts";
import type { StreamHandler } from "./ended-streams.ts";

const DISPATCHER_PREFIX = "/docker.swarmkit.v1.Dispatcher/";
/** About 30 ms of work. A much lower limit would starve heartbeats while the leader's loops are busy. */
const CALLS_PER_TURN = 96;

/**
 * Spreads a burst of heartbeats and reports over several turns, so that Raft's messages are read
 * in between. Call it after `ignoreEndedStreams`, which drops calls cancelled while they wait.
 */
export function paceAgentCalls(server: grpc.Server, clock: Clock): void {
  const internals = server as unknown as { _streamHandler: StreamHandler }; // Private API.
  const handle = internals._streamHandler.bind(server);
  const limit = new TurnLimit(clock, CALLS_PER_TURN);
  internals._streamHandler = (interceptors, stream, headers) => {
    if (headers[":path"]?.startsWith(DISPATCHER_PREFIX) !== true) {
      handle(interceptors, stream, headers);
      return;
    }
    stream.on("error", () => undefined);
    void limit.wait().then(() => {
      if (!stream.closed) handle(interceptors, stream, headers);
    });
  };
}
