import { parseBytes } from "../../../../cli/notation/numbers.ts";
import {
  flag,
  list,
  notation,
  pairs,
  record,
  shortOrLong,
  text,
  type Read,
  type RecordOf,
} from "../fields/read.ts";

const DEVICE_FIELDS = { source: text, target: text, permissions: text };

export type DeviceUse = RecordOf<typeof DEVICE_FIELDS>;

/** The short syntax is that of the label. */
const device = shortOrLong<DeviceUse>((source, at) => ({ at, source }), record(DEVICE_FIELDS));

const REQUEST_FIELDS = {
  driver: text,
  count: text,
  device_ids: list(text),
  capabilities: list(text),
  options: pairs(""),
};

export type DeviceRequest = RecordOf<typeof REQUEST_FIELDS>;

/** Reads `deploy.resources.reservations.devices`. */
export const deviceRequests = list(record(REQUEST_FIELDS));

const gpus: Read<readonly DeviceRequest[]> = shortOrLong<readonly DeviceRequest[]>(
  (count, at) => [{ at, count }],
  deviceRequests,
);

/** Service keys for container options that Swarm's specs have no field for. */
export const CONTAINER_OPTION_FIELDS = {
  devices: list(device),
  gpus,
  privileged: flag,
  shm_size: notation(parseBytes),
  security_opt: list(text),
  pid: text,
  ipc: text,
  runtime: text,
  userns_mode: text,
  cgroup_parent: text,
};
