import {
  DEVICES,
  DEVICE_REQUESTS,
  NAME,
  RELABELS,
  SECURITY_OPTION_LIST,
  SIZE,
  SWITCH,
} from "../schema/container-types.ts";
import { label, type LabelOption, type Setting } from "../schema/label.ts";
import { choice } from "../schema/value-types.ts";
import { DIRECTORIES } from "../schema/volume-types.ts";

/** The rows of `LABELS` that change a container's mounts. */
export const MOUNT_LABELS = {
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
  directories: label({
    key: "skein.directories",
    scopes: ["container"],
    type: DIRECTORIES,
    description: "Names and paths of up to 200 bind-mounted directories that have a home",
    setting: {
      title: "Directories",
      onInvalid: "reject",
      replacesTasks: true,
      support: { feature: "dataGroups", onlyManagers: true },
      setBy: { composeKey: "volumes" },
    },
  }),
  origins: label({
    key: "skein.origins",
    scopes: ["container"],
    type: DIRECTORIES,
    description:
      "Up to 200 volumes that stand for a directory with a standby, and its path on the host",
    setting: {
      title: "Origins",
      onInvalid: "reject",
      replacesTasks: true,
      support: { feature: "origins" },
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

export const CONTAINER_OPTIONS = {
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
