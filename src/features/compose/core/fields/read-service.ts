import { parseNonNegativeDuration } from "../../../../base/notation/duration.ts";
import { parseShellWords } from "../../../../cli/notation/shell-words.ts";
import { isNull, valueOf, type Located } from "../located.ts";
import { hostEntries } from "../merge.ts";
import { deploy } from "./read-deploy.ts";
import { ports } from "./read-port.ts";
import { tmpfs, volumeUse } from "./read-volume.ts";
import {
  choice,
  fileMode,
  flag,
  integer,
  list,
  mapOf,
  notation,
  oneOrMany,
  pairs,
  record,
  shortOrLong,
  text,
  typed,
  childContext,
  type FieldContext,
  type Read,
  type ReadResult,
  type RecordOf,
} from "./read.ts";
import { labels, settingLabels } from "./read-labels.ts";

const duration = notation(parseNonNegativeDuration);
const shellWords = notation(parseShellWords);

/** Reads a list of arguments, or a string that is split by shell rules. */
export const command: Read<readonly string[]> = (node, context) =>
  node.kind === "list" ? list(text)(node, context) : shellWords(node, context);

const ENV_FILE_FIELDS = { path: text, required: flag, format: choice("raw") };

const envFile = shortOrLong<RecordOf<typeof ENV_FILE_FIELDS>>(
  (path, at) => ({ at, path, required: true }),
  record(ENV_FILE_FIELDS),
);

const FILE_FIELDS = { source: text, target: text, uid: text, gid: text, mode: fileMode };

/** Reads a reference to a secret or config that is mounted as a file. */
export const fileUse = shortOrLong<RecordOf<typeof FILE_FIELDS>>(
  (source, at) => ({ at, source }),
  record(FILE_FIELDS),
);

export type FileUse = NonNullable<ReadResult<typeof fileUse>>;

const ADDRESS_HINT = "addresses are assigned by the swarm: connect by service name";

const USE_FIELDS = { aliases: list(text), driver_opts: mapOf(text) };
const IGNORED_USE_KEYS = {
  link_local_ips: ADDRESS_HINT,
  mac_address: ADDRESS_HINT,
  priority: "networks of a task have no order: remove it",
  gw_priority: "networks of a task have no order: set internal: true on those that need no gateway",
  interface_name: "interfaces are named by the engine: select one by its subnet",
};
const STACK_HINT = "only skein up keeps a fixed address: use it, or connect by service name";

const stackNetworkUse = record(USE_FIELDS, {
  ignored: { ipv4_address: STACK_HINT, ipv6_address: STACK_HINT, ...IGNORED_USE_KEYS },
});

const networkUse = record(
  { ...USE_FIELDS, ipv4_address: text, ipv6_address: text },
  { ignored: IGNORED_USE_KEYS },
);

/** Reads a list of network names, or a map from names to attachment options. */
function networksWith(readUse: Read<NetworkUse>): Read<ReadonlyMap<string, NetworkUse>> {
  return (node, context) => {
    const uses = new Map<string, NetworkUse>();
    if (node.kind === "list") {
      for (const [index, item] of node.items.entries()) {
        const name = text(item, childContext(context, index));
        if (name !== undefined) uses.set(name, { at: item.at });
      }
      return uses;
    }
    if (node.kind !== "map") {
      context.report.error(node.at, context.path, "must be a list of networks, or a map of them");
      return undefined;
    }
    for (const [name, { keyAt, value }] of node.entries) {
      const isBare = value.kind === "scalar" && value.value === null;
      const use = isBare ? { at: keyAt } : readUse(value, childContext(context, name));
      if (use) uses.set(name, use);
    }
    return uses;
  };
}

const networks = networksWith(stackNetworkUse);
export const projectNetworks = networksWith(networkUse);

export type NetworkUse = NonNullable<ReadResult<typeof networkUse>>;

/** Reads a list of `host:ip` or `host=ip` strings, or a map. */
export const extraHosts: Read<readonly (readonly [host: string, address: string])[]> = (
  node,
  context,
) => {
  if (node.kind === "map") {
    return hostEntries(node).flatMap(([host, { value }]) =>
      (oneOrMany(text)(value, childContext(context, host)) ?? []).map(
        (ip) => [host, stripBrackets(ip)] as const,
      ),
    );
  }
  return list((item, itemContext) => {
    const raw = text(item, itemContext);
    const [, host, address] = /^([^:=]+)[:=](.+)$/.exec(raw ?? "") ?? [];
    if (host !== undefined && address !== undefined) return [host, stripBrackets(address)] as const;
    const message = 'is not a valid hosts entry: use "HOST:IP", such as "db:10.0.0.5"';
    if (raw !== undefined) itemContext.report.error(item.at, itemContext.path, message);
    return undefined;
  })(node, context);
};

function stripBrackets(address: string): string {
  return address.replace(/^\[(.*)\]$/, "$1");
}

const LIMIT_FIELDS = { soft: integer(-1), hard: integer(-1) };

export const ulimit = shortOrLong<RecordOf<typeof LIMIT_FIELDS>>((raw, at, context) => {
  const value = integer(-1)({ kind: "scalar", at, value: raw, text: raw }, context);
  return value === undefined ? undefined : { at, soft: value, hard: value };
}, record(LIMIT_FIELDS));

const TESTS = ["NONE", "CMD", "CMD-SHELL"];

/** Reads a health check command. A plain string runs in a shell. */
const healthTest: Read<readonly string[]> = (node, context) => {
  if (node.kind !== "list") {
    const line = text(node, context);
    return line === undefined ? undefined : line === "" ? [] : ["CMD-SHELL", line];
  }
  const words = list(text)(node, context) ?? [];
  const [first] = words;
  if (first !== undefined && !TESTS.includes(first)) {
    context.report.error(node.at, context.path, `must begin with one of ${TESTS.join(", ")}`);
  }
  return words;
};

const healthcheck = record({
  test: healthTest,
  interval: duration,
  timeout: duration,
  start_period: duration,
  start_interval: duration,
  retries: integer(),
  disable: flag,
});

const RESTARTS = /^(no|always|unless-stopped|on-failure(:\d+)?)$/;

const restart: Read<string> = (node, context) => {
  // Some YAML tools turn an unquoted `no` into `false`.
  const raw = node.kind === "scalar" && node.value === false ? "no" : text(node, context);
  if (raw === undefined) return undefined;
  if (RESTARTS.test(raw)) return typed(raw, context);
  context.report.error(
    node.at,
    context.path,
    "must be no, always, on-failure[:N] or unless-stopped",
  );
  return undefined;
};

const RESOURCES_HINT = "use deploy.resources";
const NETWORK_HINT = "services reach each other by name on a network they share";
const ISOLATION_HINT = "swarm containers are isolated from their node";

/** Source: Compose Specification, services; docker, cli/compose/types. */
export const SERVICE_FIELDS = {
  image: text,
  command,
  entrypoint: command,
  environment: pairs<null>(null),
  env_file: oneOrMany(envFile),
  labels: labels("container"),
  deploy,
  "x-skein": settingLabels,
  networks,
  ports,
  volumes: list(volumeUse),
  tmpfs,
  secrets: list(fileUse),
  configs: list(fileUse),
  healthcheck,
  logging: record({ driver: text, options: pairs("") }),
  hostname: text,
  working_dir: text,
  user: text,
  group_add: list(text),
  init: flag,
  tty: flag,
  stdin_open: flag,
  read_only: flag,
  stop_signal: text,
  stop_grace_period: duration,
  dns: oneOrMany(text),
  dns_search: oneOrMany(text),
  dns_opt: list(text),
  extra_hosts: extraHosts,
  cap_add: list(text),
  cap_drop: list(text),
  sysctls: pairs(""),
  ulimits: mapOf(ulimit),
  oom_score_adj: integer(-1000),
  isolation: text,
  credential_spec: record({ config: text, file: text, registry: text }),
  restart,
  profiles: list(text),
};

export const service = record(SERVICE_FIELDS, {
  ignored: {
    annotations: "use labels",
    attach: "only docker compose supports it",
    build: "build and push the image first: nodes pull it",
    cgroup: ISOLATION_HINT,
    cgroup_parent: ISOLATION_HINT,
    cgroupns_mode: ISOLATION_HINT,
    container_name: "tasks are named by the swarm, such as web.1.x",
    cpu_count: RESOURCES_HINT,
    cpu_percent: RESOURCES_HINT,
    cpus: RESOURCES_HINT,
    depends_on: "services start together: make each wait for its dependencies",
    develop: "only docker compose supports it",
    device_cgroup_rules: ISOLATION_HINT,
    devices: "use x-skein.device",
    domainname: "use hostname",
    expose: "all ports are open between services of one network",
    external_links: NETWORK_HINT,
    gpus: "use x-skein.gpus",
    ipc: ISOLATION_HINT,
    label_file: "use labels",
    links: NETWORK_HINT,
    mac_address: "addresses are assigned by the swarm",
    mem_reservation: RESOURCES_HINT,
    mem_swappiness: RESOURCES_HINT,
    network_mode: "use networks; declare host or none as an external network",
    oom_kill_disable: RESOURCES_HINT,
    pid: ISOLATION_HINT,
    pids_limit: RESOURCES_HINT,
    platform: "use deploy.placement.constraints with node.platform.arch",
    post_start: "services of a swarm have no such hook",
    pre_stop: "services of a swarm have no such hook",
    privileged: "use cap_add for specific capabilities",
    pull_policy: "use --resolve-image",
    runtime: "containers run in their engine's default runtime",
    scale: "use deploy.replicas",
    security_opt: ISOLATION_HINT,
    shm_size: "use x-skein.shm_size",
    storage_opt: ISOLATION_HINT,
    use_api_socket: ISOLATION_HINT,
    userns_mode: ISOLATION_HINT,
    uts: ISOLATION_HINT,
  },
  refused: {
    blkio_config: RESOURCES_HINT,
    cpu_period: RESOURCES_HINT,
    cpu_quota: RESOURCES_HINT,
    cpu_rt_period: RESOURCES_HINT,
    cpu_rt_runtime: RESOURCES_HINT,
    cpu_shares: RESOURCES_HINT,
    cpuset: RESOURCES_HINT,
    extends: "use YAML anchors, or several files",
    mem_limit: RESOURCES_HINT,
    memswap_limit: RESOURCES_HINT,
    models: "run the model as a separate service",
    provider: "run it as a separate service",
    volume_driver: "name the driver in the top-level volumes",
    volumes_from: "name the volume in the top-level volumes, and use it from each service",
  },
});

/** Field names match the Compose keys. */
export type ComposeService = NonNullable<ReadResult<typeof service>>;

/** Reads a service and checks that it has an image. */
export function readService(node: Located, context: FieldContext): ComposeService | undefined {
  if (isNull(node)) {
    context.report.error(node.at, context.path, "is empty: a service needs at least an image");
    return undefined;
  }
  const read = service(node, context);
  if (read && (read.image ?? "") === "" && !valueOf(node, "extends")) {
    context.report.error(
      read.at,
      context.path,
      "has no image: build and push one, and name it here",
    );
  }
  return read;
}
