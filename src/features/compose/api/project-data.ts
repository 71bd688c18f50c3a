import { booleanParameter, returns } from "../../../api/description/operation.ts";
import { optionsOf, rethrow } from "../../../api/http/long-calls.ts";
import {
  json,
  param,
  strictFlag,
  type ApiRequest,
  type ApiResponse,
  type ApiRoute,
} from "../../../api/http/request.ts";
import type { NodeControl } from "../../../api/node-control.ts";
import { must } from "../../../base/assert.ts";
import type { ProjectData } from "../../../model/generated/types.ts";
import type { UnaryMethod } from "../../../system/rpc.ts";
import { deployerMethod } from "../../../wire/deployer-methods.ts";
import { ProjectsService } from "../../../wire/generated/services.ts";
import { projectData } from "../json/project-json.ts";
import { releaseNumberOf } from "./projects.ts";

/** Routes for the data of a project's releases. They have no deadline. */
export function projectDataRoutes(node: Pick<NodeControl, "control">): readonly ApiRoute[] {
  async function call<T>(
    request: ApiRequest,
    method: UnaryMethod<T, ProjectData>,
    body: T,
  ): Promise<ApiResponse> {
    const own = request.caller.stacks ? must(deployerMethod(method), "it is listed") : method;
    const data = await node.control().unary(own, body, optionsOf(request)).catch(rethrow);
    return json(projectData.write(data));
  }
  return [
    {
      method: "POST",
      path: "/skein/projects/{name}/point",
      access: "update volume",
      summary:
        "Take a point of the project's volumes, at most 100, before its next release. Needs the header Skein-Lock.",
      query: {
        rollback: booleanParameter("The next release is a rollback."),
        early: booleanParameter(
          "Unreleased code is about to run. A release within an hour uses this point.",
        ),
      },
      answers: returns("The point, unless no volume has a history.", projectData.schema),
      handle: (request) =>
        call(request, ProjectsService.TakePoint, {
          name: param(request, "name"),
          isRollback: strictFlag(request, "rollback"),
          isEarly: strictFlag(request, "early"),
        }),
    },
    {
      method: "POST",
      path: "/skein/projects/{name}/await-standbys",
      access: "update volume",
      summary:
        "Wait up to 30 s until the standbys have the project's writes. Needs the header Skein-Lock.",
      answers: returns("A warning for each standby that lacks them.", projectData.schema),
      handle: (request) =>
        call(request, ProjectsService.AwaitStandbys, { name: param(request, "name") }),
    },
    {
      method: "POST",
      path: "/skein/projects/{name}/releases/{number}/rewind",
      access: "update volume",
      summary:
        "Return the volumes of a stopped project to the end of a release. Needs the header Skein-Lock. It continues if the client disconnects.",
      query: { dryRun: booleanParameter("Only check it. Needs neither the lock nor a stop.") },
      answers: returns("The point, and the volumes with the replaced data.", projectData.schema),
      handle: (request) =>
        call(request, ProjectsService.Rewind, {
          name: param(request, "name"),
          release: releaseNumberOf(request),
          dryRun: strictFlag(request, "dryRun"),
          prepare: false,
        }),
    },
  ];
}
