import { isAtMostOne } from "../../../../model/node/leases.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import type { NetworkUse } from "../fields/read-service.ts";
import type { Dependency } from "../project/depends-on.ts";
import type { ProjectService } from "../project/project-service.ts";
import { dependenciesOn, type Services } from "./order.ts";
import { ownerOf } from "./pre-start-jobs.ts";
import { serviceLabelsOf } from "./service-labels.ts";
import { hasTrigger } from "../../../../model/task/service-mode.ts";

/** Chooses each service's mode, restart policy and update order where the files leave them open. */
export function withLifecycles(services: Services): Services {
  return new Map(
    [...services].map(([name, service]) => {
      const dependents = dependenciesOn(services, name);
      const next = runsAsJob(services, name)
        ? asJob(name, service)
        : asServer(withOwnName(name, service), dependents);
      return [name, withContainerName(next)];
    }),
  );
}

/** True if the files make the service a job, or if another one waits for it to complete. */
export function runsAsJob(services: Services, name: string): boolean {
  const service = services.get(name);
  return (
    (service !== undefined && isJob(service)) ||
    dependenciesOn(services, name).some(
      (each) => each.condition === "service_completed_successfully",
    )
  );
}

function withContainerName(service: ProjectService): ProjectService {
  const { at, deploy, container_name: name } = service;
  if (name === undefined) return service;
  const labels = new Map(deploy?.labels).set(LABELS.containerName.key, name);
  return { ...service, deploy: { at, ...deploy, labels } };
}

export function isJob(service: ProjectService): boolean {
  const mode = service.deploy?.mode;
  return mode === "replicated-job" || mode === "global-job" || hasTrigger(serviceLabelsOf(service));
}

function asJob(name: string, service: ProjectService): ProjectService {
  const { at, restart = "no", depends_on: dependencies = [] } = service;
  const {
    update_config: _update,
    rollback_config: _rollback,
    ...deploy
  } = service.deploy ?? { at };
  const isStep = ownerOf(name) !== name;
  return {
    ...service,
    // The image's health check is meant for its server, and would end the job as unhealthy.
    healthcheck: { at, disable: true },
    // A changed database may be empty, so its migration runs again.
    depends_on: new Map(
      [...dependencies].map(([key, each]) => [key, isStep ? each : { ...each, restart: true }]),
    ),
    deploy: {
      ...(!restart.startsWith("on-failure") && { restart_policy: { at, condition: "none" } }),
      ...deploy,
      mode: deploy.mode?.startsWith("global") === true ? "global-job" : "replicated-job",
    },
  };
}

/** If a health check uses one of the service's names, that becomes its hostname, so that it never checks another task. */
function withOwnName(name: string, service: ProjectService): ProjectService {
  const { hostname, healthcheck, networks = new Map<string, NetworkUse>() } = service;
  const words = (healthcheck?.test ?? [])
    .join(" ")
    .match(/(?<=-h ?|--host[= ]|\/\/|@)[\w.-]+|(?<![\w./-])[\w.-]+(?=:\d| \d)/g);
  const names = [name, ...[...networks.values()].flatMap(({ aliases = [] }) => aliases)];
  const used = names.find((each) => words?.includes(each));
  return hostname === undefined && used !== undefined ? { ...service, hostname: used } : service;
}

export interface EarlierDefaults {
  /** True if earlier releases chose `restart: always` where this one chooses `on-failure`. */
  readonly hadRestartAlways?: boolean;
}

function asServer(
  service: ProjectService,
  dependents: readonly Dependency[],
): ProjectService & EarlierDefaults {
  const { at, deploy, ports = [], expose = [], healthcheck } = service;
  const isPublished = ports.length > 0 || LABELS.route.isSet(serviceLabelsOf(service));
  const takesRequests =
    dependents.length > 0 || isPublished || expose.length > 0 || healthcheck !== undefined;
  // The number of replicas must not count: scaling would change the spec, and replace the tasks.
  const isLasting =
    isPublished || dependents.some(({ condition }) => condition === "service_healthy");
  const hasReplicas = (deploy?.replicas ?? 1) > 1;
  const hasPolicy = (service.restart ?? deploy?.restart_policy) !== undefined;
  const startsFirst =
    takesRequests && deploy?.update_config?.order !== "stop-first" && canOverlap(service);
  return {
    ...service,
    // Without `restart`, a crash or a lost node is healed. Only a server is restarted after exit code 0.
    restart: service.restart ?? (isLasting ? "always" : "on-failure"),
    ...(!hasPolicy &&
      !isLasting &&
      (hasReplicas || expose.length > 0) && { hadRestartAlways: true }),
    deploy: {
      at,
      ...(service.restart === "no" && { restart_policy: { at, condition: "none" } }),
      ...deploy,
      ...(!takesRequests &&
        !hasReplicas &&
        mayBeScript(service) && {
          labels: new Map(deploy?.labels).set(LABELS.composeScript.key, "true"),
        }),
      ...(startsFirst && {
        update_config: { at, order: "start-first", ...deploy?.update_config },
        rollback_config: { at, order: "start-first", ...deploy?.rollback_config },
      }),
    },
  };
}

/** False if the files choose a restart policy, or if a proxy sends it requests. */
function mayBeScript(service: ProjectService): boolean {
  const { restart, deploy, labels } = service;
  const keys = [...Object.keys(serviceLabelsOf(service)), ...(labels?.keys() ?? [])];
  return (
    (restart ?? deploy?.restart_policy) === undefined &&
    deploy?.mode !== "global" &&
    !keys.some((key) => key === LABELS.route.key || key.startsWith("traefik."))
  );
}

/** True if an old and a new task compete for nothing: no files, addresses, host ports, devices or last slots. */
function canOverlap(service: ProjectService): boolean {
  const { volumes = [], ports = [], devices = [], gpus = [], networks, deploy } = service;
  const { placement, resources } = deploy ?? {};
  return (
    volumes.every(({ type, read_only: isReadOnly }) => isReadOnly === true || type === "tmpfs") &&
    ports.every(({ mode }) => mode !== "host") &&
    service.network_mode !== "host" &&
    networks?.has("host") !== true &&
    !isAtMostOne(serviceLabelsOf(service)) &&
    !LABELS.address.isSet(serviceLabelsOf(service)) &&
    devices.length + gpus.length === 0 &&
    placement?.max_replicas_per_node === undefined &&
    resources?.reservations === undefined
  );
}
