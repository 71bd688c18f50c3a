import {
  PortConfig_PublishMode,
  type PortConfig,
  type Service,
  type ServiceSpec,
  type NetworkAttachmentConfig,
} from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { hasCanary } from "../orchestrator/update/canary-specs.ts";
import { invalid, precondition } from "../validation/refuse.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import { isIngress, needsIngress, networksOf } from "../allocator/attachments.ts";
import { nameOf } from "../store/filters.ts";
import type { ReadTx } from "../store/store.ts";
import { checkAddresses } from "../validation/validate-addresses.ts";
import { checkFeatures } from "../validation/validate-features.ts";
import { checkFixedAddresses } from "./check-fixed-addresses.ts";
import { checkRoutes, checkCaddyConfirms } from "../validation/validate-proxy.ts";
import { checkReferences } from "../validation/validate-references.ts";
import { checkRouteSettings } from "../validation/validate-route-settings.ts";
import { checkPorts } from "../validation/validate-service.ts";
import { checkTaskCount } from "../validation/validate-task-count.ts";
import { publishRules } from "../../model/labels/port-addresses.ts";
import { checkMountLimits } from "../validation/validate-mounts.ts";
import { checkEntryJob } from "../validation/validate-entry.ts";
import { checkSecondDatabase } from "./check-databases.ts";
import { checkConfirm } from "../validation/validate-standby.ts";
import { bridgeConstraint, bridgesOf } from "../../model/host-bridge.ts";
import { constraintsOf } from "../../model/task/requirements.ts";
import { nodeName } from "../orchestrator/explain/cluster-view.ts";

/** Checks a spec against the cluster's other objects. `stored` is the service before a change. */
export function checkSpec(tx: ReadTx, id: string, spec: ServiceSpec, stored?: Service): void {
  const old = stored?.spec;
  const keepsPorts =
    deepEqual(spec.endpoint, old?.endpoint) &&
    deepEqual(publishRules(spec.annotations.labels), publishRules(old?.annotations.labels));
  if (!keepsPorts) checkPorts(tx, id, spec.endpoint, spec.annotations);
  checkMountLimits(spec, old);
  if (!old) checkSecondDatabase(tx, spec);
  checkFeatures(tx, spec, old);
  checkEntryJob(spec);
  checkReferences(tx, spec.task);
  checkAddresses(spec, stored);
  checkRoutes(tx, spec, old, { allowsMove: true });
  checkRouteSettings(tx, spec, old);
  checkConfirm(spec, old);
  checkCaddyConfirms(tx.clusters.all()[0], spec, old);
  if (!old || changesNetworks(old, spec)) checkNetworks(tx, spec);
  checkBridges(tx, spec);
  checkFixedAddresses(tx, id, spec, old);
  checkTaskCount(tx, spec, old);
}

function checkBridges(tx: ReadTx, spec: ServiceSpec): void {
  for (const bridge of bridgesOf(spec, tx.networks)) {
    const constraint = bridgeConstraint(bridge);
    if (constraintsOf(spec.task).includes(constraint)) continue;
    precondition(
      `network ${bridge.network} is a bridge on ${nodeName(tx, bridge.nodeId)}: ` +
        `give the service the constraint ${constraint}, or take it off that network`,
    );
  }
}

/** The routing mesh has one target per port, so the stable tasks would fail for the whole pause. */
export function checkCanaryPorts(service: Service): void {
  if (!hasCanary(service)) return;
  const keyOf = ({ publishedPort, protocol }: PortConfig): string => `${publishedPort}/${protocol}`;
  const targets = new Map(
    meshPortsOf(service.previousSpec).map((port) => [keyOf(port), port.targetPort]),
  );
  for (const port of meshPortsOf(service.spec)) {
    const before = targets.get(keyOf(port)) ?? port.targetPort;
    if (before === port.targetPort) continue;
    invalid(
      `a canary cannot change the target of port ${port.publishedPort} from ${before} to ${port.targetPort}, ` +
        `because that applies to all tasks at once. Set ${LABELS.canary.key}=0 for this update`,
    );
  }
}

function meshPortsOf(spec: ServiceSpec | undefined): readonly PortConfig[] {
  return (spec?.endpoint?.ports ?? []).filter(
    ({ publishMode, publishedPort }) =>
      publishMode === PortConfig_PublishMode.INGRESS && publishedPort !== 0,
  );
}

/** Rejects a service spec with missing or duplicate networks, or an explicit ingress attachment. */
export function checkNetworks(tx: ReadTx, spec: ServiceSpec): void {
  const targets = networksOf(spec).map(({ target }) => target);
  for (const target of targets) {
    const network = tx.networks.get(target);
    if (!network) invalid(`network ${target} not found`);
    if (isIngress(network)) {
      const name = nameOf(network.spec.annotations);
      invalid(`Service cannot be explicitly attached to the ingress network "${name}"`);
    }
  }
  if (new Set(targets).size !== targets.length) {
    invalid("TaskSpec: a network is given twice");
  }
  if (needsIngress(spec.endpoint) && !tx.networks.all().some(isIngress)) {
    precondition("service needs ingress network, but no ingress network is present");
  }
}

/** True if the update changes the service's networks or starts using the routing mesh. */
export function changesNetworks(old: ServiceSpec | undefined, spec: ServiceSpec): boolean {
  const text = (networks: readonly NetworkAttachmentConfig[]): string =>
    networks.map(({ target }) => target).join(" ");
  const same = text(networksOf(old)) === text(networksOf(spec));
  return !same || (needsIngress(spec.endpoint) && !needsIngress(old?.endpoint));
}
