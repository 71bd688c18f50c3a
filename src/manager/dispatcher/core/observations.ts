import type { Node, Task } from "../../../model/generated/types.ts";
import { conditionOf, isConnected } from "../../../model/node/condition.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { findingOf, isUnfit } from "../../../model/node/findings.ts";
import { hasHoldLabel } from "../../../model/node/hold.ts";
import { SYMPTOMS, type Symptom } from "../../../model/node/symptoms.ts";
import {
  CONVALESCENCE_MS,
  PATH_GRACE_MS,
  RELAPSE_MS,
  SYMPTOM_SETTLE_MS,
} from "../../../model/node/timers.ts";
import { FailedStarts } from "./failed-starts.ts";
import { Flaps } from "./flaps.ts";
import { isAbsent, isSick, type Evidence } from "./judgement.ts";
import { attributePaths } from "./path-evidence.ts";

export interface ObservedCluster {
  readonly nodes: readonly Node[];
  readonly tasksOf: (serviceId: string) => readonly Task[];
  readonly hasData: (nodeId: string) => boolean;
}

interface History {
  reported?: readonly Symptom[];
  /** Its daemon has announced a stop, and has not registered since. */
  isStopping?: boolean;
  returnedAtMs?: number;
  sickAtMs?: number;
  recoveries?: { readonly count: number; readonly atMs: number };
  suspicion?: { readonly level: number; readonly sinceMs: number };
}

const FLAPS: Symptom = { kind: "flaps", subject: "", detail: "" };
const CUT_OFF: Symptom = { kind: "cutOff", subject: "", detail: "" };

/** The reports that a leader has received in its term, and its own observations. Times are monotonic. */
export class Observations {
  readonly starts = new FailedStarts();
  readonly #flaps = new Flaps();
  readonly #histories = new Map<string, History>();

  /** Continues from an earlier leader's finding, until the node reports or the symptoms expire. */
  inherit(node: Node, nowMs: number): void {
    const finding = findingOf(node);
    if (!finding || finding.returnsAtMs !== undefined) return;
    this.onReport(node.id, finding.symptoms);
    for (const symptom of finding.symptoms) {
      if (symptom.kind === "flaps") this.#flaps.mark(node.id, nowMs);
      if (symptom.kind === "startsFail") this.starts.mark(node.id, symptom, nowMs);
    }
  }

  onReport(nodeId: string, symptoms: readonly Symptom[]): void {
    if (symptoms.length > 0 || this.#histories.has(nodeId))
      this.#historyOf(nodeId).reported = symptoms;
  }

  setStopping(nodeId: string, isStopping: boolean): void {
    if (isStopping || this.#histories.has(nodeId)) this.#historyOf(nodeId).isStopping = isStopping;
  }

  /** Returns true if the node flaps. */
  onNodeChanged(before: Node, node: Node, nowMs: number): boolean {
    if (isUnfit(before) && !findingOf(node)) {
      const count = this.#relapsesOf(node, nowMs) + 1;
      this.#historyOf(node.id).recoveries = { count, atMs: nowMs };
    }
    if (isAbsent(before) === isAbsent(node)) return false;
    const history = this.#historyOf(node.id);
    if (!isAbsent(node)) {
      history.returnedAtMs = nowMs;
      const hasFlapped = findingOf(node)?.symptoms.some(({ kind }) => kind === "flaps") === true;
      this.#flaps.onReturn(node.id, nowMs, hasFlapped);
    } else if (conditionOf(node) === "silent" && !history.isStopping && !hasHoldLabel(node))
      this.#flaps.onSilent(node.id, nowMs);
    return this.#flaps.isFlapping(node.id, nowMs);
  }

  forget(nodeId: string): void {
    this.#histories.delete(nodeId);
    this.#flaps.forget(nodeId);
    this.starts.forget(nodeId);
  }

  /** Returns the evidence on every node. */
  review({ nodes, tasksOf, hasData }: ObservedCluster, nowMs: number): readonly Evidence[] {
    this.starts.review(tasksOf, nowMs);
    const witnesses = nodes.filter((node) => this.#isWitness(node, nowMs));
    const pathsOf = attributePaths({
      reports: new Map(witnesses.map((node) => [node.id, this.#reportOf(node, "path")])),
      hasData,
      unfitId: nodes.find(isUnfit)?.id,
    });
    const answering = new Set(
      nodes.flatMap((node) => this.#reportOf(node, "peer").flatMap(({ peerIds = [] }) => peerIds)),
    );
    return nodes.map((node) => {
      const { confirmed, unconfirmed } = pathsOf(node.id);
      const observed = this.#observedOf(node, nowMs);
      const found = [...this.#reportOf(node, "check"), ...confirmed, ...observed];
      if (answering.has(node.id) && conditionOf(node) === "silent") found.push(CUT_OFF);
      const symptoms = hasFeature(node, FEATURES.symptoms) ? found : [];
      if (isSick({ symptoms })) this.#historyOf(node.id).sickAtMs = nowMs;
      const { sickAtMs = -Infinity } = this.#histories.get(node.id) ?? {};
      const wasSick = nowMs - sickAtMs < CONVALESCENCE_MS;
      const level = isSick({ symptoms }) ? 2 : Math.sign(symptoms.length + unconfirmed.length);
      // A node that flaps may have only seconds to hand over its data.
      const isSettled = this.#settle(node.id, level, nowMs) || observed.length > 0;
      const relapses = this.#relapsesOf(node, nowMs);
      return { node, symptoms, unconfirmed, isSettled, wasSick, relapses };
    });
  }

  #isWitness(node: Node, nowMs: number): boolean {
    const { returnedAtMs = -Infinity, isStopping } = this.#histories.get(node.id) ?? {};
    if (!hasFeature(node, FEATURES.symptoms) || isStopping) return false;
    if (isUnfit(node)) return !isAbsent(node);
    return isConnected(node) && nowMs - returnedAtMs >= PATH_GRACE_MS;
  }

  #reportOf(node: Node, source: "check" | "path" | "peer"): readonly Symptom[] {
    const reported = this.#histories.get(node.id)?.reported;
    if (!reported || isAbsent(node)) return [];
    return reported.filter(({ kind }) => SYMPTOMS[kind].source === source);
  }

  #observedOf(node: Node, nowMs: number): readonly Symptom[] {
    const starts = isAbsent(node) ? undefined : this.starts.symptomOf(node.id);
    return [
      ...(this.#flaps.isFlapping(node.id, nowMs) ? [FLAPS] : []),
      ...(starts ? [starts] : []),
    ];
  }

  /** Returns true once the evidence has been equally grave for long enough. */
  #settle(nodeId: string, level: number, nowMs: number): boolean {
    if (level === 0 && !this.#histories.has(nodeId)) return true;
    const history = this.#historyOf(nodeId);
    if (history.suspicion?.level !== level) history.suspicion = { level, sinceMs: nowMs };
    return nowMs - history.suspicion.sinceMs >= SYMPTOM_SETTLE_MS;
  }

  #relapsesOf({ id }: Node, nowMs: number): number {
    const recoveries = this.#histories.get(id)?.recoveries;
    return recoveries && nowMs - recoveries.atMs < RELAPSE_MS ? recoveries.count : 0;
  }

  #historyOf(nodeId: string): History {
    const history = this.#histories.get(nodeId) ?? {};
    this.#histories.set(nodeId, history);
    return history;
  }
}
