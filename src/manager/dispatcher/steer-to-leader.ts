import type { Clock } from "../../system/clock.ts";
import {
  serve,
  type Route,
  type ServerStreamHandler,
  type UnaryHandler,
} from "../../system/rpc.ts";
import type {
  HeartbeatRequest,
  HeartbeatResponse,
  SessionMessage,
  SessionRequest,
} from "../../model/generated/types.ts";
import { DispatcherService } from "../../wire/generated/services.ts";

/** When the leader is lost, all forwarded streams fail in one turn, which delays the election. */
const MAX_PREFERRED_SESSIONS = 32;
/** Long enough for an agent to probe the other managers, and shorter than its timeout. */
const PROBE_DELAY_MS = 1_000;

/**
 * Steers agents to the leader once this follower forwards many sessions. An agent uses the manager
 * that answers its probe first, so one that can reach only this follower is still served.
 */
export function steerToLeader(
  routes: readonly Route[],
  clock: Clock,
  isFollower: () => boolean,
): readonly Route[] {
  const { Session, Heartbeat } = DispatcherService;
  /** Includes probes in flight, because all agents probe at once after an election. */
  let sessionCount = 0;
  // The casts are safe: the path determines the handler's type.
  return routes.map((route) => {
    if (route.method.path === Session.path) {
      const open = route.handler as ServerStreamHandler<SessionRequest, SessionMessage>;
      return serve(Session, async function* (request, context) {
        sessionCount++;
        try {
          yield* open(request, context);
        } finally {
          sessionCount--;
        }
      });
    }
    if (route.method.path !== Heartbeat.path) return route;
    const heartbeat = route.handler as UnaryHandler<HeartbeatRequest, HeartbeatResponse>;
    return serve(Heartbeat, async (request, context) => {
      if (request.sessionId !== "" || !isFollower()) return heartbeat(request, context);
      if (sessionCount >= MAX_PREFERRED_SESSIONS) {
        await clock.sleep(PROBE_DELAY_MS, context.signal);
        context.signal.throwIfAborted();
      }
      sessionCount++;
      return heartbeat(request, context).finally(() => sessionCount--);
    });
  });
}
