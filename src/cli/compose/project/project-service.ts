import { DEPLOY_FIELDS, limits, RESERVATION_FIELDS } from "../fields/read-deploy.ts";
import { SERVICE_FIELDS } from "../fields/read-service.ts";
import { list, record, text, type ReadResult } from "../fields/read.ts";
import type { ComposeModel } from "../model.ts";
import { build } from "./build.ts";
import { CONTAINER_OPTION_FIELDS, deviceRequests } from "./container-options.ts";
import { dependsOn } from "./depends-on.ts";
import { preStart } from "./pre-start.ts";

const reservations = record({ ...RESERVATION_FIELDS, devices: deviceRequests });

/** Reads a service by Compose's rules. Source: Compose Specification, services. */
export const projectService = record({
  ...SERVICE_FIELDS,
  ...CONTAINER_OPTION_FIELDS,
  deploy: record({ ...DEPLOY_FIELDS, resources: record({ limits, reservations }) }),
  build,
  depends_on: dependsOn,
  pre_start: preStart,
  pull_policy: text,
  platform: text,
  expose: list(text),
});

/** A stack's service, with the keys that only a project has. */
export type ProjectService = NonNullable<ReadResult<typeof projectService>>;

export interface ProjectModel extends ComposeModel {
  /** Only the services that the profiles enable. */
  readonly services: ReadonlyMap<string, ProjectService>;
  readonly disabledServices: ReadonlySet<string>;
}
