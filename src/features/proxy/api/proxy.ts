import { isRecord } from "../../../base/object/is-record.ts";
import type { CertificateSummary, ProxyStatus } from "../../../model/generated/types.ts";
import {
  isBroken,
  problemText,
  brokenRouteKey,
  routeUrl,
} from "../../../model/proxy/status-text.ts";
import {
  ProxyService,
  SiteCertificatesService as Certificates,
} from "../../../wire/generated/services.ts";
import { badRequest } from "../../../api/api-error.ts";
import {
  OK,
  json,
  param,
  type ApiRoute,
  type ApiRequest,
  type ApiResponse,
} from "../../../api/http/request.ts";
import { adviseUpgrade } from "../../../api/swarm/old-leader.ts";
import { returns, arrayOf, DONE, stringParameter } from "../../../api/description/operation.ts";
import { objectOf, TEXT } from "../../../api/json/codec/schema.ts";
import {
  CERTIFICATE,
  PROXY_STATUS,
  type CertificateJson,
  type ProxyStatusJson,
} from "../json/proxy-json.ts";

/** The state of the HTTPS proxy. Its settings are labels, which `POST /swarm/update` changes. */
export const PROXY_ROUTES: readonly ApiRoute[] = [
  {
    method: "GET",
    path: "/skein/proxy",
    access: "read service",
    summary: "Get the state of the HTTPS proxy and its routes.",
    answers: returns("The state.", () => PROXY_STATUS),
    query: {
      services: stringParameter(
        "Names, separated by commas. Check only that these services listen, and not the hosts' ports.",
      ),
    },
    handle: async ({ control, query, signal }: ApiRequest): Promise<ApiResponse> => {
      const serviceNames = query.get("services")?.split(",").filter(Boolean) ?? [];
      const status = control(ProxyService.GetStatus, { serviceNames }, signal);
      return json(statusJson(await status.catch(adviseUpgrade("run the proxy"))));
    },
  },
];

function statusJson(status: ProxyStatus): ProxyStatusJson {
  const { state, summary, routes, problems } = status;
  return {
    State: state,
    Summary: summary,
    Routes: routes.map((route) => ({
      Host: route.host,
      Path: route.path,
      Port: route.port,
      ServiceID: route.serviceId,
      ServiceName: route.serviceName,
      URL: routeUrl(route),
      Answered: route.hasAnswered,
      Broken: isBroken(status, route),
      Problem: problems
        .filter(({ key }) => key === brokenRouteKey(route.serviceId, route))
        .map(problemText)
        .join(" "),
      HealthyTasks: route.healthyTasks,
      DesiredTasks: route.desiredTasks,
      Settings: route.settings,
      Certificate: route.certificate,
      ExpiresAt: route.expiresMs === 0 ? "" : new Date(route.expiresMs).toISOString(),
    })),
    Problems: problems.map(problemText),
  };
}

const needsUpgrade = adviseUpgrade("manage certificates");

/** The certificates of the HTTPS proxy. No route returns a key. */
export const CERTIFICATE_ROUTES: readonly ApiRoute[] = [
  {
    method: "GET",
    path: "/skein/certificates",
    access: "read secret",
    summary: "List the proxy's certificates.",
    answers: returns(
      "The certificates.",
      arrayOf(() => CERTIFICATE),
    ),
    handle: async ({ control, signal }: ApiRequest): Promise<ApiResponse> => {
      const { certificates } = await control(Certificates.List, {}, signal).catch(needsUpgrade);
      return json(certificates.map(summaryJson));
    },
  },
  {
    method: "POST",
    path: "/skein/certificates",
    access: "create secret",
    summary: "Supply a certificate and its key, both in PEM.",
    accepts: () => objectOf({ Chain: TEXT, Key: TEXT }),
    answers: returns("Stored.", () => CERTIFICATE, 201),
    handle: async ({ control, signal, json: readBody }: ApiRequest): Promise<ApiResponse> => {
      const body = await readBody();
      const request = { chain: pemField(body, "Chain"), key: pemField(body, "Key") };
      return json(
        summaryJson(await control(Certificates.Add, request, signal).catch(needsUpgrade)),
        201,
      );
    },
  },
  {
    method: "POST",
    path: "/skein/certificates/root",
    access: "create secret",
    summary: "Get the root of the CA for private names, and create it if necessary.",
    answers: returns("The root in PEM.", () => objectOf({ Certificate: TEXT })),
    handle: async ({ control, signal }: ApiRequest): Promise<ApiResponse> => {
      const { certificate } = await control(Certificates.Root, {}, signal).catch(needsUpgrade);
      return json({ Certificate: certificate });
    },
  },
  {
    method: "POST",
    path: "/skein/certificates/{id}/renew",
    access: "update secret",
    summary: "Start a renewal, by ID or host name.",
    answers: DONE,
    handle: async (request: ApiRequest): Promise<ApiResponse> => {
      const reference = param(request, "id");
      await request.control(Certificates.Renew, { reference }, request.signal).catch(needsUpgrade);
      return OK;
    },
  },
  {
    method: "DELETE",
    path: "/skein/certificates/{id}",
    access: "delete secret",
    summary: "Remove a supplied or unused certificate, by ID or host name.",
    answers: DONE,
    handle: async (request: ApiRequest): Promise<ApiResponse> => {
      const reference = param(request, "id");
      await request.control(Certificates.Remove, { reference }, request.signal).catch(needsUpgrade);
      return OK;
    },
  },
];

function pemField(body: unknown, field: string): string {
  const value = isRecord(body) ? body[field] : undefined;
  return typeof value === "string" ? value : badRequest(`${field}: expected a string in PEM`);
}

function summaryJson(summary: CertificateSummary): CertificateJson {
  const timeOf = (ms: number): string => (ms === 0 ? "" : new Date(ms).toISOString());
  return {
    ID: summary.id,
    Names: summary.names,
    Issuer: summary.issuer,
    ExpiresAt: timeOf(summary.notAfterMs),
    RenewsAt: timeOf(summary.renewAtMs),
    State: summary.state,
    Problem: summary.problem,
  };
}
