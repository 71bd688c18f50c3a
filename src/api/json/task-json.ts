import {
  TaskState,
  makeContainerStatus,
  makeNetwork,
  makeNetworkAttachment,
  makePortStatus,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
  makeVolumeAttachment,
  type ContainerStatus,
  type GenericResource,
  type Network,
  type NetworkAttachment,
  type PortStatus,
  type Task,
  type TaskSpec,
  type TaskStatus,
  type Timestamp,
  type Version,
  type VolumeAttachment,
} from "../../model/generated/types.ts";
import {
  always,
  mapped,
  named,
  nullable,
  omitEmpty,
  record,
  memoized,
  type JsonCodec,
} from "./codec/json-codec.ts";
import {
  NO_ANNOTATIONS,
  annotationsFields,
  annotationsOf,
  annotationsShape,
  metaFields,
  metaOf,
  metaShape,
  version,
  type AnnotationsShape,
  type MetaShape,
} from "./meta-json.ts";
import { network } from "./network-json.ts";
import { portConfig } from "./service-spec/port-json.ts";
import { genericResources } from "./service-spec/resources-json.ts";
import { taskSpec } from "./service-spec/task-spec-json.ts";
import { NO_TIME, time } from "./time-json.ts";
import { choice, int32, listOf, text, count } from "./codec/values.ts";

const taskState: JsonCodec<TaskState> = choice(
  {
    new: TaskState.NEW,
    pending: TaskState.PENDING,
    assigned: TaskState.ASSIGNED,
    accepted: TaskState.ACCEPTED,
    preparing: TaskState.PREPARING,
    ready: TaskState.READY,
    starting: TaskState.STARTING,
    running: TaskState.RUNNING,
    complete: TaskState.COMPLETE,
    shutdown: TaskState.SHUTDOWN,
    failed: TaskState.FAILED,
    rejected: TaskState.REJECTED,
    remove: TaskState.REMOVE,
    orphaned: TaskState.ORPHANED,
  },
  { unknown: (word) => `invalid task state: ${JSON.stringify(word)}` },
);

interface TaskStatusShape {
  readonly timestamp: Timestamp;
  readonly state: TaskState;
  readonly message: string;
  readonly err: string;
  readonly container?: ContainerStatus | undefined;
  readonly portStatus: PortStatus;
}

const taskStatus: JsonCodec<TaskStatus> = named(
  "TaskStatus",
  mapped(
    record<TaskStatusShape>(
      (fields) => ({
        timestamp: NO_TIME,
        state: TaskState.NEW,
        message: "",
        err: "",
        portStatus: makePortStatus(),
        ...fields,
      }),
      {
        timestamp: always("Timestamp", time),
        state: omitEmpty("State", taskState),
        message: omitEmpty("Message", text),
        err: omitEmpty("Err", text),
        container: omitEmpty(
          "ContainerStatus",
          record(makeContainerStatus, {
            containerId: always("ContainerID", text),
            pid: always("PID", int32),
            exitCode: always("ExitCode", int32),
          }),
        ),
        portStatus: always(
          "PortStatus",
          record(makePortStatus, { ports: omitEmpty("Ports", listOf(portConfig)) }),
        ),
      },
    ),
    (shape) => makeTaskStatus(shape),
    ({ timestamp = NO_TIME, portStatus = makePortStatus(), state, message, err, container }) => ({
      timestamp,
      state,
      message,
      err,
      container,
      portStatus,
    }),
  ),
);

interface AttachmentShape {
  readonly network: Network;
  readonly addresses: readonly string[];
}

const networkAttachment: JsonCodec<NetworkAttachment> = named(
  "NetworkAttachment",
  mapped(
    record<AttachmentShape>((fields) => ({ network: makeNetwork(), addresses: [], ...fields }), {
      network: always("Network", network),
      addresses: omitEmpty("Addresses", listOf(text)),
    }),
    (shape) => makeNetworkAttachment(shape),
    ({ network: to, addresses }) => ({ network: to, addresses }),
  ),
);

interface TaskShape extends MetaShape, AnnotationsShape {
  readonly id: string;
  readonly spec: TaskSpec;
  readonly serviceId: string;
  readonly slot: number;
  readonly nodeId: string;
  readonly status: TaskStatus;
  readonly desiredState: TaskState;
  readonly networks: readonly NetworkAttachment[];
  readonly genericResources: readonly GenericResource[];
  readonly jobIteration?: Version | undefined;
  readonly volumes?: readonly VolumeAttachment[] | undefined;
}

const volumeAttachment: JsonCodec<VolumeAttachment> = record(makeVolumeAttachment, {
  id: omitEmpty("ID", text),
  source: omitEmpty("Source", text),
  target: omitEmpty("Target", text),
});

const shape: JsonCodec<TaskShape> = record<TaskShape>(
  (fields) => ({
    id: "",
    ...metaShape(undefined),
    ...NO_ANNOTATIONS,
    spec: makeTaskSpec(),
    serviceId: "",
    slot: 0,
    nodeId: "",
    status: makeTaskStatus(),
    desiredState: TaskState.NEW,
    networks: [],
    genericResources: [],
    ...fields,
  }),
  {
    id: always("ID", text),
    ...metaFields,
    ...annotationsFields,
    // Tasks of a service share one spec object.
    spec: always("Spec", memoized(taskSpec)),
    serviceId: omitEmpty("ServiceID", text),
    slot: omitEmpty("Slot", count),
    nodeId: omitEmpty("NodeID", text),
    status: always("Status", taskStatus),
    desiredState: omitEmpty("DesiredState", taskState),
    networks: omitEmpty("NetworksAttachments", listOf(networkAttachment)),
    genericResources: omitEmpty("GenericResources", genericResources),
    jobIteration: omitEmpty("JobIteration", version),
    volumes: nullable("Volumes", listOf(volumeAttachment)),
  },
);

export const task: JsonCodec<Task> = named(
  "Task",
  mapped(
    shape,
    ({ name, labels, version: at, createdAt, updatedAt, genericResources: claimed, ...fields }) =>
      makeTask({
        ...fields,
        meta: metaOf({ version: at, createdAt, updatedAt }),
        annotations: annotationsOf({ name, labels }),
        assignedGenericResources: claimed,
        volumes: fields.volumes ?? [],
      }),
    (fields) => ({
      id: fields.id,
      ...metaShape(fields.meta),
      ...annotationsShape(fields.annotations),
      spec: fields.spec,
      serviceId: fields.serviceId,
      slot: fields.slot,
      nodeId: fields.nodeId,
      status: fields.status,
      desiredState: fields.desiredState,
      networks: fields.networks,
      genericResources: fields.assignedGenericResources,
      jobIteration: fields.jobIteration,
      volumes: fields.volumes.length === 0 ? undefined : fields.volumes,
    }),
  ),
);
