import {
  UpdateStatus_UpdateState,
  makeEndpoint,
  makeEndpointSpec,
  makeEndpoint_VirtualIP,
  makeJobStatus,
  makeListServiceStatusesResponse_ServiceStatus,
  makeService,
  makeServiceSpec,
  makeUpdateStatus,
  makeVersion,
  type Endpoint,
  type EndpointSpec,
  type Endpoint_VirtualIP,
  type JobStatus,
  type ListServiceStatusesResponse_ServiceStatus,
  type PortConfig,
  type Service,
  type ServiceSpec,
  type Timestamp,
  type UpdateStatus,
  type Version,
} from "../../model/generated/types.ts";
import {
  HIDDEN,
  always,
  mapped,
  membersOf,
  named,
  omitEmpty,
  record,
  type JsonCodec,
} from "./codec/json-codec.ts";
import { metaFields, metaOf, metaShape, version, type MetaShape } from "./meta-json.ts";
import { endpointSpec, portConfig } from "./service-spec/port-json.ts";
import { serviceSpec } from "./service-spec/service-spec-json.ts";
import { NO_TIME, time } from "./time-json.ts";
import { choice, listOf, text, count } from "./codec/values.ts";
import { canaryPhase } from "../../model/status/reasons.ts";

type ServiceStatus = ListServiceStatusesResponse_ServiceStatus;

interface EndpointShape {
  readonly spec: EndpointSpec;
  readonly ports: readonly PortConfig[];
  readonly virtualIps: readonly Endpoint_VirtualIP[];
}

/** Sentinel for a missing spec, written as `{}`. */
const NO_SPEC = makeEndpointSpec();
const optionalSpec: JsonCodec<EndpointSpec> = {
  ...endpointSpec,
  read: (value, path) =>
    membersOf(value, path).size === 0 ? NO_SPEC : endpointSpec.read(value, path),
  write: (spec) => (spec === NO_SPEC ? {} : endpointSpec.write(spec)),
};

const endpoint: JsonCodec<Endpoint> = named(
  "Endpoint",
  mapped(
    record<EndpointShape>((fields) => ({ spec: NO_SPEC, ports: [], virtualIps: [], ...fields }), {
      spec: always("Spec", optionalSpec),
      ports: omitEmpty("Ports", listOf(portConfig)),
      virtualIps: omitEmpty(
        "VirtualIPs",
        listOf(
          record(makeEndpoint_VirtualIP, {
            networkId: omitEmpty("NetworkID", text),
            addr: omitEmpty("Addr", text),
          }),
        ),
      ),
    }),
    ({ spec, ...found }) => makeEndpoint(spec === NO_SPEC ? found : { ...found, spec }),
    ({ spec = NO_SPEC, ports, virtualIps }) => ({ spec, ports, virtualIps }),
  ),
);

const updateState = choice(
  {
    updating: UpdateStatus_UpdateState.UPDATING,
    paused: UpdateStatus_UpdateState.PAUSED,
    completed: UpdateStatus_UpdateState.COMPLETED,
    rollback_started: UpdateStatus_UpdateState.ROLLBACK_STARTED,
    rollback_paused: UpdateStatus_UpdateState.ROLLBACK_PAUSED,
    rollback_completed: UpdateStatus_UpdateState.ROLLBACK_COMPLETED,
  },
  { unknown: UpdateStatus_UpdateState.UNKNOWN },
);

const optionalTime: JsonCodec<Timestamp> = { ...time, isEmpty: ({ seconds }) => seconds === 0 };

const updateStatus: JsonCodec<UpdateStatus> = named(
  "UpdateStatus",
  mapped(
    record<UpdateStatus & { readonly canary?: string | undefined }>(makeUpdateStatus, {
      state: omitEmpty("State", updateState),
      startedAt: omitEmpty("StartedAt", optionalTime),
      completedAt: omitEmpty("CompletedAt", optionalTime),
      message: omitEmpty("Message", text),
      canary: omitEmpty("Canary", text),
    }),
    makeUpdateStatus,
    (status) => ({ canary: canaryPhase(status), ...status }),
  ),
);

const serviceStatus: JsonCodec<ServiceStatus> = record<ServiceStatus>(
  makeListServiceStatusesResponse_ServiceStatus,
  {
    runningTasks: always("RunningTasks", count),
    desiredTasks: always("DesiredTasks", count),
    completedTasks: always("CompletedTasks", count),
    serviceId: HIDDEN,
  },
);

interface JobStatusShape {
  readonly jobIteration: Version;
  readonly lastExecution: Timestamp;
}

const jobStatus: JsonCodec<JobStatus> = mapped(
  record<JobStatusShape>(
    (fields) => ({ jobIteration: makeVersion(), lastExecution: NO_TIME, ...fields }),
    { jobIteration: always("JobIteration", version), lastExecution: always("LastExecution", time) },
  ),
  (shape) => makeJobStatus(shape),
  ({ jobIteration = makeVersion(), lastExecution = NO_TIME }) => ({ jobIteration, lastExecution }),
);

interface ServiceShape extends MetaShape {
  readonly id: string;
  readonly spec: ServiceSpec;
  readonly previousSpec?: ServiceSpec | undefined;
  readonly endpoint: Endpoint;
  readonly updateStatus?: UpdateStatus | undefined;
  readonly serviceStatus?: ServiceStatus | undefined;
  readonly jobStatus?: JobStatus | undefined;
}

/** A service and, if requested, its task counts. */
export interface ServiceView {
  readonly service: Service;
  readonly status?: ServiceStatus | undefined;
}

export const serviceView: JsonCodec<ServiceView> = named(
  "Service",
  mapped(
    record<ServiceShape>(
      (fields) => ({
        id: "",
        ...metaShape(undefined),
        spec: makeServiceSpec(),
        endpoint: makeEndpoint(),
        ...fields,
      }),
      {
        id: always("ID", text),
        ...metaFields,
        spec: always("Spec", serviceSpec),
        previousSpec: omitEmpty("PreviousSpec", serviceSpec),
        endpoint: always("Endpoint", endpoint),
        updateStatus: omitEmpty("UpdateStatus", updateStatus),
        serviceStatus: omitEmpty("ServiceStatus", serviceStatus),
        jobStatus: omitEmpty("JobStatus", jobStatus),
      },
    ),
    ({ id, spec, previousSpec, endpoint: serviceEndpoint, ...shape }) => ({
      service: makeService({
        id,
        meta: metaOf(shape),
        spec,
        previousSpec,
        endpoint: serviceEndpoint,
        updateStatus: shape.updateStatus,
        jobStatus: shape.jobStatus,
      }),
      status: shape.serviceStatus,
    }),
    ({ service, status }) => ({
      id: service.id,
      ...metaShape(service.meta),
      spec: service.spec,
      previousSpec: service.previousSpec,
      endpoint: service.endpoint ?? makeEndpoint(),
      updateStatus: service.updateStatus,
      serviceStatus: status,
      jobStatus: service.jobStatus,
    }),
  ),
);
