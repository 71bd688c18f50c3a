import { OperationalError } from "../../../base/errors.ts";
import { isIngress, isNodeLocal } from "../../../manager/allocator/attachments.ts";
import { isUpdating } from "../../../manager/orchestrator/update/update-slots.ts";
import { validateServiceSpec } from "../../../manager/validation/validate-service.ts";
import {
  Mount_Type,
  PortConfig_PublishMode,
  type Network,
  type Service,
} from "../../../model/generated/types.ts";
import { isStoredImage } from "../../../model/images/reference.ts";
import type { Labels } from "../../../model/labels/schema/label.ts";
import { GATES, describeUse, featureUses, type Gate } from "../../../model/node/feature-gate.ts";
import { DEFAULT_DATA_PATH_PORT, isEncrypted, mtuOf } from "../../../model/overlay-options.ts";
import { mountsOf } from "../../../model/task/named-volumes.ts";
import { isScheduledJob } from "../../../model/task/service-mode.ts";
import { isCurrent, nameOf, type ClusterFacts } from "./facts.ts";
import { refuse, warn, type Finding } from "./findings.ts";
import { hostBridgeOf } from "../../../model/host-bridge.ts";

/** Source: swarmkit manager/allocator/cnmallocator. */
const DEFAULT_IPAM = "default";

const FIXES = new Map<Gate, string>([
  [
    GATES.portAddresses,
    "Docker would open them on all addresses. Remove the ports or their addresses.",
  ],
  [GATES.containerOptions, "Deploy them without those options, and without files from a project."],
  [GATES.deployers, "Deploy them again as an admin."],
  [GATES.previews, 'Remove each with "skein down -v".'],
]);

/** Checks that apply in both directions. */
export function commonChecks(facts: ClusterFacts): readonly Finding[] {
  const { cluster, nodes, services, networks, tasks } = facts;
  const attachedIds = new Set(
    tasks.flatMap((task) =>
      task.spec.attachment ? task.networks.map(({ network }) => network.id) : [],
    ),
  );
  const encrypted = networks.filter(({ driverState }) => isEncrypted(driverState));
  return [
    ...refuse(
      cluster.rootCa?.rootRotation !== undefined,
      "The root certificate is being rotated",
      'Wait until "docker info" shows "Root Rotation In Progress: false".',
    ),
    ...warn(
      encrypted.map(nameOf),
      "Encrypted networks are split until all their hosts have switched, because Docker uses IPsec and Skein WireGuard",
      `Switch their hosts in one go. Between hosts, Skein needs UDP port ${wireGuardPort(cluster)} and Docker IP protocol 50 (ESP).`,
    ),
    ...warn(
      networks.filter(({ id }) => nodes.length > 1 && attachedIds.has(id)).map(nameOf),
      "Skein's hosts cannot resolve the names of standalone containers on Docker's hosts, on these networks",
      "If other hosts use such a name, switch all hosts in one go.",
    ),
    ...warn(
      services.filter(isUpdating).map(nameOf),
      "Updates are running. They wait for a host while it switches, and may move tasks afterwards",
      "Let them finish first.",
    ),
  ];
}

export function wireGuardPort({ vxlanUdpPort }: ClusterFacts["cluster"]): number {
  return (vxlanUdpPort === 0 ? DEFAULT_DATA_PATH_PORT : vxlanUdpPort) + 1;
}

/** Finds what Skein cannot run, or runs differently. */
export function takeoverChecks(facts: ClusterFacts): readonly Finding[] {
  const { cluster, services, networks, secrets, csiVolumeNames } = facts;
  const withCsi = services.filter(({ spec }) =>
    mountsOf(spec.task).some(({ type }) => type === Mount_Type.CLUSTER),
  );
  return [
    ...refuse(cluster.fips, "Skein does not support swarms in FIPS mode"),
    ...refuse(
      secrets.flatMap(({ name, driver }) => (driver === "" ? [] : `${name} (${driver})`)),
      "Skein does not support secrets with a driver",
      'Replace them with secrets from "docker secret create NAME FILE".',
    ),
    ...refuse(
      [...csiVolumeNames, ...withCsi.map((service) => `those of service ${nameOf(service)}`)],
      "Skein does not support CSI volumes",
      "Move their data to local volumes, NFS or a volume plugin, and remove them.",
    ),
    ...refuse(
      services.filter(({ spec }) => spec.task.generic !== undefined).map(nameOf),
      "Skein does not support plugin services",
      'Remove them, and run "docker plugin install" on each host.',
    ),
    ...refuse(
      networks.flatMap((network) => pluginOf(network) ?? []),
      "Skein does not support network or IPAM plugins of global scope",
      "Move their services to overlay networks, and remove these.",
    ),
    ...warn(
      services.flatMap((service) => rejectionOf(service) ?? []),
      "Skein runs these services, but rejects an update that keeps the invalid part",
    ),
    ...warn(
      networks.filter(({ driverState }) => mtuOf(driverState) > 0).map(nameOf),
      "Skein does not subtract 50 bytes from the MTU option of these networks",
      "If the path between hosts takes less than their interfaces, lower the interfaces' MTU to that option first.",
    ),
    ...warn(
      services.some(usesMesh),
      "Rules in DOCKER-USER that match a published port with --dport no longer apply to the routing mesh",
      'If you restrict ports there, add rules with "-m conntrack --ctorigdstport PORT" first.',
    ),
  ];
}

/** The managers allocate addresses only for drivers of global scope. */
function pluginOf(network: Network): string | undefined {
  if ((network.ipam?.configs.length ?? 0) === 0) return undefined;
  if (isNodeLocal(network)) return `${nameOf(network)} (${network.spec.driverConfig?.name ?? ""})`;
  const ipam = network.ipam?.driver?.name ?? "";
  return ["", DEFAULT_IPAM].includes(ipam) ? undefined : `${nameOf(network)} (IPAM ${ipam})`;
}

function rejectionOf(service: Service): string | undefined {
  const { spec } = service;
  if (!spec.task.container) return undefined;
  try {
    validateServiceSpec(spec, spec.annotations.labels, spec);
    return undefined;
  } catch (error) {
    if (!(error instanceof OperationalError)) throw error;
    return `${nameOf(service)} (${error.message})`;
  }
}

function usesMesh({ endpoint }: Service): boolean {
  return (
    endpoint?.ports.some((port) => port.publishMode === PortConfig_PublishMode.INGRESS) ?? false
  );
}

/** Finds what Docker cannot run, or runs differently. */
export function handbackChecks(facts: ClusterFacts): readonly Finding[] {
  const { cluster, services, networks, homes } = facts;
  const labelled = [
    ...withSkeinLabels("the swarm", cluster.spec.annotations.labels),
    ...services.flatMap((service) => {
      const { annotations, task } = service.spec;
      return withSkeinLabels(nameOf(service), { ...annotations.labels, ...task.container?.labels });
    }),
  ];
  return [
    ...refuse(
      GATES.clusterEncryption.cluster.isOn(cluster.spec.annotations.labels),
      "Docker does not support the encryption of all networks",
      'Run "skein swarm update --encrypt=false". Only networks with the option "encrypted" stay encrypted.',
    ),
    ...refuse(
      servicesWithStoredImages(facts),
      "Docker cannot pull from Skein's image store, which has the images of these services",
      'Push the images to a registry, and run "skein service update --image".',
    ),
    ...refuse(
      services.filter(({ spec }) => isScheduledJob(spec)).map(nameOf),
      "Docker ignores schedules, and may run these jobs at once",
      "Remove them, and start them from cron afterwards.",
    ),
    ...refuse(
      networks.filter(({ spec }) => hostBridgeOf(spec.annotations.labels)).map(nameOf),
      "Docker would not connect these networks to the host's bridges that they stand for",
      'Move their services to an overlay, and run "skein network rm".',
    ),
    ...warn(
      networks.filter((each) => each.spec.ipv6Enabled && !isIngress(each)).map(nameOf),
      "A Docker leader gives new tasks no IPv6 address on dual-stack networks, and those tasks do not start on Skein nodes",
      "Hand back all hosts in one go. Clients on these networks must use IPv4 afterwards.",
    ),
    ...warn(labelled, "Docker ignores Skein's labels"),
    ...warn(
      homes.map(({ name, hostname }) => `${name} on ${hostname}`),
      "Docker does not know the homes of volumes, and may start their tasks on another host with an empty volume",
      `Pin each service with "skein service update --constraint-add node.hostname==HOST", which restarts nothing.`,
    ),
    ...warn(
      true,
      "Docker needs TCP and UDP port 7946 between all hosts, and IPVS in their kernels",
      "Check this if the hosts never ran Docker's swarm mode, or their firewall has changed.",
    ),
  ];
}

/** Refuses every gated feature without a rule of its own, so also each future one. */
export function dockerManagerChecks({
  cluster,
  services,
  tokenNames,
  hasBackups,
  hasAlerts = false,
  homes,
}: ClusterFacts): readonly Finding[] {
  const checked: readonly Gate[] = [
    GATES.clusterEncryption,
    GATES.imageStore,
    GATES.schedules,
    GATES.volumeHomes,
    GATES.dataGroups,
    GATES.proxy,
  ];
  const uses = featureUses(services, cluster).filter(({ gate }) => !checked.includes(gate));
  return [
    ...uses.flatMap((use) =>
      refuse(
        true,
        `Docker's managers do not support ${describeUse(use)}`,
        FIXES.get(use.gate) ?? 'Remove its labels with "skein service update --label-rm".',
      ),
    ),
    // The setting decides, because the leader creates the proxy's service later.
    ...refuse(
      GATES.proxy.cluster.isOn(cluster.spec.annotations.labels),
      "Docker's managers do not support the HTTPS proxy",
      'Serve its routes with another proxy, and run "skein proxy disable".',
    ),
    ...refuse(
      homes.flatMap(({ name, standbyId }) => (standbyId === "" ? [] : name)),
      "Docker cannot open these volumes, which have a standby",
      'Deploy their services without it, and wait until "skein volume ls" shows none.',
    ),
    ...refuse(hasAlerts, "Docker's managers post no alerts", 'Run "skein swarm alerts off".'),
    ...refuse(hasBackups, "Docker's managers take no backups", 'Run "skein backup disable".'),
    ...refuse(
      tokenNames,
      "Docker's managers can neither check nor revoke these API tokens",
      'Run "skein token revoke NAME".',
    ),
  ];
}

function withSkeinLabels(name: string, labels: Labels): readonly string[] {
  const keys = Object.keys(labels).filter((key) => key.startsWith("skein."));
  return keys.length > 0 ? [`${name} (${keys.sort().join(", ")})`] : [];
}

/** During a paused update, a task has another image than its service. */
function servicesWithStoredImages({ services, tasks }: ClusterFacts): readonly string[] {
  const users = [
    ...services.map(({ spec }) => ({ name: spec.annotations.name, spec: spec.task })),
    ...tasks.filter(isCurrent).map(({ serviceAnnotations: { name }, spec }) => ({ name, spec })),
  ];
  return users.flatMap(({ name, spec }) =>
    isStoredImage(spec.container?.image ?? "") ? name : [],
  );
}
