// A task on a sick or silent node may still answer, and so may one that is not ready. Nodes use it while no other
// task of its service serves, and probe it if its node is down. Docker Engines and earlier releases read only `serving`.

import {
  TaskState,
  type Node,
  type OverlayEndpoint,
  type OverlayPeer,
  type Task,
} from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { conditionOf, isConnected, isShutDown, serves } from "../../model/node/condition.ts";
import { isEvacuated, isUnfit, onlyEngineHangs } from "../../model/node/findings.ts";
import { needsLease } from "../../model/node/leases.ts";
import {
  acceptsAnyCopy,
  mountsNamedVolume,
  namedVolumesOf,
} from "../../model/task/named-volumes.ts";
import {
  isOnNetwork,
  getsTraffic,
  isStartingMember,
  isStopping,
} from "../assignment/describe-networks.ts";
import { endpointKeys, nodeNetworks, type NetworkEntryKey } from "../assignment/network-usage.ts";
import { isLeaseWithheld } from "../recovery/withheld-leases.ts";
import { TASK_LEASES } from "../replicated-store/records/lease-records.ts";
import type { Change, ReadTx } from "../store/store.ts";
import { failureOf } from "../volumes/core/standby-state.ts";
import { standbyRecordOf } from "../volumes/core/standby.ts";
import { isMarked, type VolumeView } from "../volumes/core/volume-view.ts";
import { volumeView } from "../volumes/volume-records.ts";
import { outlastsLease } from "../volumes/core/lease-waivers.ts";
import { STACK_LABEL } from "../../model/labels/stack-labels.ts";
import { findProxy } from "../../model/proxy/proxy-service.ts";
import { routesOf } from "../../model/proxy/routes.ts";
import { isOfProject } from "../../model/task/project-habits.ts";
import { awaitsAnswers, readinessOf } from "../../model/task/readiness.ts";
import { namesMissingAnswer } from "../../model/status/stored-texts.ts";
import { writesStorage } from "../../model/task/shared-storage.ts";

/** A "withdrawn" task is about to lose its data or lease, and a "fenced" one has lost it. */
type Standing = "usable" | "withdrawn" | "fenced";

export function withLastResort(
  tx: ReadTx,
  endpoint: OverlayEndpoint | undefined,
): OverlayEndpoint | undefined {
  const node = endpoint && tx.nodes.get(endpoint.nodeId);
  if (!endpoint || !node || (endpoint.serving && !isInDoubt(node))) return endpoint;
  const task = tx.tasks.get(endpoint.taskId);
  if (!task) return endpoint;
  if (!isInDoubt(node)) {
    const isLeaving =
      task.status.state === TaskState.RUNNING && (isStopping(task) || isShutDown(node));
    const isLastResort = isLeaving
      ? servesSites(tx, task)
      : isUnready(task) && !tx.tasks.ofService(task.serviceId).some(getsTraffic);
    return isLastResort ? { ...endpoint, isLastResort } : endpoint;
  }
  const standing = standingOf(tx, node, task);
  if (standing === "usable") return { ...endpoint, isLastResort: getsTraffic(task) };
  // The node may never confirm the task's end, and its clients must not wait for that.
  const givenUp = endpoint.givenUp || (standing === "fenced" && isStopping(task));
  return { ...endpoint, serving: false, starting: false, givenUp };
}

/** True if a task with a route or port is healthy, but fails its readiness probes. It may show an upgrade page. */
function isUnready(task: Task): boolean {
  if (!isStartingMember(task) || !awaitsAnswers(task)) return false;
  return namesMissingAnswer(task.status) && readinessOf(task).probes.some(({ port }) => port > 0);
}

/** True for a task such as a site's database. It stays in use until it stops, for the requests in progress. */
export function servesSites(tx: ReadTx, { spec, serviceAnnotations, serviceId }: Task): boolean {
  if (!isOfProject(serviceAnnotations) || !writesStorage(spec) || !findProxy(tx.services))
    return false;
  const stack = serviceAnnotations.labels[STACK_LABEL];
  const sites = tx.services
    .all()
    .filter(
      (each) =>
        each.spec.annotations.labels[STACK_LABEL] === stack && routesOf(each.spec).length > 0,
    );
  return sites.length > 0 && sites.every(({ id }) => id !== serviceId);
}

export function withCondition(tx: ReadTx, peer: OverlayPeer | undefined): OverlayPeer | undefined {
  return (
    peer && { ...peer, isDown: !serves(tx.nodes.get(peer.nodeId)), isTrusted: onlyReports(tx) }
  );
}

/** Finds the entries for which a commit changes the results of the functions above. */
export class LastResorts {
  /** The tasks with a volume or a lease on the nodes in doubt. Usually empty. */
  readonly #standings = new Map<string, Standing>();
  #onlyReports: boolean;

  constructor(tx: ReadTx) {
    this.#onlyReports = onlyReports(tx);
    for (const { id } of tx.nodes.all().filter(isInDoubt))
      for (const task of tx.tasks.onNode(id)) this.#track(tx, task.id);
  }

  applyChanges(changes: readonly Change[], tx: ReadTx): readonly NetworkEntryKey[] {
    const moved = [...this.#standings].flatMap(([id, before]) =>
      this.#track(tx, id) === before ? [] : (tx.tasks.get(id) ?? []),
    );
    return [...moved.flatMap(endpointKeys), ...changes.flatMap((each) => this.#apply(each, tx))];
  }

  #apply(change: Change, tx: ReadTx): readonly NetworkEntryKey[] {
    if (change.kind === "task" && change.object.networks.length > 0) {
      const { object: task } = change;
      this.#track(tx, task.id);
      const before = change.action === "update" ? change.previous : undefined;
      if (isOfProject(task.serviceAnnotations) && getsTraffic(before) !== getsTraffic(task))
        return tx.tasks.ofService(task.serviceId).filter(isUnready).flatMap(endpointKeys);
      if (before && isUnready(before) !== isUnready(task)) return endpointKeys(task);
    }
    if (change.kind === "cluster" && this.#onlyReports !== onlyReports(tx)) {
      this.#onlyReports = !this.#onlyReports;
      return tx.nodes.all().flatMap(peerKeys);
    }
    if (change.kind !== "node" || change.action !== "update") return [];
    const { previous, object: node } = change;
    const tasks = isInDoubt(previous) === isInDoubt(node) ? [] : tx.tasks.onNode(node.id);
    for (const { id } of tasks) this.#track(tx, id);
    const peers = serves(previous) === serves(node) ? [] : peerKeys(node);
    return [...peers, ...tasks.flatMap(endpointKeys)];
  }

  #track(tx: ReadTx, taskId: string): Standing | undefined {
    const task = tx.tasks.get(taskId);
    const node = task && isOnNetwork(task) ? tx.nodes.get(task.nodeId) : undefined;
    if (task && node && isInDoubt(node) && (needsLease(task) || mountsNamedVolume(task.spec)))
      this.#standings.set(taskId, standingOf(tx, node, task));
    else this.#standings.delete(taskId);
    return this.#standings.get(taskId);
  }
}

/** A host that shuts down is in no doubt: it stops its tasks. */
function isInDoubt(node: Node | undefined): boolean {
  return node !== undefined && (isUnfit(node) || !serves(node)) && !isShutDown(node);
}

function standingOf(tx: ReadTx, node: Node, task: Task): Standing {
  const view = volumeView(tx);
  const isSuperseded = ({ name }: { readonly name: string }): boolean =>
    view.homes.get(name)?.supersededNodeIds.includes(node.id) === true ||
    isMarked(view, node.id, name);
  if (!acceptsAnyCopy(task) && namedVolumesOf(task).some(isSuperseded)) return "fenced";
  if (!needsLease(task) || task.status.state !== TaskState.RUNNING) return "usable";
  if (TASK_LEASES.get(tx, task.id) === undefined) return "fenced";
  if (outlastsLease(view, task) || sendsLastWrites(view, node, task)) return "usable";
  // The standby waits for a daemon that was stopped.
  if (view.awaitedHomeOf?.(node.id)?.cause === "stop") return "usable";
  const mayRenew = isConnected(node) || serves(node);
  // While a lease runs out, the failover would lose every further write.
  return mayRenew && !isLeaseWithheld(view, node, task) ? "usable" : "withdrawn";
}

/** True if the failover will first fetch the task's writes, so it can serve until its lease ends. */
function sendsLastWrites(view: VolumeView, node: Node, task: Task): boolean {
  const onlyLacksEngine = conditionOf(node) === "faulty" && !isEvacuated(node);
  const canSend = onlyLacksEngine || (isConnected(node) && onlyEngineHangs(node));
  if (!canSend || !getsTraffic(task)) return false;
  const records = namedVolumesOf(task).flatMap(({ name }) => standbyRecordOf(view, name) ?? []);
  return records.length > 0 && records.every((each) => failureOf(each, "copy") === "");
}

function onlyReports(tx: ReadTx): boolean {
  return LABELS.sickHosts.read(tx.clusters.all()[0]?.spec.annotations.labels) === "report";
}

function peerKeys(node: Node): readonly NetworkEntryKey[] {
  return nodeNetworks(node).map((networkId) => ({ networkId, kind: "peer", id: node.id }));
}
