// A reboot holds the node, and labels it with its boot ID. The labels stay until the last host is
// done, so that a repeated command skips the hosts whose boot ID has changed.

import type { Mount } from "../../cli/engine-api/container.ts";
import type { Node, NodeSpec } from "../../cli/engine-api/node.ts";
import type { Service } from "../../cli/engine-api/service.ts";
import { ENDED_STATES, type Task } from "../../cli/engine-api/task.ts";
import { compareNames, counted } from "../../model/board/text.ts";
import { LABELS } from "../../model/labels/table.ts";
import type { HostFacts } from "./host-facts.ts";
import { runsSkein } from "./nodes.ts";
import { isLasting, isRunning, type Workload } from "./rolling.ts";

/** After this, an unfinished run counts as abandoned, and its hosts are rebooted again. */
const RESUME_MS = 24 * 3_600_000;
const UNASSIGNED_STATES = ["new", "allocated", "pending"];

export function hasRebooted(
  { Spec: { Labels: labels } }: Node,
  bootId: string,
  nowMs: number,
): boolean {
  const [formerId, atMs] = LABELS.reboot.read(labels)?.split(" ") ?? [];
  if (formerId === undefined || formerId === bootId) return false;
  return LABELS.hold.isSet(labels) || nowMs - Number(atMs) < RESUME_MS;
}

/** The unfinished run may be hours older than the update that needs this reboot. */
export function rebootReport(hostCount: number, skipped: readonly string[]): string {
  const report = `Rebooted ${counted(hostCount - skipped.length, "host")}.`;
  if (skipped.length === 0) return report;
  return `${report} Skipped ${skipped.join(", ")}, which an earlier run rebooted. For another reboot, run 'skein node reboot ${skipped.join(" ")}'.`;
}

/** Returns the reason why a hold of `node` prevents the reboot of `selected`. */
export function holdRefusal(node: Node, selected: readonly Node[]): string | undefined {
  const { Labels: labels } = node.Spec;
  const isSelected = selected.some(({ ID }) => ID === node.ID);
  if (isSelected && LABELS.movingVolumes.isSet(labels))
    return "its volumes are moving: wait for the drain";
  if (!LABELS.hold.isSet(labels)) return undefined;
  if (!LABELS.reboot.isSet(labels))
    return "its takeover or hand-back is unfinished: run that command again";
  return isSelected
    ? undefined
    : `its reboot is unfinished: name it too, or release it with 'skein node update --availability active ${node.ID}'`;
}

/** Returns the reason why the node would not return from a reboot. */
export function bootRefusal(
  { hasSystemd, disabledUnits }: HostFacts,
  node: Node,
): string | undefined {
  if (!hasSystemd) return "it has no systemd. Drain and reboot it by hand";
  const units = disabledUnits.filter((unit) => unit !== "skeind" || runsSkein(node));
  if (units.length === 0) return undefined;
  return `${units.join(" and ")} would not start at boot: run 'systemctl enable ${units.join(" ")}' there`;
}

/** Returns the IDs of the services that run only on the node, except those named in `down`. */
export function servicesToKeep(
  workload: Workload,
  nodeId: string,
  down: readonly string[],
): readonly string[] {
  const names = servicesDown(workload, nodeId, new Set()).filter((name) => !down.includes(name));
  return workload.services.flatMap(({ ID, Spec }) => (names.includes(Spec.Name ?? ID) ? ID : []));
}

/** Returns the reason why the reboot must not go on, once its hold has ended. */
export function cancellationOf({ Labels: labels, Availability }: NodeSpec): string | undefined {
  if (Availability === "drain" || LABELS.hold.isSet(labels)) return undefined;
  const failure = LABELS.rebootFailure.read(labels);
  return failure === undefined
    ? "another command has ended its hold"
    : `${failure}. The tasks keep running. Fix that, or accept the outage with --force.`;
}

/** A drained node has no tasks to hold. The leader cancels a hold that would stop one of `keptIds`. */
export function withHold(
  spec: NodeSpec,
  bootId: string,
  nowMs: number,
  keptIds: readonly string[] = [],
): NodeSpec {
  const { Availability: availability = "active" } = spec;
  const { [LABELS.rebootFailure.key]: _former, ...others } = spec.Labels ?? {};
  const labels = {
    ...others,
    [LABELS.reboot.key]: [bootId, Math.round(nowMs), ...keptIds].join(" "),
  };
  if (availability === "drain") return { ...spec, Labels: labels };
  return { ...spec, Availability: "pause", Labels: { [LABELS.hold.key]: availability, ...labels } };
}

/** An availability that the operator has set during the hold stays. */
export function withoutHold(spec: NodeSpec): NodeSpec | undefined {
  const { [LABELS.hold.key]: former, ...labels } = spec.Labels ?? {};
  if (former === undefined) return undefined;
  return {
    ...spec,
    Labels: labels,
    ...(spec.Availability === "pause" && { Availability: former }),
  };
}

export function withoutRebootLabel(spec: NodeSpec): NodeSpec | undefined {
  const { [LABELS.reboot.key]: label, ...labels } = spec.Labels ?? {};
  return label === undefined || LABELS.hold.isSet(labels) ? undefined : { ...spec, Labels: labels };
}

function isLive({ ServiceID, Status: { State } }: Task): boolean {
  return !!ServiceID && !ENDED_STATES.includes(State) && !UNASSIGNED_STATES.includes(State);
}

/** `tasks` are those of a held node. */
export function stopWait(tasks: readonly Task[]): string | undefined {
  const { length } = tasks.filter(isLive);
  return length > 0 ? `${counted(length, "task")} left` : undefined;
}

/**
 * Names the services that have no task while the node is held. `placeable` has the names of the
 * node's tasks, such as "web.1", for which another node has room.
 */
export function servicesDown(
  { nodes, services, tasks }: Workload,
  nodeId: string,
  placeable: ReadonlySet<string>,
): readonly string[] {
  const running = tasks.filter(isRunning);
  const here = running.filter(({ NodeID }) => NodeID === nodeId);
  const elsewhere = new Set(
    running.flatMap((task) => (task.NodeID === nodeId ? [] : task.ServiceID)),
  );
  return services
    .flatMap((service) => {
      const { Name: name = service.ID } = service.Spec;
      const own = here.filter(({ ServiceID }) => ServiceID === service.ID);
      if (own.length === 0) return [];
      if (!isLasting(service)) return [];
      const moves =
        getsStandIn(service, nodes) && own.some(({ Slot = 0 }) => placeable.has(`${name}.${Slot}`));
      return moves || elsewhere.has(service.ID) ? [] : name;
    })
    .sort(compareNames);
}

/** Names the jobs that have a task on the node. A reboot would make them begin again, or end them. */
export function jobsOn(
  { services, tasks }: Omit<Workload, "nodes">,
  nodeId: string,
): readonly string[] {
  const ids = new Set(
    tasks.flatMap((task) => (task.NodeID === nodeId && isLive(task) ? task.ServiceID : [])),
  );
  return services
    .flatMap((each) => (!isLasting(each) && ids.has(each.ID) ? (each.Spec.Name ?? each.ID) : []))
    .sort(compareNames);
}

/** Names the services whose next task on the host gets new anonymous volumes. */
export function servicesEmptied(
  { services, tasks }: Workload,
  facts: HostFacts,
): readonly string[] {
  const taskIds = new Set(facts.anonymousVolumeUsers.map((name) => name.split(".").at(-1)));
  const ids = new Set(tasks.flatMap(({ ID, ServiceID }) => (taskIds.has(ID) ? ServiceID : [])));
  return services
    .filter(isLasting)
    .flatMap(({ ID, Spec }) => (ids.has(ID) ? (Spec.Name ?? ID) : []))
    .sort(compareNames);
}

/** Predicts the leader's `findReplicaToMove`. */
function getsStandIn({ Spec: spec }: Service, nodes: readonly Node[]): boolean {
  const isData = ({ Type, Source = "", ReadOnly = false }: Mount): boolean =>
    Source !== "" && (Type === "volume" || (!ReadOnly && !Source.endsWith(".sock")));
  if (!spec.Mode?.Replicated || LABELS.atMostOne.read(spec.Labels)) return false;
  if (spec.TaskTemplate.ContainerSpec?.Mounts?.some(isData)) return false;
  const order = LABELS.drain.read(spec.Labels) ?? spec.UpdateConfig?.Order;
  // Leaders move a single replica since the release that has this label.
  const movesSingle = nodes.every(
    (node) => !node.ManagerStatus || LABELS.encryptSupport.isSet(node.Description.Engine?.Labels),
  );
  return Number(spec.Mode.Replicated.Replicas) > 1 || (movesSingle && order === "start-first");
}
