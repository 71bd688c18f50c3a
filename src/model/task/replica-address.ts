// The only task of a project's service can have the service's first virtual IPv4 address on its own
// interface. That is its replica address. The network still carries the task's allocated address.
import { textBefore } from "../../base/text.ts";
import { UpdateConfig_UpdateOrder, type Service, type Task } from "../generated/types.ts";
import { replicaRangeOf } from "../labels/autoscaling.ts";
import { drainsStartFirst } from "../labels/service-options.ts";
import { LABELS } from "../labels/table.ts";
import { hasOneAddress } from "./project-habits.ts";

/** Tasks that overlap need different addresses to tell each other apart. */
export function takesReplicaAddress(task: Task, service: Service): boolean {
  const { spec } = service;
  return (
    hasOneAddress(spec) &&
    replicaRangeOf(spec) === undefined &&
    !drainsStartFirst(service) &&
    spec.update?.order !== UpdateConfig_UpdateOrder.START_FIRST &&
    !managesOwnNetwork(task)
  );
}

/** A VPN gateway that masquerades, or a runtime with its own network stack, would bypass the translation. */
function managesOwnNetwork({ spec, serviceAnnotations }: Task): boolean {
  return (
    LABELS.privileged.read(serviceAnnotations.labels) ||
    LABELS.runtime.isSet(serviceAnnotations.labels) ||
    (spec.container?.capabilityAdd ?? []).some((each) => /^(CAP_)?(NET_ADMIN|ALL)$/i.test(each))
  );
}

export function hasReplicaAddress({ annotations }: Task): boolean {
  return LABELS.replicaAddress.isSet(annotations.labels);
}

export function withoutReplicaAddress(task: Task): Task {
  const { [LABELS.replicaAddress.key]: _mark, ...labels } = task.annotations.labels;
  return { ...task, annotations: { ...task.annotations, labels } };
}

/** Has no prefix length. With several IPv4 subnets, the task's own address could be in another one. */
export function replicaAddressOf(task: Task, networkId: string): string | undefined {
  if (!hasReplicaAddress(task)) return undefined;
  const network = task.networks.find((each) => each.network.id === networkId)?.network;
  const subnets = network?.ipam?.configs.filter(({ subnet }) => !subnet.includes(":"));
  if (subnets?.length !== 1 || network?.spec.ingress) return undefined;
  const virtual = task.endpoint?.virtualIps.find(
    (each) => each.networkId === networkId && !each.addr.includes(":"),
  );
  return virtual && textBefore(virtual.addr, "/");
}
