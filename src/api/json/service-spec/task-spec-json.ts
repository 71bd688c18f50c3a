import type { Integer } from "../../../base/integer.ts";
import {
  makeNetworkAttachmentConfig,
  makeNetworkAttachmentSpec,
  makeTaskSpec,
  type ContainerSpec,
  type Driver,
  type NetworkAttachmentConfig,
  type NetworkAttachmentSpec,
  type Placement,
  type RestartPolicy,
  type TaskSpec,
  makeResourceRequirements,
} from "../../../model/generated/types.ts";
import { badRequest } from "../../api-error.ts";
import { containerSpec } from "./container-json.ts";
import { driver } from "../driver-json.ts";
import {
  HIDDEN,
  always,
  mapped,
  named,
  omitEmpty,
  record,
  type JsonCodec,
} from "../codec/json-codec.ts";
import { placement } from "./placement-json.ts";
import { restartPolicy } from "./policies-json.ts";
import { requirements, type Requirements } from "./resources-json.ts";
import { listOf, text, textMap, uint64 } from "../codec/values.ts";

const MISMATCHED = "mismatched Runtime and *Spec fields";

/** `Target` is a network name or id. Clients cannot choose addresses. */
export const networkAttachmentConfig: JsonCodec<NetworkAttachmentConfig> = named(
  "NetworkAttachmentConfig",
  record(makeNetworkAttachmentConfig, {
    target: omitEmpty("Target", text),
    aliases: omitEmpty("Aliases", listOf(text)),
    driverAttachmentOpts: omitEmpty("DriverOpts", textMap),
    addresses: HIDDEN,
  }),
);

interface TaskSpecShape {
  readonly container?: ContainerSpec | undefined;
  /** Read only to reject it: plugin services are not supported. */
  readonly plugin?: unknown;
  readonly attachment?: NetworkAttachmentSpec | undefined;
  readonly requirements?: Requirements | undefined;
  readonly restart?: RestartPolicy | undefined;
  readonly placement?: Placement | undefined;
  readonly networks: readonly NetworkAttachmentConfig[];
  readonly logDriver?: Driver | undefined;
  readonly forceUpdate: Integer;
  readonly runtime: string;
}

const anything: JsonCodec<unknown> = {
  read: (value) => value,
  write: (value) => value,
  isEmpty: () => false,
  schema: () => ({}),
};

const shape: JsonCodec<TaskSpecShape> = record<TaskSpecShape>(
  (fields) => ({ networks: [], forceUpdate: 0, runtime: "", ...fields }),
  {
    container: omitEmpty("ContainerSpec", containerSpec),
    plugin: omitEmpty("PluginSpec", anything),
    attachment: omitEmpty(
      "NetworkAttachmentSpec",
      record(makeNetworkAttachmentSpec, {
        containerId: always("ContainerID", text),
      }),
    ),
    requirements: omitEmpty("Resources", requirements),
    restart: omitEmpty("RestartPolicy", restartPolicy),
    placement: omitEmpty("Placement", placement),
    networks: omitEmpty("Networks", listOf(networkAttachmentConfig)),
    logDriver: omitEmpty("LogDriver", driver),
    forceUpdate: always("ForceUpdate", uint64),
    runtime: omitEmpty("Runtime", text),
  },
);

/** Spec of a task. `Runtime` is written only for network attachments. */
export const taskSpec: JsonCodec<TaskSpec> = named(
  "TaskSpec",
  mapped(shape, toModel, (spec) => toShape(spec, spec.attachment ? "attachment" : "")),
);

/** Task template of a service. Always writes `Runtime`, and accepts only containers. */
export const taskTemplate: JsonCodec<TaskSpec> = named(
  "TaskSpec",
  mapped(
    shape,
    (fields) => {
      switch (fields.runtime) {
        case "":
        case "container":
          return fields.container ? toModel(fields) : badRequest(MISMATCHED);
        case "plugin":
          if (fields.plugin === undefined) return badRequest(MISMATCHED);
          return badRequest('runtime type "plugin" only supported in experimental');
        default:
          return badRequest("unsupported runtime");
      }
    },
    (spec) => toShape(spec, spec.attachment ? "attachment" : (spec.generic?.kind ?? "container")),
  ),
);

function toModel(fields: TaskSpecShape): TaskSpec {
  const {
    container,
    attachment,
    requirements: taskRequirements,
    restart,
    placement: taskPlacement,
  } = fields;
  return makeTaskSpec({
    networks: fields.networks,
    forceUpdate: fields.forceUpdate,
    ...(container && { container: { ...container, pidsLimit: taskRequirements?.pidsLimit ?? 0 } }),
    ...(attachment && { attachment }),
    ...(taskRequirements && { resources: taskRequirements.resources }),
    ...(restart && { restart }),
    ...(taskPlacement && { placement: taskPlacement }),
    ...(fields.logDriver && { logDriver: fields.logDriver }),
  });
}

function toShape(spec: TaskSpec, runtime: string): TaskSpecShape {
  const { container, attachment, resources, restart, placement: taskPlacement, logDriver } = spec;
  const pidsLimit = container?.pidsLimit ?? 0;
  return {
    container,
    attachment,
    requirements:
      resources || pidsLimit !== 0
        ? { resources: resources ?? makeResourceRequirements(), pidsLimit }
        : undefined,
    restart,
    placement: taskPlacement,
    networks: spec.networks,
    logDriver,
    forceUpdate: spec.forceUpdate,
    runtime,
  };
}
