import type { AlertStatus } from "../../model/generated/types.ts";
import type { UnaryMethod } from "../../system/rpc.ts";
import { AlertsService } from "../../wire/generated/services.ts";
import { booleanParameter, returns } from "../description/operation.ts";
import { json, strictFlag, type ApiRequest, type ApiRoute } from "../http/request.ts";
import {
  ALERTS_PATH,
  ALERT_STATUS,
  alertTargets,
  type AlertStatusJson,
} from "../json/alerts-json.ts";
import { adviseUpgrade } from "../swarm/old-leader.ts";

const answers = returns("The settings, with only the host of each URL.", () => ALERT_STATUS);

export const ALERT_ROUTES: readonly ApiRoute[] = [
  {
    method: "GET",
    path: ALERTS_PATH,
    access: "read credential",
    summary: "Show where alerts go, and whether they arrive.",
    answers,
    handle: async (request) => json(await call(request, AlertsService.Get, {})),
  },
  {
    method: "POST",
    path: ALERTS_PATH,
    access: "update credential",
    summary: "Test and store URLs for alerts. Omitted fields keep their values.",
    accepts: alertTargets.schema,
    answers,
    handle: async (request) =>
      json(await call(request, AlertsService.Set, alertTargets.read(await request.json(), ""))),
  },
  {
    method: "POST",
    path: `${ALERTS_PATH}/test`,
    access: "update credential",
    summary: "Send a test post and a ping.",
    answers,
    handle: async (request) => json(await call(request, AlertsService.Test, {})),
  },
  {
    method: "DELETE",
    path: ALERTS_PATH,
    access: "delete credential",
    summary: "Delete the URLs for alerts.",
    query: { ping: booleanParameter("Delete only the URL of the ping.") },
    answers,
    handle: async (request) =>
      json(await call(request, AlertsService.Remove, { onlyPing: strictFlag(request, "ping") })),
  },
];

async function call<Request>(
  { control, signal }: ApiRequest,
  method: UnaryMethod<Request, AlertStatus>,
  request: Request,
): Promise<AlertStatusJson> {
  const status = await control(method, request, signal).catch(adviseUpgrade("manage alerts"));
  return {
    Host: status.host,
    Error: status.postError,
    PingHost: status.pingHost,
    PingSeconds: status.pingSeconds,
    PingError: status.pingError,
    LocalWebhooks: status.localWebhooks,
  };
}
