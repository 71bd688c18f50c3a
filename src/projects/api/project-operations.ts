import { DONE, arrayOf, type Operations } from "../../api/description/operation.ts";
import {
  lockRequest,
  lockResponse,
  projectRecord,
  projectUpdate,
  releaseContents,
} from "../json/project-json.ts";
import { stackChanges, stackProblem } from "../../api/json/stack-check-json.ts";

export const PROJECT_OPERATIONS: Operations = {
  "GET /skein/projects": {
    summary: "List the records of Compose projects. Not part of Docker's API.",
    query: { name: { type: "string", description: "Only this project." } },
    answers: { 200: { description: "Sorted by name.", json: arrayOf(projectRecord.schema) } },
  },
  "POST /skein/projects/{name}/lock": {
    summary:
      "Wait for a project's lock. It is held until the client disconnects, or for 30 s after its last update. " +
      "Each text has 1 to 255 characters. With the header Skein-Lock: NAME LOCKID, other requests fail once the lock is lost. " +
      "Not part of Docker's API.",
    body: lockRequest.schema,
    answers: { 200: { description: "One line for each attempt.", json: lockResponse.schema } },
  },
  "POST /skein/projects/{name}/update": {
    summary:
      "Renew a project's lock and change its record: at most 256 KiB, or three times that with AdminState, of which 32 KiB for the release. Not part of Docker's API.",
    body: projectUpdate.schema,
    answers: DONE,
  },
  "POST /swarm/review-stack": {
    summary: "List the services whose specs a deployer could not write. Not part of Docker's API.",
    body: stackChanges.schema,
    answers: { 200: { description: "One reason for each.", json: arrayOf(stackProblem.schema) } },
  },
  "GET /skein/projects/{name}/releases/{number}": {
    summary: "Get the specs of a release that succeeded. Not part of Docker's API.",
    answers: { 200: { description: "The release.", json: releaseContents.schema } },
  },
};
