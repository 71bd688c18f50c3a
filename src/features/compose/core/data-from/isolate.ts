// A copy has the original's files and data, and so its customers' addresses and its credentials.

import type { Labels } from "../../../../model/labels/schema/label.ts";
import { SCHEDULE_OFF } from "../../../../model/labels/schema/schedule-types.ts";
import { clusterNameOf } from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isExternal, type ComposeNetwork } from "../fields/read-resources.ts";
import { keyAt } from "../fields/read.ts";
import { scopedName } from "../model.ts";
import { fixedAddressesOf } from "../project/fixed-addresses.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import type { Report } from "../report.ts";
import { serviceLabelsOf } from "../up/service-labels.ts";
import { withDataNames } from "../project/cluster-names.ts";

export const OVERRIDE = "change it for the project copy in a second file (-f)";

/** Each also stands for the settings below it. */
const DROPPED = [
  ...[LABELS.standby, LABELS.history, LABELS.backupMethod, LABELS.volumeGroup],
  ...[LABELS.confirm, LABELS.runOn, LABELS.entryWait, LABELS.address],
];
/** Another proxy would send the original's visitors to the copy. */
const FOREIGN_ROUTE = /^(?:traefik\.|caddy(?:$|[._]))/;
const HOST_ACCESS = {
  privileged: LABELS.privileged,
  devices: LABELS.devices,
  pid: LABELS.pid,
};
const HOST_CAPABILITY = /^(?:CAP_)?(?:ALL|SYS_ADMIN|SYS_MODULE|SYS_RAWIO|DAC_READ_SEARCH)$/i;

/** The entries of the original. */
export interface Entries {
  readonly hosts: readonly string[];
  readonly ports: readonly number[];
}

export interface Isolation {
  readonly project: string;
  readonly isConnected: boolean;
  /** If set, the copy keeps its other routes and ports. */
  readonly taken: Entries | undefined;
}

export function isolated(model: ProjectModel, isolation: Isolation, report: Report): ProjectModel {
  const services = new Map<string, ProjectService>();
  const networks = new Map(model.networks);
  for (const [key, service] of model.services) {
    checkConfined(service, `services.${key}`, model, report);
    warnOfAddresses(service, `services.${key}`, model, report);
    services.set(key, isolatedService(service, isolation));
    if (!service.networks?.size && !networks.has("default"))
      networks.set("default", { at: service.at });
  }
  return {
    ...model,
    services,
    settings: {},
    networks: new Map([...networks].map(([key, each]) => [key, ownNetwork(key, each, isolation)])),
    secrets: withOwnNames(isolation.project, model.secrets),
    configs: withOwnNames(isolation.project, model.configs),
  };
}

function checkConfined(
  service: ProjectService,
  path: string,
  { networks }: ProjectModel,
  report: Report,
): void {
  const labels = serviceLabelsOf(service);
  const containers = [service, ...(service.pre_start ?? [])];
  const isHost = (key: string): boolean => scopedName("", key, networks.get(key) ?? {}) === "host";
  const found = {
    ...Object.fromEntries(
      Object.entries(HOST_ACCESS).map(([key, row]) => [key, row.isSet(labels)]),
    ),
    [service.network_mode ? "network_mode" : "networks"]: [
      ...(service.networks?.keys() ?? []),
    ].some(isHost),
    ipc: LABELS.ipc.read(labels) === "host",
    cap_add: containers.some((each) => each.cap_add?.some((name) => HOST_CAPABILITY.test(name))),
    pre_start: service.pre_start?.some(({ privileged }) => privileged) === true,
  };
  for (const [key] of Object.entries(found).filter(([, isSet]) => isSet))
    report.error(
      keyAt(service, key),
      `${path}.${key}`,
      `gives a project copy access to its host: ${OVERRIDE}`,
    );
}

/** The copy's networks have other subnets. */
function warnOfAddresses(
  service: ProjectService,
  path: string,
  { services }: ProjectModel,
  report: Report,
): void {
  const fixed = [...services.values()].flatMap(fixedAddressesOf).map(({ address }) => address);
  const texts = {
    dns: service.dns,
    extra_hosts: service.extra_hosts?.flat(),
    environment: [...(service.environment?.values() ?? [])],
    command: service.command,
  };
  for (const [key, values = []] of Object.entries(texts)) {
    const words = values.flatMap(
      (each) => each?.match(/\d+(?:\.\d+){3}|[\da-f]*:[\da-f:]+/g) ?? [],
    );
    const address = fixed.find((each) => words.includes(each));
    if (address === undefined) continue;
    const message = `names ${address}, but a project copy has no fixed addresses: ${OVERRIDE}`;
    report.warn(keyAt(service, key), `${path}.${key}`, message);
  }
}

function isolatedService(service: ProjectService, { taken }: Isolation): ProjectService {
  const { deploy, ports = [], expose = [] } = service;
  const labels = serviceLabelsOf(service);
  const routes = LABELS.route.read(labels) ?? [];
  const keepsRoutes =
    taken && !routes.some(({ host }) => taken.hosts.some((each) => overlap(each, host)));
  const kept = ports.filter(({ published = 0 }) => taken?.ports.includes(published) === false);
  const dropped = [
    ...DROPPED,
    ...(keepsRoutes ? [] : [LABELS.route]),
    ...(kept.length > 0 ? [] : [LABELS.publish, LABELS.mesh]),
  ];
  const isKept = ([key]: readonly [string, string]): boolean =>
    !FOREIGN_ROUTE.test(key) && !dropped.some((row) => `${key}.`.startsWith(`${row.key}.`));
  // Without its ports, a server could be taken for a script.
  const served = [...ports.map(({ target }) => target), ...routes.map(({ port }) => port)];
  return {
    ...service,
    ports: kept,
    expose: [...expose, ...served.map(String)],
    labels: new Map([...(service.labels ?? [])].filter(isKept)),
    ...(deploy && { deploy: { ...deploy, labels: new Map() } }),
    "x-skein": {
      ...Object.fromEntries(Object.entries(labels).filter(isKept)),
      ...turnedOff(labels),
    },
  };
}

function turnedOff(labels: Labels): Labels {
  const isScheduled = LABELS.schedule.isSet(labels) || LABELS.runOn.isSet(labels);
  return {
    [LABELS.backupMethod.key]: "off",
    ...(isScheduled && { [LABELS.schedule.key]: SCHEDULE_OFF }),
  };
}

/** A name would take precedence over the original's wildcard. */
function overlap(original: string, host: string): boolean {
  return original === host || original === host.replace(/^[^.]+/, "*");
}

/** On a shared network, the copy's `db` would answer the original's clients, and the reverse. */
function ownNetwork(
  key: string,
  { at, internal = false, driver_opts: options }: ComposeNetwork,
  { project, isConnected }: Isolation,
): ComposeNetwork {
  return {
    at,
    name: clusterNameOf(`${project}_${key.replaceAll(":", "_")}`),
    internal: internal || !isConnected,
    driver_opts: new Map([...(options ?? [])].filter(([option]) => /encrypt|mtu/.test(option))),
  };
}

/** Otherwise a deployment of the copy would replace the original's version. */
function withOwnNames(project: string, all: ProjectModel["secrets"]): ProjectModel["secrets"] {
  const named = [...all].map(
    ([key, each]) =>
      [key, isExternal(each) ? each : { ...each, name: `${project}_${key}` }] as const,
  );
  return withDataNames(new Map(named));
}
