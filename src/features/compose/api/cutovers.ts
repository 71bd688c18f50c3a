import { DONE, returns } from "../../../api/description/operation.ts";
import { SPECS } from "../../../api/http/body-limits.ts";
import { type ApiRequest, type ApiRoute, OK, json, param } from "../../../api/http/request.ts";
import { withNetworkIds } from "../../../api/networks/networks.ts";
import { updatedSpec, withRegistryAuth } from "../../../api/objects/services.ts";
import { adviseUpgrade } from "../../../api/swarm/old-leader.ts";
import {
  type CutoverService,
  type ServiceSpec,
  makeListServicesRequest_Filters,
} from "../../../model/generated/types.ts";
import { ControlService, ProjectsService } from "../../../wire/generated/services.ts";
import { cutoverJson } from "../json/cutover-json.ts";

const onOldLeader = adviseUpgrade("stop services for their data");

export const CUTOVER_ROUTES: readonly ApiRoute[] = [
  {
    method: "POST",
    path: "/skein/projects/{name}/cutover",
    access: "update service",
    body: SPECS,
    summary:
      "Have the leader stop services, rewind or move their data, and start them with new specs: at most 1 MiB. " +
      "Needs the header Skein-Lock, and happens once for each lock.",
    accepts: cutoverJson.schema,
    answers: DONE,
    handle: async (request) => {
      const { control, signal } = request;
      const cutover = cutoverJson.read(await request.json(), "");
      const services: CutoverService[] = [];
      for (const each of cutover.services)
        services.push({ ...each, spec: await storedSpec(request, each), registryAuth: "" });
      const name = param(request, "name");
      await control(ProjectsService.BeginCutover, { ...cutover, name, services }, signal).catch(
        onOldLeader,
      );
      return OK;
    },
  },
  {
    method: "GET",
    path: "/skein/projects/{name}/cutover",
    access: "read service",
    summary: "Get the progress of the cutover of the project's last command.",
    answers: returns("Without the specs.", cutoverJson.schema),
    handle: async (request) => {
      const query = { name: param(request, "name") };
      const call = request.control(ProjectsService.GetCutover, query, request.signal);
      return json(cutoverJson.write(await call.catch(onOldLeader)));
    },
  },
];

/** Returns the spec that the routes for services would send to the leader. */
async function storedSpec(
  request: ApiRequest,
  { name, spec, registryAuth }: CutoverService,
): Promise<ServiceSpec | undefined> {
  const { control, signal } = request;
  if (!spec) return undefined;
  const resolved = await withNetworkIds(control, spec, signal);
  const filters = makeListServicesRequest_Filters({ names: [name] });
  const [current] = (await control(ControlService.ListServices, { filters }, signal)).services;
  const next = current ? updatedSpec(resolved, current, request) : resolved;
  return registryAuth === "" ? next : withRegistryAuth(next, registryAuth);
}
