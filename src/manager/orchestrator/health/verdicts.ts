import type { Service, Task } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { serves } from "../../../model/node/condition.ts";
import { VERDICT_RENEWAL_MS, checkIntervalMs } from "../../../model/task/health-times.ts";
import {
  troubleOf,
  verdictOf,
  type HealthVerdict,
  type VerdictKind,
} from "../../../model/task/health.ts";
import { durationMs } from "../../../model/time.ts";
import { isDirty } from "../dirty.ts";
import { tasksInSlotOf, type ClusterView } from "../explain/cluster-view.ts";
import { mayRestart } from "../restart.ts";
import { isUnassigned, isWanted, newestOf, type AgeOf } from "../task-order.ts";
import { isUpdating } from "../update/update-slots.ts";
import { OUTAGE_MARGIN_MS, isAway, works } from "./outages.ts";

/** If all replicas fail for this long, one is replaced, which shows whether a restart helps. */
const TRIAL_MS = 60_000;
/** No outage excuses a task for longer: it may hang for a reason of its own. */
export const MAX_KEPT_MS = 30 * 60_000;
const MAX_ROUND_MS = 120_000;
/** Assumed duration of a check without a timeout in its spec. */
const USUAL_CHECK_MS = 5000;
const REPORT_MS = 2000;

export interface HealthView {
  readonly cluster: ClusterView;
  readonly service: Service;
  readonly dependencies: readonly Service[];
  readonly nowMs: number;
  readonly ageMs: AgeOf;
}

/** Returns a verdict for each task of the service that has a trouble, by task id. */
export function judgeHealth(view: HealthView): ReadonlyMap<string, HealthVerdict> {
  const { cluster, service, dependencies, nowMs, ageMs } = view;
  const replicas = cluster.tasks.ofService(service.id).filter((task) => canServe(cluster, task));
  const troubled = replicas.filter((task) => troubleOf(task) !== undefined);
  const dependency = dependencies.find((each) => isAway(cluster, each))?.spec.annotations.name;
  const mayAvoid =
    LABELS.sickHosts.read(cluster.clusters.all()[0]?.spec.annotations.labels) === "heal";
  const common = kindOf(cluster, replicas, dependency !== undefined);
  const trial = common === "allFail" ? trialOf(cluster, replicas) : undefined;
  const judge = (task: Task): HealthVerdict => {
    const last = verdictOf(task);
    if (last?.kind === "stop") return last;
    const isSilent = troubleOf(task) === "silent";
    const kind = isSilent && !mayAvoid ? "reportOnly" : common;
    const sinceMs = last?.kind === kind ? last.sinceMs : Math.floor(nowMs);
    const verdict = { kind, sinceMs, renewals: 0, dependency: dependency ?? "" };
    if (isSilent) return verdict;
    const waitedMs = ageMs(task, sinceMs);
    const limitMs = task === trial ? TRIAL_MS + roundMs(task) : patienceMs(view, task, verdict);
    if (waitedMs >= limitMs || isMonitored(view, task)) return { ...verdict, kind: "stop" };
    return { ...verdict, renewals: Math.floor(waitedMs / VERDICT_RENEWAL_MS) };
  };
  return new Map(troubled.map((task) => [task.id, judge(task)]));
}

/** Includes tasks that are about to start, but not those that are lost or fit on no node. */
function canServe(cluster: ClusterView, task: Task): boolean {
  if (!isWanted(task)) return false;
  return isUnassigned(task) ? task.status.err === "" : serves(cluster.nodes.get(task.nodeId));
}

function kindOf(cluster: ClusterView, replicas: readonly Task[], isMissing: boolean): VerdictKind {
  if (replicas.some((task) => works(cluster, task))) return "avoided";
  if (isMissing) return "dependencyAway";
  return replicas.length > 1 ? "allFail" : "alone";
}

/** There is no further trial while a replica is stopping or starting. */
function trialOf(cluster: ClusterView, replicas: readonly Task[]): Task | undefined {
  if (!replicas.every((task) => verdictOf(task)?.kind === "allFail")) return undefined;
  const task = newestOf(replicas.filter((each) => troubleOf(each) === "unhealthy"));
  return task && mayRestart(task, tasksInSlotOf(cluster, task)) ? task : undefined;
}

function patienceMs({ dependencies }: HealthView, task: Task, verdict: HealthVerdict): number {
  if (verdict.kind === "avoided") return verdict.dependency === "" ? roundMs(task) : MAX_ROUND_MS;
  if (verdict.kind !== "alone") return MAX_KEPT_MS;
  return dependencies.length > 0 ? roundMs(task) + OUTAGE_MARGIN_MS : 0;
}

/** Time in which every replica is checked once more, so that a common failure or recovery shows. */
function roundMs(task: Task): number {
  const checkMs = durationMs(task.spec.container?.healthcheck?.timeout, 0) || USUAL_CHECK_MS;
  return Math.min(checkIntervalMs(task) + checkMs + REPORT_MS, MAX_ROUND_MS);
}

/** An update must see its new tasks fail, or a bad release would stay. */
function isMonitored({ cluster, service }: HealthView, task: Task): boolean {
  return isUpdating(service) && !isDirty(service, task, cluster.nodes.get(task.nodeId));
}
