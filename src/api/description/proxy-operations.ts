import type { JsonSchema } from "../json/codec/schema.ts";
import { DONE, TEXT, arrayOf, objectOf, type Operations } from "./operation.ts";

const COUNT: JsonSchema = { type: "integer", minimum: 0 };

const ROUTE = objectOf({
  Host: TEXT,
  Path: TEXT,
  Port: COUNT,
  ServiceID: TEXT,
  ServiceName: TEXT,
  Broken: { type: "boolean" },
  Problem: TEXT,
  HealthyTasks: COUNT,
  DesiredTasks: COUNT,
  Settings: { type: "array", items: TEXT },
  Certificate: TEXT,
  ExpiresAt: TEXT,
});

const CERTIFICATE = objectOf({
  ID: TEXT,
  Names: { type: "array", items: TEXT },
  Issuer: TEXT,
  ExpiresAt: TEXT,
  RenewsAt: TEXT,
  State: TEXT,
  Problem: TEXT,
});

export const PROXY_OPERATIONS: Operations = {
  "GET /skein/certificates": {
    summary: "List the proxy's certificates. Not part of Docker's API.",
    answers: { 200: { description: "The certificates.", json: arrayOf(() => CERTIFICATE) } },
  },
  "POST /skein/certificates": {
    summary: "Supply a certificate and its key, both in PEM. Not part of Docker's API.",
    body: () => objectOf({ Chain: TEXT, Key: TEXT }),
    answers: { 201: { description: "Stored.", json: () => CERTIFICATE } },
  },
  "POST /skein/certificates/root": {
    summary:
      "Get the root of the CA for private names, and create it if necessary. Not part of Docker's API.",
    answers: {
      200: { description: "The root in PEM.", json: () => objectOf({ Certificate: TEXT }) },
    },
  },
  "POST /skein/certificates/{id}/renew": {
    summary: "Start a renewal, by ID or host name. Not part of Docker's API.",
    answers: DONE,
  },
  "DELETE /skein/certificates/{id}": {
    summary:
      "Remove a supplied or unused certificate, by ID or host name. Not part of Docker's API.",
    answers: DONE,
  },
  "GET /skein/proxy": {
    summary: "Get the state of the HTTPS proxy and its routes. Not part of Docker's API.",
    answers: {
      200: {
        description: "The state.",
        json: () =>
          objectOf({
            State: { type: "string", enum: ["disabled", "updating", "running", "failed"] },
            Summary: TEXT,
            Routes: { type: "array", items: ROUTE },
            Problems: { type: "array", items: TEXT },
          }),
      },
    },
  },
};
