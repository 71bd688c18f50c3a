import {
  RestartPolicy_RestartCondition,
  UpdateConfig_FailureAction,
  UpdateConfig_UpdateOrder,
  makeRestartPolicy,
  makeUpdateConfig,
  type RestartPolicy,
  type UpdateConfig,
} from "../../../model/generated/types.ts";
import { always, named, omitEmpty, record, type JsonCodec } from "../codec/json-codec.ts";
import { choice, duration, durationIfSet, float32, uint64, uint64IfSet } from "../codec/values.ts";

const restartCondition = choice(
  {
    none: RestartPolicy_RestartCondition.NONE,
    "on-failure": RestartPolicy_RestartCondition.ON_FAILURE,
    any: RestartPolicy_RestartCondition.ANY,
  },
  {
    empty: RestartPolicy_RestartCondition.ANY,
    unknown: (word) => `invalid RestartCondition: ${JSON.stringify(word)}`,
  },
);

/** The condition defaults to "any", unlike the protobuf default. */
export const restartPolicy: JsonCodec<RestartPolicy> = named(
  "RestartPolicy",
  record<RestartPolicy>(
    (fields) => makeRestartPolicy({ condition: RestartPolicy_RestartCondition.ANY, ...fields }),
    {
      condition: omitEmpty("Condition", restartCondition),
      delay: omitEmpty("Delay", durationIfSet),
      maxAttempts: omitEmpty("MaxAttempts", uint64IfSet),
      window: omitEmpty("Window", durationIfSet),
    },
  ),
);

const failureAction = choice(
  {
    pause: UpdateConfig_FailureAction.PAUSE,
    continue: UpdateConfig_FailureAction.CONTINUE,
    rollback: UpdateConfig_FailureAction.ROLLBACK,
  },
  {
    empty: UpdateConfig_FailureAction.PAUSE,
    unknown: (word) => `unrecognized update failure action ${word}`,
  },
);

const updateOrder = choice(
  {
    "stop-first": UpdateConfig_UpdateOrder.STOP_FIRST,
    "start-first": UpdateConfig_UpdateOrder.START_FIRST,
  },
  {
    empty: UpdateConfig_UpdateOrder.STOP_FIRST,
    unknown: (word) => `unrecognized update order ${word}`,
  },
);

/** Used for updates and rollbacks. A zero `Monitor` counts as unset. */
export const updateConfig: JsonCodec<UpdateConfig> = named(
  "UpdateConfig",
  record<UpdateConfig>(
    ({ monitor, ...fields }) =>
      makeUpdateConfig({
        delay: { seconds: 0, nanos: 0 },
        ...fields,
        ...(monitor && !duration.isEmpty(monitor) && { monitor }),
      }),
    {
      parallelism: always("Parallelism", uint64),
      delay: omitEmpty("Delay", duration),
      failureAction: omitEmpty("FailureAction", failureAction),
      monitor: omitEmpty("Monitor", duration),
      maxFailureRatio: always("MaxFailureRatio", float32),
      order: always("Order", updateOrder),
    },
  ),
);
