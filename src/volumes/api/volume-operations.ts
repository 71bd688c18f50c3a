import { volumeCopy, volumeSummary } from "./volume-json.ts";
import {
  arrayOf,
  booleanParameter,
  stringParameter,
  type Operations,
} from "../../api/description/operation.ts";

const VOLUME = { 200: { description: "The volume.", json: volumeSummary.schema } };
const SIZE = booleanParameter("Add `UsageData` to each copy whose node measures it in time.");
const TARGET = stringParameter("Name or ID of the node. By default, the leader chooses.");

export const VOLUME_OPERATIONS: Operations = {
  "GET /skein/volumes": {
    summary: "List the named local volumes of all nodes. Not part of Docker's API.",
    answers: { 200: { description: "The volumes.", json: arrayOf(volumeSummary.schema) } },
    query: { size: SIZE },
  },
  "GET /skein/volumes/{name}": {
    summary: "Inspect a volume on all nodes. Not part of Docker's API.",
    query: { size: SIZE },
    answers: VOLUME,
  },
  "DELETE /skein/volumes/{name}": {
    summary: "Delete a volume's copies and their data. Not part of Docker's API.",
    query: {
      node: stringParameter("Delete only the copy on this node."),
      superseded: booleanParameter("Delete only superseded copies."),
    },
    answers: { 200: { description: "The deleted copies.", json: arrayOf(volumeCopy.schema) } },
  },
  "POST /skein/volumes/{name}/move": {
    summary: "Move a volume. Disconnecting cancels the move. Not part of Docker's API.",
    query: { node: TARGET, replace: booleanParameter("Overwrite a superseded copy on the node.") },
    answers: {
      200: {
        description: 'JSON lines of progress. The last one has the `Step` "moved", or an `Error`.',
        type: "application/json",
      },
    },
  },
  "POST /skein/nodes/{id}/drain": {
    summary:
      "Move a node's volumes, then drain it. Disconnecting does not cancel this. Not part of Docker's API.",
    answers: {
      200: {
        description:
          'JSON lines of progress. Unless the last one has the `Step` "drained" or an `Error`, repeat the request.',
        type: "application/json",
      },
    },
  },
  "POST /skein/volumes/{name}/export": {
    summary: "Stream a volume as a tar archive. Not part of Docker's API.",
    query: {
      node: stringParameter("Read the copy on this node instead of the home."),
      stop: booleanParameter("Stop the volume's tasks until the export ends."),
      live: booleanParameter("Read the files while tasks may write them."),
    },
    answers: {
      200: {
        description: "The archive. A failure resets the connection.",
        type: "application/x-tar",
      },
    },
  },
  "POST /skein/volumes/{name}/import": {
    summary: "Create a volume from the tar archive in the request body. Not part of Docker's API.",
    query: {
      node: TARGET,
      replace: booleanParameter("Supersede the volume's copies, and overwrite a superseded one."),
      update: booleanParameter(
        "For `skein up`: the archive replaces the files that its `.skein-update` lists, also while the volume is in use.",
      ),
      labels: stringParameter("JSON object with the labels of the new volume."),
    },
    answers: {
      200: {
        description:
          "One JSON line with the volume, or with an `Error`, which may precede the end of the upload.",
        type: "application/json",
      },
    },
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
