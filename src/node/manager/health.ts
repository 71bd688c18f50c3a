import {
  HealthCheckResponse_ServingStatus,
  makeHealthCheckResponse,
} from "../../model/generated/types.ts";
import { serve, type Route } from "../../system/rpc.ts";
import { RAFT_HEALTH } from "../../raft/membership-service.ts";
import { LEARNER_HEALTH } from "../../raft/peers/docker-members.ts";
import { HealthService } from "../../wire/generated/services.ts";

/** Services that other managers check before they admit or trust this one. */
const SERVICES = ["", RAFT_HEALTH, LEARNER_HEALTH];

/**
 * Serves Health.Check. The empty service name stands for the whole server. Source: swarmkit
 * manager/health, gRPC health checking protocol.
 */
export function healthCalls(): readonly Route[] {
  return [
    serve(HealthService.Check, async ({ service }) =>
      makeHealthCheckResponse({
        status: SERVICES.includes(service)
          ? HealthCheckResponse_ServingStatus.SERVING
          : HealthCheckResponse_ServingStatus.NOT_SERVING,
      }),
    ),
  ];
}
