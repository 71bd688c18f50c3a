import { NodeSpec_Availability, type Node } from "../../../model/generated/types.ts";
import { conditionOf, type NodeCondition } from "../../../model/node/condition.ts";
import { causeText } from "../../../model/node/finding-text.ts";
import { findingOf } from "../../../model/node/findings.ts";
import { hasHoldLabel } from "../../../model/node/hold.ts";
import { SYMPTOMS, type SymptomKind } from "../../../model/node/symptoms.ts";
import { HEARTBEAT_MS, MISSED_HEARTBEATS, SYMPTOM_SETTLE_MS } from "../../../model/node/timers.ts";
import { durationMs, timestampMs } from "../../../model/time.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import type { ReadTx } from "../../store/store.ts";

const CAUSES: Partial<Record<NodeCondition, string>> = {
  silent: "stopped answering",
  faulty: "could not run containers",
  diskFailed: "could not write to its disk",
  rebooting: "rebooted",
  poweringOff: "was shut down",
};

/** Mean time from a fault to the node's report: half the interval of its check, and the check's patience. */
const DETECTION_MS: Partial<Record<SymptomKind, number>> = {
  diskHangs: 12_500,
  poolHangs: 12_500,
  engineHangs: 14_500,
  runtimeHangs: 14_500,
  rulesFail: 12_500,
  cannotFork: 12_500,
  pathBlocked: 12_000,
  pathSmall: 12_000,
  pathLossy: 12_000,
};
const PROMPT_DETECTION_MS = 3000;

export interface HostFault {
  readonly kind: "host" | "sick-host";
  readonly cause: string;
  readonly startMs: number;
  readonly noticedMs: number;
  readonly reaction: string;
  /** It is an incident only if it interrupts a service. */
  readonly isPlanned: boolean;
  /** The host keeps its visitors and tasks. */
  readonly isUnhandled: boolean;
}

export function faultOf(tx: ReadTx, node: Node): HostFault | undefined {
  const name = nodeName(tx, node.id);
  const condition = conditionOf(node);
  const predicate = CAUSES[condition];
  if (predicate === undefined) return sicknessOf(tx, node);
  const period = tx.clusters.all()[0]?.spec.dispatcher?.heartbeatPeriod;
  const silenceMs = MISSED_HEARTBEATS * (durationMs(period, 0) || HEARTBEAT_MS);
  const noticedMs = timestampMs(node.meta.updatedAt);
  return {
    kind: "host",
    cause: `${name} ${predicate}`,
    startMs: noticedMs - (condition === "silent" ? silenceMs : 0),
    noticedMs,
    reaction: `Marked ${name} as down`,
    isPlanned: isInMaintenance(node) || condition === "rebooting",
    isUnhandled: false,
  };
}

function sicknessOf(tx: ReadTx, node: Node): HostFault | undefined {
  const finding = findingOf(node);
  const symptom = finding?.symptoms.find(({ kind }) => SYMPTOMS[kind].disables);
  if (!finding || !symptom || finding.returnsAtMs !== undefined) return undefined;
  if (finding.verdict === "unconfirmed" || finding.verdict === "minor") return undefined;
  const name = nodeName(tx, node.id);
  const isUnhandled = finding.verdict !== "unfit";
  const delayMs = SYMPTOM_SETTLE_MS + (DETECTION_MS[symptom.kind] ?? PROMPT_DETECTION_MS);
  return {
    kind: "sick-host",
    cause: causeText(name, symptom, (id) => nodeName(tx, id)),
    startMs: finding.sinceMs - (SYMPTOMS[symptom.kind].source === "leader" ? 0 : delayMs),
    noticedMs: finding.sinceMs,
    reaction: isUnhandled
      ? `Reported ${name}, and moved nothing`
      : `Marked ${name} as unfit, and sent its visitors to other hosts`,
    isPlanned: isInMaintenance(node),
    isUnhandled,
  };
}

function isInMaintenance(node: Node): boolean {
  return hasHoldLabel(node) || node.spec.availability === NodeSpec_Availability.DRAIN;
}
