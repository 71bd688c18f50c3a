import {
  NodeRole,
  NodeSpec_Membership,
  makeListNodesRequest_Filters,
  makeRemoveNodeRequest,
  makeVersion,
} from "../../model/generated/types.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { ApiError } from "../api-error.ts";
import { labelsIn, readFilters, valuesOf } from "../http/filters.ts";
import { node, nodeSpec } from "../json/node-json.ts";
import { findNode } from "./lookup.ts";
import {
  OK,
  json,
  lenientFlag,
  objectVersion,
  param,
  textsOf,
  type ApiResponse,
  type ApiRequest,
  type ApiRoute,
} from "../http/request.ts";
import { TextCache } from "../json/codec/text-cache.ts";
import {
  filtersParameter,
  returns,
  arrayOf,
  VERSION_PARAMETER,
  DONE,
  booleanParameter,
} from "../description/operation.ts";

const ROLES: ReadonlyMap<string, NodeRole> = new Map([
  ["worker", NodeRole.WORKER],
  ["manager", NodeRole.MANAGER],
]);
const MEMBERSHIPS: ReadonlyMap<string, NodeSpec_Membership> = new Map([
  ["pending", NodeSpec_Membership.PENDING],
  ["accepted", NodeSpec_Membership.ACCEPTED],
]);

const texts = new TextCache(node);

export const NODE_FILTERS = ["id", "label", "name", "node.label", "role", "membership"];

/** Routes of `docker node`. Source: moby daemon/cluster/nodes.go. */
export function nodeRoutes(): readonly ApiRoute[] {
  return [
    {
      method: "GET",
      path: "/nodes",
      access: "read node",
      summary: "List nodes.",
      query: { filters: filtersParameter(NODE_FILTERS) },
      answers: returns("The nodes.", arrayOf(node.schema)),
      handle: listNodes,
    },
    {
      method: "GET",
      path: "/nodes/{id}",
      access: "read node",
      summary: "Inspect a node by id, name or id prefix.",
      answers: returns("The node.", node.schema),
      handle: async (request) =>
        json(node.write(await findNode(request.control, param(request, "id"), request.signal))),
    },
    {
      method: "POST",
      path: "/nodes/{id}/update",
      access: "update node",
      summary: "Change a node's role, availability or labels.",
      query: { version: VERSION_PARAMETER },
      accepts: nodeSpec.schema,
      answers: DONE,
      handle: updateNode,
    },
    {
      method: "DELETE",
      path: "/nodes/{id}",
      access: "delete node",
      summary: "Remove a node that is down.",
      query: { force: booleanParameter("Remove it even if it is up.") },
      answers: DONE,
      handle: async (request) => {
        const { control } = request;
        const { id } = await findNode(control, param(request, "id"), request.signal);
        const removal = makeRemoveNodeRequest({ nodeId: id, force: lenientFlag(request, "force") });
        await control(ControlService.RemoveNode, removal, request.signal);
        return OK;
      },
    },
  ];
}

async function listNodes(request: ApiRequest): Promise<ApiResponse> {
  const { control } = request;
  const filters = readFilters(request, NODE_FILTERS);
  const parseFilter = <T>(key: string, allowed: ReadonlyMap<string, T>): readonly T[] =>
    valuesOf(filters, key).map((word) => {
      const value = allowed.get(word.toLowerCase());
      if (value !== undefined) return value;
      throw new ApiError(500, `Invalid ${key} filter: '${word}'`);
    });
  const { nodes } = await control(
    ControlService.ListNodes,
    {
      filters: makeListNodesRequest_Filters({
        namePrefixes: valuesOf(filters, "name"),
        idPrefixes: valuesOf(filters, "id"),
        labels: labelsIn(filters, "label"),
        nodeLabels: labelsIn(filters, "node.label"),
        roles: parseFilter("role", ROLES),
        memberships: parseFilter("membership", MEMBERSHIPS),
      }),
    },
    request.signal,
  );
  return { kind: "list", texts: textsOf(nodes, (each) => texts.textOf(each)) };
}

async function updateNode(request: ApiRequest): Promise<ApiResponse> {
  const { control } = request;
  const spec = nodeSpec.read(await request.json(), "");
  const nodeVersion = makeVersion({ index: objectVersion(request, "node") });
  const current = await findNode(control, param(request, "id"), request.signal);
  // The API does not expose membership, so preserve it.
  const membership = current.spec.membership;
  await control(
    ControlService.UpdateNode,
    { nodeId: current.id, nodeVersion, spec: { ...spec, membership } },
    request.signal,
  );
  return OK;
}
