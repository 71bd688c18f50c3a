import { returns } from "../../../api/description/operation.ts";
import { optionsOf, rethrow } from "../../../api/http/long-calls.ts";
import { json, param, type ApiRoute } from "../../../api/http/request.ts";
import type { NodeControl } from "../../../api/node-control.ts";
import { VolumesService } from "../../../wire/generated/services.ts";
import { volumeSummary } from "../../volumes/json/volume-json.ts";

export function failoverRoute(node: Pick<NodeControl, "control">): ApiRoute {
  return {
    method: "POST",
    path: "/skein/volumes/{name}/failover",
    access: "update volume",
    summary: "Make the volume's standby its home, without the writes that the standby lacks.",
    answers: returns("The volume.", volumeSummary.schema),
    handle: async (request) => {
      const change = { name: param(request, "name") };
      const volume = await node
        .control()
        .unary(VolumesService.FailOver, change, optionsOf(request))
        .catch(rethrow);
      return json(volumeSummary.write(volume));
    },
  };
}
