import { tokenRequest } from "./token-json.ts";
import {
  DONE,
  TEXT,
  arrayOf,
  booleanParameter,
  objectOf,
  type Operations,
} from "../../api/description/operation.ts";

const TOKEN = objectOf({
  Name: TEXT,
  Role: TEXT,
  Stacks: { type: "array", items: TEXT },
  CreatedAt: TEXT,
  CreatedBy: TEXT,
  ExpiresAt: TEXT,
});

export const TOKEN_OPERATIONS: Operations = {
  "GET /skein/tokens": {
    summary: "List the API tokens, without their secrets. Not part of Docker's API.",
    answers: { 200: { description: "The tokens.", json: arrayOf(() => TOKEN) } },
  },
  "POST /skein/tokens": {
    summary: "Create an API token. Not part of Docker's API.",
    body: tokenRequest.schema,
    answers: {
      201: {
        description: "The token, which no other response contains.",
        json: () => objectOf({ Name: TEXT, Token: TEXT, ExpiresAt: TEXT }),
      },
    },
  },
  "POST /skein/tokens/ca": {
    summary: "Get the CA of token listeners, creating it if needed. Not part of Docker's API.",
    query: { rotate: booleanParameter("Replace the CA and revoke all tokens.") },
    answers: {
      200: { description: "The certificate in PEM.", json: () => objectOf({ Certificate: TEXT }) },
    },
  },
  "DELETE /skein/tokens/{name}": {
    summary: "Revoke an API token. Not part of Docker's API.",
    answers: DONE,
  },
};
