import { makeSetVolumeHomeRequest, type VolumeSummary } from "../../model/generated/types.ts";
import { VolumesService } from "../../wire/generated/services.ts";
import { ApiError, badRequest } from "../../api/api-error.ts";
import {
  json,
  list,
  param,
  strictFlag,
  type ApiRequest,
  type ApiResponse,
  type ApiRoute,
} from "../../api/http/request.ts";
import { findNode } from "../../api/objects/lookup.ts";
import { adviseUpgrade } from "../../api/swarm/old-leader.ts";
import { volumeSummary } from "./volume-json.ts";

/** The volumes of all nodes. Not part of Docker's API, whose `/volumes` reaches one engine. */
export function volumeRoutes(): readonly ApiRoute[] {
  return [
    {
      method: "GET",
      path: "/skein/volumes",
      access: "read volume",
      handle: async (request) =>
        list(volumeSummary, await withSizes(request, await listVolumes(request), "")),
    },
    {
      method: "GET",
      path: "/skein/volumes/{name}",
      access: "read volume",
      handle: async (request) => {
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
      handle: async (request) => {
        const node = request.query.get("node") ?? "";
        if (node === "") badRequest("node: give the name or ID of the node that has the volume");
        return setHome(request, (await findNode(request.control, node, request.signal)).id);
      },
    },
    {
      method: "DELETE",
      path: "/skein/volumes/{name}/home",
      access: "delete volume",
      handle: (request) => setHome(request, ""),
    },
  ];
}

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
