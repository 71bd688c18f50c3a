import { messageOf } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { Wake } from "../../../system/async/wake.ts";
import { appliedStateOf } from "./applied-state.ts";
import type { AppliedState, NodeNetworksDeps } from "./node-networks-deps.ts";
import { PendingChanges } from "./pending-changes.ts";
import { RESYNC_INTERVAL_MS, Resync } from "./resync.ts";
import type { SyncParts } from "./sync-parts.ts";

const RETRY_MS = 1_000;

/**
 * Reconciles the kernel and the engine with the plan. Passes run one at a time; each handles all
 * changes received since the previous pass.
 */
export class SyncLoop {
  /** Error of the last pass, unless it concerns only one network or container. */
  failure: string | undefined;
  /** Undefined until the first version is applied. */
  applied: AppliedState | undefined;
  readonly #deps: NodeNetworksDeps;
  readonly #parts: SyncParts;
  readonly #resync: Resync;
  readonly #wake = new Wake();
  /** Planned changes that are not applied yet. A failed pass leaves them for the next pass. */
  #pending = new PendingChanges();

  constructor(deps: NodeNetworksDeps, parts: SyncParts) {
    this.#deps = deps;
    this.#parts = parts;
    const { plan, links, rules, dns, mesh, replies, balancers } = parts;
    this.#resync = new Resync(deps.clock, this.#isIdle, [
      async () => plan.networks.size === 0 || deps.kernel.watch(() => this.#onHostChange()),
      (signal) => links.resync(signal),
      (signal) => links.mtus.apply(rules, signal),
      (signal) => dns.check(signal),
      (signal) => mesh.check(links.meshPlan, signal),
      (signal) => replies.apply(true, signal),
      (signal) => rules.check(balancers.applied, this.#isIdle, signal),
    ]);
  }

  /** Requests a pass after the current one. */
  wake(): void {
    this.#wake.set();
  }

  /** Like `wake`, but also interrupts a resync of the links. */
  requestPass(): void {
    this.#parts.links.interruptResync();
    this.#wake.set();
  }

  async run(signal: AbortSignal): Promise<void> {
    const { finder, conntrack, resetter, peers } = this.#parts;
    await runConcurrently(signal, [
      (inner) => finder.run(inner),
      (inner) => this.#runPasses(inner),
      (inner) => conntrack.run(inner),
      (inner) => resetter.run(inner),
      (inner) => peers.run(inner),
    ]);
  }

  async #runPasses(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    const { mesh, saved, balancers, condition } = this.#parts;
    while (!signal.aborted) {
      let delayMs = RETRY_MS;
      try {
        const complete = await this.#pass(signal);
        this.failure = mesh.failure;
        const unplannedMs = Math.min(saved.restoreInMs, RESYNC_INTERVAL_MS);
        const resyncInMs = this.#parts.hasPlan ? this.#resync.dueInMs : unplannedMs;
        const pauseMs = balancers.pauseMs(clock.monotonicMs()) ?? Infinity;
        delayMs = Math.min(complete ? resyncInMs : RETRY_MS, pauseMs);
      } catch (error) {
        if (signal.aborted) return;
        this.failure = messageOf(error);
        this.#resync.restart();
        log.warn("network sync failed, retrying", { retryInMs: delayMs, reason: this.failure });
      }
      condition.changed();
      await this.#wake.wait(signal, { clock, ms: delayMs });
    }
  }

  /** Applies received changes, then resyncs if due. Returns false if a retry is needed. */
  async #pass(signal: AbortSignal): Promise<boolean> {
    const { clock, former } = this.#deps;
    const { saved, queue, peers, finder, links, ports, rules, balancers, replies } = this.#parts;
    const { dns, interimDns, readiness, pendingNames, condition } = this.#parts;
    const { conntrack, resetter, mesh, guard } = this.#parts;
    const restored = this.#parts.hasPlan ? undefined : await saved.restore(signal);
    if (restored && queue.isEmpty) {
      queue.put(restored.change, 0); // No manager gets an acknowledgement of this stream.
      peers.leaderless.resume(restored.excluded);
    }
    this.#drainQueue();
    const pending = this.#pending;
    finder.drainInto(rules);
    if (!this.#parts.hasPlan) {
      await links.undoCutOff(signal);
      await interimDns.serve(signal);
      return true; // Keep existing networks until a manager sends the state.
    }
    await former?.clearIfDue(signal);
    await links.sync(pending, false, signal);
    peers.invalidate();
    await ports.apply(links.meshPlan, pending.mesh, signal);
    await links.mtus.apply(rules, signal);
    const due = balancers.take(pending.balancers, clock.monotonicMs());
    await rules.apply(balancers.applied, due, signal);
    if (due.length > 0) balancers.startPause(clock.monotonicMs());
    await replies.apply(false, signal);
    this.#pending = new PendingChanges();
    const unserved = await dns.serve([...links.up.values()], signal);
    readiness.served = new Set(links.up.keys());
    pendingNames.allApplied();
    interimDns.release();
    // Acknowledge only once all containers are known: rules from before a restart may still route
    // to stopping tasks.
    if (finder.foundAll) this.#recordApplied(unserved);
    condition.changed();
    // The rules no longer route to removed tasks, so existing flows can be rebalanced.
    conntrack.schedule(pending, (networkId) => rules.containersOn(networkId));
    if (finder.foundAll) resetter.flush();
    if (this.#isIdle()) await mesh.recordFingerprint(signal);
    // During a deployment, the next batch would make the fingerprints obsolete.
    if (balancers.pauseMs(clock.monotonicMs()) === undefined)
      await rules.recordFingerprints(this.#isIdle, signal);
    await this.#resync.runIfDue(signal);
    // Subnet conflicts need no fast retry. The next resync detects changed addresses.
    return Object.keys(this.applied?.failed ?? {}).every((id) => guard.isBlocked(id));
  }

  #onHostChange(): void {
    this.#resync.onEvent();
    this.#wake.set();
  }

  readonly #isIdle = (): boolean => this.#parts.queue.isEmpty && !this.#parts.finder.hasResults;

  #drainQueue(): void {
    const { queue, plan, pendingNames, balancers, readiness, peers, resetter } = this.#parts;
    const changes = queue.take();
    for (const change of changes) {
      const planned = plan.apply(change);
      pendingNames.onPlanned(planned);
      balancers.onPlanned(planned.balancers);
      for (const { key } of planned.networks) readiness.served.delete(key);
      this.#pending.add(planned);
      peers.onPlanned(change);
      resetter.add(planned.dead ?? []);
    }
    this.#pending.add(plan.exclude(peers.avoided));
    if (this.#parts.hasPlan) this.#parts.saved.save(changes, peers.leaderless.excluded);
    pendingNames.allPlanned();
    this.#parts.condition.changed();
  }

  #recordApplied(unserved: ReadonlyMap<string, string>): void {
    const { plan, queue, links, rules, ports } = this.#parts;
    const failures = [...unserved, ...links.failed, ...rules.failures()];
    const applied = appliedStateOf(plan, queue.takenStream ?? 0, failures, ports.failure);
    if (!deepEqual(applied, this.applied)) this.applied = applied;
  }
}
