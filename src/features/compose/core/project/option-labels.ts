import type { Label } from "../../../../model/labels/schema/label.ts";
import { labelValue } from "../../../../model/labels/schema/value-types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { keyAt } from "../fields/read.ts";
import type { CONTAINER_OPTION_FIELDS, DeviceRequest, DeviceUse } from "./container-options.ts";
import type { ProjectService } from "./project-service.ts";
import type { Translation } from "./translation.ts";

type OptionKey = keyof typeof CONTAINER_OPTION_FIELDS;

const LABEL_OF: Readonly<Record<OptionKey, Label>> = {
  devices: LABELS.devices,
  gpus: LABELS.gpus,
  privileged: LABELS.privileged,
  shm_size: LABELS.shmSize,
  security_opt: LABELS.securityOpt,
  pid: LABELS.pid,
  ipc: LABELS.ipc,
  runtime: LABELS.runtime,
  userns_mode: LABELS.userns,
  cgroup_parent: LABELS.cgroupParent,
};

/** Names the file of a seccomp profile. */
const SECCOMP_FILE = /^seccomp[=:](?!(?:unconfined|builtin)$)(.+)$/;

/** Returns the path of the service's seccomp profile, which the label cannot hold before it is read. */
export function seccompFileOf({ security_opt: options = [] }: ProjectService): string | undefined {
  return options.flatMap((option) => SECCOMP_FILE.exec(option)?.[1] ?? []).at(-1);
}

/** Converts the keys to labels of the service. */
export const translateContainerOptions: Translation = (service, { path, report }) => {
  const labels: Record<string, string> = {};
  for (const [key, value] of Object.entries(labelValuesOf(service))) {
    if (value === undefined || value === "") continue;
    const { key: label, type } = LABEL_OF[key as OptionKey];
    const parsed = labelValue(type, value);
    if (parsed.ok) labels[label] = parsed.value;
    else {
      // Without `gpus`, the requests come from a reservation.
      const field = key in service ? key : "deploy";
      report.undeployable(
        keyAt(service, field),
        `${path}.${field}`,
        sharingError(value) ?? parsed.error,
      );
    }
  }
  return { ...service, "x-skein": { ...labels, ...service["x-skein"] } };
};

/** Converts the options `z` and `Z` of bind mounts to a label of the container. */
export const translateSelinuxOptions: Translation = (service) => {
  const mounts = (service.volumes ?? []).flatMap(({ type, target, selinux }) =>
    type === "bind" && selinux !== undefined ? `${target}:${selinux}` : [],
  );
  if (mounts.length === 0) return service;
  return { ...service, labels: new Map(service.labels).set(LABELS.relabel.key, mounts.join(",")) };
};

function sharingError(value: string): string | undefined {
  if (!/^(?:service|container):/.test(value)) return undefined;
  return `${value} cannot work on a cluster, where the containers may run on different nodes: write host for both and constrain them to one node, or run both programs in one container`;
}

function labelValuesOf(service: ProjectService): Record<OptionKey, string | undefined> {
  const requests = [
    // Compose adds this capability to `gpus`, but not to a reservation.
    ...(service.gpus ?? []).map((each) => ({
      ...each,
      capabilities: [...new Set([...(each.capabilities ?? []), "gpu"])],
    })),
    ...(service.deploy?.resources?.reservations?.devices ?? []),
  ];
  return {
    devices: service.devices?.map(deviceText).join(","),
    gpus: requests
      .filter(({ count }) => count !== "0")
      .map(requestText)
      .join(";"),
    privileged: service.privileged === true ? "true" : undefined,
    shm_size: service.shm_size ? String(service.shm_size) : undefined,
    security_opt: service.security_opt?.filter((each) => !SECCOMP_FILE.test(each)).join(","),
    pid: service.pid,
    ipc: service.ipc,
    runtime: service.runtime,
    userns_mode: service.userns_mode,
    cgroup_parent: service.cgroup_parent,
  };
}

function deviceText({ source = "", target, permissions }: DeviceUse): string {
  const parts = [source, target === source ? "" : target, permissions === "rwm" ? "" : permissions];
  return parts.filter(Boolean).join(":");
}

function requestText(request: DeviceRequest): string {
  const { driver, device_ids: ids = [], capabilities = [], options = [] } = request;
  // Unlike `docker run`, Compose defaults to all devices.
  const count = request.count?.toLowerCase() ?? (ids.length > 0 ? "" : "all");
  return [
    count,
    driver && `driver=${driver}`,
    ...ids.map((id) => `device=${id}`),
    ...capabilities.map((each) => `capabilities=${each}`),
    ...[...options].map(([key, value]) => `options=${key}=${value}`),
  ]
    .filter(Boolean)
    .join(",");
}
