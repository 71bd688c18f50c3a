import {
  makeGlobalJob,
  makeGlobalService,
  makeReplicatedJob,
  makeReplicatedService,
  makeServiceSpec,
  type EndpointSpec,
  type GlobalJob,
  type GlobalService,
  type NetworkAttachmentConfig,
  type ReplicatedJob,
  type ReplicatedService,
  type ServiceSpec,
  type TaskSpec,
  type UpdateConfig,
} from "../../../model/generated/types.ts";
import { badRequest } from "../../api-error.ts";
import { always, mapped, named, omitEmpty, record, type JsonCodec } from "../codec/json-codec.ts";
import {
  NO_ANNOTATIONS,
  annotationsFields,
  annotationsOf,
  annotationsShape,
  type AnnotationsShape,
} from "../meta-json.ts";
import { updateConfig } from "./policies-json.ts";
import { endpointSpec } from "./port-json.ts";
import { networkAttachmentConfig, taskTemplate } from "./task-spec-json.ts";
import { listOf, uint64IfSet } from "../codec/values.ts";

type Mode = Pick<ServiceSpec, "replicated" | "global" | "replicatedJob" | "globalJob">;

interface ModeShape {
  readonly replicated?: ReplicatedService | undefined;
  readonly global?: GlobalService | undefined;
  readonly replicatedJob?: ReplicatedJob | undefined;
  readonly globalJob?: GlobalJob | undefined;
}

const ONE_REPLICA = makeReplicatedService({ replicas: 1 });

/** At most one mode may be set. Defaults to one replica. */
const mode: JsonCodec<Mode> = named(
  "ServiceMode",
  mapped(
    record<ModeShape>((fields) => fields, {
      replicated: omitEmpty(
        "Replicated",
        record<ReplicatedService>((fields) => makeReplicatedService({ replicas: 1, ...fields }), {
          replicas: omitEmpty("Replicas", uint64IfSet),
        }),
      ),
      global: omitEmpty("Global", record(makeGlobalService, {})),
      replicatedJob: omitEmpty(
        "ReplicatedJob",
        record<ReplicatedJob>(
          ({ maxConcurrent = 1, totalCompletions = maxConcurrent }) =>
            makeReplicatedJob({ maxConcurrent, totalCompletions }),
          {
            maxConcurrent: omitEmpty("MaxConcurrent", uint64IfSet),
            totalCompletions: omitEmpty("TotalCompletions", uint64IfSet),
          },
        ),
      ),
      globalJob: omitEmpty("GlobalJob", record(makeGlobalJob, {})),
    }),
    (modes) => {
      const modeCount = Object.values(modes).filter((each) => each !== undefined).length;
      if (modeCount > 1) return badRequest("must specify only one service mode");
      return modeCount === 0 ? { replicated: ONE_REPLICA } : modes;
    },
    ({ replicated, global, replicatedJob, globalJob }) => ({
      replicated,
      global,
      replicatedJob,
      globalJob,
    }),
  ),
);

interface ServiceSpecShape extends AnnotationsShape {
  readonly task?: TaskSpec | undefined;
  readonly mode: Mode;
  readonly update?: UpdateConfig | undefined;
  readonly rollback?: UpdateConfig | undefined;
  readonly networks: readonly NetworkAttachmentConfig[];
  readonly endpoint?: EndpointSpec | undefined;
}

export const serviceSpec: JsonCodec<ServiceSpec> = named(
  "ServiceSpec",
  mapped(
    record<ServiceSpecShape>(
      (fields) => ({
        mode: { replicated: ONE_REPLICA },
        networks: [],
        ...NO_ANNOTATIONS,
        ...fields,
      }),
      {
        ...annotationsFields,
        task: omitEmpty("TaskTemplate", taskTemplate),
        mode: always("Mode", mode),
        update: omitEmpty("UpdateConfig", updateConfig),
        rollback: omitEmpty("RollbackConfig", updateConfig),
        networks: omitEmpty("Networks", listOf(networkAttachmentConfig)),
        endpoint: omitEmpty("EndpointSpec", endpointSpec),
      },
    ),
    ({ name, labels, task, mode: modes, update, rollback, networks, endpoint }) =>
      makeServiceSpec({
        annotations: annotationsOf({ name, labels }),
        task: task ?? badRequest("mismatched Runtime and *Spec fields"),
        ...modes,
        ...(update && { update }),
        ...(rollback && { rollback }),
        networks,
        ...(endpoint && { endpoint }),
      }),
    (spec) => ({
      ...annotationsShape(spec.annotations),
      task: spec.task,
      mode: spec,
      update: spec.update,
      rollback: spec.rollback,
      networks: spec.networks,
      endpoint: spec.endpoint,
    }),
  ),
);
