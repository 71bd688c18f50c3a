import { Readable } from "node:stream";
import { ApiError } from "../api-error.ts";
import { json, type ApiResponse, type ApiRoute } from "../http/request.ts";
import { returns, sends, stringParameter, type Operation } from "../description/operation.ts";
import { MEMBERS, MEMBERS_PATH, type MembersJson } from "../json/members-json.ts";

export interface ReadinessCheck {
  readonly name: string;
  /** Absent if the check passes. */
  readonly problem?: string;
}

export interface NodeMonitor {
  /** Returns Prometheus' text format. */
  metrics(): Promise<string>;
  readiness(signal: AbortSignal): Promise<readonly ReadinessCheck[]>;
  members(): MembersJson;
  /** Returns a gzipped tar archive. */
  supportDump(signal: AbortSignal): Promise<Uint8Array>;
}

type Probe = (
  monitor: NodeMonitor,
  query: URLSearchParams,
  signal: AbortSignal,
) => Promise<ApiResponse>;

const METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";

const PROBE_ROUTES: readonly (Omit<Operation, "method"> & { readonly probe: Probe })[] = [
  {
    path: "/metrics",
    summary: "Get this node's metrics. Not part of Docker's API.",
    answers: sends("Prometheus' text format.", "text/plain"),
    probe: async (monitor) => ({
      kind: "text",
      text: await monitor.metrics(),
      headers: {},
      contentType: METRICS_TYPE,
    }),
  },
  {
    path: "/livez",
    summary: "Check that the daemon responds. Not part of Docker's API.",
    answers: sends("Alive.", "text/plain"),
    probe: async () => ({ kind: "text", text: "ok\n", headers: {} }),
  },
  {
    path: "/readyz",
    summary: "Check that this node is a working member of a swarm. Not part of Docker's API.",
    query: { verbose: stringParameter("If present, list every check.") },
    answers: { ...sends("Ready.", "text/plain"), ...sends("Not ready.", "text/plain", 503) },
    probe: async (monitor, query, signal) =>
      report(await monitor.readiness(signal), query.has("verbose")),
  },
];

/** The paths that the metrics port also serves, without authentication. */
export const PROBES: ReadonlyMap<string, Probe> = new Map(
  PROBE_ROUTES.map(({ path, probe }) => [path, probe]),
);

export function monitoringRoutes(monitor: NodeMonitor | undefined): readonly ApiRoute[] {
  const required = (): NodeMonitor => {
    if (!monitor) throw new ApiError(501, "This API server was started without monitoring");
    return monitor;
  };
  return [
    ...PROBE_ROUTES.map(({ probe, ...described }): ApiRoute => ({
      ...described,
      method: "GET",
      access: "read metrics",
      handle: async ({ query, signal }) => probe(required(), query, signal),
    })),
    {
      method: "GET",
      path: MEMBERS_PATH,
      access: "read diagnostics",
      summary: "List the nodes as this manager last knew them, also without a leader.",
      answers: returns("The nodes, and the end of this manager's log.", () => MEMBERS),
      handle: async () => json(required().members()),
    },
    {
      method: "GET",
      path: "/skein/support-dump",
      access: "read diagnostics",
      summary: "Get this node's diagnostics, without secrets.",
      answers: sends("A gzipped tar archive.", "application/gzip"),
      handle: async ({ signal }) => ({
        kind: "bytes",
        contentType: "application/gzip",
        chunks: Readable.from([await required().supportDump(signal)]),
      }),
    },
  ];
}

/** Source of the format: Kubernetes API health endpoints. */
function report(checks: readonly ReadinessCheck[], verbose: boolean): ApiResponse {
  const isReady = checks.every(({ problem }) => problem === undefined);
  const lines = checks.map(({ name, problem }) =>
    problem === undefined ? `[+]${name} ok\n` : `[-]${name} failed: ${problem}\n`,
  );
  const text = `${verbose ? lines.join("") : ""}${isReady ? "ok" : "not ready"}\n`;
  return { kind: "text", status: isReady ? 200 : 503, text, headers: {} };
}
