import {
  ServiceChange_Action,
  type MoveVolumeRequest,
  type NodeChange,
  type ServiceChange,
  type ServiceSpec,
} from "../../../model/generated/types.ts";
import { ChangesService } from "../../../wire/generated/services.ts";
import { badRequest } from "../../../api/api-error.ts";
import { SPECS } from "../../../api/http/body-limits.ts";
import { json, type ApiRequest, type ApiRoute } from "../../../api/http/request.ts";
import { specOf } from "../../../api/json/network-resource-json.ts";
import { LocalNetworks } from "../../../api/networks/local-networks.ts";
import { withNetworkIds } from "../../../api/networks/networks.ts";
import { findNode, findService } from "../../../api/objects/lookup.ts";
import { FREED_QUERY, freedBy } from "../../../api/objects/port-conflicts.ts";
import { environmentWarnings, serviceWarnings } from "../../../api/objects/service-warnings.ts";
import { updatedSpec } from "../../../api/objects/services.ts";
import { adviseUpgrade } from "../../../api/swarm/old-leader.ts";
import { changes } from "./change-json.ts";
import { returns } from "../../../api/description/operation.ts";
import { changePlan } from "../../../api/json/plan-json.ts";

/** Stands for the random name of a service that is created without one. */
const UNNAMED = "new-service";

interface ResolvedService extends ServiceChange {
  readonly before?: ServiceSpec;
}

/** Predicts the effect of changes without making them. Not part of Docker's API. */
export function planRoute(): ApiRoute {
  return {
    method: "POST",
    path: "/swarm/plan",
    access: "read service",
    body: SPECS,
    summary:
      "Predict the effect of changes to services, nodes, volumes and the cluster's labels without making them. Not part of Docker's API.",
    query: FREED_QUERY,
    accepts: changes.schema,
    answers: returns("The plan.", changePlan.schema),
    handle: async (request) => {
      const input = changes.read(await request.json(), "");
      if (input.stack?.services.length)
        badRequest("Stack.Services: list them under Services, each with an Action");
      const stack = input.stack && { ...input.stack, networks: input.stack.networks.map(specOf) };
      const planned = new Set(input.stack?.networks.map(({ name }) => name));
      const local = request.engine && new LocalNetworks(request.engine);
      const withIds = (spec: ServiceSpec): Promise<ServiceSpec> =>
        withNetworkIds(request.control, spec, request.signal, local, planned);
      const [nodes, services]: [NodeChange[], ResolvedService[]] = [[], []];
      for (const each of input.nodes) nodes.push(await resolveNode(request, each));
      for (const each of input.services) {
        const spec = each.spec && (await withIds(each.spec));
        services.push(await resolveService(request, { ...each, spec }));
      }
      const volumes: MoveVolumeRequest[] = [];
      for (const each of input.volumes) volumes.push(await resolveMove(request, each));
      const plan = await request
        .control(ChangesService.Plan, { ...input, volumes, nodes, stack, services }, request.signal)
        .catch(adviseUpgrade("plan changes"));
      const notes = [...plan.notes];
      for (const each of services) notes.push(...(await warningsOf(request, each)));
      return json(changePlan.write({ ...plan, notes }));
    },
  };
}

async function resolveMove(
  { control, signal }: ApiRequest,
  move: MoveVolumeRequest,
): Promise<MoveVolumeRequest> {
  return { ...move, nodeId: move.nodeId && (await findNode(control, move.nodeId, signal)).id };
}

async function resolveNode(request: ApiRequest, change: NodeChange): Promise<NodeChange> {
  if (change.id === "") badRequest("Nodes: ID is required");
  const { id, spec } = await findNode(request.control, change.id, request.signal);
  return { ...change, id, spec: change.spec && { ...change.spec, membership: spec.membership } };
}

async function resolveService(
  request: ApiRequest,
  change: ServiceChange,
): Promise<ResolvedService> {
  const { action, spec } = change;
  if (action === ServiceChange_Action.CREATE) {
    if (spec?.annotations.name !== "") return change;
    return { ...change, spec: { ...spec, annotations: { ...spec.annotations, name: UNNAMED } } };
  }
  if (change.id === "") badRequest("Services: ID is required, except for create");
  const current = await findService(request.control, change.id, request.signal);
  return {
    ...change,
    id: current.id,
    spec: spec && updatedSpec(spec, current, request),
    before: current.spec,
  };
}

/** Returns the warnings of the real request. The leader adds those about autoscaling. */
async function warningsOf(
  { control, signal, query }: ApiRequest,
  { spec, before }: ResolvedService,
): Promise<readonly string[]> {
  const others = await environmentWarnings(control, spec, before, signal, freedBy(query));
  return (serviceWarnings(spec, before, others) ?? []).map((text) => `WARNING: ${text}`);
}
