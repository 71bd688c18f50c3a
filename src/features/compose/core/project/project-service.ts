import { ok } from "../../../../base/result.ts";
import { parseBytes, parseCpus } from "../../../../cli/notation/numbers.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import {
  DEPLOY_FIELDS,
  limits,
  RESERVATION_FIELDS,
  RESTART_FIELDS,
} from "../fields/read-deploy.ts";
import { SERVICE_FIELDS, projectNetworks } from "../fields/read-service.ts";
import {
  choice,
  flag,
  integer,
  list,
  notation,
  record,
  text,
  type Read,
  type ReadResult,
} from "../fields/read.ts";
import type { ComposeModel } from "../model.ts";
import { build } from "./build.ts";
import { CONTAINER_OPTION_FIELDS, deviceRequests } from "./container-options.ts";
import { dependsOn } from "./depends-on.ts";
import { HOOK_FIELDS } from "./hook-keys.ts";
import { triggers } from "./triggers.ts";
import { MOUNT_FIELDS } from "./mounts.ts";
import { projectPorts } from "./ports.ts";
import { preStart } from "./pre-start.ts";
import { UNSUPPORTED_KEYS } from "./unsupported-keys.ts";

const reservations = record({ ...RESERVATION_FIELDS, devices: deviceRequests });

/** Compose also accepts the words of `restart` here. */
const restartCondition: Read<"none" | "on-failure" | "any"> = (node, context) => {
  const word = choice("none", "on-failure", "any", "no", "always", "unless-stopped")(node, context);
  if (word === "always" || word === "unless-stopped") return "any";
  return word === "no" ? "none" : word;
};

/** -1 means unlimited. */
const memoryLimit = notation((size) => (size === "-1" ? ok(-1) : parseBytes(size)));

/** Service keys that a stack has below `deploy`. */
const RESOURCE_FIELDS = {
  mem_limit: memoryLimit,
  mem_reservation: notation(parseBytes),
  memswap_limit: memoryLimit,
  mem_swappiness: integer(-1),
  cpus: notation(parseCpus),
  cpu_quota: integer(-1),
  cpu_period: integer(),
  pids_limit: integer(-1),
  scale: integer(),
  platform: text,
};

/** Reads a service by Compose's rules. Source: Compose Specification, services. */
export const projectService = record(
  {
    ...SERVICE_FIELDS,
    ...CONTAINER_OPTION_FIELDS,
    ...HOOK_FIELDS,
    ...MOUNT_FIELDS,
    ...RESOURCE_FIELDS,
    deploy: record({
      ...DEPLOY_FIELDS,
      restart_policy: record({ ...RESTART_FIELDS, condition: restartCondition }),
      resources: record({ limits, reservations }),
    }),
    build,
    depends_on: dependsOn,
    pre_start: preStart,
    triggers,
    pull_policy: text,
    pull_refresh_after: text,
    ports: projectPorts,
    networks: projectNetworks,
    expose: list(text),
    container_name: text,
    links: list(text),
    network_mode: text,
    // These two have no effect on `docker compose up --detach` either.
    attach: flag,
    develop: () => undefined,
  },
  { refused: UNSUPPORTED_KEYS },
);

/** A stack's service, with the keys that only a project has. */
export type ProjectService = NonNullable<ReadResult<typeof projectService>>;

export interface NamedModel {
  readonly name: string;
  readonly model: ProjectModel;
}

export interface ProjectModel extends ComposeModel {
  /** Only the services that the profiles enable. */
  readonly services: ReadonlyMap<string, ProjectService>;
  readonly disabledServices: ReadonlySet<string>;
  /** The services that the files define under `jobs`. */
  readonly jobs: ReadonlySet<string>;
  /** The top-level `x-skein`: labels for every service with data. */
  readonly settings: Labels;
  /**
   * Secrets that builds use. They are in `secrets` only if a container uses them too.
   * `content` is the value of the variable.
   */
  readonly buildSecrets: ComposeModel["secrets"];
}
