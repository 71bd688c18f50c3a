import { OperationalError } from "../../../base/errors.ts";
import type {
  Annotations,
  ConfigSpec,
  NetworkAttachmentConfig,
  NetworkSpec,
  SecretSpec,
  Service,
  ServiceSpec,
} from "../../generated/types.ts";
import { LABELS } from "../../labels/table.ts";
import { ENABLE_IPV4_OPTION, ENCRYPTED_OPTION, MTU_OPTION } from "../../overlay-options.ts";
import { mountsOf } from "../../task/named-volumes.ts";
import { checkLabels, checkNames, onlyFields } from "./allow-lists.ts";
import { checkImage, withoutForeignLogin } from "./image-rules.ts";
import { deny, isShared, nameProblem, type StackScope, refusalIn } from "./scope.ts";
import { checkRights } from "./task-rules.ts";
import { checkPorts, checkRoutes, confinedAttachment, checkRouteReserve } from "./traffic-rules.ts";
import { checkVolumeGroup, checkVolumeCount } from "./volume-rules.ts";
import { versionLabelsIn } from "../../labels/stack-versions.ts";

const NETWORK_OPTIONS = [ENCRYPTED_OPTION, MTU_OPTION, ENABLE_IPV4_OPTION];

const checkDataFields = onlyFields<ConfigSpec>("", ["annotations", "data", "templating"]);
const checkNetworkFields = onlyFields<NetworkSpec>(
  "",
  ["annotations", "driverConfig", "ipam"],
  ["ipv6Enabled", "internal", "attachable"],
);

/** Refuses a service or task to which an admin has given more rights than a deployer can. */
export function checkUnprivileged(scope: StackScope, spec: ServiceSpec): void {
  const privilege = privilegeOf(scope, spec);
  if (privilege === undefined) return;
  const message = `${privilege}. ${spec.annotations.name} already has this setting, so it needs the role admin`;
  throw new OperationalError("permissionDenied", message);
}

/** Returns why the spec needs an admin, or undefined if the stack's deployer may change it. */
export function privilegeOf(scope: StackScope, spec: ServiceSpec): string | undefined {
  return refusalIn(() => checkRights(scope, spec));
}

/** Checks a new or changed spec, and returns the spec to store. */
export function confinedSpec(scope: StackScope, spec: ServiceSpec, stored?: Service): ServiceSpec {
  const { annotations, task } = spec;
  if (!stored) checkName(scope, "Name", annotations.name);
  checkRights(scope, spec);
  checkPorts(scope, spec, stored?.spec);
  checkRoutes(scope, spec, stored?.spec);
  checkRouteReserve(scope, spec, stored?.spec);
  checkVolumeGroup(scope, spec, stored?.spec);
  checkVolumeCount(spec, stored?.spec);
  const earlier = [stored?.spec, stored?.previousSpec].flatMap(
    (each) => each?.task.container ?? [],
  );
  const container = task.container && withoutForeignLogin(task.container, earlier);
  if (container && !earlier.some(({ image }) => image === container.image))
    checkImage(scope, container.image);
  const confine = (attachment: NetworkAttachmentConfig): NetworkAttachmentConfig =>
    confinedAttachment(scope, spec, attachment);
  return {
    ...withConfinedLabel(scope, spec),
    task: { ...task, container, networks: task.networks.map(confine) },
    networks: spec.networks.map(confine),
  };
}

/** Marks a spec from which a deployer can start tasks, for the scheduler and the nodes. */
export function withConfinedLabel(scope: StackScope, spec: ServiceSpec): ServiceSpec {
  const { annotations, task } = spec;
  const shared = mountsOf(task).flatMap(({ source }) =>
    isShared(scope, "volume", source) ? source : [],
  );
  const { [LABELS.preview.key]: _stated, ...written } = annotations.labels;
  const labels = {
    ...written,
    [LABELS.confined.key]: shared.join(),
    ...(scope.facts.isPreview(scope.stack) && { [LABELS.preview.key]: scope.domain ?? "" }),
  };
  return { ...spec, annotations: { ...annotations, labels } };
}

/** Checks a secret or config, and returns the annotations to store. `by` names the deployer. */
export function confinedData(
  scope: StackScope,
  spec: SecretSpec | ConfigSpec,
  stored: Annotations | undefined,
  by: string,
): Annotations {
  const { name, labels } = spec.annotations;
  const { stackBase, stackDigest, writer } = LABELS;
  if (!stored) checkName(scope, "Name", name);
  checkDataFields(spec);
  checkLabels(scope, "Labels", labels, [stackBase, stackDigest, writer]);
  // Lookups of the base name return its newest version.
  const base = stackBase.read(labels) ?? name;
  if (base !== name && base !== stackBase.read(stored?.labels))
    checkName(scope, `Labels[${stackBase.key}]`, base);
  if (!stored || writer.key in stored.labels)
    return {
      ...spec.annotations,
      labels: { ...labels, [writer.key]: writer.read(stored?.labels) ?? by },
    };
  // An admin's deployment finds the data by these labels.
  const free = Object.entries(labels).filter(
    ([key]) => ![stackBase, stackDigest, writer].some((row) => row.key === key),
  );
  return {
    ...spec.annotations,
    labels: { ...Object.fromEntries(free), ...versionLabelsIn(stored.labels) },
  };
}

export function checkNetworkSpec(scope: StackScope, spec: NetworkSpec): void {
  const { annotations, driverConfig: driver, ipam } = spec;
  checkName(scope, "Name", annotations.name);
  checkNetworkFields(spec);
  checkLabels(scope, "Labels", annotations.labels);
  checkNames("Driver", [driver?.name ?? "overlay"], ["overlay"]);
  checkNames("Options", Object.keys(driver?.options ?? {}), NETWORK_OPTIONS);
  const { name = "", options = {} } = ipam?.driver ?? {};
  if (name !== "") checkNames("IPAM.Driver", [name], ["default"]);
  checkNames("IPAM.Options", Object.keys(options), []);
  // A subnet could cover addresses that the hosts or the proxy need.
  if (ipam?.configs.length) deny("IPAM.Config", "a deployer cannot choose subnets");
}

function checkName(scope: StackScope, field: string, name: string): void {
  const problem = nameProblem(scope, name);
  if (problem !== undefined) deny(field, problem);
}
