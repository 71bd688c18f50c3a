import { DEFAULT_PATIENCE_MS } from "../../node/timers.ts";
import { SWITCH, sizeBetween } from "../schema/container-types.ts";
import { label } from "../schema/label.ts";
import { choice, durationMs } from "../schema/value-types.ts";
import { countUpTo } from "../schema/count-type.ts";
import { VOLUME_GROUP } from "../schema/volume-types.ts";

/** The rows of `LABELS` that decide where and when tasks run. */
export const ORCHESTRATION_LABELS = {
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
  canary: label({
    key: "skein.update.canary",
    scopes: ["service"],
    type: countUpTo(1000),
    default: "0",
    description: "Number of tasks after which an update pauses until it is promoted; 0 for none",
    setting: {
      title: "Canary",
      onInvalid: "reject",
      replacesTasks: false,
      support: { feature: "canaries", onlyManagers: true },
      option: {
        flag: "update-canary",
        composeKey: "update_canary",
        example: ["1", "Try each update on one task first"],
      },
    },
  }),
  promoteAfter: label({
    key: "skein.update.promote-after",
    scopes: ["service"],
    type: durationMs(168),
    description: "Time that all canaries must run without a failure until the update continues",
    setting: {
      title: "Promote after",
      onInvalid: "reject",
      replacesTasks: false,
      support: { feature: "canaries", onlyManagers: true },
      option: {
        flag: "update-promote-after",
        composeKey: "update_promote_after",
        example: ["10m", "Promote a healthy canary automatically"],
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
    default: `${DEFAULT_PATIENCE_MS / 1000}s`,
    description:
      "Time that tasks stay on a down node before they are replaced. Without a writable volume, " +
      "several replicas wait only if their service sets it, and a single replica defaults to at most 10s",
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
  standby: label({
    key: "skein.standby",
    scopes: ["service"],
    type: choice("auto", "manual"),
    description:
      "Copy the service's volumes to a second node every few seconds. When their home fails, " +
      "`skein volume failover` starts the service there, and `auto` does so without a command",
    setting: {
      title: "Standby",
      onInvalid: "reject",
      replacesTasks: true,
      support: { feature: "standby" },
      option: {
        flag: "standby",
        composeKey: "standby",
        example: ["auto", "Let a database survive the loss of its host"],
      },
    },
  }),
  poolSize: label({
    key: "skein.pool-size",
    scopes: ["service"],
    type: sizeBetween("1g", "15t"),
    description:
      "With a standby or history, reserve at least this much space for the volumes on their home, from 1g to 15t",
    setting: {
      title: "Pool size",
      onInvalid: "reject",
      replacesTasks: false,
      support: { feature: "leanPools", onlyManagers: true },
      option: {
        flag: "pool-size",
        composeKey: "pool_size",
        example: ["20g", "Make room for a database that allocates large files at once"],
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
  volumeGroup: label({
    key: "skein.volumes.group",
    scopes: ["service"],
    type: VOLUME_GROUP,
    description:
      "Up to 200 `names` of volumes and directories that need one home, and `constraints` for the first one",
    setting: {
      title: "Volume group",
      onInvalid: "reject",
      replacesTasks: false,
      support: { feature: "dataGroups", onlyManagers: true },
      setBy: { composeKey: "volumes" },
    },
  }),
  sharedVolumes: label({
    key: "skein.volumes.shared",
    scopes: ["service"],
    type: SWITCH,
    default: "false",
    description: "Run all replicas on the home of their named volume, where they share its files",
    setting: {
      title: "Shared volumes",
      onInvalid: "reject",
      replacesTasks: false,
      support: "managers",
      option: {
        flag: "shared-volumes",
        composeKey: "shared_volumes",
        example: ["true", "Let several replicas serve one folder of uploads"],
      },
    },
  }),
};
