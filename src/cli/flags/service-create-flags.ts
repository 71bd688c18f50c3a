import { ok } from "../../base/result.ts";
import { parseFileFlag, parseNetworkFlag } from "../notation/attachment.ts";
import { parseCapability } from "../notation/capability.ts";
import { parseCredentialSpec } from "./credential-spec.ts";
import { parseExtraHost, parseIp } from "./extra-host.ts";
import {
  bytesFlag,
  choiceFlag,
  countFlag,
  cpusFlag,
  durationFlag,
  integerFlag,
  listFlag,
  ratioFlag,
  switchFlag,
  textFlag,
  valueFlag,
} from "./flag.ts";
import { parseGenericResource } from "./generic-resource.ts";
import { parseEnvironment, parseLabel } from "../notation/key-value.ts";
import { parseMount } from "./mount.ts";
import { parsePreference } from "../notation/preference.ts";
import { parsePublish } from "./publish.ts";
import { parseShellWords } from "../notation/shell-words.ts";
import { parseUlimit } from "./ulimit.ts";
import { labelFlags } from "./label-flags.ts";
import { PLAN_FLAG } from "../command.ts";

export const CONTAINER = { heading: "Container" };
export const PLACEMENT = { heading: "Placement" };
export const RESOURCES = { heading: "Resources" };
const RESTART = { heading: "Restart" };
const HEALTH = { heading: "Health" };
export const STORAGE = { heading: "Storage" };
export const NETWORK = { heading: "Network" };
const UPDATE = { heading: "Rolling update" };
const ROLLBACK = { heading: "Rollback" };
const WAIT = { heading: "Waiting" };

const ORDERS = ["start-first", "stop-first"] as const;

/** Flags of commands that wait for the tasks to run. */
export const WAIT_FLAGS = {
  detach: switchFlag("detach", "Exit at once instead of waiting for the service to converge", {
    short: "d",
    ...WAIT,
  }),
  quiet: switchFlag("quiet", "Do not show progress", { short: "q", ...WAIT }),
  timeout: durationFlag(
    "timeout",
    "Stop waiting after this time and exit with 1; the operation continues (default: wait while there is progress)",
    { ...WAIT, limitsWait: true },
  ),
} as const;

/** Flags shared by `service create` and `service update`. */
export const COMMON_SERVICE_FLAGS = {
  replicas: countFlag("replicas", "Number of tasks"),
  maxConcurrent: countFlag(
    "max-concurrent",
    "Number of job tasks to run at once (default: as --replicas)",
    { since: "1.41" },
  ),
  entrypoint: valueFlag("entrypoint", "Overwrite the ENTRYPOINT of the image", parseShellWords, {
    takes: "command",
    ...CONTAINER,
  }),
  hostname: textFlag("hostname", "Hostname of the containers; may be a template", CONTAINER),
  user: textFlag("user", "User and optional group: <name|uid>[:<group|gid>]", {
    short: "u",
    ...CONTAINER,
  }),
  workdir: textFlag("workdir", "Working directory inside the containers", {
    short: "w",
    ...CONTAINER,
  }),
  tty: switchFlag("tty", "Allocate a pseudo-TTY", { short: "t", ...CONTAINER }),
  readOnly: switchFlag("read-only", "Mount the root file system read only", CONTAINER),
  init: switchFlag("init", "Run an init that forwards signals and reaps processes", CONTAINER),
  stopSignal: textFlag("stop-signal", "Signal to stop a container", CONTAINER),
  stopGracePeriod: durationFlag(
    "stop-grace-period",
    "Time to wait before a stopping container is killed (default 10s)",
    CONTAINER,
  ),
  logDriver: textFlag("log-driver", "Logging driver", CONTAINER),
  logOpt: listFlag("log-opt", "Logging driver option (key=value)", parseLabel, CONTAINER),

  capAdd: listFlag("cap-add", "Add a Linux capability", parseCapability, {
    ...CONTAINER,
    since: "1.41",
  }),
  capDrop: listFlag("cap-drop", "Drop a Linux capability", parseCapability, {
    ...CONTAINER,
    since: "1.41",
  }),
  isolation: textFlag("isolation", "Isolation mode (Windows only)", CONTAINER),
  credentialSpec: valueFlag(
    "credential-spec",
    "Credential spec (Windows only): config://, file:// or registry://",
    parseCredentialSpec,
    { takes: "source", ...CONTAINER },
  ),
  oomScoreAdj: integerFlag("oom-score-adj", "OOM killer score adjustment (-1000 to 1000)", {
    ...CONTAINER,
    since: "1.46",
  }),

  limitCpu: cpusFlag("limit-cpu", "CPUs a task may use", RESOURCES),
  limitMemory: bytesFlag("limit-memory", "Memory a task may use", RESOURCES),
  limitPids: integerFlag("limit-pids", "Processes a task may start (0: no limit)", {
    ...RESOURCES,
    since: "1.41",
  }),
  reserveCpu: cpusFlag("reserve-cpu", "CPUs a node must have free for a task", RESOURCES),
  reserveMemory: bytesFlag("reserve-memory", "Memory a node must have free for a task", RESOURCES),

  replicasMaxPerNode: countFlag(
    "replicas-max-per-node",
    "Maximum number of tasks per node (0: no limit)",
    { ...PLACEMENT, since: "1.40" },
  ),

  restartCondition: choiceFlag(
    "restart-condition",
    "When to replace a task that ended",
    ["none", "on-failure", "any"],
    RESTART,
  ),
  restartDelay: durationFlag(
    "restart-delay",
    "Time before a task is replaced (default 5s)",
    RESTART,
  ),
  restartMaxAttempts: countFlag(
    "restart-max-attempts",
    "Replacements before giving up (0: no limit)",
    RESTART,
  ),
  restartWindow: durationFlag(
    "restart-window",
    "Window for counting restart attempts (0: unlimited)",
    RESTART,
  ),

  healthCmd: textFlag("health-cmd", "Command that checks health", HEALTH),
  healthInterval: durationFlag("health-interval", "Time between checks", HEALTH),
  healthTimeout: durationFlag("health-timeout", "Timeout of one check", HEALTH),
  healthRetries: integerFlag(
    "health-retries",
    "Consecutive failures needed to report unhealthy",
    HEALTH,
  ),
  healthStartPeriod: durationFlag(
    "health-start-period",
    "Startup period during which failures do not count",
    HEALTH,
  ),
  healthStartInterval: durationFlag(
    "health-start-interval",
    "Time between checks during the start period",
    { ...HEALTH, since: "1.44" },
  ),
  noHealthcheck: switchFlag("no-healthcheck", "Ignore the HEALTHCHECK of the image", HEALTH),

  endpointMode: choiceFlag(
    "endpoint-mode",
    "How the name of the service is resolved",
    ["vip", "dnsrr"],
    NETWORK,
  ),

  updateParallelism: countFlag(
    "update-parallelism",
    "Tasks to replace at once (0: all; default 1)",
    UPDATE,
  ),
  updateDelay: durationFlag("update-delay", "Time between replacements (default 0s)", UPDATE),
  updateMonitor: durationFlag(
    "update-monitor",
    "Time to monitor each updated task for failure (default 5s)",
    UPDATE,
  ),
  updateFailureAction: choiceFlag(
    "update-failure-action",
    "Action when too many tasks fail, default pause",
    ["pause", "continue", "rollback"],
    UPDATE,
  ),
  updateMaxFailureRatio: ratioFlag(
    "update-max-failure-ratio",
    "Fraction of tasks that may fail (default 0)",
    UPDATE,
  ),
  updateOrder: choiceFlag(
    "update-order",
    "Order of operations, default stop-first",
    ORDERS,
    UPDATE,
  ),

  rollbackParallelism: countFlag(
    "rollback-parallelism",
    "Tasks to roll back at once (0: all; default 1)",
    ROLLBACK,
  ),
  rollbackDelay: durationFlag("rollback-delay", "Time between rollbacks (default 0s)", ROLLBACK),
  rollbackMonitor: durationFlag(
    "rollback-monitor",
    "Time to monitor each rolled-back task for failure (default 5s)",
    ROLLBACK,
  ),
  rollbackFailureAction: choiceFlag(
    "rollback-failure-action",
    "Action when too many tasks fail, default pause",
    ["pause", "continue"],
    ROLLBACK,
  ),
  rollbackMaxFailureRatio: ratioFlag(
    "rollback-max-failure-ratio",
    "Fraction of tasks that may fail (default 0)",
    ROLLBACK,
  ),
  rollbackOrder: choiceFlag(
    "rollback-order",
    "Order of operations, default stop-first",
    ORDERS,
    ROLLBACK,
  ),

  noResolveImage: switchFlag("no-resolve-image", "Do not query the registry for the image digest"),
  withRegistryAuth: switchFlag(
    "with-registry-auth",
    "Send the registry's credentials from docker's config.json to the nodes",
  ),
  plan: PLAN_FLAG,
  ...WAIT_FLAGS,
} as const;

export const CREATE_FLAGS = {
  name: textFlag("name", "Name of the service"),
  mode: choiceFlag("mode", "Service mode, default replicated", [
    "replicated",
    "global",
    "replicated-job",
    "global-job",
  ]),
  label: listFlag("label", "Label of the service (key=value)", parseLabel, { short: "l" }),
  ...COMMON_SERVICE_FLAGS,
  env: listFlag("env", "Environment variable (NAME=value)", parseEnvironment, {
    short: "e",
    ...CONTAINER,
  }),
  envFile: listFlag("env-file", "File of environment variables", ok<string>, CONTAINER),
  group: listFlag("group", "Supplementary user group", ok<string>, CONTAINER),
  sysctl: listFlag("sysctl", "Kernel parameter (key=value)", parseLabel, {
    ...CONTAINER,
    since: "1.40",
  }),
  ulimit: listFlag("ulimit", "Process limit: name=soft[:hard]", parseUlimit, {
    takes: "ulimit",
    ...CONTAINER,
    since: "1.41",
  }),
  network: listFlag("network", "Network to attach: NAME, or name=…,alias=…", parseNetworkFlag, {
    takes: "network",
    ...NETWORK,
  }),
  secret: listFlag("secret", "Secret to mount: NAME, or source=…,target=…", parseFileFlag, {
    takes: "secret",
    ...STORAGE,
  }),
  config: listFlag("config", "Config to mount: NAME, or source=…,target=…", parseFileFlag, {
    takes: "config",
    ...STORAGE,
  }),
  host: listFlag(
    "host",
    "Entry for the hosts file: host:ip or host:host-gateway",
    parseExtraHost,
    NETWORK,
  ),
  dns: listFlag("dns", "DNS server", parseIp, NETWORK),
  dnsOption: listFlag("dns-option", "DNS option", ok<string>, NETWORK),
  dnsSearch: listFlag("dns-search", "DNS search domain", ok<string>, NETWORK),
  genericResource: listFlag(
    "generic-resource",
    "Generic resource to reserve: kind=count or kind=name",
    parseGenericResource,
    RESOURCES,
  ),
  containerLabel: listFlag(
    "container-label",
    "Label of the containers (key=value)",
    parseLabel,
    CONTAINER,
  ),
  constraint: listFlag(
    "constraint",
    "Placement constraint: node.role==manager, node.labels.disk!=ssd",
    ok<string>,
    PLACEMENT,
  ),
  placementPref: listFlag(
    "placement-pref",
    "Placement preference: spread=node.labels.zone",
    parsePreference,
    { takes: "pref", ...PLACEMENT },
  ),
  mount: listFlag(
    "mount",
    "Attach a file system: type=bind|volume|tmpfs,source=…,target=…",
    parseMount,
    { takes: "mount", ...STORAGE },
  ),
  publish: listFlag(
    "publish",
    "Publish a port: [127.0.0.1:]8080:80, or published=8080,target=80,mode=host,address=10.1.0.0/16",
    parsePublish,
    { short: "p", takes: "port", ...NETWORK },
  ),
  ...labelFlags("service", "create"),
} as const;
