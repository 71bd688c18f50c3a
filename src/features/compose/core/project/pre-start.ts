import { SERVICE_FIELDS } from "../fields/read-service.ts";
import { flag, list, record, type ReadResult } from "../fields/read.ts";
import { MOUNT_FIELDS } from "./mounts.ts";
import { CONTAINER_OPTION_FIELDS } from "./container-options.ts";

/** A step's value replaces the service's. */
export const REPLACING_KEYS = [
  ...["image", "command", "entrypoint", "user", "working_dir", "init", "read_only"],
  ...["stop_signal", "stop_grace_period", "oom_score_adj", "logging"],
] as const;
/** A step's items follow the service's. */
export const LIST_KEYS = [
  ...["cap_add", "cap_drop", "group_add"],
  ...["dns", "dns_search", "dns_opt", "extra_hosts"],
] as const;
/** A step's entry replaces the service's entry of that name. */
export const MAP_KEYS = ["environment", "sysctls", "ulimits"] as const;

type OwnKey = (typeof REPLACING_KEYS | typeof LIST_KEYS | typeof MAP_KEYS)[number];

const OWN_FIELDS = Object.fromEntries(
  [...REPLACING_KEYS, ...LIST_KEYS, ...MAP_KEYS].map((key) => [key, SERVICE_FIELDS[key]]),
) as Pick<typeof SERVICE_FIELDS, OwnKey>; // Each key is taken from that object.

const INHERITED_ONLY = [
  ...Object.keys(CONTAINER_OPTION_FIELDS),
  ...["env_file", "secrets", "configs", "networks", "mem_limit", "cpus", "pids_limit"],
];

/** Source: Compose Specification, services, pre_start. */
const step = record(
  { ...OWN_FIELDS, ...MOUNT_FIELDS, privileged: flag, per_replica: flag },
  {
    refused: Object.fromEntries(
      INHERITED_ONLY.map((key) => [key, "set it on the service, whose steps inherit it"]),
    ),
  },
);

export type PreStartStep = NonNullable<ReadResult<typeof step>>;

export const preStart = list(step);
