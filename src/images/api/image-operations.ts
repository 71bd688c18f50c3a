import { STORE_HOST } from "../model/reference.ts";
import type { JsonSchema } from "../../api/json/codec/schema.ts";
import {
  DONE,
  TEXT,
  anyObject,
  arrayOf,
  objectOf,
  stringParameter,
  type Operations,
} from "../../api/description/operation.ts";

const TEXTS: JsonSchema = { type: "array", items: TEXT };
const COUNT: JsonSchema = { type: "integer", minimum: 0 };

const IMAGE = objectOf({
  Reference: TEXT,
  Name: TEXT,
  Tags: TEXTS,
  Digest: TEXT,
  Size: COUNT,
  Platforms: TEXTS,
  PushedAt: TEXT,
  Services: TEXTS,
  Holders: TEXTS,
  ManagerCount: COUNT,
});

const PUSH_ANSWERS = {
  200: {
    description: "One JSON object per line: Progress, and finally Pushed or Error.",
    type: "application/json",
  },
};

export const IMAGE_OPERATIONS: Operations = {
  "GET /skein/images": {
    summary: "List the images of the cluster's store. Not part of Docker's API.",
    answers: { 200: { description: "The images.", json: arrayOf(() => IMAGE) } },
  },
  "POST /skein/images": {
    summary: "Push an image of this manager's engine to the store. Not part of Docker's API.",
    query: { image: stringParameter("NAME or NAME:TAG in the engine.") },
    answers: PUSH_ANSWERS,
  },
  "POST /skein/images/archive": {
    summary:
      "Push the body, an archive of `docker image save` with one image, to the store. Not part of Docker's API.",
    query: { image: stringParameter("NAME or NAME:TAG in the store.") },
    answers: PUSH_ANSWERS,
  },
  "DELETE /skein/images/{reference*}": {
    summary: "Remove an image that no service needs from the store. Not part of Docker's API.",
    answers: DONE,
  },
  [`GET /distribution/${STORE_HOST}/{reference*}/json`]: {
    summary: "Resolve a tag of the store to its digest and platforms.",
    answers: { 200: { description: "The descriptor and the platforms.", json: anyObject } },
  },
};
