import { isRecord } from "../../base/object/is-record.ts";
import type { CertificateSummary, ProxyStatus } from "../../model/generated/types.ts";
import { isBroken, problemText, brokenRouteKey } from "../../model/proxy/status-text.ts";
import {
  ProxyService,
  SiteCertificatesService as Certificates,
} from "../../wire/generated/services.ts";
import { badRequest } from "../../api/api-error.ts";
import { OK, json, param, type ApiRoute } from "../../api/http/request.ts";
import { adviseUpgrade } from "../../api/swarm/old-leader.ts";

/** The state of the HTTPS proxy. Its settings are labels, which `POST /swarm/update` changes. */
export function proxyRoutes(): readonly ApiRoute[] {
  return [
    {
      method: "GET",
      path: "/skein/proxy",
      access: "read service",
      handle: async ({ control, signal }) => {
        const status = control(ProxyService.GetStatus, {}, signal);
        return json(statusJson(await status.catch(adviseUpgrade("run the proxy"))));
      },
    },
    ...certificateRoutes(),
  ];
}

function statusJson(status: ProxyStatus): object {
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
function certificateRoutes(): readonly ApiRoute[] {
  return [
    {
      method: "GET",
      path: "/skein/certificates",
      access: "read secret",
      handle: async ({ control, signal }) => {
        const { certificates } = await control(Certificates.List, {}, signal).catch(needsUpgrade);
        return json(certificates.map(summaryJson));
      },
    },
    {
      method: "POST",
      path: "/skein/certificates",
      access: "create secret",
      handle: async ({ control, signal, json: readBody }) => {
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
      handle: async ({ control, signal }) => {
        const { certificate } = await control(Certificates.Root, {}, signal).catch(needsUpgrade);
        return json({ Certificate: certificate });
      },
    },
    {
      method: "POST",
      path: "/skein/certificates/{id}/renew",
      access: "update secret",
      handle: async (request) => {
        const reference = param(request, "id");
        await request
          .control(Certificates.Renew, { reference }, request.signal)
          .catch(needsUpgrade);
        return OK;
      },
    },
    {
      method: "DELETE",
      path: "/skein/certificates/{id}",
      access: "delete secret",
      handle: async (request) => {
        const reference = param(request, "id");
        await request
          .control(Certificates.Remove, { reference }, request.signal)
          .catch(needsUpgrade);
        return OK;
      },
    },
  ];
}

function pemField(body: unknown, field: string): string {
  const value = isRecord(body) ? body[field] : undefined;
  return typeof value === "string" ? value : badRequest(`${field}: expected a string in PEM`);
}

function summaryJson(summary: CertificateSummary): object {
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
