import { isAtMostOne } from "../../model/node/leases.ts";
import { validateStandby } from "./validate-standby.ts";
import { OperationalError } from "../../base/errors.ts";
import { parseConstraints } from "../../model/constraint.ts";
import {
  EndpointSpec_ResolutionMode,
  PortConfig_PublishMode,
  UpdateConfig_UpdateOrder,
  type Annotations,
  type EndpointSpec,
  type PortConfig,
  type RestartPolicy,
  type Service,
  type ServiceSpec,
  type TaskSpec,
  type UpdateConfig,
} from "../../model/generated/types.ts";
import { labelsSetBy, findLabelError } from "../../model/labels/schema/checks.ts";
import { LABELS } from "../../model/labels/table.ts";
import { portKey } from "../../model/task/port-key.ts";
import { isJobSpec, modeOf } from "../../model/task/service-mode.ts";
import { MAX_CONSTRAINTS, MAX_PREFERENCES } from "../../model/task/task-limits.ts";
import type { ReadTx } from "../store/store.ts";
import { labelsOf, nameOf } from "../store/filters.ts";
import { invalid, unimplemented } from "./refuse.ts";
import {
  validateCount,
  validateName,
  validateResources,
  validateDuration,
} from "./validate-common.ts";
import type { Labels, Scope } from "../../model/labels/schema/label.ts";
import { constraintsOf } from "../../model/task/requirements.ts";
import { validateContainer } from "./validate-container.ts";
import { validateReferences } from "./validate-references.ts";
import { validateTemplates } from "./validate-templates.ts";
import { validatePortAddresses } from "./validate-port-addresses.ts";
import { validateScaling } from "./validate-scaling.ts";
import { areDisjoint } from "../../model/labels/schema/host-subnets.ts";
import { isOfProject } from "../../model/task/project-habits.ts";
import { hostSubnetsOf } from "../../model/labels/port-addresses.ts";
import { requestedPort } from "../../model/labels/restricted-ports.ts";
import { FEATURES } from "../../model/node/features.ts";
import { gatedNode, gateRefusal, type Gate } from "../../model/node/feature-gate.ts";

/**
 * Validates a spec without reading the store. The checks run in the same order as in Swarm.
 * `storedLabels` and `stored` are the service's labels and spec before an update.
 */
export function validateServiceSpec(
  spec: ServiceSpec | undefined,
  storedLabels: Annotations["labels"] = {},
  stored?: ServiceSpec,
): asserts spec is ServiceSpec {
  if (!spec) invalid("spec: a service spec must be provided");
  validateName(spec.annotations);
  validateLabels("service", labelsSetBy(labelsOf(spec.annotations), storedLabels));
  validateLabels(
    "container",
    labelsSetBy(spec.task.container?.labels ?? {}, stored?.task.container?.labels ?? {}),
  );
  validateTask(spec.task, spec.annotations);
  validateMode(spec);
  validateUpdate(spec.update);
  validateUpdate(spec.rollback);
  validateStandby(spec);
  validateAtMostOne(spec);
  validateScaling(spec);
  validateEndpoint(spec.endpoint);
  validatePortAddresses(spec, stored);
  refuseUnsupported(spec);
}

function validateLabels(scope: Scope, labels: Labels): void {
  const error = findLabelError(scope, labels);
  if (error !== undefined)
    invalid(`${scope === "service" ? "Annotations" : "ContainerSpec"}: ${error}`);
}

function validateTask(task: TaskSpec, annotations: Annotations): void {
  validateResources(task.resources?.limits);
  validateResources(task.resources?.reservations);
  validateSwap(task.resources);
  validateRestart(task.restart);
  validateCount("Placement.Constraints", task.placement?.constraints, MAX_CONSTRAINTS);
  validateCount("Placement.Preferences", task.placement?.preferences, MAX_PREFERENCES);
  validateConstraints(constraintsOf(task));
  if (task.container) {
    validateReferences(task.container);
    validateContainer(task.container);
    validateTemplates(task.container, annotations);
  } else if (!task.attachment && !task.generic) {
    invalid("TaskSpec: missing runtime");
  }
}

/** Swarm reports invalid constraints with the code `unknown`. */
function validateConstraints(constraints: readonly string[]): void {
  const parsed = parseConstraints(constraints);
  if (!parsed.ok) throw new OperationalError("unknown", parsed.error);
}

function validateRestart(policy: RestartPolicy | undefined): void {
  validateDuration(policy?.delay, "restart-delay");
  validateDuration(policy?.window, "restart-window");
}

function validateMode(spec: ServiceSpec): void {
  const { replicated, replicatedJob, update } = spec;
  if (replicated && replicated.replicas < 0) invalid("Number of replicas must be non-negative");
  if (replicatedJob && replicatedJob.maxConcurrent < 0) {
    invalid("Maximum concurrent jobs must not be negative");
  }
  if (replicatedJob && replicatedJob.totalCompletions < 0) {
    invalid("Total completed jobs must not be negative");
  }
  if (modeOf(spec) === "") invalid("Unrecognized service mode");
  if (isJobSpec(spec) && update) invalid("Jobs may not have an update config");
}

function validateUpdate(update: UpdateConfig | undefined): void {
  if (!update) return;
  validateDuration(update.delay, "update-delay");
  validateDuration(update.monitor, "update-monitor");
  if (!(update.maxFailureRatio >= 0 && update.maxFailureRatio <= 1)) {
    invalid("TaskSpec: update-maxfailureratio cannot be less than 0 or bigger than 1");
  }
}

function validateAtMostOne(spec: ServiceSpec): void {
  const { labels } = spec.annotations;
  if (!isAtMostOne(labels)) return;
  const label = LABELS.atMostOne.read(labels) ? LABELS.atMostOne.key : `${LABELS.standby.key}=auto`;
  const refuse = (reason: string): never => invalid(`Annotations: ${label} ${reason}`);
  if (spec.global ?? spec.globalJob)
    refuse("needs a replicated mode: a global service runs a task on every node");
  const startsFirst = {
    "--update-order": spec.update?.order === UpdateConfig_UpdateOrder.START_FIRST,
    "--rollback-order": spec.rollback?.order === UpdateConfig_UpdateOrder.START_FIRST,
    "--drain": LABELS.drain.read(labels) === "start-first",
  };
  for (const [flag, isSet] of Object.entries(startsFirst))
    if (isSet) refuse(`excludes start-first, which runs two tasks at once: set ${flag} stop-first`);
}

function validateEndpoint(endpoint: EndpointSpec | undefined): void {
  if (!endpoint) return;
  if (endpoint.ports.some(isIngress) && endpoint.mode === EndpointSpec_ResolutionMode.DNSRR) {
    invalid("EndpointSpec: port published with ingress mode can't be used with dnsrr mode");
  }
  const published = endpoint.ports
    .filter((port) => port.publishedPort !== 0)
    .map((port) => portKey(port.protocol, port.publishedPort));
  if (new Set(published).size !== published.length) {
    invalid("EndpointSpec: duplicate published ports provided");
  }
  for (const { targetPort, publishedPort } of endpoint.ports) {
    for (const port of [targetPort, publishedPort]) {
      if (port > 65_535)
        invalid(`EndpointSpec: port ${port} is out of range: it must be at most 65535`);
    }
  }
}

/**
 * Rejects a port that another service requests or was allocated, unless both publish it in host
 * mode or can share it. Only `annotations` give the port addresses.
 * Source: swarmkit manager/controlapi checkPortConflicts, but inside the transaction.
 */
export function checkPorts(
  tx: {
    readonly services: Pick<ReadTx["services"], "publishing">;
    readonly nodes: Pick<ReadTx["nodes"], "all">;
  },
  serviceId: string,
  endpoint: EndpointSpec | undefined,
  annotations?: Annotations,
): void {
  const portsByService = new Map<string, ReadonlyMap<string, readonly PortConfig[]>>();
  let isShared = false;
  for (const wanted of endpoint?.ports ?? []) {
    if (wanted.publishedPort === 0) continue;
    const { protocol, publishedPort } = wanted;
    for (const service of tx.services.publishing(protocol, publishedPort)) {
      if (service.id === serviceId) continue;
      const used = portsByService.get(service.id) ?? portsByKey(service);
      portsByService.set(service.id, used);
      const clash = used
        .get(portKey(protocol, publishedPort))
        ?.find((port) => isIngress(wanted) || isIngress(port));
      if (!clash) continue;
      // An allocated port may have been requested without a number, and so with other addresses.
      const isRequested = service.spec.endpoint?.ports.includes(clash) === true;
      if (
        annotations &&
        isRequested &&
        canSharePort([annotations, wanted], [service.spec.annotations, clash])
      ) {
        isShared = true;
        continue;
      }
      const kind = isIngress(clash) ? "an ingress port" : "a host-published port";
      invalid(
        `port '${publishedPort}' is already in use by service ` +
          `'${nameOf(service.spec.annotations)}' (${service.id}) as ${kind}`,
      );
    }
  }
  const refusal = isShared ? gateRefusal(SHARED_PORTS, tx.nodes.all().map(gatedNode)) : undefined;
  if (refusal !== undefined) throw new OperationalError("failedPrecondition", refusal);
}

/** An earlier node would serve only one of the services. Not in `GATES`, because one spec does not show the use. */
const SHARED_PORTS: Gate = {
  feature: FEATURES.sharedPorts,
  includesWorkers: true,
  isAddedBy: () => false,
};

type PortClaim = readonly [Annotations, PortConfig];

/** As under Compose, services of projects can publish one port on different host addresses. */
function canSharePort(one: PortClaim, other: PortClaim): boolean {
  const subnetsOf = ([annotations, port]: PortClaim): readonly string[] | undefined =>
    isOfProject(annotations) ? hostSubnetsOf(annotations.labels, requestedPort(port)) : undefined;
  return areDisjoint(subnetsOf(one), subnetsOf(other));
}

/** Groups the service's requested and allocated ports by protocol and number. */
function portsByKey({ spec, endpoint }: Service): ReadonlyMap<string, readonly PortConfig[]> {
  const groups = new Map<string, PortConfig[]>();
  for (const port of [...(spec.endpoint?.ports ?? []), ...(endpoint?.ports ?? [])]) {
    const key = portKey(port.protocol, port.publishedPort);
    const group = groups.get(key);
    if (group) group.push(port);
    else groups.set(key, [port]);
  }
  return groups;
}

function isIngress({ publishMode }: PortConfig): boolean {
  return publishMode === PortConfig_PublishMode.INGRESS;
}

function validateSwap(resources: TaskSpec["resources"]): void {
  const { swapBytes, memorySwappiness = -1, limits } = resources ?? {};
  if (memorySwappiness < -1 || memorySwappiness > 100)
    invalid(
      `MemorySwappiness: ${memorySwappiness} must be between 0 and 100, or -1 for the default`,
    );
  if (swapBytes === undefined) return;
  if (swapBytes < -1) invalid(`SwapBytes: ${swapBytes} must be at least 0, or -1 for unlimited`);
  // Docker's message, followed by the remedy.
  if (!limits?.memoryBytes)
    invalid(
      "memory swap provided, but no memory-limit was set: set Limits.MemoryBytes or leave out SwapBytes",
    );
}

export function refuseUnsupported({ task }: ServiceSpec): void {
  if (task.attachment !== undefined || task.generic !== undefined)
    unimplemented("RuntimeSpec: unimplemented runtime in service spec");
}
