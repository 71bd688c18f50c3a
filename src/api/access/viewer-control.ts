import {
  makeCluster,
  makeService,
  type BackupRecord,
  type Config,
  type Secret,
  type Service,
  makeCutover,
} from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { redactCluster, redactData, redactService } from "../../model/access/rules/redact.ts";
import type { Grant } from "../../model/access/rules/role.ts";
import type { UnaryMethod } from "../../system/rpc.ts";
import {
  BackupsService,
  ChangesService,
  ControlService,
  EntryService,
  ExplanationsService,
  ImagesService,
  JobsService,
  ProjectsService,
  ProxyService,
  RebalancingService,
  SiteCertificatesService,
  VolumesService,
  OverlaysService,
  KeptImagesService,
} from "../../wire/generated/services.ts";
import { ApiError } from "../api-error.ts";
import type { ControlCall } from "../control-client.ts";
import type { Labels } from "../../model/labels/schema/label.ts";
import { isInStacks } from "../../model/access/rules/scope.ts";
import { deployerMethod } from "../../wire/deployer-methods.ts";
import { asDeployerError, withoutConfinedLabel, withoutWriterLabel } from "./deployer-control.ts";
import { taskFor, tasksFor } from "./task-views.ts";

/** The stacks whose objects are not redacted. A viewer has none. */
type Stacks = readonly string[];
type View = (response: unknown, stacks: Stacks, request: unknown) => unknown;

const { GetService, ListServices, GetTask, ListTasks, ListClusters } = ControlService;
const { GetSecret, ListSecrets, GetConfig, ListConfigs } = ControlService;
const { GetNode, ListNodes, GetNetwork, ListNetworks, ListServiceStatuses } = ControlService;

const PUBLIC = [
  ...[GetNode, ListNodes, GetNetwork, ListNetworks, ListServiceStatuses],
  ...[
    ExplanationsService.Explain,
    ImagesService.List,
    KeptImagesService.List,
    KeptImagesService.CheckTag,
    ProxyService.GetStatus,
  ],
  ...[VolumesService.Measure, VolumesService.ListPoints, JobsService.List, EntryService.GetStatus],
  VolumesService.ListLeftovers,
  ...[RebalancingService.GetStatus, RebalancingService.Plan],
  ...[SiteCertificatesService.List, SiteCertificatesService.Root],
  ...[ChangesService.ListRevisions, ChangesService.ListDataUses, OverlaysService.FindListeners],
];

const VIEWS = new Map<unknown, View>([
  ...PUBLIC.map((method) => [method, (response: unknown) => response] as const),
  view(GetService, ({ service }, stacks) => ({ service: service && serviceFor(stacks, service) })),
  view(ListServices, ({ services }, stacks) => ({
    services: services.map((each) => serviceFor(stacks, each)),
  })),
  view(GetTask, ({ task }, stacks) => ({ task: task && taskFor(stacks, task) })),
  view(ListTasks, ({ tasks }, stacks) => ({ tasks: tasksFor(stacks, tasks) })),
  view(GetSecret, ({ secret }, stacks) => ({ secret: secret && dataFor(stacks, secret) })),
  view(GetConfig, ({ config }, stacks) => ({ config: config && dataFor(stacks, config) })),
  view(ListSecrets, ({ secrets }, stacks, { filters }) => ({
    secrets: dataListFor(stacks, secrets, filters?.labels),
  })),
  view(ListConfigs, ({ configs }, stacks, { filters }) => ({
    configs: dataListFor(stacks, configs, filters?.labels),
  })),
  // The fingerprint of a pending change would confirm a guess of a variable's value.
  view(ProjectsService.List, ({ projects }, stacks) => ({
    projects: projects.map((each) =>
      stacks.includes(each.name) ? each : { ...each, state: undefined, adminState: undefined },
    ),
  })),
  view(ProjectsService.GetCutover, (cutover, stacks) =>
    stacks.includes(cutover.name) ? cutover : makeCutover({ phase: cutover.phase }),
  ),
  view(ProjectsService.GetRelease, (release, stacks) => ({
    ...release,
    specs: release.specs.map((spec) => serviceFor(stacks, makeService({ spec })).spec),
  })),
  view(BackupsService.List, (overview, stacks) => ({
    ...overview,
    records: overview.records.map((each) => backupFor(stacks, each)),
  })),
  view(VolumesService.List, ({ volumes }, stacks) => ({
    volumes: volumes.map((each) => ({
      ...each,
      backup: each.backup && backupFor(stacks, each.backup),
    })),
  })),
  view(ListClusters, ({ clusters }) => ({
    clusters: clusters.map((cluster) => makeCluster(redactCluster(cluster))),
  })),
]);

/**
 * Limits the calls that a route makes for a client. A viewer's routes receive only redacted objects,
 * so that no response or error can reveal more, and a call without a view is refused. A deployer is a
 * viewer outside its stacks, and the leader checks its changes.
 */
export function controlFor(grant: Grant, control: ControlCall): ControlCall {
  const { role } = grant;
  if (role === "admin") return control;
  // The patterns stay, so that a token without previews does not count as a viewer.
  const stacks = [...(grant.stacks ?? []), ...(grant.previews ?? [])];
  return async <Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
    signal: AbortSignal,
  ): Promise<Response> => {
    const change = role === "deployer" && deployerMethod(method);
    if (change) return control(change, request, signal).catch(asDeployerError);
    const viewOf = VIEWS.get(method);
    if (!viewOf) throw new ApiError(403, "Access denied: this needs the role admin");
    return viewOf(await control(method, request, signal), stacks, request) as Response; // Checked by `view`.
  };
}

function view<Request, Response>(
  method: UnaryMethod<Request, Response>,
  redact: (response: Response, stacks: Stacks, request: Request) => NoInfer<Response>,
): readonly [unknown, View] {
  return [method, redact as View];
}

/** An error may quote the output of a backup command, and a deployer cannot read all logs. */
function backupFor(stacks: Stacks, record: BackupRecord): BackupRecord {
  return stacks.length > 0 && record.error !== ""
    ? { ...record, error: "an admin can see the cause" }
    : record;
}

function serviceFor(stacks: Stacks, service: Service): Service {
  if (!isInStacks(stacks, service.spec.annotations)) return redactService(service);
  return withoutConfinedLabel(service);
}

function dataFor<T extends Secret | Config>(stacks: Stacks, stored: T): T {
  return isInStacks(stacks, stored.spec.annotations)
    ? withoutWriterLabel(stored)
    : redactData(stored);
}

/** A filter must not confirm a label that is hidden. */
function dataListFor<T extends Secret | Config>(
  stacks: Stacks,
  all: readonly T[],
  filter: Labels = {},
): readonly T[] {
  if (LABELS.stackDigest.key in filter)
    return all.filter(({ spec }) => isInStacks(stacks, spec.annotations));
  return all.map((each) => dataFor(stacks, each));
}
