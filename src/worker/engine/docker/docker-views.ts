import { parseIsoTime } from "../../../base/iso-time.ts";
import { textBefore } from "../../../base/text.ts";
import {
  PortConfig_Protocol,
  PortConfig_PublishMode,
  makeContainerStatus,
  makeEngineDescription,
  makeNodeDescription,
  makePlatform,
  makePortConfig,
  makePortStatus,
  makeResources,
} from "../../../model/generated/types.ts";
import type {
  GenericResource,
  NodeDescription,
  PluginDescription,
  PortConfig,
} from "../../../model/generated/types.ts";
import type { RunStatus } from "../engine.ts";
import { healthCheckIn, type HealthCheck } from "../health/early-checks.ts";
import type { JsonView } from "../json-view.ts";
import { OUT_OF_MEMORY, UNHEALTHY } from "../../../model/status/stored-texts.ts";
import { LABELS } from "../../../model/labels/table.ts";

const NANOS_PER_CPU = 1_000_000_000;
/** Number of failed checks after which a container is unhealthy. Source: moby daemon/health.go. */
const DEFAULT_RETRIES = 3;

/** Lifecycle state of a container. */
export interface ContainerView {
  readonly id: string;
  readonly taskId: string;
  readonly phase: "created" | "running" | "ended";
  readonly exitCode: number;
  /** Reason for the exit, if known. */
  readonly cause: string | undefined;
  /** "starting" until the checks have a result, also after a pause. */
  readonly health: "none" | "starting" | "healthy" | "unhealthy";
  /** True after a pause until the checks have a result. If they fail, the engine sends no event. */
  readonly needsPolling?: boolean;
  /** Set while the container starts. */
  readonly check?: HealthCheck | undefined;
  readonly status: RunStatus;
  /** Unix time of the last start. */
  readonly startedAtMs?: number | undefined;
  /** Host paths of the mounts. Absent if the container was not inspected. */
  readonly mountSources?: readonly string[];
}

/** Parses the response to a container inspect. */
export function containerView(json: JsonView, taskIdLabel: string): ContainerView {
  const state = json.at("State");
  const exitCode = state.at("ExitCode").number();
  const health = healthOf(json);
  return {
    id: json.at("Id").text(),
    taskId: json.at("Config", "Labels", taskIdLabel).text(),
    phase: phaseOf(state),
    exitCode,
    cause: causeOf(state, health === "unhealthy"),
    health,
    check: health === "starting" ? healthCheckIn(json.at("Config")) : undefined,
    needsPolling:
      health === "starting" &&
      state.at("Health", "Status").text() === "unhealthy" &&
      !state.at("Paused").isTrue(),
    startedAtMs: parseIsoTime(state.at("StartedAt").text()),
    mountSources: json
      .at("Mounts")
      .items()
      .map((mount) => mount.at("Source").text()),
    status: {
      container: makeContainerStatus({
        containerId: json.at("Id").text(),
        pid: state.at("Pid").number(),
        exitCode,
      }),
      ports: makePortStatus({ ports: portsOf(json.at("NetworkSettings", "Ports")) }),
    },
  };
}

/** State of a container immediately after its creation. */
export function createdView(id: string, taskId: string): ContainerView {
  const status = { container: makeContainerStatus({ containerId: id }), ports: makePortStatus() };
  return { id, taskId, phase: "created", exitCode: 0, cause: undefined, health: "none", status };
}

/** A container that failed its health checks was stopped because of them. */
function causeOf(state: JsonView, isUnhealthy: boolean): string | undefined {
  if (state.at("OOMKilled").isTrue()) return OUT_OF_MEMORY;
  if (isUnhealthy) return UNHEALTHY;
  const error = state.at("Error").text();
  return error === "" ? undefined : error;
}

/**
 * The engine reports "unhealthy" whenever it stops checking: at an exit, and from a pause until the
 * next check passes. So the failed checks decide.
 */
function healthOf(json: JsonView): ContainerView["health"] {
  const health = json.at("State", "Health");
  const status = health.at("Status").text();
  if (status !== "unhealthy")
    return status === "starting" || status === "healthy" ? status : "none";
  const retries = json.at("Config", "Healthcheck", "Retries").number() || DEFAULT_RETRIES;
  return health.at("FailingStreak").number() >= retries ? "unhealthy" : "starting";
}

function phaseOf(state: JsonView): ContainerView["phase"] {
  const isRunning = state.at("Running").isTrue() || state.at("Restarting").isTrue();
  if (isRunning) return "running";
  // A container that never started has Go's zero time.
  const startedAt = state.at("StartedAt").text();
  return startedAt === "" || startedAt.startsWith("0001-") ? "created" : "ended";
}

const PROTOCOLS: ReadonlyMap<string, PortConfig_Protocol> = new Map([
  ["tcp", PortConfig_Protocol.TCP],
  ["udp", PortConfig_Protocol.UDP],
  ["sctp", PortConfig_Protocol.SCTP],
]);

/** Removes duplicates: the engine lists each port for both IPv4 and IPv6. */
function portsOf(ports: JsonView): PortConfig[] {
  const found = new Map<string, PortConfig>();
  for (const [key, bindings] of ports.entries()) {
    const [target = "", protocol = "tcp"] = key.split("/");
    for (const binding of bindings.items()) {
      const published = binding.at("HostPort").text();
      found.set(
        `${key}:${published}`,
        makePortConfig({
          protocol: PROTOCOLS.get(protocol) ?? PortConfig_Protocol.TCP,
          targetPort: Number(target),
          publishedPort: Number(published),
          publishMode: PortConfig_PublishMode.HOST,
        }),
      );
    }
  }
  return [...found.values()];
}

/** Builds the description from the engine's `/info` and `/plugins`. */
export function nodeDescription(info: JsonView, managedPlugins?: JsonView): NodeDescription {
  const liveRestore = info.at("LiveRestoreEnabled");
  return makeNodeDescription({
    hostname: info.at("Name").text(),
    platform: makePlatform({
      architecture: info.at("Architecture").text(),
      os: info.at("OSType").text(),
    }),
    resources: makeResources({
      nanoCpus: info.at("NCPU").number() * NANOS_PER_CPU,
      memoryBytes: info.at("MemTotal").number(),
      generic: info.at("GenericResources").items().map(genericResource),
    }),
    engine: makeEngineDescription({
      engineVersion: info.at("ServerVersion").text(),
      labels: {
        ...Object.fromEntries(info.at("Labels").items().map(labelOf)),
        ...(liveRestore.exists && !liveRestore.isTrue() && { [LABELS.liveRestore.key]: "false" }),
      },
      plugins: [...pluginsOf(info.at("Plugins")), ...managedPluginsOf(managedPlugins)].sort(
        (a, b) => compareTexts(a.type, b.type) || compareTexts(a.name, b.name),
      ),
    }),
  });
}

function genericResource(json: JsonView): GenericResource {
  const named = json.at("NamedResourceSpec");
  const discrete = json.at("DiscreteResourceSpec");
  return named.exists
    ? { namedResourceSpec: { kind: named.at("Kind").text(), value: named.at("Value").text() } }
    : {
        discreteResourceSpec: {
          kind: discrete.at("Kind").text(),
          value: discrete.at("Value").number(),
        },
      };
}

function labelOf(json: JsonView): [string, string] {
  const text = json.text();
  const end = text.indexOf("=");
  return end < 0 ? [text, ""] : [text.slice(0, end), text.slice(end + 1)];
}

/** Built-in and legacy plugins. */
function pluginsOf(plugins: JsonView): PluginDescription[] {
  return plugins
    .entries()
    .flatMap(([type, names]) => names.items().map((name) => ({ type, name: name.text() })));
}

const PLUGIN_TYPES: ReadonlyMap<string, string> = new Map([
  ["docker.volumedriver", "Volume"],
  ["docker.networkdriver", "Network"],
  ["docker.logdriver", "Log"],
]);

/** Plugins that the engine manages. Disabled ones cannot be used. */
function managedPluginsOf(plugins: JsonView | undefined): PluginDescription[] {
  return (plugins?.items() ?? []).flatMap((plugin) => {
    if (!plugin.at("Enabled").isTrue()) return [];
    const interfaces = plugin.at("Config", "Interface", "Types").items();
    return interfaces.flatMap((each) => {
      const type = PLUGIN_TYPES.get(textBefore(each.text(), "/"));
      return type === undefined ? [] : [{ type, name: plugin.at("Name").text() }];
    });
  });
}

function compareTexts(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
