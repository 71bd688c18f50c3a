import { ApiError, badRequest } from "../../../api/api-error.ts";
import { arrayOf, returns, stringParameter } from "../../../api/description/operation.ts";
import { optionsOf, rethrow } from "../../../api/http/long-calls.ts";
import { json, list, type ApiRequest, type ApiRoute } from "../../../api/http/request.ts";
import type { NodeControl } from "../../../api/node-control.ts";
import { findNode } from "../../../api/objects/lookup.ts";
import { adviseUpgrade } from "../../../api/swarm/old-leader.ts";
import { VolumesService } from "../../../wire/generated/services.ts";
import { leftover } from "../json/volume-json.ts";

export function leftoverRoutes(leader: Pick<NodeControl, "control">): readonly ApiRoute[] {
  return [
    {
      method: "GET",
      path: "/skein/leftovers",
      access: "read volume",
      summary: "List the old data of volumes that nothing uses.",
      answers: returns("The leftovers.", arrayOf(leftover.schema)),
      handle: async ({ control, signal }) => {
        const { leftovers } = await control(VolumesService.ListLeftovers, {}, signal).catch(
          adviseUpgrade("list leftovers"),
        );
        return list(leftover, leftovers);
      },
    },
    {
      method: "DELETE",
      path: "/skein/leftovers",
      access: "delete volume",
      summary: "Delete one leftover, unless it has an `Obstacle`. Only an admin may.",
      query: {
        kind: stringParameter("Its `Kind`."),
        name: stringParameter("Its `Name`."),
        node: stringParameter("Name or ID of its node."),
      },
      answers: returns("The deleted leftover.", leftover.schema),
      handle: async (request) => {
        if (request.caller.stacks)
          throw new ApiError(403, "Access denied: this needs the role admin");
        const kind = required(request, "kind");
        const name = required(request, "name");
        const node = await findNode(request.control, required(request, "node"), request.signal);
        const removal = { kind, name, nodeId: node.id };
        const call = leader
          .control()
          .unary(VolumesService.RemoveLeftover, removal, optionsOf(request));
        return json(leftover.write(await call.catch(rethrow)));
      },
    },
  ];
}

function required({ query }: ApiRequest, key: string): string {
  return query.get(key) ?? badRequest(`${key}: give the value from GET /skein/leftovers`);
}
