import { parseNonNegativeDuration } from "../../../../base/notation/duration.ts";
import { parseBytes, parseCpus } from "../../../../cli/notation/numbers.ts";
import { choice, decimal, integer, list, notation, record, text, type ReadResult } from "./read.ts";
import { labels } from "./read-labels.ts";

const duration = notation(parseNonNegativeDuration);
const ORDER = choice("start-first", "stop-first");

const updateConfig = record({
  failure_action: choice("pause", "continue", "rollback"),
  parallelism: integer(),
  delay: duration,
  monitor: duration,
  max_failure_ratio: decimal(0, 1),
  order: ORDER,
});

const genericResource = record({
  discrete_resource_spec: record({ kind: text, value: integer() }),
});

export const limits = record({
  cpus: notation(parseCpus),
  memory: notation(parseBytes),
  pids: integer(-1),
});

export const RESERVATION_FIELDS = {
  cpus: notation(parseCpus),
  memory: notation(parseBytes),
  generic_resources: list(genericResource),
};

export const RESTART_FIELDS = {
  condition: choice("none", "on-failure", "any"),
  delay: duration,
  max_attempts: integer(),
  window: duration,
};

/** Source: Compose Specification, deploy. */
export const DEPLOY_FIELDS = {
  mode: choice("replicated", "global", "replicated-job", "global-job"),
  replicas: integer(),
  endpoint_mode: choice("vip", "dnsrr"),
  labels: labels("service"),
  update_config: updateConfig,
  rollback_config: updateConfig,
  restart_policy: record(RESTART_FIELDS),
  placement: record({
    constraints: list(text),
    preferences: list(record({ spread: text })),
    max_replicas_per_node: integer(),
  }),
  resources: record({
    limits,
    reservations: record(RESERVATION_FIELDS, {
      ignored: { devices: "declare the device as a generic resource of its nodes" },
    }),
  }),
};

export const deploy = record(DEPLOY_FIELDS);

export type Deploy = NonNullable<ReadResult<typeof deploy>>;
