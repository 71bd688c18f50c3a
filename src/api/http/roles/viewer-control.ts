import { makeCluster } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import {
  redactCluster,
  redactData,
  redactService,
  redactTask,
} from "../../../security/access/redact.ts";
import type { Role } from "../../../security/access/role.ts";
import type { UnaryMethod } from "../../../system/rpc.ts";
import {
  ChangesService,
  ControlService,
  ExplanationsService,
  ImagesService,
  JobsService,
  ProxyService,
  RebalancingService,
  SiteCertificatesService,
  VolumesService,
} from "../../../wire/generated/services.ts";
import { ApiError } from "../../api-error.ts";
import type { ControlCall } from "../../control-client.ts";

type View = (response: unknown, request: unknown) => unknown;

const { GetService, ListServices, GetTask, ListTasks, ListClusters } = ControlService;
const { GetSecret, ListSecrets, GetConfig, ListConfigs } = ControlService;
const { GetNode, ListNodes, GetNetwork, ListNetworks, ListServiceStatuses } = ControlService;

const PUBLIC = [
  ...[GetNode, ListNodes, GetNetwork, ListNetworks, ListServiceStatuses],
  ...[ExplanationsService.Explain, ImagesService.List, ProxyService.GetStatus],
  ...[VolumesService.List, VolumesService.Measure, JobsService.List],
  ...[RebalancingService.GetStatus, RebalancingService.Plan],
  ...[SiteCertificatesService.List, SiteCertificatesService.Root],
  ChangesService.ListRevisions,
];

const VIEWS = new Map<unknown, View>([
  ...PUBLIC.map((method) => [method, (response: unknown) => response] as const),
  view(GetService, ({ service }) => ({ service: service && redactService(service) })),
  view(ListServices, ({ services }) => ({ services: services.map(redactService) })),
  view(GetTask, ({ task }) => ({ task: task && redactTask(task) })),
  view(ListTasks, ({ tasks }) => ({ tasks: tasks.map(redactTask) })),
  view(GetSecret, ({ secret }) => ({ secret: secret && redactData(secret) })),
  view(GetConfig, ({ config }) => ({ config: config && redactData(config) })),
  view(ListSecrets, ({ secrets }, { filters }) => ({
    secrets: asksForDigest(filters?.labels) ? [] : secrets.map(redactData),
  })),
  view(ListConfigs, ({ configs }, { filters }) => ({
    configs: asksForDigest(filters?.labels) ? [] : configs.map(redactData),
  })),
  view(ListClusters, ({ clusters }) => ({
    clusters: clusters.map((cluster) => makeCluster(redactCluster(cluster))),
  })),
]);

/**
 * Limits the calls that a route makes for a client. A viewer's routes receive only redacted objects,
 * so that no response or error can reveal more, and a call without a view is refused.
 */
export function controlFor(role: Role, control: ControlCall): ControlCall {
  if (role === "admin") return control;
  return async <Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
    signal: AbortSignal,
  ): Promise<Response> => {
    const viewOf = VIEWS.get(method);
    if (!viewOf) throw new ApiError(403, "Access denied: this needs the role admin");
    return viewOf(await control(method, request, signal), request) as Response; // Checked by `view`.
  };
}

function view<Request, Response>(
  method: UnaryMethod<Request, Response>,
  redact: (response: Response, request: Request) => NoInfer<Response>,
): readonly [unknown, View] {
  return [method, redact as View];
}

/** A filter must not confirm a label that is hidden. */
function asksForDigest(labels: Readonly<Record<string, string>> = {}): boolean {
  return LABELS.stackDigest.key in labels;
}
