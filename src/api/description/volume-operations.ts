import { volumeSummary } from "../swarm/volume-json.ts";
import { arrayOf, stringParameter, type Operations } from "./operation.ts";

const VOLUME = { 200: { description: "The volume.", json: volumeSummary.schema } };

export const VOLUME_OPERATIONS: Operations = {
  "GET /skein/volumes": {
    summary: "List the named local volumes of all nodes. Not part of Docker's API.",
    answers: { 200: { description: "The volumes.", json: arrayOf(volumeSummary.schema) } },
  },
  "GET /skein/volumes/{name}": {
    summary: "Inspect a volume on all nodes. Not part of Docker's API.",
    answers: VOLUME,
  },
  "POST /skein/volumes/{name}/home": {
    summary: "Make a node's copy the volume's home. Not part of Docker's API.",
    query: { node: stringParameter("Name or ID of the node.") },
    answers: VOLUME,
  },
  "DELETE /skein/volumes/{name}/home": {
    summary: "Give up all copies, so that the next task starts empty. Not part of Docker's API.",
    answers: VOLUME,
  },
};
