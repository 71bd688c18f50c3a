import { tokenNames } from "../../model/access/api-token.ts";
import { must } from "../../base/assert.ts";
import { errorCodeOf } from "../../base/errors.ts";
import { VOLUME_HOMES } from "../../manager/volumes/volume-records.ts";
import {
  TaskState,
  makeListClustersRequest,
  makeListConfigsRequest,
  makeListNetworksRequest,
  makeListNodesRequest,
  makeListResourcesRequest,
  makeListSecretsRequest,
  makeListServicesRequest,
  makeListTasksRequest,
  makeListTasksRequest_Filters,
  makeListVolumesRequest,
} from "../../model/generated/types.ts";
import { STORE_PORT } from "../../model/images/reference.ts";
import { LABELS } from "../../model/labels/table.ts";
import { ENCRYPTED_OPTION } from "../../model/overlay-options.ts";
import type { UnaryMethod } from "../../system/rpc.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { diskVerdict } from "../../worker/diagnosis/diagnose.ts";
import { probeDisk } from "../../worker/doctor/probe-host.ts";
import { probeNetwork, probePort } from "../../worker/doctor/probe-network.ts";
import type { DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import type { JsonView } from "../../worker/engine/json-view.ts";
import type { Run } from "../../worker/network/kernel/programs.ts";
import { isDockerSocket } from "../../worker/socket/core/paths.ts";
import type {
  BusyPort,
  ClusterFacts,
  ContainerFacts,
  HostFacts,
  NeededPort,
} from "../../features/takeover/core/facts.ts";
import { anonymousMountsOf, containerNameOf } from "./kept-volumes.ts";
import { liveRestoreFile } from "./live-restore.ts";
import { hasBackups } from "../../model/status/backup-status.ts";
import { hasAlerts } from "../../model/status/alert-targets.ts";

/** Calls a manager of Docker or Skein with a manager's rights. */
export type ControlCall = <Request, Response>(
  method: UnaryMethod<Request, Response>,
  request: Request,
) => Promise<Response>;

const SERVICE_NAME_LABEL = "com.docker.swarm.service.name";

/** Only reads. */
export async function gatherClusterFacts(call: ControlCall): Promise<ClusterFacts> {
  const desiredStates = [TaskState.READY, TaskState.RUNNING, TaskState.COMPLETE];
  const filters = makeListTasksRequest_Filters({ desiredStates });
  const { clusters } = await call(ControlService.ListClusters, makeListClustersRequest());
  const { nodes } = await call(ControlService.ListNodes, makeListNodesRequest());
  const { services } = await call(ControlService.ListServices, makeListServicesRequest());
  const { tasks } = await call(ControlService.ListTasks, makeListTasksRequest({ filters }));
  const { networks } = await call(ControlService.ListNetworks, makeListNetworksRequest());
  const { secrets } = await call(ControlService.ListSecrets, makeListSecretsRequest());
  const { configs } = await call(ControlService.ListConfigs, makeListConfigsRequest());
  const { resources } = await call(ControlService.ListResources, makeListResourcesRequest());
  return {
    cluster: must(clusters[0], "a swarm has a cluster object"),
    nodes,
    services,
    tasks,
    networks,
    secrets: secrets.map(({ id, spec }) => ({
      id,
      name: spec.annotations.name,
      driver: spec.driver?.name ?? "",
    })),
    configIds: configs.map(({ id }) => id),
    csiVolumeNames: await listCsiVolumes(call).catch(noneIfUnimplemented),
    homes: VOLUME_HOMES.valuesIn(resources),
    tokenNames: tokenNames(resources),
    hasAlerts: hasAlerts(resources),
    hasBackups: hasBackups(resources),
  };
}

async function listCsiVolumes(call: ControlCall): Promise<readonly string[]> {
  const { volumes } = await call(ControlService.ListVolumes, makeListVolumesRequest());
  return volumes.map(({ spec }) => spec.annotations.name);
}

/** Engines before 23.0 have no CSI volumes. */
function noneIfUnimplemented(error: unknown): readonly never[] {
  if (errorCodeOf(error) !== "unimplemented") throw error;
  return [];
}

export interface HostProbe {
  readonly engine: DockerHttp;
  readonly run: Run;
  readonly stateDirectory: string;
  /** Undefined unless a pilot is about to start on this host. */
  readonly pilotPort?: number | undefined;
  /** Follows the swarm's data path port, which only managers know. */
  readonly wireGuardPort?: number;
}

/** Changes nothing in the engine. The kernel is probed as by `skein doctor`. */
export async function gatherHostFacts(probe: HostProbe, signal: AbortSignal): Promise<HostFacts> {
  const { engine, run } = probe;
  const info = await engine.call({ path: "/info" }, signal);
  const list = await engine.call({ path: "/containers/json" }, signal);
  const { programs, kernel, encryption } = await probeNetwork(run, signal);
  const disk = diskVerdict(await probeDisk(probe.stateDirectory, signal));
  // Source: moby daemon/config, IsSwarmCompatible.
  const hasNftables = info.at("FirewallBackend", "Driver").text().startsWith("nftables");
  const hasLiveRestore = info.at("LiveRestoreEnabled").isTrue();
  const endsLiveRestore = hasLiveRestore && (await liveRestoreFile(signal)) !== undefined;
  return {
    containers: list.requireList("the engine's list of containers").map(containerFactsOf),
    busyPorts: await findBusyPorts(probe, signal),
    diskProblem: disk.state === "failed" ? disk.detail : undefined,
    overlayProblem: programs ?? kernel,
    encryptionProblem: encryption,
    endsLiveRestore,
    swarmConflicts: [
      ...(hasLiveRestore && !endsLiveRestore ? ["live-restore"] : []),
      ...(hasNftables ? ["firewall-backend"] : []),
    ],
  };
}

/** A worker's engine has only the overlays that its containers use. */
export async function hasEncryptedOverlay(
  engine: DockerHttp,
  signal: AbortSignal,
): Promise<boolean> {
  const networks = (await engine.call({ path: "/networks" }, signal)).items();
  const options = networks.map((each) => each.at("Options", ENCRYPTED_OPTION));
  return options.some((option) => option.exists && option.text() !== "false");
}

function containerFactsOf(container: JsonView): ContainerFacts {
  const mounts = container.at("Mounts").items();
  return {
    name: containerNameOf(container),
    serviceName: container.at("Labels", SERVICE_NAME_LABEL).text(),
    anonymousVolumes: anonymousMountsOf(container).map(({ Target }) => Target),
    mountsSocket: mounts.some((mount) => isDockerSocket(mount.at("Source").text())),
    joinsByLabel: container.at("Labels", LABELS.network.key).exists,
  };
}

async function findBusyPorts(
  { run, pilotPort, wireGuardPort }: HostProbe,
  signal: AbortSignal,
): Promise<readonly BusyPort[]> {
  const needed: NeededPort[] = [{ purpose: "images", protocol: "tcp", port: STORE_PORT }];
  if (wireGuardPort !== undefined)
    needed.push({ purpose: "encryption", protocol: "udp", port: wireGuardPort });
  if (pilotPort !== undefined) needed.push({ purpose: "pilot", protocol: "tcp", port: pilotPort });
  const busy: BusyPort[] = [];
  for (const port of needed) {
    const { isInUse, owner } = await probePort(run, { ...port, purpose: "cluster" }, signal);
    if (isInUse) busy.push({ ...port, owner: owner?.name });
  }
  return busy;
}
