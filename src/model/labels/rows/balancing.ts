import { listOf } from "../schema/container-types.ts";
import { internalLabel, label, type LabelOption, type Setting } from "../schema/label.ts";
import { BATCH_SIZE, CPU_TARGET, MEMORY_TARGET, REPLICA_RANGE } from "../schema/scaling-types.ts";
import { choice, durationMs } from "../schema/value-types.ts";

function setting(title: string, flag: string, example: LabelOption["example"]): Setting {
  const option = { flag, composeKey: flag.replaceAll("-", "_"), example };
  return { title, onInvalid: "reject", replacesTasks: false, support: "managers", option };
}

function clusterSetting(title: string, flag: string, example: LabelOption["example"]): Setting {
  return { ...setting(title, flag, example), option: { flag, example } };
}

export const TURN_ON_REBALANCING = "skein swarm update --rebalance auto";

/** The rows of `LABELS` for autoscaling and rebalancing. */
export const BALANCING_LABELS = {
  scale: label({
    key: "skein.scale",
    scopes: ["service"],
    type: REPLICA_RANGE,
    description: "Lowest and highest number of replicas, between which the count follows the load",
    setting: {
      ...setting("Autoscaling", "autoscale", ["2..10", "Add replicas while the tasks are busy"]),
      support: { feature: "autoscaling" },
    },
  }),
  scaleCpu: label({
    key: "skein.scale.cpu",
    scopes: ["service"],
    type: CPU_TARGET,
    description:
      "CPU target per task: CPUs, or a percentage of its limit, else of its reservation, else of " +
      "one CPU; 70% if there is no memory target",
    setting: setting("CPU target", "autoscale-cpu", ["50%", "Autoscale with more headroom"]),
  }),
  scaleMemory: label({
    key: "skein.scale.memory",
    scopes: ["service"],
    type: MEMORY_TARGET,
    description:
      "Memory target per task: a size, or a percentage of its limit, else of its reservation",
    setting: setting("Memory target", "autoscale-memory", ["512M", "Autoscale by memory"]),
  }),
  scaleDownAfter: label({
    key: "skein.scale.down-after",
    scopes: ["service"],
    type: durationMs(24),
    default: "5m",
    description: "Time for which the load must be low before each step down",
    setting: setting("Scale down after", "autoscale-down-after", [
      "30m",
      "Keep autoscaled replicas between bursts",
    ]),
  }),
  scaleWarmup: label({
    key: "skein.scale.warmup",
    scopes: ["service"],
    type: durationMs(1),
    default: "15s",
    description: "Time for which the autoscaler ignores the usage of a task that has started",
    setting: setting("Warm-up", "autoscale-warmup", [
      "2m",
      "Do not autoscale because of a busy start",
    ]),
  }),
  rebalance: label({
    key: "skein.rebalance",
    scopes: ["service", "cluster"],
    type: choice("auto", "manual", "off"),
    default: "manual",
    description:
      "When tasks move to emptier nodes: also after a node joins or returns, only with `skein node rebalance`, or never. New swarms set `auto`",
    setting: {
      ...setting("Rebalancing", "rebalance", ["auto", "Fill a node again after it returns"]),
      since: "0.2.0",
    },
  }),
  rebalanceAllow: label({
    key: "skein.rebalance.allow",
    scopes: ["service"],
    type: listOf("risks", ",", choice("volume", "host-port", "single")),
    description:
      "Let rebalancing move tasks with a `volume` or bind mount, a `host-port`, or a `single` replica",
    setting: setting("Rebalancing allows", "rebalance-allow", [
      "single",
      "Let rebalancing move the only replica",
    ]),
  }),
  rebalanceAfter: label({
    key: "skein.rebalance.after",
    scopes: ["cluster"],
    type: durationMs(1),
    default: "30s",
    description: "Time that rebalancing waits after a node joins or returns",
    setting: clusterSetting("Rebalance after", "rebalance-after", [
      "5m",
      "Let nodes prove stable before tasks move to them",
    ]),
  }),
  rebalanceParallelism: label({
    key: "skein.rebalance.parallelism",
    scopes: ["cluster"],
    type: BATCH_SIZE,
    default: "3",
    description: "Number of tasks that rebalancing moves at a time",
    setting: clusterSetting("Rebalance at once", "rebalance-parallelism", [
      "1",
      "Rebalance one task at a time",
    ]),
  }),
  rebalancedTask: internalLabel(
    "skein.rebalanced",
    "task",
    "ID of the task that rebalancing replaces with this one",
  ),
  loadReports: internalLabel(
    "io.skein.autoscaling",
    "engine",
    "`true` if the node samples autoscaled tasks and, as a manager, scales their services",
  ),
};
