import { messageOf, reasonOf } from "../../base/errors.ts";
import {
  makeAnnotations,
  makeCreateNetworkRequest,
  makeRemoveNetworkRequest,
  type Network,
  type ServiceSpec,
} from "../../model/generated/types.ts";
import { labelWarnings } from "../../model/labels/schema/checks.ts";
import { splitVersion } from "../../rpc/engine-api/version.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { ApiError, badRequest, withoutRpcPrefix } from "../api-error.ts";
import type { ControlCall } from "../control-client.ts";
import type { LocalEngine } from "../engine/local-engine.ts";
import { LocalNetworks, networkOf, type TaskSource } from "./local-networks.ts";
import { parseFilters, readFilters, valuesOf } from "../http/filters.ts";
import { checkAddresses } from "./ipam-check.ts";
import {
  networkCreateRequest,
  specOf,
  networkDescription,
  type NetworkCreateRequest,
} from "../json/network-resource-json.ts";
import {
  allNetworks,
  backsAny,
  clusterNetworks,
  findNetwork,
  isPredefined,
  nameOf,
  visibleNetworks,
} from "./find-network.ts";
import { NETWORK_FILTERS, isPrunable, matchesListFilters } from "./network-filter.ts";
import { listedIds, pickSwarmNetwork, targetsOf, withTargets } from "./predefined-ids.ts";
import { inspectedResource, listedResource } from "./versioned-resource.ts";
import {
  json,
  param,
  strictFlag,
  type ApiResponse,
  type ApiRequest,
  type ApiRoute,
} from "../http/request.ts";
import {
  checkDriverName,
  checkSwarmNetwork,
  refuseGlobalPlugin,
  refuseName,
} from "./create-checks.ts";
import { checkStack, deny } from "../../model/access/rules/scope.ts";
import {
  filtersParameter,
  returns,
  arrayOf,
  stringParameter,
  booleanParameter,
  REMOVED,
  anyObject,
  created,
} from "../description/operation.ts";
import { type SchemaBuilder, TEXT } from "../json/codec/schema.ts";
import { CHECK_SUBNETS_ROUTE } from "./subnet-conflicts.ts";
import { CHECK_PORTS_ROUTE } from "../objects/port-conflicts.ts";
import { checkRoute } from "./check-route.ts";
import { hostBridgeOf } from "../../model/host-bridge.ts";

interface Deps {
  readonly engine: LocalEngine | undefined;
  readonly node: TaskSource;
}

/** A swarm network, or a local network in the engine's own format. */
const anyNetwork: SchemaBuilder = (registry) => ({
  anyOf: [
    networkDescription(registry),
    {
      type: "object",
      properties: { Scope: { type: "string", enum: ["local", "host", "global"] } },
      required: ["Scope"],
      additionalProperties: {},
    },
  ],
});

/**
 * Routes of `docker network`, covering swarm and local networks.
 * Source: moby api/server/router/network, daemon/cluster/networks.go.
 */
export function networkRoutes({ engine, node }: Deps): readonly ApiRoute[] {
  const local = engine && new LocalNetworks(engine, node);
  const list: ApiRoute = {
    method: "GET",
    path: "/networks",
    access: "read network",
    summary: "List swarm and local networks.",
    query: { filters: filtersParameter(NETWORK_FILTERS) },
    answers: returns("The networks.", arrayOf(anyNetwork)),
    handle: (request) => listNetworks(local, request),
  };
  return [
    list,
    { ...list, path: "/networks/" },
    {
      method: "POST",
      path: "/networks/create",
      access: "create network",
      summary: "Create a network. Scope `swarm` or driver `overlay` creates a swarm network.",
      accepts: networkCreateRequest.schema,
      answers: created({
        type: "object",
        properties: { Id: TEXT, Warning: TEXT },
        required: ["Id"],
      }),
      handle: (request) => createNetwork(local, request),
    },
    ...[checkRoute(local), CHECK_PORTS_ROUTE, CHECK_SUBNETS_ROUTE],
    ...(local ? [pruneRoute(local)] : []),
    {
      method: "GET",
      path: "/networks/{id*}",
      access: "read network",
      summary: "Inspect a network by id, name or id prefix.",
      query: {
        scope: stringParameter("Limit the lookup to `swarm` or `local` networks."),
        verbose: booleanParameter("Include services and tasks (local networks only)."),
      },
      answers: returns("The network.", anyNetwork),
      handle: (request) => inspect(local, request),
    },
    {
      method: "DELETE",
      path: "/networks/{id*}",
      access: "delete network",
      summary: "Remove a network.",
      answers: REMOVED,
      handle: (request) => remove(local, request),
    },
  ];
}

async function createNetwork(
  local: LocalNetworks | undefined,
  request: ApiRequest,
): Promise<ApiResponse> {
  const { control, signal } = request;
  const body = await request.json();
  const options = networkCreateRequest.read(body, "");
  if (options.name === "") badRequest("network name cannot be empty");
  // Any other request reaches this node's engine without passing the leader.
  if (request.caller.stacks && (options.driver !== "overlay" || options.configOnly))
    deny("Driver", "a deployer can create only overlay networks");
  checkAddresses(options.ipam?.configs ?? []);
  if (isSwarmScoped(options)) {
    await checkSwarmNetwork(options, local, signal);
    const warnings = [
      ...labelWarnings("network", options.labels),
      ...labelWarnings("networkOption", options.options),
    ];
    return json({ Id: await create(control, options, signal), Warning: warnings.join("\n") }, 201);
  }
  if (!local) return refuseLocal(options);
  const networks = await clusterNetworks(control, local, signal);
  if (networks.some((each) => nameOf(each) === options.name && !isPredefined(each)))
    refuseName(options);
  checkDriverName(options.driver);
  await refuseGlobalPlugin(options, local, signal);
  const { value, status } = await local.request("POST", request.url, signal, body);
  return json(value, status);
}

async function remove(local: LocalNetworks | undefined, request: ApiRequest): Promise<ApiResponse> {
  const { control, signal } = request;
  const found = await findNetwork(control, local, param(request, "id"), signal);
  checkStack(
    request.caller,
    found.swarm?.spec.annotations ?? makeAnnotations({ name: found.name }),
  );
  if (found.local && local) {
    await local.request("DELETE", urlOf(request, found.id), signal);
  } else {
    if (found.swarm && isPredefined(found.swarm)) {
      throw new ApiError(403, `${found.name} is a pre-defined network and cannot be removed`);
    }
    await local?.releaseUnused(found.id);
    const removal = makeRemoveNetworkRequest({ networkId: found.id });
    await control(ControlService.RemoveNetwork, removal, signal);
  }
  return { kind: "empty", status: 204 };
}

/** Removes unused networks. Skips swarm networks if the request has an `until` filter. */
async function prune(local: LocalNetworks, request: ApiRequest): Promise<ApiResponse> {
  const { control } = request;
  const filters = parseFilters(request.query.get("filters") ?? "");
  const networks = await clusterNetworks(control, local, request.signal);
  // Spare the bridges that swarm networks stand for. One has no container while its services restart.
  const bridges = networks.flatMap(({ spec }) => hostBridgeOf(spec.annotations.labels)?.name ?? []);
  const removed = [...(await local.prune(request.url, filters, request.signal, bridges))];
  if (valuesOf(filters, "until").length === 0) {
    for (const network of networks) {
      if (!isPrunable(network, filters)) continue;
      await local.releaseUnused(network.id);
      try {
        const removal = makeRemoveNetworkRequest({ networkId: network.id });
        await control(ControlService.RemoveNetwork, removal, request.signal);
        removed.push(nameOf(network));
      } catch (error) {
        if (!(error instanceof ApiError)) throw error; // Skip networks that are in use.
      }
    }
  }
  return json({ NetworksDeleted: removed.length === 0 ? null : removed });
}

/** Lists swarm networks first, and hides the engine networks that back them. */
async function listNetworks(
  local: LocalNetworks | undefined,
  request: ApiRequest,
): Promise<ApiResponse> {
  const { control } = request;
  const filters = readFilters(request, NETWORK_FILTERS);
  const [networks, localNetworks = []] = await Promise.all([
    visibleNetworks(control, local, request.signal),
    local?.list(request.url, request.signal),
  ]);
  return json([
    ...networks
      .filter((each) => matchesListFilters(each, filters))
      .map((each) => listedResource(each, request)),
    ...localNetworks.filter((each) => !backsAny(each, networks)).map((each) => each.json),
  ]);
}

async function inspect(
  local: LocalNetworks | undefined,
  request: ApiRequest,
): Promise<ApiResponse> {
  const { control, signal } = request;
  const input = param(request, "id");
  const scope = request.query.get("scope") ?? "";
  const isVerbose = strictFlag(request, "verbose");
  const resourceOf = async (network: Network, carrier?: string): Promise<object> => ({
    ...(await inspectedResource(control, network, request)),
    ...(await localState(network, carrier, local, isVerbose, signal)),
  });
  if (scope === "swarm") {
    const network = await findInSwarm(control, local, input, signal);
    const carrier = (await local?.list("/networks", signal))?.find(
      ({ carries }) => carries === network.id,
    );
    return json(await resourceOf(network, carrier?.id));
  }
  const found = await findNetwork(control, local, input, signal, scope === "local");
  if (!local || (scope !== "" && !found.local)) {
    if (scope !== "") throw new ApiError(404, `network ${input} not found`);
    return json(found.swarm && (await resourceOf(found.swarm)));
  }
  if (!found.swarm)
    return json((await local.request("GET", urlOf(request, found.id), signal)).value);
  return json(await resourceOf(found.swarm, found.carrier));
}

async function localState(
  network: Network,
  carrier: string | undefined,
  local: LocalNetworks | undefined,
  isVerbose: boolean,
  signal: AbortSignal,
): Promise<object> {
  if (!local || carrier === undefined) return {};
  try {
    // Only the engine knows which local containers are attached.
    const { value } = await local.request("GET", `/networks/${carrier}`, signal);
    const Containers = networkOf(value).json["Containers"] ?? null;
    return { Containers, ...local.members(network.id, isVerbose) };
  } catch (error) {
    // The node removes an unused bridge at any time.
    if (error instanceof ApiError && error.status === 404) return {};
    throw error;
  }
}

async function findInSwarm(
  control: ControlCall,
  local: LocalNetworks | undefined,
  input: string,
  signal: AbortSignal,
): Promise<Network> {
  const networks = await allNetworks(control, signal).catch(async (error: unknown) => {
    // A worker cannot tell whether other networks exist, so it reports that it is not a manager.
    const used = (await local?.swarmNetworks(signal)) ?? [];
    if (used.some((each) => each.id.startsWith(input) || nameOf(each) === input)) return used;
    throw error;
  });
  const network = await pickSwarmNetwork(networks, local, input, signal);
  const ids = await listedIds([network], local, signal);
  return { ...network, id: ids.get(network.id) ?? network.id };
}

async function create(
  control: ControlCall,
  options: NetworkCreateRequest,
  signal: AbortSignal,
): Promise<string> {
  const rpcRequest = makeCreateNetworkRequest({ spec: specOf(options) });
  try {
    const { network } = await control(ControlService.CreateNetwork, rpcRequest, signal);
    return network?.id ?? "";
  } catch (error) {
    throw asEngineError(error) ?? error;
  }
}

/** Docker detects these errors in the engine, so they have different statuses and no RPC prefix. */
function asEngineError(error: unknown): ApiError | undefined {
  const message = messageOf(error);
  const reason = reasonOf(error);
  if (reason === "notInSwarm") return new ApiError(403, message, { reason, cause: error });
  if (reason !== "networkExists") return undefined;
  return new ApiError(409, withoutRpcPrefix(message), { reason, cause: error });
}

function pruneRoute(local: LocalNetworks): ApiRoute {
  return {
    method: "POST",
    path: "/networks/prune",
    access: "delete network",
    summary: "Remove unused networks.",
    query: { filters: filtersParameter(["label", "until"]) },
    answers: returns("The removed networks.", anyObject),
    handle: (request) => prune(local, request),
  };
}

/** Resolves the network references in a spec to ids. */
export async function withNetworkIds(
  control: ControlCall,
  spec: ServiceSpec,
  signal: AbortSignal,
  local?: LocalNetworks,
  plannedNames?: ReadonlySet<string>,
): Promise<ServiceSpec> {
  const targets = new Set(targetsOf(spec).filter((target) => plannedNames?.has(target) !== true));
  if (targets.size === 0) return spec;
  const networks = await allNetworks(control, signal);
  const ids = new Map<string, string>();
  try {
    for (const target of targets) {
      ids.set(target, (await pickSwarmNetwork(networks, local, target, signal)).id);
    }
  } catch (error) {
    if (!(error instanceof ApiError) || error.status !== 404) throw error;
    // 404 would suggest a missing service.
    throw new ApiError(400, error.message, { cause: error });
  }
  return withTargets(spec, ids);
}

export function isSwarmScoped({
  driver,
  scope,
  configFrom,
  configOnly,
}: NetworkCreateRequest): boolean {
  if (configOnly) return false;
  return driver === "overlay" || scope === "swarm" || (configFrom?.network ?? "") !== "";
}

function refuseLocal({ name }: NetworkCreateRequest): never {
  badRequest(
    `network ${name} would be local to one host: create it with that host's Docker Engine, or use --driver overlay`,
  );
}

/** Replaces the network in the request URL with the engine's id for it. */
function urlOf({ url }: ApiRequest, id: string): string {
  const [path = "", query] = url.split("?");
  return `${splitVersion(path).prefix}/networks/${id}${query === undefined ? "" : `?${query}`}`;
}
