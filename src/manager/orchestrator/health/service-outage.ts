import {
  UpdateStatus_UpdateState,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { conditionOf } from "../../../model/node/condition.ts";
import { isEvacuated } from "../../../model/node/findings.ts";
import { waitReason } from "../../../model/status/reasons.ts";
import { troubleOf } from "../../../model/task/health.ts";
import { hasNeverListened } from "../../../model/task/readiness.ts";
import { isStopped } from "../../../model/task/stopped.ts";
import { nodeName, type ClusterView } from "../explain/cluster-view.ts";
import { isServing, isUnassigned, isWanted, newestOf } from "../task-order.ts";
import { currentOf, failuresOf, hasFailed, isLost, withoutInterruptions } from "./failures.ts";
import { answers, isSound } from "./outages.ts";

export type OutageCause =
  | "hostDown"
  | "hostSick"
  /** Its tasks fail during an update. */
  | "release"
  | "crash"
  | "unhealthy"
  | "unplaced"
  | "restarting"
  /** It has never run. */
  | "new"
  /** The operator has stopped it. */
  | "stopped"
  /** Its tasks run, but the requests to its site fail. */
  | "errors";

/** The reason why no task of a service works. */
export interface Outage {
  readonly cause: OutageCause;
  readonly service: Service;
  /** The node that is down or sick, or "". */
  readonly nodeId: string;
  /** A clause, such as "shop_db was on host2, which is down". */
  readonly text: string;
}

const { UPDATING, PAUSED, ROLLBACK_STARTED, ROLLBACK_PAUSED } = UpdateStatus_UpdateState;
const UNFINISHED: readonly UpdateStatus_UpdateState[] = [
  UPDATING,
  PAUSED,
  ROLLBACK_STARTED,
  ROLLBACK_PAUSED,
];

/** A task that waits for its predecessor's lease has not looked for a node yet. */
export function findsNoNode(task: Task): boolean {
  if (waitReason(task.status) === "lease") return false;
  return isWanted(task) && isUnassigned(task) && task.status.err !== "";
}

/** With `live-restore`, containers keep their traffic while only the engine is away, as in its upgrade. */
function outlivesEngine(tx: ClusterView, task: Task): boolean {
  const node = tx.nodes.get(task.nodeId);
  if (conditionOf(node) !== "faulty" || isEvacuated(node)) return false;
  return !LABELS.liveRestore.isSet(node?.description?.engine?.labels) && isSound(task);
}

/** Returns undefined while at least one task answers. */
export function outageOf(tx: ClusterView, service: Service): Outage | undefined {
  const tasks = tx.tasks.ofService(service.id);
  if (tasks.some((task) => answers(tx, task) || outlivesEngine(tx, task))) return undefined;
  const [cause, predicate, nodeId = ""] = diagnose(tx, service, tasks);
  return { cause, service, nodeId, text: `${service.spec.annotations.name} ${predicate}` };
}

type Diagnosis = readonly [cause: OutageCause, predicate: string, nodeId?: string];

function diagnose(
  tx: ClusterView,
  { spec, updateStatus }: Service,
  tasks: readonly Task[],
): Diagnosis {
  if (isStopped(spec)) return ["stopped", "is stopped"];
  const current = currentOf(tasks);
  if (!current) return ["new", "has no task yet"];
  const previous = newestOf(tasks.filter((task) => task !== current && !isUnassigned(task)));
  const host = hostFault(tx, current) ?? (isServing(current) ? undefined : hostFault(tx, previous));
  if (host) return host;
  const isUpdating = updateStatus?.startedAt && UNFINISHED.includes(updateStatus.state);
  const isCrashing = withoutInterruptions(failuresOf(current, tasks)).some(
    (task) => task === current || task === previous,
  );
  const trouble = troubleOf(current) ?? (hasNeverListened(current) ? "silent" : undefined);
  if (isUpdating && (isCrashing || trouble || updateStatus.state !== UPDATING))
    return ["release", "has failed after its update"];
  if (trouble)
    return ["unhealthy", trouble === "silent" ? "does not answer" : "fails its health check"];
  if (isCrashing || hasFailed(current)) return ["crash", "has exited"];
  if (findsNoNode(current)) return ["unplaced", "waits for a node"];
  return tasks.every(isWanted) ? ["new", "is starting"] : ["restarting", "is restarting"];
}

function hostFault(tx: ClusterView, task: Task | undefined): Diagnosis | undefined {
  if (!task) return undefined;
  const host = nodeName(tx, task.nodeId);
  if (isEvacuated(tx.nodes.get(task.nodeId)))
    return ["hostSick", `was on ${host}, which is unfit`, task.nodeId];
  return isLost(tx, task) ? ["hostDown", `was on ${host}, which is down`, task.nodeId] : undefined;
}
