import type { LeaderDeps } from "../../../../manager/leader/loop-deps.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import type { Route } from "../../../../model/labels/schema/proxy-types.ts";
import type {
  FindListenersRequest,
  FindListenersResponse,
  Service,
} from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { PAGE_TEXTS, pageOf, pageWorks } from "../../../../model/proxy/page.ts";
import { type PageRequest, probedPage, GRPC_PROBE_PATH } from "../../../../model/proxy/probes.ts";
import { TARGET_PORTS, findProxy } from "../../../../model/proxy/proxy-service.ts";
import { loadedConfigId } from "../../../../model/proxy/reload.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import { servingTasks } from "../../core/plan/proxy-state.ts";
import { isProtected } from "../../core/plan/site.ts";
import { closedPortProblem, listenerRequest } from "../rollout/observed.ts";
import { contentsOf } from "../rollout/revisions.ts";
import { protectionOf } from "../../../../model/proxy/protection.ts";
import type { ProbeResult } from "../../core/checks/site-evidence.ts";
import { answers } from "../../../../manager/orchestrator/health/outages.ts";

/** A firewall between the hosts would cost each further proxy another timeout. */
const MAX_PROXIES = 2;

export interface SiteRequest extends PageRequest {
  readonly address: string;
  readonly port: number;
  readonly isTls: boolean;
  readonly isGrpc: boolean;
}

/** A status, or the reason why there is none. */
export type SiteResponse = number | "unreached" | "silent" | "expired" | "misnamed";

export interface SiteProbeDeps extends Pick<LeaderDeps, "store" | "clock"> {
  readonly nodeId: string;
  /** Never rejects. `signal` is the deadline. */
  readonly requestSite: (request: SiteRequest, signal: AbortSignal) => Promise<SiteResponse>;
  readonly findListeners: (
    request: FindListenersRequest,
    signal: AbortSignal,
  ) => Promise<FindListenersResponse>;
}

export interface SiteProbe {
  readonly service: Service;
  readonly route: Route;
  readonly deadlineMs: number;
  /** Selects the first proxy, so that one host's fault does not confirm itself. */
  readonly turn: number;
}

/** Requests a site at the proxy's public port. The request has no more rights than a visitor's. */
export async function probeSite(
  deps: SiteProbeDeps,
  probe: SiteProbe,
  signal: AbortSignal,
): Promise<ProbeResult> {
  const { store, clock } = deps;
  const { service, route, deadlineMs } = probe;
  for (const request of store.view((tx) => requestsOf(tx, deps.nodeId, probe))) {
    const response = await withDeadline(clock, deadlineMs, signal, (deadline) =>
      deps.requestSite(request, deadline),
    );
    if (response === "unreached") continue;
    const result = store.view((tx) => resultOf(tx, service, request, response));
    if (result.kind !== "guarded" && response !== "silent" && response !== 502) return result;
    const query = store.view((tx) => listenerRequest(tx, [service.spec.annotations.name]));
    const { namespaces } = await deps.findListeners(query, signal);
    const closed = store.view((tx) => closedPortProblem(tx, { ...route, service }, namespaces));
    return closed
      ? { kind: "failed", fault: `it does not answer. ${closed.slice(0, -1)}` }
      : result;
  }
  return { kind: "unreached" };
}

function resultOf(
  tx: ReadTx,
  { spec }: Service,
  { path }: SiteRequest,
  response: Exclude<SiteResponse, "unreached">,
): ProbeResult {
  const failed = (fault: string): ProbeResult => ({ kind: "failed", fault });
  if (response === "expired") return failed("its certificate has expired");
  if (response === "misnamed") return failed("its certificate is for another name");
  if (response === "silent") return failed(`a request for ${path} gets no answer`);
  const page = pageOf(response);
  if (page === "loop") return failed(`a request for ${path} ${PAGE_TEXTS.loop}`);
  if (!pageWorks(page)) return failed(`a request for ${path} gets the status ${response}`);
  const isGuarded =
    [401, 403].includes(response) && isProtected({ protection: protectionOf(spec, tx.secrets) });
  return { kind: isGuarded ? "guarded" : "answered" };
}

function requestsOf(
  tx: ReadTx,
  ownId: string,
  { service: { spec }, route, turn }: SiteProbe,
): readonly SiteRequest[] {
  const proxy = findProxy(tx.services);
  const isTls = LABELS.routeHttp.read(spec.annotations.labels) !== "only";
  const isGrpc = LABELS.routeGrpc.read(spec.annotations.labels);
  const page = {
    ...probedPage(spec, route, tx.services.all()),
    ...(isGrpc && { path: route.path + GRPC_PROBE_PATH }),
  };
  const target = isTls ? TARGET_PORTS.https : TARGET_PORTS.http;
  const port = proxy?.endpoint?.ports.find((each) => each.targetPort === target)?.publishedPort;
  if (!port) return [];
  const addresses = servingTasks(tx, proxy)
    .toSorted((left, right) => Number(right.nodeId === ownId) - Number(left.nodeId === ownId))
    .flatMap((task) => {
      const node = tx.nodes.get(task.nodeId);
      const config = tx.secrets.get(loadedConfigId(task) ?? "");
      // Without the route, the proxy's own 404 would pass for an answer.
      if (!node || !answers(tx, task) || !config || !contentsOf(config).hasRoute(route)) return [];
      return node.id === ownId ? "127.0.0.1" : node.status.addr || [];
    })
    .slice(0, MAX_PROXIES);
  if (turn % MAX_PROXIES === 1) addresses.reverse();
  return addresses.map((address) => ({ ...page, address, port, isTls, isGrpc }));
}
