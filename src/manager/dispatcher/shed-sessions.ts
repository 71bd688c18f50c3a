import { OperationalError } from "../../base/errors.ts";
import type {
  HeartbeatRequest,
  HeartbeatResponse,
  SessionMessage,
  SessionRequest,
} from "../../model/generated/types.ts";
import { childController, forwardAbort } from "../../system/async/deadline.ts";
import {
  serve,
  type Route,
  type ServerStreamHandler,
  type UnaryHandler,
} from "../../system/rpc.ts";
import { DispatcherService } from "../../wire/generated/services.ts";

/**
 * Once `shutdown` aborts, a follower ends the sessions that it forwards and refuses new ones, so that
 * the agents use another manager. Its exit would interrupt their work, such as a standby's last round.
 */
export function shedSessions(
  routes: readonly Route[],
  isFollower: () => boolean,
  shutdown: AbortSignal,
): readonly Route[] {
  const { Session, Heartbeat } = DispatcherService;
  const checkRunning = (): void => {
    if (shutdown.aborted && isFollower())
      throw new OperationalError("unavailable", "The manager's host is shutting down");
  };
  // The casts are safe: the path determines the handler's type.
  return routes.map((route) => {
    if (route.method.path === Session.path) {
      const open = route.handler as ServerStreamHandler<SessionRequest, SessionMessage>;
      const forward = async function* (...[request, context]: Parameters<typeof open>) {
        checkRunning();
        const { controller, release } = childController(context.signal);
        const detach = forwardAbort(shutdown, controller);
        try {
          yield* open(request, { ...context, signal: controller.signal });
        } finally {
          detach();
          release();
        }
      };
      return serve(Session, (request, context) =>
        (isFollower() ? forward : open)(request, context),
      );
    }
    if (route.method.path !== Heartbeat.path) return route;
    const heartbeat = route.handler as UnaryHandler<HeartbeatRequest, HeartbeatResponse>;
    return serve(Heartbeat, async (request, context) => {
      checkRunning();
      return heartbeat(request, context);
    });
  });
}
