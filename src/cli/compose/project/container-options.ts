import { parseBytes } from "../../notation/numbers.ts";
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
import type { Translation } from "./translation.ts";

const DEVICE_FIELDS = { source: text, target: text, permissions: text };

const device = shortOrLong<RecordOf<typeof DEVICE_FIELDS>>((raw, at) => {
  const [source = "", target = source, permissions = "rwm"] = raw.split(":");
  return { at, source, target, permissions };
}, record(DEVICE_FIELDS));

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

export const translateContainerOptions: Translation = (service) => service;
