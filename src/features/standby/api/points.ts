import { arrayOf, returns } from "../../../api/description/operation.ts";
import { list, param, type ApiRoute } from "../../../api/http/request.ts";
import { adviseUpgrade } from "../../../api/swarm/old-leader.ts";
import { VolumesService } from "../../../wire/generated/services.ts";
import { volumePoint } from "../../volumes/json/point-json.ts";

export const POINTS_ROUTE: ApiRoute = {
  method: "GET",
  path: "/skein/volumes/{name}/points",
  access: "read volume",
  summary: "List the points of a volume's history.",
  answers: returns("The points, with the oldest first.", arrayOf(volumePoint.schema)),
  handle: async (request) => {
    const { points } = await request
      .control(VolumesService.ListPoints, { name: param(request, "name") }, request.signal)
      .catch(adviseUpgrade("list points"));
    return list(volumePoint, points);
  },
};
