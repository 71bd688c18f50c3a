import { ChangesService } from "../../../wire/generated/services.ts";
import { badRequest } from "../../../api/api-error.ts";
import {
  OK,
  list,
  param,
  type ApiRequest,
  type ApiRoute,
  type ApiResponse,
} from "../../../api/http/request.ts";
import { findService } from "../../../api/objects/lookup.ts";
import { adviseUpgrade } from "../../../api/swarm/old-leader.ts";
import { returns, arrayOf, DONE } from "../../../api/description/operation.ts";
import { dataUse, revision } from "../../../api/json/plan-json.ts";

/** Routes for revisions and canaries. Not part of Docker's API. */
export const ROLLOUT_ROUTES: readonly ApiRoute[] = [
  {
    method: "GET",
    path: "/services/{id}/revisions",
    access: "read service",
    summary: "List the last ten revisions of a service. Not part of Docker's API.",
    answers: returns("Oldest first.", arrayOf(revision.schema)),
    handle: async (request: ApiRequest): Promise<ApiResponse> => {
      const { revisions } = await request
        .control(ChangesService.ListRevisions, await serviceOf(request), request.signal)
        .catch(adviseUpgrade("list revisions"));
      return list(revision, revisions);
    },
  },
  {
    method: "GET",
    path: "/swarm/data-uses",
    access: "read service",
    summary: "List the secrets and configs that tasks or revisions need. Not part of Docker's API.",
    answers: returns("One for each service.", arrayOf(dataUse.schema)),
    handle: async ({ control, signal }: ApiRequest): Promise<ApiResponse> => {
      const call = control(ChangesService.ListDataUses, {}, signal);
      return list(dataUse, (await call.catch(adviseUpgrade("list uses"))).uses);
    },
  },
  {
    method: "POST",
    path: "/services/{id}/rollback",
    access: "update service",
    summary: "Roll a service back to a revision. Not part of Docker's API.",
    query: { revision: { type: "integer", minimum: 1, description: "Number of the revision." } },
    answers: DONE,
    handle: async (request: ApiRequest): Promise<ApiResponse> => {
      const text = request.query.get("revision") ?? "";
      if (!/^[1-9]\d{0,8}$/.test(text)) badRequest("revision must be a number from 1");
      const call = { ...(await serviceOf(request)), revision: Number(text) };
      await request
        .control(ChangesService.Restore, call, request.signal)
        .catch(adviseUpgrade("restore revisions"));
      return OK;
    },
  },
  {
    method: "POST",
    path: "/services/{id}/promote",
    access: "update service",
    summary: "Continue an update whose canary is ready. Not part of Docker's API.",
    answers: DONE,
    handle: async (request: ApiRequest): Promise<ApiResponse> => {
      await request
        .control(ChangesService.Promote, await serviceOf(request), request.signal)
        .catch(adviseUpgrade("promote canaries"));
      return OK;
    },
  },
];

async function serviceOf(request: ApiRequest): Promise<{ readonly serviceId: string }> {
  const { id } = await findService(request.control, param(request, "id"), request.signal);
  return { serviceId: id };
}
