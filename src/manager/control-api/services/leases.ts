import {
  makeLeaseResult,
  type LeaseClaim,
  type LeaseResult,
  type Node,
  type RenewLeasesRequest,
  type RenewLeasesResponse,
  type TaskLease,
} from "../../../model/generated/types.ts";
import { MAX_LEASES_PER_CALL } from "../../../model/node/leases.ts";
import type { Clock } from "../../../system/clock.ts";
import { callerIdOf, serve, type Route } from "../../../system/rpc.ts";
import { RecoveryAgeCodec } from "../../../wire/generated/codecs.ts";
import { AgentsService } from "../../../wire/generated/services.ts";
import {
  closesWhenCutOff,
  peerAddressesOf,
  type ManagerAddress,
} from "../../orchestrator/moves/cut-off.ts";
import {
  findLeaseWait,
  gatedLease,
  mayHaveLease,
  newLease,
  renewedLease,
  type TimedLease,
} from "../../orchestrator/moves/leases.ts";
import {
  TASK_LEASES,
  leasesOf,
  putLease,
  removeLease,
} from "../../replicated-store/records/lease-records.ts";
import { ResourceKind } from "../../replicated-store/resources.ts";
import type { ReadTx, Store, WriteTx } from "../../store/store.ts";
import { invalid, notFound } from "../../validation/refuse.ts";
import { LEASE_WAIT } from "../../../model/status/stored-texts.ts";
import { isLeaseWithheld } from "../../recovery/withheld-leases.ts";
import { gateObstacle } from "../../volumes/core/gated-leases.ts";
import { recordResume } from "../../volumes/record-resume.ts";
import { volumeView } from "../../volumes/volume-records.ts";
import { mayWaiveLease, nextWaiver, outlastsLease } from "../../volumes/core/lease-waivers.ts";

const RECOVERY_AGE = new ResourceKind("skein.v1.RecoveryAge", RecoveryAgeCodec);
const RECOVERY_KEY = "cluster";

export interface LeaseDeps {
  readonly store: Store;
  readonly clock: Clock;
  /** Greater than 0 in a cluster that was forced or restored. */
  readonly epoch: () => number;
  readonly managers: () => readonly ManagerAddress[];
}

/**
 * Grants, renews and releases leases. Every grant and renewal is a write, so a deposed leader cannot
 * make one, and each later leader knows of it. Create it when the manager starts, also on a follower.
 */
export class Leases {
  readonly #deps: LeaseDeps;
  readonly #startedAtMs: number;
  /** Monotonic time at which this manager applied each lease. A renewal is a new object. */
  readonly #appliedAtMs = new WeakMap<TaskLease, number>();

  /** The route that agents call. */
  readonly routes: readonly Route[] = [
    serve(AgentsService.RenewLeases, async (request, context) => {
      if (Math.max(request.claims.length, request.releasedTaskIds.length) > MAX_LEASES_PER_CALL)
        invalid(`claims, released_task_ids: at most ${MAX_LEASES_PER_CALL} each`);
      const renew = (tx: WriteTx): RenewLeasesResponse =>
        this.#renew(tx, callerIdOf(context), request);
      return this.#deps.store.update(renew, { divisible: true });
    }),
  ];

  constructor(deps: LeaseDeps) {
    const { store, clock } = deps;
    this.#deps = deps;
    this.#startedAtMs = clock.monotonicMs();
    store.view((tx) => TASK_LEASES.keys(tx).forEach((taskId) => this.#find(tx, taskId)));
    store.onCommit(({ changes }) => {
      for (const change of changes) {
        const taskId = TASK_LEASES.keyChangedBy(change);
        if (taskId !== undefined) store.view((tx) => this.#find(tx, taskId));
      }
    });
  }

  /** Returns the time until the task has certainly stopped or lost its network. It is not positive once it has. */
  remainingMs(tx: ReadTx, taskId: string): number {
    return this.#find(tx, taskId)?.remainingMs ?? 0;
  }

  #renew(tx: WriteTx, nodeId: string, request: RenewLeasesRequest): RenewLeasesResponse {
    const node = tx.nodes.get(nodeId) ?? notFound("node", nodeId);
    for (const taskId of request.releasedTaskIds) {
      const lease = TASK_LEASES.get(tx, taskId);
      if (lease?.nodeId === nodeId) removeLease(tx, lease);
    }
    const recoveredMs = this.#recordRecoveryAge(tx);
    const results = request.claims.map((claim) =>
      makeLeaseResult({ taskId: claim.taskId, ...this.#grant(tx, node, claim, recoveredMs) }),
    );
    const needsPeers = results.some((each) => each.closesWhenCutOff);
    const peerAddresses = needsPeers ? peerAddressesOf(tx, nodeId, this.#deps.managers()) : [];
    return { results, peerAddresses };
  }

  #grant(tx: WriteTx, node: Node, claim: LeaseClaim, recoveredMs: number): Partial<LeaseResult> {
    const view = volumeView(tx);
    const task = tx.tasks.get(claim.taskId);
    const epoch = this.#deps.epoch();
    if (isLeaseWithheld(view, node, task))
      return { refusal: `${LEASE_WAIT}: its node has reported a fault` };
    const found = this.#find(tx, claim.taskId);
    const own = found?.lease.nodeId === node.id ? found : undefined;
    const isCurrent = task !== undefined && mayHaveLease(task);
    const mayResume = isCurrent && isResumable(own, epoch);
    const isUsable = claim.isHeld || (claim.isGated && mayResume);
    if (claim.isGated && !isUsable) return { refusal: `${LEASE_WAIT}: its lease has run out` };
    const outcome =
      own && (isUsable || recoveredMs >= own.lease.holdMs)
        ? renewedLease(tx, own)
        : this.#acquire(tx, node.id, claim, recoveredMs);
    if (typeof outcome === "string") return { refusal: outcome };
    const allowsGate = isCurrent && gateObstacle(view, task) === undefined;
    const lease =
      own && allowsGate && claim.isGated
        ? { ...gatedLease(task, outcome, own, claim), epoch }
        : outcome;
    const renewedMs = this.#renewedMs(own, isUsable);
    const isWaived = task !== undefined && mayWaiveLease(view, task);
    const waiver = nextWaiver(own?.lease.waiver ?? 0, claim, isWaived, this.#deps.clock.wallMs());
    putLease(tx, { ...lease, renewedMs, waiver });
    if (task && isUsable && !claim.isHeld) recordResume(tx, task, renewedMs);
    return {
      leaseMs: lease.leaseMs,
      allowsGate,
      mayResume,
      closesWhenCutOff:
        allowsGate && !isWaived && closesWhenCutOff(tx, task, this.#deps.managers()),
      isWaived,
      endedWaiver: isWaived ? 0 : waiver,
    };
  }

  /** A node also claims a lease that has run out, until its engine confirms the task's end. */
  #renewedMs(own: TimedLease | undefined, isUsable: boolean): number {
    return own && !isUsable ? own.lease.renewedMs : Math.floor(this.#deps.clock.wallMs());
  }

  /** Returns the lease to store, or the reason for a refusal. */
  #acquire(
    tx: WriteTx,
    nodeId: string,
    { taskId, isHeld }: LeaseClaim,
    recoveredMs: number,
  ): TaskLease | string {
    const task = tx.tasks.get(taskId);
    const service = task && tx.services.get(task.serviceId);
    if (task?.nodeId !== nodeId || !service || !mayHaveLease(task))
      return `${LEASE_WAIT}: this task is no longer meant to run`;
    const lease = newLease(tx, task, service);
    // A recovery has lost the record. The node's own lease still excludes all others.
    if (isHeld && recoveredMs < lease.holdMs) return lease;
    const leases = leasesOf(tx, lease.serviceName)
      .filter((other) => other.taskId !== taskId)
      .flatMap((other) => this.#find(tx, other.taskId) ?? []);
    const wallMs = this.#deps.clock.wallMs();
    const wait = findLeaseWait(tx, { task, service, leases, recoveredMs, wallMs });
    if (wait !== undefined) return wait;
    // A holder that returns must not renew a lease whose end this grant relies on.
    for (const old of leases)
      if (old.remainingMs <= 0 && !outlastsLease(volumeView(tx), tx.tasks.get(old.lease.taskId)))
        removeLease(tx, old.lease);
    return lease;
  }

  /** A lease that this manager sees for the first time counts as renewed just now. */
  #find(tx: ReadTx, taskId: string): TimedLease | undefined {
    const lease = TASK_LEASES.get(tx, taskId);
    if (!lease) return undefined;
    const nowMs = this.#deps.clock.monotonicMs();
    const appliedAtMs = this.#appliedAtMs.get(lease) ?? nowMs;
    this.#appliedAtMs.set(lease, appliedAtMs);
    return { lease, remainingMs: appliedAtMs + lease.holdMs - nowMs };
  }

  /**
   * Returns a lower bound of the time since a recovery, which starts a manager. It is stored whenever
   * it has doubled, so that a later restart does not repeat the wait.
   */
  #recordRecoveryAge(tx: WriteTx): number {
    const epoch = this.#deps.epoch();
    if (epoch === 0) return Infinity;
    const stored = RECOVERY_AGE.get(tx, RECOVERY_KEY);
    const storedMs = stored?.epoch === epoch ? stored.ageMs : 0;
    const ageMs = Math.floor(this.#deps.clock.monotonicMs() - this.#startedAtMs);
    if (ageMs > 2 * storedMs) RECOVERY_AGE.put(tx, RECOVERY_KEY, { epoch, ageMs });
    return Math.max(storedMs, ageMs);
  }
}

/** Every write that relies on the end of a lease deletes it, but a recovery may have lost that write. */
function isResumable(own: TimedLease | undefined, epoch: number): boolean {
  return own?.lease.isGated === true && own.lease.epoch === epoch;
}
