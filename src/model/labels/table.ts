// Every label and driver option that Skein reads or writes. Validation, warnings, flags, Compose
// keys, `inspect --pretty` and docs/labels.md are derived from these rows (CONTRIBUTING.md).
// Settings are labels because all managers and tools preserve labels.

import { INTERNAL_LABELS } from "./internal-labels.ts";
import {
  DEVICES,
  DEVICE_REQUESTS,
  NAME,
  RELABELS,
  SECURITY_OPTION_LIST,
  SIZE,
  SWITCH,
} from "./schema/container-types.ts";
import {
  label,
  type Label,
  type LabelOption,
  type Labels,
  type Scope,
  type Setting,
} from "./schema/label.ts";
import { HOST_SUBNETS, NETWORKS, TEXT, choice, durationMs } from "./schema/value-types.ts";

const SETTINGS = {
  drain: label({
    key: "skein.drain",
    scopes: ["service"],
    type: choice("start-first", "stop-first"),
    description: "Order in which a drain replaces a task; without it, the update order applies",
    setting: {
      title: "Drain order",
      onInvalid: "reject",
      replacesTasks: false,
      support: "managers",
      option: {
        flag: "drain",
        composeKey: "drain",
        example: ["start-first", "On a drain, keep a task until its replacement runs"],
      },
    },
  }),
  drainLimit: label({
    key: "skein.drain.limit",
    scopes: ["service"],
    type: durationMs(),
    default: "5m",
    description: "Longest time that a start-first drain waits for a replacement",
    setting: {
      title: "Drain limit",
      onInvalid: "reject",
      replacesTasks: false,
      support: "managers",
      option: {
        flag: "drain-limit",
        composeKey: "drain_limit",
        example: ["15m", "Give a replacement more time during a drain"],
      },
    },
  }),
  updateLimit: label({
    key: "skein.update.limit",
    scopes: ["service"],
    type: durationMs(),
    default: "10m",
    description: "Time after which an update counts a task that is not running as failed",
    setting: {
      title: "Update limit",
      onInvalid: "reject",
      replacesTasks: false,
      support: "managers",
      option: {
        flag: "update-limit",
        composeKey: "update_limit",
        example: ["2m", "Fail an update sooner if a task does not start"],
      },
    },
  }),
  placement: label({
    key: "skein.placement",
    scopes: ["service", "cluster"],
    type: choice("spread", "binpack"),
    default: "spread",
    description: "Placement of new tasks; binpack fills one node before it uses the next",
    setting: {
      title: "Placement",
      onInvalid: "reject",
      replacesTasks: false,
      support: "managers",
      option: {
        flag: "placement",
        composeKey: "placement",
        example: ["binpack", "Put new tasks on as few nodes as possible"],
      },
    },
  }),
  patience: label({
    key: "skein.patience",
    scopes: ["service", "cluster"],
    // Tasks of a node that is down for a day are orphaned.
    type: durationMs(24),
    default: "30s",
    description:
      "Time that tasks stay on a down node before they are replaced; a service with several " +
      "replicas and no writable volume waits only if it has its own setting",
    setting: {
      title: "Patience",
      onInvalid: "reject",
      replacesTasks: false,
      support: "managers",
      since: "0.2.0",
      option: {
        flag: "patience",
        composeKey: "patience",
        example: ["5m", "Let a node reboot before its tasks move"],
      },
    },
  }),
  atMostOne: label({
    key: "skein.at-most-one",
    scopes: ["service"],
    type: SWITCH,
    default: "false",
    description:
      "Never run two containers of one replica: a node that is cut off from the managers for the " +
      "patience stops its task, and the successor waits for that",
    setting: {
      title: "At most one",
      onInvalid: "reject",
      replacesTasks: true,
      support: { feature: "atMostOne" },
      option: {
        flag: "at-most-one",
        composeKey: "at_most_one",
        example: ["true", "Keep a second writer off shared storage, such as NFS"],
      },
    },
  }),
  volumes: label({
    key: "skein.volumes",
    scopes: ["service", "cluster"],
    type: choice("home", "any"),
    description:
      "Nodes for tasks with a named local volume: only the volume's home, as in new swarms, " +
      "or any node, where the volume may be empty",
    setting: {
      title: "Volumes",
      onInvalid: "warn",
      replacesTasks: false,
      support: { feature: "volumeHomes", onlyManagers: true },
      option: {
        flag: "volumes",
        composeKey: "volumes",
        example: ["home", "Keep tasks on the node that has their data"],
      },
    },
  }),
  affinity: label({
    key: "skein.affinity",
    scopes: ["service"],
    type: durationMs(),
    default: "0s",
    description: "Time that a client sticks to one task, for virtual IPs and the routing mesh",
    setting: {
      title: "Client affinity",
      onInvalid: "reject",
      replacesTasks: false,
      support: "skein",
      option: {
        flag: "affinity",
        composeKey: "affinity",
        example: ["10m", "Send each client to the same task"],
      },
    },
  }),
  mesh: label({
    key: "skein.mesh",
    scopes: ["service"],
    type: choice("local-first", "spread"),
    default: "spread",
    description: "Routing of published ports; with local-first, a node prefers its own tasks",
    setting: {
      title: "Mesh routing",
      onInvalid: "reject",
      replacesTasks: false,
      support: "skein",
      option: {
        flag: "mesh",
        composeKey: "mesh",
        example: ["local-first", "Avoid the hop to another node"],
      },
    },
  }),
  proxyProtocol: label({
    key: "skein.mesh.proxy-protocol",
    scopes: ["service"],
    type: choice("v1", "v2"),
    description: "Version of the PROXY header that the routing mesh sends on TCP connections",
    setting: {
      title: "PROXY protocol",
      onInvalid: "reject",
      replacesTasks: false,
      support: "skein",
      option: {
        flag: "mesh-proxy-protocol",
        composeKey: "mesh_proxy_protocol",
        example: ["v2", "Pass the client's address to the tasks"],
      },
    },
  }),
  publish: label({
    key: "skein.publish",
    suffix: {
      name: ".PORT",
      pattern: /^(?:\.(target-)?([1-9]\d*)(?:-([1-9]\d*))?(?:\/(tcp|udp|sctp))?)?$/,
    },
    scopes: ["service"],
    type: HOST_SUBNETS,
    readInvalid: () => [],
    description: "Host addresses and subnets on which ports are published; without it, all",
    setting: {
      title: "Published on",
      onInvalid: "reject",
      replacesTasks: true,
      support: { feature: "portAddresses" },
      setBy: { flag: "--publish", composeKey: "ports" },
    },
  }),
  remoteContainers: label({
    key: "skein.remote-containers",
    scopes: ["cluster", "engine"],
    type: choice("on", "off"),
    default: "on",
    // A value that does not clearly mean "on" forbids access.
    readInvalid: (text) => (/^(?:on|true|yes|1|enabled?|allow(?:ed)?)$/i.test(text) ? "on" : "off"),
    description: "Allow exec, logs, cp etc. from managers to task containers on other nodes",
    setting: {
      title: "Remote containers",
      onInvalid: "reject",
      replacesTasks: false,
      support: "managers",
      option: {
        flag: "remote-containers",
        example: ["off", "Disable access to containers on other nodes"],
      },
    },
  }),
  network: label({
    key: "skein.network",
    scopes: ["container"],
    type: NETWORKS,
    description: "Attachable networks that a standalone container joins",
    setting: { title: "Networks", onInvalid: "warn", replacesTasks: true, support: "skein" },
  }),
  archives: label({
    key: "skein.archives",
    scopes: ["container"],
    type: SWITCH,
    default: "false",
    description:
      "Unpack the secrets and configs with targets `PATH#1`, `PATH#2` etc., and mount the result at PATH",
    setting: {
      title: "Archives",
      onInvalid: "reject",
      replacesTasks: true,
      support: { feature: "containerOptions" },
      setBy: { composeKey: "volumes" },
    },
  }),
  relabel: label({
    key: "skein.relabel",
    scopes: ["container"],
    type: RELABELS,
    description: "Bind mounts whose files get an SELinux label, each as `TARGET:z` or `TARGET:Z`",
    setting: {
      title: "Relabelled mounts",
      onInvalid: "reject",
      replacesTasks: true,
      support: { feature: "containerOptions" },
      setBy: { composeKey: "volumes" },
    },
  }),
  ipv6: label({
    key: "skein.ipv6",
    scopes: ["networkOption"],
    type: choice("auto"),
    description: "Derive IPv6 addresses on the ingress network from the IPv4 addresses",
    setting: {
      title: "Derived IPv6",
      onInvalid: "reject",
      replacesTasks: false,
      support: { feature: "meshIpv6" },
    },
  }),
  boardTitle: label({
    key: "name",
    scopes: ["cluster"],
    type: TEXT,
    default: "Skein",
    description: "Title of the board",
    setting: { title: "Board title", onInvalid: "warn", replacesTasks: false, support: "managers" },
  }),
};

/** The common properties of an option that has the same flag in `docker run`. */
function containerOption(flag: string, title: string, ...example: LabelOption["example"]) {
  const setting: Setting = {
    title,
    onInvalid: "reject",
    replacesTasks: true,
    support: { feature: "containerOptions" },
    option: { flag, composeKey: flag.replaceAll("-", "_"), example },
  };
  return { key: `skein.${flag}`, scopes: ["service"], setting } as const;
}

const CONTAINER_OPTIONS = {
  devices: label({
    ...containerOption("device", "Devices", "/dev/fuse", "Give the containers a device"),
    type: DEVICES,
    description: "Devices of the host, each as PATH[:TARGET][:rwm] or a CDI name",
  }),
  gpus: label({
    ...containerOption("gpus", "GPUs", "all", "Give the containers the GPUs of their node"),
    type: DEVICE_REQUESTS,
    description: "GPUs of the host: all, a number, or device=0,1",
  }),
  privileged: label({
    ...containerOption("privileged", "Privileged", "true", "Run the containers without isolation"),
    type: SWITCH,
    default: "false",
    description: "Give the containers all capabilities and all devices of the host",
  }),
  shmSize: label({
    ...containerOption("shm-size", "Size of /dev/shm", "256m", "Enlarge the shared memory"),
    type: SIZE,
    description: "Size of /dev/shm",
  }),
  securityOpt: label({
    ...containerOption("security-opt", "Security options", "no-new-privileges", "Disable setuid"),
    type: SECURITY_OPTION_LIST,
    description: "Security options: no-new-privileges, apparmor, label, seccomp or systempaths",
  }),
  pid: label({
    ...containerOption("pid", "PID namespace", "host", "Let the containers see all processes"),
    type: choice("host"),
    description: "PID namespace of the containers",
  }),
  ipc: label({
    ...containerOption("ipc", "IPC namespace", "host", "Share memory with the host's processes"),
    type: choice("host", "private", "shareable", "none"),
    description: "IPC namespace of the containers",
  }),
  runtime: label({
    ...containerOption("runtime", "Runtime", "runsc", "Run the containers in gVisor"),
    type: NAME,
    description: "Runtime of the containers, by its name in the engine",
  }),
  userns: label({
    ...containerOption("userns", "User namespace", "host", "Opt out of the engine's userns-remap"),
    type: choice("host"),
    description: "User namespace of the containers",
  }),
  cgroupParent: label({
    ...containerOption("cgroup-parent", "Parent cgroup", "batch.slice", "Share a slice's limits"),
    type: NAME,
    description: "Parent cgroup of the containers",
  }),
};

/** True if a service's labels change its containers. */
export function usesContainerOptions(labels: Labels | undefined): boolean {
  return Object.values<Label>(CONTAINER_OPTIONS).some((row) => row.isSet(labels));
}

export const LABELS = { ...SETTINGS, ...CONTAINER_OPTIONS, ...INTERNAL_LABELS };

export const ALL_LABELS: readonly Label[] = Object.values(LABELS);

export type SettingLabel = Label & { readonly setting: Setting };

/** Returns the labels that users set on the scope, or on any scope. */
export function settingsOf(scope?: Scope): readonly SettingLabel[] {
  return ALL_LABELS.filter(
    (row): row is SettingLabel =>
      row.setting !== undefined && (scope === undefined || row.scopes.includes(scope)),
  );
}
