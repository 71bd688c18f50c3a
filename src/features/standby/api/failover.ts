import { returns, stringParameter } from "../../../api/description/operation.ts";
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
    query: { copy: stringParameter("ID of a surviving copy to use instead of the standby.") },
    answers: returns("The volume.", volumeSummary.schema),
    handle: async (request) => {
      const name = param(request, "name");
      const poolId = request.query.get("copy");
      const call =
        poolId === null
          ? node.control().unary(VolumesService.FailOver, { name }, optionsOf(request))
          : node.control().unary(VolumesService.UseCopy, { name, poolId }, optionsOf(request));
      return json(volumeSummary.write(await call.catch(rethrow)));
    },
  };
}
