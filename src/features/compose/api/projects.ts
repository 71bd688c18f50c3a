import { ApiError, badRequest } from "../../../api/api-error.ts";
import {
  OK,
  json,
  list,
  param,
  type ApiRequest,
  type ApiRoute,
} from "../../../api/http/request.ts";
import { adviseUpgrade } from "../../../api/swarm/old-leader.ts";
import { OperationalError } from "../../../base/errors.ts";
import {
  makeUpdateProjectRequest,
  type LockProjectRequest,
  type LockProjectResponse,
} from "../../../model/generated/types.ts";
import { untilAborted } from "../../../system/async/deadline.ts";
import type { Clock } from "../../../system/clock.ts";
import {
  ProjectsService,
  DeployersService,
  VolumesService,
} from "../../../wire/generated/services.ts";
import {
  lockRequest,
  lockResponse,
  plannedPulls,
  projectRecord,
  projectUpdate,
  releaseContents,
  projectUpdated,
} from "../json/project-json.ts";
import { SPECS } from "../../../api/http/body-limits.ts";
import { stackChanges, stackProblem } from "../../../api/json/stack-check-json.ts";
import { specOf } from "../../../api/json/network-resource-json.ts";
import { returns, arrayOf, DONE } from "../../../api/description/operation.ts";

const POLL_MS = 250;
/** For calls that outlive the client: a grant that it never receives must still be released. */
const NEVER = new AbortController().signal;
const onOldLeader = adviseUpgrade("record projects");

const REVIEW_ROUTE: ApiRoute = {
  method: "POST",
  path: "/swarm/review-stack",
  access: "read service",
  body: SPECS,
  summary: "List the services whose specs a deployer could not write. Not part of Docker's API.",
  accepts: stackChanges.schema,
  answers: returns("One reason for each.", arrayOf(stackProblem.schema)),
  handle: async (request) => {
    const changes = stackChanges.read(await request.json(), "");
    const review = { ...changes, networks: changes.networks.map(specOf) };
    const call = request.control(DeployersService.Review, review, request.signal);
    return list(stackProblem, (await call.catch(adviseUpgrade("review stacks"))).problems);
  },
};

const PULLS_ROUTE: ApiRoute = {
  method: "POST",
  path: "/skein/pulls",
  access: "update node",
  body: SPECS,
  summary:
    "Have nodes start pulling images by digest: at most 500, of which each node takes 8. A node that is already pulling takes none.",
  accepts: plannedPulls.schema,
  answers: DONE,
  handle: async ({ control, signal, json: readBody }) => {
    const request = plannedPulls.read(await readBody(), "");
    await control(VolumesService.StartPulls, request, signal).catch(adviseUpgrade("pull early"));
    return OK;
  },
};

/** Routes for the records of Compose projects. Not part of Docker's API. */
export function projectRoutes(clock: Clock): readonly ApiRoute[] {
  return [
    {
      method: "GET",
      path: "/skein/projects",
      access: "read service",
      summary: "List the records of Compose projects.",
      query: { name: { type: "string", description: "Only this project." } },
      answers: returns("Sorted by name.", arrayOf(projectRecord.schema)),
      handle: async ({ control, query, signal }) => {
        const call = control(ProjectsService.List, { name: query.get("name") ?? "" }, signal);
        return list(projectRecord, (await call.catch(onOldLeader)).projects);
      },
    },
    lockRoute(clock),
    {
      method: "POST",
      path: "/skein/projects/{name}/update",
      access: "update service",
      body: SPECS,
      summary:
        "Renew a project's lock and change its record: at most 256 KiB, or three times that with AdminState, of which 32 KiB for the release.",
      accepts: projectUpdate.schema,
      answers: returns("The trial, with AsksPages.", projectUpdated.schema),
      handle: async (request) => {
        const name = param(request, "name");
        const update = { ...projectUpdate.read(await request.json(), ""), name };
        const call = request.control(ProjectsService.Update, update, request.signal);
        return json(projectUpdated.write(await call.catch(onOldLeader)));
      },
    },
    REVIEW_ROUTE,
    PULLS_ROUTE,
    {
      method: "GET",
      path: "/skein/projects/{name}/releases/{number}",
      access: "read service",
      summary: "Get the specs of a release that succeeded.",
      answers: returns("The release.", releaseContents.schema),
      handle: async (request) => {
        const query = { name: param(request, "name"), number: releaseNumberOf(request) };
        const call = request.control(ProjectsService.GetRelease, query, request.signal);
        return json(releaseContents.write(await call.catch(onOldLeader)));
      },
    },
  ];
}

export function releaseNumberOf(request: ApiRequest): number {
  const text = param(request, "number");
  if (!/^[1-9]\d{0,8}$/.test(text)) badRequest("number must be an integer from 1");
  return Number(text);
}

function lockRoute(clock: Clock): ApiRoute {
  return {
    method: "POST",
    path: "/skein/projects/{name}/lock",
    access: "update service",
    summary:
      "Wait for a project's lock. It is held until the client disconnects, or for 30 s after its last update. " +
      "Each text has 1 to 255 characters. With the header Skein-Lock: NAME LOCKID, other requests fail once the lock is lost.",
    accepts: lockRequest.schema,
    answers: returns("One line for each attempt.", lockResponse.schema),
    handle: async (request) => {
      const name = param(request, "name");
      const claim = { ...lockRequest.read(await request.json(), ""), name };
      const first = await request.control(ProjectsService.Lock, claim, NEVER).catch(onOldLeader);
      return { kind: "lines", objects: holdLock(clock, request, claim, first) };
    },
  };
}

/** Reports each attempt until the lock is granted, and releases it when the client disconnects. */
async function* holdLock(
  clock: Clock,
  { control, signal }: ApiRequest,
  claim: LockProjectRequest,
  first: LockProjectResponse,
): AsyncGenerator {
  let response = first;
  try {
    yield lockResponse.write(response);
    while (!response.isGranted) {
      await clock.sleep(POLL_MS, signal);
      if (signal.aborted) return;
      response = await control(ProjectsService.Lock, claim, NEVER);
      yield lockResponse.write(response);
    }
    await untilAborted(signal);
  } finally {
    const unlock = makeUpdateProjectRequest({
      name: claim.name,
      lockId: claim.lockId,
      unlock: true,
    });
    if (response.isGranted) await control(ProjectsService.Update, unlock, NEVER).catch(letExpire);
  }
}

function letExpire(error: unknown): void {
  if (!(error instanceof ApiError || error instanceof OperationalError)) throw error;
}
