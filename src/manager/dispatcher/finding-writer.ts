import { OperationalError } from "../../base/errors.ts";
import { TaskState, type Node, type Task } from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { findingOf, isUnfit, withFinding } from "../../model/node/findings.ts";
import { needsLease } from "../../model/node/leases.ts";
import { displayName } from "../../model/node/node-name.ts";
import { readSymptoms } from "../../model/node/symptoms.ts";
import { writesStorage } from "../../model/task/shared-storage.ts";
import { Wake } from "../../system/async/wake.ts";
import { HeartbeatExtensionCodec } from "../../wire/generated/codecs.ts";
import type { Change, ReadTx } from "../store/store.ts";
import { judge } from "./core/judgement.ts";
import { Observations } from "./core/observations.ts";
import type { DispatcherDeps } from "./dispatcher-deps.ts";

type Deps = Pick<DispatcherDeps, "store" | "clock" | "log">;

/** Also limits the writes that changing reports can cause. */
const REVIEW_MS = 1_000;
/** Time for the nodes to report to a new leader. */
const FIRST_REVIEW_MS = 3_000;
const MAX_REPORT_BYTES = 32 * 1024;
/** Keeps log entries small. */
const NODES_PER_WRITE = 32;

/** Keeps the stored findings up to date for one term. Sets no timer while all nodes are healthy. */
export class FindingWriter {
  readonly #deps: Deps;
  readonly #observations = new Observations();
  readonly #wake = new Wake();

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Every heartbeat lists all of its node's symptoms in `extension`. */
  onHeartbeat(nodeId: string, extension: Uint8Array | undefined): void {
    if (extension && extension.length > MAX_REPORT_BYTES) {
      const message = `The heartbeat's symptoms are too large: ${extension.length} bytes of at most ${MAX_REPORT_BYTES}`;
      throw new OperationalError("invalidArgument", message);
    }
    const symptoms = readSymptoms(extension && HeartbeatExtensionCodec.decode(extension).symptoms);
    this.#observations.onReport(nodeId, symptoms);
    if (symptoms.length > 0) this.#wake.set();
  }

  setStopping(nodeId: string, isStopping: boolean): void {
    this.#observations.setStopping(nodeId, isStopping);
  }

  onChange(change: Change): void {
    const observations = this.#observations;
    const { clock } = this.#deps;
    if (change.kind === "node" && change.action === "remove") observations.forget(change.object.id);
    if (change.action !== "update") return;
    if (change.kind === "node") {
      if (observations.onNodeChanged(change.previous, change.object, clock.monotonicMs()))
        this.#wake.set();
    } else if (change.kind === "task") {
      if (change.object.status.state === change.previous.status.state) return;
      observations.starts.onStateChanged(change.object, clock.monotonicMs());
      if (!observations.starts.isEmpty) this.#wake.set();
    }
  }

  async run(signal: AbortSignal): Promise<void> {
    const { store, clock, log } = this.#deps;
    const { starts } = this.#observations;
    store.view((tx) => starts.inherit(tx.tasks.all(), clock.wallMs(), clock.monotonicMs()));
    const inherited = store.view((tx) => tx.nodes.all().filter(findingOf));
    for (const node of inherited) this.#observations.inherit(node, clock.monotonicMs());
    const isOpen = inherited.length > 0 || !starts.isEmpty;
    await (isOpen ? clock.sleep(FIRST_REVIEW_MS, signal) : this.#wake.wait(signal));
    while (!signal.aborted) {
      try {
        await this.#write();
      } catch (error) {
        if (!(error instanceof OperationalError)) throw error;
        if (!signal.aborted) log.warn("findings were not stored", { error });
      }
      await clock.sleep(REVIEW_MS, signal);
      await this.#wake.wait(signal);
    }
  }

  async #write(): Promise<void> {
    const { store, log } = this.#deps;
    if (store.view((tx) => this.#review(tx)).length === 0) return;
    const written = await store.update((tx) => {
      const nodes = this.#review(tx);
      for (const node of nodes) tx.update("node", node);
      return nodes;
    });
    for (const node of written) {
      const finding = findingOf(node);
      const fields = { nodeId: node.id, hostname: displayName(node) };
      const reason = finding?.symptoms.map(({ kind }) => kind).join(",");
      if (!finding) log.info("node has no finding any more", fields);
      else if (finding.returnsAtMs !== undefined) log.info("unfit node is recovering", fields);
      else log.warn("node has a fault", { ...fields, state: finding.verdict, reason });
    }
  }

  /** Returns the nodes whose finding changes, and schedules the next review if one is needed. */
  #review(tx: ReadTx): readonly Node[] {
    const { clock } = this.#deps;
    const nodes = tx.nodes.all();
    const evidence = this.#observations.review(
      { nodes, tasksOf: (id) => tx.tasks.ofService(id), hasData: (id) => hasData(tx, id) },
      clock.monotonicMs(),
    );
    const isOpen = evidence.some(
      ({ node, symptoms, unconfirmed }) =>
        findingOf(node) !== undefined || symptoms.length + unconfirmed.length > 0,
    );
    if (isOpen || !this.#observations.starts.isEmpty) this.#wake.set();
    const mayAct = LABELS.sickHosts.read(tx.clusters.all()[0]?.spec.annotations.labels) === "heal";
    const findings = judge(evidence, {
      mayAct,
      wallMs: Math.floor(clock.wallMs()),
      stakeOf: (id) => stakeOf(tx, id),
    });
    // The former and the next unfit node change in the same write.
    const rank = (node: Node): number => Number(isUnfit(node) || isUnfit(tx.nodes.get(node.id)));
    return nodes
      .map((node) => withFinding(node, findings.get(node.id)))
      .filter((node, at) => node !== nodes[at])
      .sort((a, b) => rank(b) - rank(a))
      .slice(0, NODES_PER_WRITE);
  }
}

/** A global service, such as the proxy, writes on every node. */
function hasData(tx: ReadTx, nodeId: string): boolean {
  return tx.tasks
    .onNode(nodeId)
    .some(
      ({ slot, desiredState, spec }) =>
        slot > 0 && desiredState <= TaskState.RUNNING && writesStorage(spec),
    );
}

/** Returns 2 for a database with a standby or a lease that must still run out, 1 for replicas, else 0. */
function stakeOf(tx: ReadTx, nodeId: string): number {
  const rank = (task: Task): number => {
    const { serviceId, desiredState, spec } = task;
    if (desiredState > TaskState.RUNNING) return blocksSuccessor(tx, task) ? 2 : 0;
    const service = tx.services.get(serviceId)?.spec;
    if (!service?.replicated) return 0;
    if (!writesStorage(spec)) return 1;
    return LABELS.standby.isSet(service.annotations.labels) ? 2 : 0;
  };
  return tx.tasks.onNode(nodeId).reduce((most, task) => Math.max(most, rank(task)), 0);
}

function blocksSuccessor(tx: ReadTx, task: Task): boolean {
  if (!needsLease(task) || task.status.state > TaskState.RUNNING) return false;
  return tx.tasks
    .inSlot(task.serviceId, task.slot)
    .some(
      ({ desiredState, status }) =>
        desiredState <= TaskState.RUNNING && status.state < TaskState.RUNNING,
    );
}
