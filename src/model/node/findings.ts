// The leader stores its finding about a node among that node's engine labels. A leader of an earlier
// release drops the label when the node registers, so no finding outlasts the code that clears it.

import { objectIn } from "../../base/json.ts";
import type { Node } from "../generated/types.ts";
import type { Labels } from "../labels/schema/label.ts";
import { LABELS } from "../labels/table.ts";
import { engineLabelsOf, withEngineLabel, type AnyNode } from "./engine-labels.ts";
import { SYMPTOMS, readSymptoms, type Symptom } from "./symptoms.ts";

const VERDICTS = [
  // Skein acts: the node gives up its roles. With any other verdict, it only reports.
  "unfit",
  // No symptom disables the node.
  "minor",
  // Only this node reports the faulty path, or the reports single out no node.
  "unconfirmed",
  // The cluster's setting forbids acting.
  "reportOnly",
  // Skein acts on one node at a time.
  "anotherUnfit",
  // No healthy node could take over.
  "noFitNode",
] as const;

export type Verdict = (typeof VERDICTS)[number];

export interface Finding {
  /** At least one. Those that disable come first. */
  readonly symptoms: readonly Symptom[];
  readonly verdict: Verdict;
  /** Wall time at which the verdict was reached. */
  readonly sinceMs: number;
  /** Set once the symptoms of an unfit node have ended: the wall time at which it will be fit. */
  readonly returnsAtMs?: number;
}

/** Every decision about a node asks for its condition. */
const parsed = new WeakMap<Labels, Finding | undefined>();

/** A node that is down keeps its finding, but its condition is not `unfit`. */
export function findingOf(node: AnyNode): Finding | undefined {
  const labels = engineLabelsOf(node);
  const text = labels?.[LABELS.finding.key];
  if (labels === undefined || text === undefined) return undefined;
  if (!parsed.has(labels)) parsed.set(labels, parseFinding(text));
  return parsed.get(labels);
}

/** Omits twins: a second copy of a service outside Skein is a problem of that service, not of the host. */
export function hostFindingOf(node: AnyNode): Finding | undefined {
  const finding = findingOf(node);
  const symptoms = finding?.symptoms.filter(({ kind }) => kind !== "twin") ?? [];
  return finding && symptoms.length > 0 ? { ...finding, symptoms } : undefined;
}

/** Unlike the condition, this stays true while the node is down or awaited. */
export function isUnfit(node: AnyNode): boolean {
  return findingOf(node)?.verdict === "unfit";
}

/** True if the node is unfit, or would be if no other were. Nothing should move to it. */
export function isAvoided(node: AnyNode): boolean {
  const verdict = findingOf(node)?.verdict;
  return verdict === "unfit" || verdict === "anotherUnfit";
}

/** True if the node is unfit, and its running tasks are better off elsewhere. Also while it is down. */
export function isEvacuated(node: AnyNode): boolean {
  const finding = findingOf(node);
  if (finding?.verdict !== "unfit" || finding.returnsAtMs !== undefined) return false;
  return finding.symptoms.some(({ kind }) => SYMPTOMS[kind].harmsTasks);
}

/** Running containers then still answer, and the daemon can still send their data. */
export function onlyEngineHangs(node: AnyNode): boolean {
  const faults = findingOf(node)?.symptoms.filter(({ kind }) => SYMPTOMS[kind].harmsTasks) ?? [];
  return (
    faults.length > 0 &&
    faults.every(({ kind }) => kind === "engineHangs" || kind === "runtimeHangs")
  );
}

/** Returns the evidence that a silent node still runs. */
export function cutOffSymptomOf(node: AnyNode): Symptom | undefined {
  return findingOf(node)?.symptoms.find(({ kind }) => kind === "cutOff");
}

/** Returns the same node if nothing changes. */
export function withFinding(node: Node, finding: Finding | undefined): Node {
  return withEngineLabel(node, LABELS.finding, finding && findingText(finding));
}

function findingText({ verdict, sinceMs, returnsAtMs, symptoms }: Finding): string {
  return JSON.stringify({ verdict, sinceMs, returnsAtMs, symptoms: readSymptoms(symptoms) });
}

/** Under a leader of an earlier release, the node itself could have written the label. */
function parseFinding(text: string): Finding | undefined {
  const { sinceMs, returnsAtMs, ...fields } = objectIn(text) ?? {};
  const verdict = VERDICTS.find((each) => each === fields["verdict"]);
  const symptoms = readSymptoms(fields["symptoms"]);
  if (verdict === undefined || symptoms.length === 0 || !isTime(sinceMs)) return undefined;
  return { symptoms, verdict, sinceMs, ...(isTime(returnsAtMs) && { returnsAtMs }) };
}

function isTime(value: unknown): value is number {
  return typeof value === "number" && value >= 0 && value < 2 ** 47;
}
