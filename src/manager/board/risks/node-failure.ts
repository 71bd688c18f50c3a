import { listNames } from "../../../base/text.ts";
import type { DataLoss, NodeFailure, ServiceLoss } from "../../../model/board/risks.ts";
import { compareNames, counted, figure } from "../../../model/board/text.ts";
import { durationText } from "../../../model/duration-text.ts";
import type { Node, Service, Task } from "../../../model/generated/types.ts";
import { keepingObstacle } from "../../../model/images/kept.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { isAnchor } from "../../../model/task/named-volumes.ts";
import { isServing } from "../../orchestrator/task-order.ts";
import { completeStandby } from "../../volumes/core/standby.ts";
import { hasCopy } from "../../volumes/core/volume-view.ts";
import { lossOf } from "../data/copies.ts";
import { spareManagers } from "../problems/cluster-problems.ts";
import { serviceName } from "../rows.ts";
import { failoverObstacleOf } from "./data-risks.ts";
import { entryOutlook } from "./entry-risks.ts";
import { uncheckedMs } from "./first-check.ts";
import type { Fate, Forecast } from "./forecast.ts";
import { homelessFiles } from "./homeless-files.ts";
import { patienceNotes } from "./patience-notes.ts";
import { withUnsavedWrites } from "./redis-risks.ts";
import type { RiskView } from "./risk-view.ts";
import { uncopiedNotes } from "./uncopied-notes.ts";
import { withOmissions } from "./omission-risks.ts";
import { bridgesOf } from "../../../model/host-bridge.ts";

const EFFECTS = ["away", "degraded", "interrupted"];
/** Times are estimates, so they are rounded up to this. */
const STEP_MS = 5000;

/** Describes the failure of a node, given the fates of its tasks. */
export function nodeFailure(
  view: RiskView,
  forecast: Forecast,
  node: Node,
  fates: readonly Fate[],
): NodeFailure {
  const isManager = view.managers.some((each) => each.nodeId === node.id && each.isReachable);
  const keepsQuorum = !isManager || spareManagers(view.managers) > 0;
  const stopped = keepsQuorum ? [] : forecast.leased.filter(({ nodeId }) => nodeId !== node.id);
  const own = Map.groupBy(fates, ({ service }) => service.id);
  const others = Map.groupBy(stopped, ({ serviceId }) => serviceId);
  const services = [...new Set([...own.keys(), ...others.keys()])]
    .flatMap((id) => view.tx.services.get(id) ?? [])
    .flatMap((service) => {
      const here = own.get(service.id) ?? [];
      const gone = [...here.map(({ task }) => task), ...(others.get(service.id) ?? [])];
      const left = forecast.running.get(service.id) - gone.filter(isServing).length;
      return serviceLoss(view, { service, fates: here, gone, left, keepsQuorum }) ?? [];
    })
    .map((loss) => forecast.dependents.extend(loss))
    .sort(
      (a, b) =>
        EFFECTS.indexOf(a.effect) - EFFECTS.indexOf(b.effect) || compareNames(a.name, b.name),
    );
  const replaced = keepsQuorum ? fates.filter(isReplaced) : [];
  const movedTasks = replaced.length;
  const unplaced = fates.filter(({ obstacles }) => obstacles.includes("room")).length;
  const entry = entryOutlook(view, node.id, keepsQuorum, forecast.stuckJobs);
  const notes = [
    ...imageNotes(view, node.id, replaced),
    ...patienceNotes(view, replaced),
    ...uncopiedNotes(view, fates),
    unplaced > 0 && `The other nodes lack room for ${counted(unplaced, "task")}.`,
    unplaced === 0 &&
      movedTasks > 0 &&
      `The other nodes have room for the ${counted(movedTasks, "task that moves", "tasks that move")}.`,
    !keepsQuorum && "The quorum is lost: no task is replaced, and nothing can be changed.",
    keepsQuorum && isManager && "The quorum holds.",
    entry?.text,
  ];
  return {
    id: node.id,
    name: displayName(node),
    services,
    data: dataLosses(view, node.id, fates),
    movedTasks,
    hasRoom: unplaced === 0,
    keepsQuorum,
    keepsEntry: entry?.holds ?? true,
    notes: notes.filter((each) => typeof each === "string"),
  };
}

export function isReplaced({ obstacles }: Fate): boolean {
  return obstacles.length === 0;
}

/** Returns the time until the first replacement can get requests. */
export function roundedDelayMs(fates: readonly Fate[]): number {
  const leastMs = Math.min(...fates.map((fate) => fate.delayMs + checkWaitMs(fate)));
  return Math.ceil(leastMs / STEP_MS) * STEP_MS;
}

function checkWaitMs({ task, target }: Fate): number {
  return target ? uncheckedMs(task, target) : 0;
}

/** Names the services whose replacements start only if a registry has their image. */
function imageNotes(
  { kept }: RiskView,
  failedId: string,
  replaced: readonly Fate[],
): readonly string[] {
  return [...Map.groupBy(replaced, ({ service }) => service)]
    .flatMap(([service, own]) => {
      const obstacle = own
        .map(({ target }) => target && keepingObstacle(kept, service, target, failedId))
        .find(Boolean);
      return obstacle
        ? `${serviceName(service)} may need its registry to start again, because ${obstacle}.`
        : [];
    })
    .sort();
}

interface Impact {
  readonly service: Service;
  readonly fates: readonly Fate[];
  /** Its tasks that stop. */
  readonly gone: readonly Task[];
  /** The number of its tasks that keep running. */
  readonly left: number;
  readonly keepsQuorum: boolean;
}

function serviceLoss(view: RiskView, impact: Impact): ServiceLoss | undefined {
  const { service, fates, gone, left, keepsQuorum } = impact;
  const replaced = keepsQuorum ? fates.filter(isReplaced) : [];
  const running = left + replaced.length;
  const loss = { id: service.id, name: serviceName(service), running };
  const stuck = fates.find((fate) => !isReplaced(fate));
  if (stuck?.obstacles.includes("global") === true && left > 0) return undefined;
  const reason = stuck ? reasonOf(view, stuck, keepsQuorum) : "there is no quorum";
  if (running === 0) return { ...loss, effect: "away", text: `stays away, because ${reason}` };
  const isShort = replaced.length < gone.length;
  const share = `runs ${figure(running)} of ${counted(left + gone.length, "replica")}, because ${reason}`;
  if (left > 0) return isShort ? { ...loss, effect: "degraded", text: share } : undefined;
  const awayMs = roundedDelayMs(replaced);
  const checkMs = Math.min(...replaced.map(checkWaitMs));
  const check =
    checkMs > STEP_MS
      ? `. That includes ${durationText(checkMs)} until its first health check`
      : "";
  const text = `is away for about ${durationText(awayMs)}, plus its start${check}${isShort ? `. It then ${share}` : ""}`;
  return { ...loss, effect: isShort ? "degraded" : "interrupted", awayMs, text };
}

function reasonOf(
  view: RiskView,
  { obstacles: [obstacle], volumes, service }: Fate,
  keepsQuorum: boolean,
): string {
  const [bridge] = bridgesOf(service.spec, view.tx.networks);
  if (bridge) return `no other node has its network ${bridge.name}`;
  if (obstacle === "global") return "it runs on no other node";
  if (obstacle === "constraint") return "no other node satisfies its constraints";
  if (obstacle === "restart") return "its restart condition allows no replacement";
  if (obstacle === "room") return "no other node has room for it";
  const hasCopies = volumes.every((name) => completeStandby(view.volumes, name));
  if (hasCopies && !keepsQuorum)
    return "its standby can take over only after the cluster is recovered (docs/troubleshoot/databases.md#if-the-cluster-is-lost)";
  const blocked = volumes.map((name) => failoverObstacleOf(view, name)).find(Boolean);
  if (blocked) return `its standby would not take over: ${blocked}`;
  return hasCopies
    ? `it waits for "skein volume failover ${volumes[0] ?? ""}"`
    : `it waits for its data in ${listNames(volumes)}`;
}

function dataLosses(view: RiskView, nodeId: string, fates: readonly Fate[]): readonly DataLoss[] {
  const { volumes } = view;
  const homed = volumes.homes
    .all()
    .filter((home) => home.nodeId === nodeId && !isAnchor(home.name))
    .filter(({ name }) => hasCopy(volumes, nodeId, name) !== false)
    .map(({ name }) => withUnsavedWrites(lossOf(view, nodeId, name), fates))
    .map((loss) => withOmissions(view, loss, fates));
  const homeless = [...new Set(fates.flatMap((fate) => homelessFiles(volumes, fate)))].map(
    (name): DataLoss => ({
      name,
      copy: "none",
      text: "has no home: its files stay on the node, and have no other copy",
    }),
  );
  return [...homed, ...homeless].sort((left, right) => compareNames(left.name, right.name));
}
