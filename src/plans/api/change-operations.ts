import { changePlan, changes, revision, dataUse } from "./change-json.ts";
import { DONE, arrayOf, type Operations } from "../../api/description/operation.ts";

export const CHANGE_OPERATIONS: Operations = {
  "POST /swarm/plan": {
    summary:
      "Predict the effect of changes to services, nodes, volumes and the cluster's labels without making them. Not part of Docker's API.",
    body: changes.schema,
    answers: { 200: { description: "The plan.", json: changePlan.schema } },
  },
  "GET /services/{id}/revisions": {
    summary: "List the last ten revisions of a service. Not part of Docker's API.",
    answers: { 200: { description: "Oldest first.", json: arrayOf(revision.schema) } },
  },
  "GET /swarm/data-uses": {
    summary: "List the secrets and configs that tasks or revisions need. Not part of Docker's API.",
    answers: { 200: { description: "One for each service.", json: arrayOf(dataUse.schema) } },
  },
  "POST /services/{id}/rollback": {
    summary: "Roll a service back to a revision. Not part of Docker's API.",
    query: { revision: { type: "integer", minimum: 1, description: "Number of the revision." } },
    answers: DONE,
  },
  "POST /services/{id}/promote": {
    summary: "Continue an update whose canary is ready. Not part of Docker's API.",
    answers: DONE,
  },
};
