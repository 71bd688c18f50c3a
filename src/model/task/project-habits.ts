// Differences between the services of `skein up` and those of Swarm. They follow from a service label
// and not from the task's spec, so a release that adds one replaces no task.
import { fnv1a } from "../../base/bytes/fnv.ts";
import {
  Mount_Type,
  EndpointSpec_ResolutionMode,
  type Annotations,
  type ServiceSpec,
  type Task,
} from "../generated/types.ts";
import type { Labels } from "../labels/schema/label.ts";
import { LABELS } from "../labels/table.ts";
import { sharedStorageOf, writesStorage } from "./shared-storage.ts";
import { mountsWith } from "./mount-policies.ts";
import { engineNameOf } from "../host-bridge.ts";

/** That of a short container id. */
const HOSTNAME_LENGTH = 12;
/** Counts as 90 % of the host's memory. The programs of backups have 1000, and go first. */
const REPLACEABLE_OOM_SCORE = 900;
const TRAEFIK_NETWORK = "traefik.docker.network";

export function isOfProject({ labels }: Annotations): boolean {
  return LABELS.composeService.isSet(labels);
}

/** True if peers see the service's virtual IP as the source of its connections. */
export function hasOneAddress({ annotations, replicated, endpoint }: ServiceSpec): boolean {
  return (
    isOfProject(annotations) &&
    replicated !== undefined &&
    replicated.replicas <= 1 &&
    endpoint?.mode !== EndpointSpec_ResolutionMode.DNSRR &&
    !LABELS.composeVirtualIp.isSet(annotations.labels)
  );
}

export function isEngineSocket(path: string): boolean {
  return path.endsWith("/docker.sock");
}

export function hasTraefikRoute(labels: Labels = {}): boolean {
  return (
    labels["traefik.enable"] !== "false" &&
    Object.keys(labels).some((key) => key.startsWith("traefik."))
  );
}

/** True if failed checks do not end the task before its first success: it may be upgrading or recovering its data. */
export function awaitsFirstHealth(task: Task): boolean {
  return isProjectServer(task) && sharedStorageOf(task.spec).length > 0;
}

/**
 * Returns a default hostname that the task's replacements get too. Without data, it changes with the
 * spec, because old and new tasks overlap in an update. Peers resolve it, so users cannot choose its inputs.
 */
export function stableHostnameOf(task: Task): string | undefined {
  const { spec, networks, serviceId, slot, nodeId, specVersion } = task;
  if (!isProjectServer(task) || spec.container?.hostname !== "") return undefined;
  const needsEngineDefault =
    networks.some(({ network }) => network.spec.annotations.name === "host") ||
    // Such programs inspect their own container by its hostname.
    spec.container.mounts.some(
      ({ type, source }) => type === Mount_Type.BIND && isEngineSocket(source),
    );
  if (needsEngineDefault) return undefined;
  const hasData = mountsWith("hostname", spec).some(({ source }) => source !== "");
  const version = hasData ? 0 : (specVersion?.index ?? 0);
  const hash = fnv1a(`${slot || nodeId} ${version} ${serviceId}`);
  return hash.toString(16).slice(-HOSTNAME_LENGTH);
}

/** Returns the container's `oom_score_adj`. In a project, the kernel kills tasks with data last. */
export function oomScoreOf({ spec, serviceAnnotations }: Task): number {
  const own = Number(spec.container?.oomScoreAdj ?? 0);
  const isChosen = own !== 0 || LABELS.composeOomZero.isSet(serviceAnnotations.labels);
  return isChosen || !isOfProject(serviceAnnotations) || writesStorage(spec)
    ? own
    : REPLACEABLE_OOM_SCORE;
}

/** Traefik picks any network of a container, and cannot reach it on `ingress`. */
export function discoveryLabelsOf({ serviceAnnotations, spec, networks }: Task): Labels {
  const [only, ...others] = networks.filter(({ network }) => !network.spec.ingress);
  const isAmbiguous = only !== undefined && others.length === 0 && networks.length > 1;
  const isRouted = hasTraefikRoute(spec.container?.labels);
  return isOfProject(serviceAnnotations) && isAmbiguous && isRouted
    ? { [TRAEFIK_NETWORK]: engineNameOf(only.network) }
    : {};
}

export function isProjectServer({ serviceAnnotations, jobIteration }: Task): boolean {
  return isOfProject(serviceAnnotations) && jobIteration === undefined;
}
