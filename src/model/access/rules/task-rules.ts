// The rights that a deployer's containers may have. They also decide which services a deployer may
// change, and in which tasks it may run commands.

import {
  Mount_Type,
  PortConfig_PublishMode,
  type ContainerSpec,
  type Mount,
  type Mount_VolumeOptions,
  type Network,
  type Privileges,
  type Resources,
  type ServiceSpec,
  type TaskSpec,
} from "../../generated/types.ts";
import { ALL_LABELS, LABELS } from "../../labels/table.ts";
import { checkLabels, checkNames, onlyFields } from "./allow-lists.ts";
import { quoted, deny, requireShare, stackOf, type StackScope } from "./scope.ts";
import { checkVolume } from "./volume-rules.ts";
import { tmpfsOptionsOf } from "../../task/tmpfs-options.ts";
import { engineNameOf } from "../../host-bridge.ts";

export const CONTAINER = "TaskTemplate.ContainerSpec.";
const MOUNTS = `${CONTAINER}Mounts`;

/** Each word also allows the settings below it, such as `skein.scale.cpu`. */
const SETTINGS = [
  ...["drain", "update", "placement", "patience", "at-most-one", "volumes", "scale", "rebalance"],
  ...["schedule", "affinity", "mesh", "publish", "route", "shm-size", "security-opt", "confined"],
  ...["one-off", "backup", "history", "standby", "confirm", "pool-size", "probe", "preview"],
];
const SERVICE_LABELS = ALL_LABELS.filter(
  ({ key, scopes }) => scopes.includes("service") && SETTINGS.includes(key.split(".")[1] ?? ""),
);
const HOOK_ROWS = [LABELS.postStart, LABELS.preStop];
const NO_NEW_PRIVILEGES = /^no-new-privileges([:=]true)?$/;
/** Other drivers connect from the host, to any address or socket. */
const LOG_DRIVERS = ["json-file", "local", "none"];
const LOG_OPTIONS = ["max-size", "max-file", "compress", "mode", "max-buffer-size", "tag"];
const ULIMITS = ["nofile", "nproc", "stack", "memlock", "core"];
const SYSCTLS = [
  ...["net.core.somaxconn", "net.ipv4.ip_unprivileged_port_start", "net.ipv4.tcp_syncookies"],
  ...["time", "intvl", "probes"].map((each) => `net.ipv4.tcp_keepalive_${each}`),
];

const checkServiceFields = onlyFields<ServiceSpec>(
  "",
  ["annotations", "task", "update", "rollback", "networks", "endpoint"],
  ["replicated", "global", "replicatedJob", "globalJob"],
);
const checkTaskFields = onlyFields<TaskSpec>(
  "TaskTemplate.",
  ["container", "resources", "restart", "placement"],
  ["logDriver", "networks", "forceUpdate"],
);
const checkReservations = onlyFields<Resources>("TaskTemplate.Resources.Reservations.", [
  "nanoCpus",
  "memoryBytes",
]);
const checkContainerFields = onlyFields<ContainerSpec>(
  CONTAINER,
  ["image", "pullOptions", "labels", "command", "args", "env", "dir", "user", "groups", "init"],
  ["hostname", "hosts", "dnsConfig", "tty", "openStdin", "readOnly", "healthcheck"],
  ["stopSignal", "stopGracePeriod", "mounts", "secrets", "configs", "privileges"],
  ["pidsLimit", "sysctls", "ulimits", "capabilityDrop", "oomScoreAdj"],
);
const checkPrivileges = onlyFields<Privileges>(`${CONTAINER}Privileges.`, ["noNewPrivileges"]);
const checkMountFields = onlyFields<Mount>(
  `${MOUNTS}.`,
  ["type", "source", "target", "readonly"],
  ["consistency", "volumeOptions", "tmpfsOptions"],
);
const checkVolumeFields = onlyFields<Mount_VolumeOptions>(`${MOUNTS}.VolumeOptions.`, [
  "nocopy",
  "labels",
  "driverConfig",
  "subpath",
]);

/** Throws `permissionDenied` if the spec's containers reach the host or another stack. */
export function checkRights(scope: StackScope, spec: ServiceSpec): void {
  const { annotations, task, endpoint } = spec;
  checkServiceFields(spec);
  checkLabels(scope, "Labels", annotations.labels, SERVICE_LABELS);
  const options = annotations.labels[LABELS.securityOpt.key];
  if (options !== undefined && !NO_NEW_PRIVILEGES.test(options))
    deny(`Labels[${LABELS.securityOpt.key}]`, "a deployer can use only no-new-privileges");
  if (endpoint?.ports.some(({ publishMode }) => publishMode !== PortConfig_PublishMode.INGRESS))
    deny("EndpointSpec.Ports.PublishMode", "a deployer can publish only through the routing mesh");
  checkTaskFields(task);
  checkReservations(task.resources?.reservations);
  const { name = "", options: logOptions = {} } = task.logDriver ?? {};
  if (name !== "") checkNames("TaskTemplate.LogDriver", [name], LOG_DRIVERS);
  checkNames("TaskTemplate.LogDriver.Options", Object.keys(logOptions), LOG_OPTIONS);
  checkContainer(scope, task.container ?? deny("TaskTemplate", "a deployer runs only containers"));
  for (const { target, addresses, driverAttachmentOpts } of [...task.networks, ...spec.networks]) {
    checkNames("TaskTemplate.Networks.Addresses", addresses, []);
    checkNames("TaskTemplate.Networks.DriverOpts", Object.keys(driverAttachmentOpts), []);
    checkAttachment(scope, scope.facts.networks.get(target));
  }
}

export function isOwnOverlay({ stack }: StackScope, network: Network | undefined): boolean {
  if (!network || stackOf(network.spec.annotations) !== stack) return false;
  return (network.spec.driverConfig?.name ?? "overlay") === "overlay";
}

function checkAttachment(scope: StackScope, network: Network | undefined): void {
  const field = "TaskTemplate.Networks";
  if (isOwnOverlay(scope, network)) return;
  if (!network) deny(field, "a network does not exist");
  const name = engineNameOf(network);
  if (name === "host" || network.spec.driverConfig?.name === "host")
    deny(field, "a deployer cannot use the host's network");
  requireShare(scope, ["network", name], field, `${name} is not an overlay of ${scope.stack}`);
}

function checkContainer(scope: StackScope, container: ContainerSpec): void {
  checkContainerFields(container);
  checkPrivileges(container.privileges);
  for (const mount of container.mounts) checkMount(scope, mount);
  checkLabels(scope, `${CONTAINER}Labels`, container.labels, [
    LABELS.archives,
    LABELS.relabel,
    LABELS.sentFiles,
    ...HOOK_ROWS,
  ]);
  for (const row of HOOK_ROWS) {
    if (row.read(container.labels)?.some(({ privileged }) => privileged))
      deny(`${CONTAINER}Labels[${row.key}]`, "a deployer cannot run a privileged hook");
  }
  checkNames(`${CONTAINER}Sysctls`, Object.keys(container.sysctls), SYSCTLS);
  for (const { name } of container.ulimits) checkNames(`${CONTAINER}Ulimits`, [name], ULIMITS);
  if (container.oomScoreAdj < 0) deny(`${CONTAINER}OomScoreAdj`, "a deployer cannot lower it");
  for (const { secretId } of container.secrets) checkData(scope, "secret", secretId);
  for (const { configId } of container.configs) checkData(scope, "config", configId);
}

function checkData(scope: StackScope, kind: "secret" | "config", id: string): void {
  const field = CONTAINER + (kind === "secret" ? "Secrets" : "Configs");
  const stored = scope.facts[`${kind}s`].get(id);
  if (!stored || ("internal" in stored && stored.internal)) deny(field, `a ${kind} does not exist`);
  const { annotations } = stored.spec;
  if (stackOf(annotations) === scope.stack) return;
  const name = LABELS.stackBase.read(annotations.labels) ?? annotations.name;
  requireShare(scope, [kind, name], field, `${name} is not a ${kind} of ${scope.stack}`);
}

function checkMount(scope: StackScope, mount: Mount): void {
  const { type, source, volumeOptions } = mount;
  if (type !== Mount_Type.VOLUME && type !== Mount_Type.TMPFS)
    deny(`${MOUNTS}.Type`, `a deployer can mount only volumes and tmpfs, not ${quoted(source)}`);
  checkMountFields(mount);
  checkVolumeFields(volumeOptions);
  if (volumeOptions?.subpath.split("/").includes(".."))
    deny(`${MOUNTS}.VolumeOptions.Subpath`, "it must stay inside the volume");
  const flags = tmpfsOptionsOf(mount.tmpfsOptions?.options ?? "").flat();
  checkNames(`${MOUNTS}.TmpfsOptions.Options`, flags, ["exec", "noexec"]);
  const { name = "", options = {} } = volumeOptions?.driverConfig ?? {};
  if (name !== "") checkNames(`${MOUNTS}.VolumeOptions.DriverConfig`, [name], ["local"]);
  checkNames(`${MOUNTS}.VolumeOptions.DriverConfig.Options`, Object.keys(options), []);
  checkLabels(scope, `${MOUNTS}.VolumeOptions.Labels`, volumeOptions?.labels ?? {});
  if (source !== "") checkVolume(scope, `${MOUNTS}.Source`, source);
}
