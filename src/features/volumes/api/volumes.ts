import { makeSetVolumeHomeRequest, type VolumeSummary } from "../../../model/generated/types.ts";
import { VolumesService } from "../../../wire/generated/services.ts";
import { ApiError, badRequest } from "../../../api/api-error.ts";
import {
  json,
  list,
  param,
  strictFlag,
  type ApiRequest,
  type ApiResponse,
  type ApiRoute,
} from "../../../api/http/request.ts";
import { findNode } from "../../../api/objects/lookup.ts";
import { adviseUpgrade } from "../../../api/swarm/old-leader.ts";
import { volumeSummary } from "../json/volume-json.ts";
import {
  returns,
  arrayOf,
  booleanParameter,
  stringParameter,
} from "../../../api/description/operation.ts";

const SIZE = booleanParameter("Add `UsageData` to each copy whose node measures it in time.");

const VOLUME = returns("The volume.", volumeSummary.schema);

/** The volumes of all nodes. Not part of Docker's API, whose `/volumes` reaches one engine. */
export const VOLUME_ROUTES: readonly ApiRoute[] = [
  {
    method: "GET",
    path: "/skein/volumes",
    access: "read volume",
    summary: "List the named local volumes of all nodes.",
    answers: returns("The volumes.", arrayOf(volumeSummary.schema)),
    query: { size: SIZE },
    handle: async (request) =>
      list(volumeSummary, await withSizes(request, await listVolumes(request), "")),
  },
  {
    method: "GET",
    path: "/skein/volumes/{name}",
    access: "read volume",
    summary: "Inspect a volume on all nodes.",
    query: { size: SIZE },
    answers: VOLUME,
    handle: async (request: ApiRequest): Promise<ApiResponse> => {
      const name = param(request, "name");
      const found = (await listVolumes(request)).filter((each) => each.name === name);
      const [volume] = await withSizes(request, found, name);
      if (!volume) throw new ApiError(404, `volume ${name} not found`);
      return json(volumeSummary.write(volume));
    },
  },
  {
    method: "POST",
    path: "/skein/volumes/{name}/home",
    access: "update volume",
    summary: "Make a node's copy the volume's home.",
    query: { node: stringParameter("Name or ID of the node.") },
    answers: VOLUME,
    handle: async (request: ApiRequest): Promise<ApiResponse> => {
      const node = request.query.get("node") ?? "";
      if (node === "") badRequest("node: give the name or ID of the node that has the volume");
      return setHome(request, (await findNode(request.control, node, request.signal)).id);
    },
  },
  {
    method: "DELETE",
    path: "/skein/volumes/{name}/home",
    access: "delete volume",
    summary: "Give up all copies, so that the next task starts empty.",
    answers: VOLUME,
    handle: (request) => setHome(request, ""),
  },
];

async function listVolumes({ control, signal }: ApiRequest): Promise<readonly VolumeSummary[]> {
  const { volumes } = await control(VolumesService.List, {}, signal).catch(
    adviseUpgrade("list volumes"),
  );
  return volumes.toSorted((left, right) => (left.name < right.name ? -1 : 1));
}

/** Adds the sizes that the nodes report in time, if the request asks for them. */
async function withSizes(
  request: ApiRequest,
  volumes: readonly VolumeSummary[],
  name: string,
): Promise<readonly VolumeSummary[]> {
  if (volumes.length === 0 || !strictFlag(request, "size")) return volumes;
  const { sizes } = await request.control(VolumesService.Measure, { name }, request.signal);
  const byCopy = new Map(sizes.map((size) => [`${size.nodeId}/${size.name}`, size]));
  return volumes.map((volume) => ({
    ...volume,
    copies: volume.copies.map((copy) => ({
      ...copy,
      size: byCopy.get(`${copy.nodeId}/${volume.name}`),
    })),
  }));
}

async function setHome(request: ApiRequest, nodeId: string): Promise<ApiResponse> {
  const { control, signal } = request;
  const change = makeSetVolumeHomeRequest({ name: param(request, "name"), nodeId });
  const volume = await control(VolumesService.SetHome, change, signal).catch(
    adviseUpgrade("set a home"),
  );
  return json(volumeSummary.write(volume));
}
