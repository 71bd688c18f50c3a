// A reboot holds the node, and labels it with its boot ID. The labels stay until the last host is
// done, so that a repeated command skips the hosts whose boot ID has changed.

import { err, ok, type Result } from "../../../base/result.ts";
import type { Node, NodeSpec } from "../../../cli/engine-api/node.ts";
import { ENDED_STATES, type Task } from "../../../cli/engine-api/task.ts";
import { counted } from "../../../model/board/text.ts";
import {
  NodeSpec_Availability,
  makeNodeSpec,
  type TaskChange,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { AVAILABILITIES, heldSpec, releasedSpec } from "../../../model/node/hold.ts";
import type { HostFacts } from "./host-facts.ts";
import { runsSkein } from "./nodes.ts";
import { isLasting, isRunning, namesOf, type Workload } from "./rolling.ts";

/** After this, an unfinished run counts as abandoned, and its hosts are rebooted again. */
const RESUME_MS = 24 * 3_600_000;
const UNASSIGNED_STATES = ["new", "allocated", "pending"];

interface RebootRequest {
  readonly node: Node;
  readonly facts: HostFacts;
  /** Of the machine that runs the command. */
  readonly ownBootId: string;
  readonly workload: Workload;
  /** The tasks in the leader's plan of the hold. Leaders of earlier releases list none. */
  readonly changes: readonly TaskChange[];
  readonly jobs: readonly string[];
  /** The services that first move to their standby. */
  readonly switched?: readonly string[];
  readonly force?: boolean;
  readonly renewAnonVolumes?: boolean;
}

/** Returns the host's line in the plan and the services that are known to be down, or a refusal. */
export function planReboot(
  request: RebootRequest,
): Result<{ readonly summary: string; readonly down: readonly string[] }, string> {
  const { node, facts, workload, changes, jobs, switched = [], force = false } = request;
  const refusal = bootRefusal(facts, node);
  if (refusal !== undefined) return err(refusal);
  if (request.ownBootId === facts.bootId)
    return err(
      "its reboot would end this command. Run it on another machine, or name only the other nodes",
    );
  const emptied = servicesEmptied(workload, facts).join(", ");
  if (emptied !== "" && request.renewAnonVolumes !== true)
    return err(
      `${emptied} would restart on empty anonymous volumes. Copy the data to named volumes, or add --renew-anon-volumes`,
    );
  // A task's name is its service's name and its slot, such as "web.1".
  const moved = changes.flatMap(({ name, from, to }) =>
    from && to ? name.replace(/\.\d+$/, "") : [],
  );
  const down = servicesOnlyOn(workload, node.ID).filter((name) => !moved.includes(name));
  const waiting = down.filter((name) => !switched.includes(name));
  const isPlanned = changes.some(({ from }) => from);
  const outage = isPlanned ? "down meanwhile" : "possibly down meanwhile";
  const parts = [
    jobs.length > 0 && `${force ? "interrupts" : "first waits for"} job ${jobs.join(", ")}`,
    switched.length > 0 && `down for seconds, while moving to the standby: ${switched.join(", ")}`,
    waiting.length > 0
      ? `${outage}: ${waiting.join(", ")}`
      : switched.length === 0 && "no service is down",
    emptied !== "" && `anonymous volumes start empty: ${emptied}`,
  ];
  // Without a plan no outage is expected, so any stand-in that fails cancels the reboot.
  return ok({
    down: isPlanned ? down : [],
    summary: ["reboot", ...parts.filter(Boolean)].join("; "),
  });
}

export function hasRebooted({ Spec: spec }: Node, bootId: string, nowMs: number): boolean {
  const [formerId, atMs] = LABELS.reboot.read(spec.Labels)?.split(" ") ?? [];
  if (formerId === undefined || formerId === bootId) return false;
  return LABELS.hold.isSet(spec.Labels) || nowMs - Number(atMs) < RESUME_MS;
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
  const names = servicesOnlyOn(workload, nodeId).filter((name) => !down.includes(name));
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
  const held = spec.Availability === "drain" ? spec : changedBy(heldSpec, spec);
  const {
    [LABELS.rebootFailure.key]: _former,
    // From now on, the hold keeps the node off the entry list.
    [LABELS.entryWithdrawn.key]: _withdrawn,
    ...labels
  } = held.Labels ?? {};
  const reboot = [bootId, Math.round(nowMs), ...keptIds].join(" ");
  return { ...held, Labels: { ...labels, [LABELS.reboot.key]: reboot } };
}

export function withoutHold(spec: NodeSpec): NodeSpec | undefined {
  return LABELS.hold.isSet(spec.Labels) ? changedBy(releasedSpec, spec) : undefined;
}

/** Applies a change of a stored spec to the API's form of it. */
function changedBy(change: typeof heldSpec, spec: NodeSpec): NodeSpec {
  const blank = makeNodeSpec();
  const all = Object.values(NodeSpec_Availability);
  const availability = all.find((each) => AVAILABILITIES[each] === spec.Availability);
  const annotations = { ...blank.annotations, labels: spec.Labels ?? {} };
  const next = change({ ...blank, annotations, availability: availability ?? blank.availability });
  const { labels } = next.annotations;
  return { ...spec, Availability: AVAILABILITIES[next.availability], Labels: labels };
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

/** Names the services that run only on the node. */
function servicesOnlyOn({ services, tasks }: Workload, nodeId: string): readonly string[] {
  const running = tasks.filter(isRunning);
  const upIds = new Set(running.flatMap((task) => (task.NodeID === nodeId ? [] : task.ServiceID)));
  return namesOf(services, running, (service) => isLasting(service) && !upIds.has(service.ID));
}

/** Names the jobs that have a task on the node. A reboot would make them begin again, or end them. */
export function jobsOn(
  { services, tasks }: Omit<Workload, "nodes">,
  nodeId: string,
): readonly string[] {
  const live = tasks.filter((task) => task.NodeID === nodeId && isLive(task));
  return namesOf(services, live, (service) => !isLasting(service));
}

/** Names the services whose next task on the host gets new anonymous volumes. */
export function servicesEmptied(workload: Workload, facts: HostFacts): readonly string[] {
  const taskIds = new Set(facts.anonymousVolumeUsers.map((name) => name.split(".").at(-1)));
  const users = workload.tasks.filter(({ ID }) => taskIds.has(ID));
  return namesOf(workload.services, users, isLasting);
}
