import { messageOf } from "../../base/errors.ts";
import type { Cluster, Node } from "../../model/generated/types.ts";
import { dataPathAddressOf } from "../../model/labels/data-path.ts";
import { isUp } from "../../model/node/condition.ts";
import type { Clock } from "../../system/clock.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { controlOf, type ControlCall } from "../control-client.ts";
import { clusterInfo } from "../json/swarm-json.ts";
import { time } from "../json/time-json.ts";
import type { NodeControl } from "../node-control.ts";
import { SKEIN_VERSION } from "../../base/version.ts";
import { getCluster } from "./swarm.ts";
import { timestampOf } from "../../model/time.ts";
import { featureConflicts, gatedNode } from "../../model/node/feature-gate.ts";
import { RELEASE_FEATURES, hasFeature } from "../../model/node/features.ts";
import { labelWarnings, nodeLabelWarnings } from "../../model/labels/schema/checks.ts";
import { supportChecks, supportWarnings } from "../../model/labels/schema/support-warnings.ts";
import { displayName } from "../../model/node/node-name.ts";
import { redactSettings } from "../../model/access/rules/redact.ts";
import type { Role } from "../../model/access/rules/role.ts";
import { exposedNodes, plainOverlaysWarning } from "../../model/labels/encryption.ts";
import { reportsRemoval } from "../../model/status/stored-texts.ts";
import { listNames } from "../../base/text.ts";

type JsonObject = Readonly<Record<string, unknown>>;

/** Short, so that `info` still reports local state when the cluster is slow. */
const CLUSTER_TIMEOUT_MS = 5_000;

const TWO_MANAGERS =
  "WARNING: a swarm with two managers tolerates no manager failure: add a third, or demote one";

/** Combines the engine's `/info` response with this node's swarm state. */
export async function info(
  node: NodeControl,
  clock: Clock,
  signal: AbortSignal,
  role: Role = "admin",
): Promise<JsonObject> {
  const [engine, swarm] = await Promise.all([
    node.askEngine("/info", signal),
    swarmSection(node, clock, signal, role),
  ]);
  const base = engine ?? ownInfo(node, clock);
  const warnings = [...asArray(base["Warnings"]), ...asArray(swarm["Warnings"])];
  return { ...base, Swarm: swarm, Warnings: warnings.length === 0 ? null : warnings };
}

function asArray(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** Source: moby api/types/swarm Info. */
async function swarmSection(
  node: NodeControl,
  clock: Clock,
  signal: AbortSignal,
  role: Role,
): Promise<JsonObject> {
  const status = node.status();
  const hasCluster = status.controlAvailable && !reportsRemoval(status.error);
  const cluster = hasCluster ? await clusterSection(node, clock, signal, role) : {};
  const managers = status.remoteManagers.map(({ nodeId, address }) => ({
    NodeID: nodeId,
    Addr: address,
  }));
  const warnings = [
    ...[status.warning, status.networkWarning].flatMap((text) => (text ? `WARNING: ${text}` : [])),
    ...asArray(cluster["Warnings"]),
  ];
  return {
    NodeID: status.nodeId,
    NodeAddr: status.nodeAddress,
    LocalNodeState: status.localState,
    ControlAvailable: status.controlAvailable,
    Error: status.error,
    RemoteManagers: managers.length === 0 ? null : managers,
    ...cluster,
    ...(warnings.length > 0 && { Warnings: warnings }),
  };
}

async function clusterSection(
  node: NodeControl,
  clock: Clock,
  signal: AbortSignal,
  role: Role,
): Promise<JsonObject> {
  const control = controlOf(node, clock, CLUSTER_TIMEOUT_MS);
  try {
    const [cluster, { nodes }] = await Promise.all([
      getCluster(control, signal),
      control(ControlService.ListNodes, {}, signal),
    ]);
    const managers = nodes.filter(({ managerStatus }) => managerStatus !== undefined).length;
    const { labels } = cluster.spec.annotations;
    const warnings = [
      ...(managers === 2 ? [TWO_MANAGERS] : []),
      ...familyWarnings(nodes),
      ...exposureWarnings(cluster, nodes),
      ...(await featureWarnings(control, cluster, nodes, signal)),
      ...[
        ...labelWarnings("cluster", labels),
        ...supportWarnings(supportChecks("cluster", labels), nodes.map(gatedNode)),
        ...nodeLabelWarnings(nodes),
      ].map((text) => `WARNING: ${text}`),
    ];
    return {
      ...(nodes.length > 0 && { Nodes: nodes.length }),
      ...(managers > 0 && { Managers: managers }),
      Cluster: clusterInfo(
        role === "admin" ? cluster : { ...cluster, spec: redactSettings(cluster.spec) },
      ),
      ...(warnings.length > 0 && { Warnings: warnings }),
    };
  } catch (error) {
    return { Error: messageOf(error) };
  }
}

async function featureWarnings(
  control: ControlCall,
  cluster: Cluster,
  nodes: readonly Node[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (RELEASE_FEATURES.every((each) => nodes.every((node) => hasFeature(node, each)))) return [];
  const { services } = await control(ControlService.ListServices, {}, signal);
  return featureConflicts(services, () => nodes, cluster).map(
    ({ warning }) => `WARNING: ${warning}`,
  );
}

function exposureWarnings(cluster: Cluster, nodes: readonly Node[]): readonly string[] {
  const names = exposedNodes(cluster, nodes).map(displayName);
  if (names.length === 0) return [];
  return [plainOverlaysWarning(listNames(names.sort()))];
}

/** A tunnel has one IP version. Names the nodes that use the less common one. */
function familyWarnings(nodes: readonly Node[]): readonly string[] {
  const ready = nodes.filter(isUp);
  const ipv4 = ready.filter((node) => dataPathAddressOf(node).includes("."));
  const ipv6 = ready.filter((node) => dataPathAddressOf(node).includes(":"));
  const [minority, family] = ipv4.length < ipv6.length ? [ipv4, "IPv6"] : [ipv6, "IPv4"];
  if (minority.length === 0) return [];
  const names = minority.map(displayName).join(", ");
  return [
    `WARNING: overlay networks do not reach ${names}, because the other nodes use ${family}: join again with an ${family} --data-path-addr`,
  ];
}

/** Replaces the engine's response on nodes without a Docker Engine. */
function ownInfo(node: NodeControl, clock: Clock): JsonObject {
  const host = node.host();
  return {
    ID: node.status().nodeId,
    Containers: 0,
    ContainersRunning: 0,
    ContainersPaused: 0,
    ContainersStopped: 0,
    Images: 0,
    Driver: host.engine,
    DriverStatus: null,
    Plugins: { Volume: null, Network: null, Authorization: null, Log: null },
    MemoryLimit: true,
    SwapLimit: true,
    CpuCfsPeriod: true,
    CpuCfsQuota: true,
    CPUShares: true,
    CPUSet: true,
    PidsLimit: true,
    IPv4Forwarding: true,
    Debug: false,
    NFd: 0,
    OomKillDisable: false,
    NGoroutines: 0,
    SystemTime: time.write(timestampOf(clock.wallMs())),
    LoggingDriver: "none",
    CgroupDriver: "none",
    NEventsListener: 0,
    KernelVersion: host.kernelVersion,
    OperatingSystem: host.operatingSystem,
    OSVersion: "",
    OSType: "linux",
    Architecture: host.architecture,
    IndexServerAddress: "",
    RegistryConfig: null,
    NCPU: host.cpus,
    MemTotal: host.memoryBytes,
    GenericResources: null,
    DockerRootDir: "",
    HttpProxy: "",
    HttpsProxy: "",
    NoProxy: "",
    Name: host.hostname,
    Labels: [],
    ExperimentalBuild: false,
    ServerVersion: SKEIN_VERSION,
    Runtimes: null,
    DefaultRuntime: "",
    LiveRestoreEnabled: true,
    Isolation: "",
    InitBinary: "",
    ContainerdCommit: { ID: "", Expected: "" },
    RuncCommit: { ID: "", Expected: "" },
    InitCommit: { ID: "", Expected: "" },
    SecurityOptions: null,
  };
}
