import { stringParameter, type Operations } from "./operation.ts";

export const MONITORING_OPERATIONS: Operations = {
  "GET /metrics": {
    summary: "Get this node's metrics. Not part of Docker's API.",
    answers: { 200: { description: "Prometheus' text format.", type: "text/plain" } },
  },
  "GET /livez": {
    summary: "Check that the daemon responds. Not part of Docker's API.",
    answers: { 200: { description: "Alive.", type: "text/plain" } },
  },
  "GET /readyz": {
    summary: "Check that this node is a working member of a swarm. Not part of Docker's API.",
    query: { verbose: stringParameter("If present, list every check.") },
    answers: {
      200: { description: "Ready.", type: "text/plain" },
      503: { description: "Not ready.", type: "text/plain" },
    },
  },
  "GET /skein/support-dump": {
    summary: "Get this node's diagnostics, without secrets. Not part of Docker's API.",
    answers: { 200: { description: "A gzipped tar archive.", type: "application/gzip" } },
  },
};
