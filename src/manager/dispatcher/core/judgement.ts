import { backoffMs } from "../../../base/backoff.ts";
import { NodeSpec_Availability, type Node } from "../../../model/generated/types.ts";
import { isConnected, isDown, isUp } from "../../../model/node/condition.ts";
import { findingOf, isUnfit, type Finding, type Verdict } from "../../../model/node/findings.ts";
import { SYMPTOMS, type Symptom } from "../../../model/node/symptoms.ts";
import { STEADY_MS, UNFIT_RETURN_MS, UNFIT_TURN_MS } from "../../../model/node/timers.ts";

/** Everything that the leader knows against one node. */
export interface Evidence {
  readonly node: Node;
  readonly symptoms: readonly Symptom[];
  /** Faulty paths that the node reports, and that single out no host. */
  readonly unconfirmed: readonly Symptom[];
  /** False while other nodes may be about to report the same fault. */
  readonly isSettled: boolean;
  /** True if it has had a disabling symptom within `CONVALESCENCE_MS`. */
  readonly wasSick: boolean;
  /** Number of its recent returns from being unfit. */
  readonly relapses: number;
}

export interface Circumstances {
  readonly mayAct: boolean;
  readonly wallMs: number;
  /** Ranks the tasks that would leave the node if it were unfit. */
  readonly stakeOf: (nodeId: string) => number;
}

/** Returns the findings by node id, given the evidence on all nodes. At most one is unfit. Idempotent. */
export function judge(
  all: readonly Evidence[],
  { mayAct, wallMs, stakeOf }: Circumstances,
): ReadonlyMap<string, Finding> {
  const healthy = all.filter((each) => !isSick(each) && isAvailable(each.node));
  // An election, after which nodes are awaited, neither begins nor ends a verdict.
  const hasRelief = ({ node }: Evidence): boolean =>
    healthy.some(
      (other) => other.node !== node && (isUnfit(node) || (isUp(other.node) && !other.wasSick)),
    );
  const candidates = all.filter((each) => mayAct && isCandidate(each, wallMs) && hasRelief(each));
  const first = chooseUnfit(candidates);
  // A fault that spreads with the tasks must not reach the last healthy nodes.
  const mayYield = first && hasHadTurn(first, wallMs) && healthy.length >= candidates.length;
  const unfit = mayYield ? withMostAtStake(first, candidates, stakeOf) : first;
  const verdictOf = (each: Evidence): Verdict => {
    if (each === unfit) return "unfit";
    if (!isSick(each)) return each.unconfirmed.length > 0 ? "unconfirmed" : "minor";
    if (!mayAct) return "reportOnly";
    return unfit ? "anotherUnfit" : "noFitNode";
  };
  const findings = new Map<string, Finding>();
  for (const each of all) {
    const finding = nextFinding(each, verdictOf(each), wallMs);
    if (finding) findings.set(each.node.id, finding);
  }
  return findings;
}

export function isSick({ symptoms }: Pick<Evidence, "symptoms">): boolean {
  return symptoms.some(({ kind }) => SYMPTOMS[kind].disables);
}

export function isAbsent(node: Node): boolean {
  return isDown(node) && !isConnected(node);
}

function isAvailable(node: Node): boolean {
  return !isDown(node) && node.spec.availability === NodeSpec_Availability.ACTIVE;
}

function isCandidate(each: Evidence, wallMs: number): boolean {
  if (!isUnfit(each.node)) return isSick(each) && each.isSettled;
  return isSick(each) || wallMs < (findingOf(each.node)?.returnsAtMs ?? Infinity);
}

/** The unfit node stays so, unless acting on another is more urgent. */
function chooseUnfit(candidates: readonly Evidence[]): Evidence | undefined {
  const current = candidates.find(({ node }) => isUnfit(node));
  const [worst] = candidates
    .filter((each) => !current || !followsTasks(current, each))
    .sort((a, b) => urgencyOf(b) - urgencyOf(a));
  return worst && (!current || urgencyOf(worst) > urgencyOf(current)) ? worst : current;
}

function hasHadTurn(each: Evidence, wallMs: number): boolean {
  const { sinceMs = wallMs } = findingOf(each.node) ?? {};
  return isUnfit(each.node) && urgencyOf(each) === 2 && wallMs - sinceMs >= UNFIT_TURN_MS;
}

/** The current node wins a tie. */
function withMostAtStake(
  current: Evidence,
  candidates: readonly Evidence[],
  stakeOf: Circumstances["stakeOf"],
): Evidence {
  return candidates
    .filter((each) => each !== current && urgencyOf(each) === urgencyOf(current))
    .reduce((best, each) => (stakeOf(each.node.id) > stakeOf(best.node.id) ? each : best), current);
}

function urgencyOf(each: Evidence): number {
  if (!isSick(each)) return 0;
  const isDrained = each.node.spec.availability === NodeSpec_Availability.DRAIN;
  return !isDrained && each.symptoms.some(({ kind }) => SYMPTOMS[kind].harmsTasks) ? 2 : 1;
}

/** A task that breaks each of its hosts must not be chased around the cluster at full speed. */
function followsTasks(current: Evidence, next: Evidence): boolean {
  const { symptoms = [], returnsAtMs } = findingOf(current.node) ?? {};
  const isSame = next.symptoms.every(({ kind }) => symptoms.some((each) => each.kind === kind));
  return returnsAtMs !== undefined && next.relapses > 0 && isSame;
}

function nextFinding(each: Evidence, verdict: Verdict, wallMs: number): Finding | undefined {
  const stored = findingOf(each.node);
  // Stored times may come from a leader whose clock was ahead.
  const sinceMs = stored?.verdict === verdict ? Math.min(stored.sinceMs, wallMs) : wallMs;
  if (stored && verdict === "unfit" && !isSick(each)) {
    if (isAbsent(each.node)) return stored;
    const waitMs = backoffMs({ firstMs: UNFIT_RETURN_MS, maxMs: STEADY_MS }, each.relapses + 1);
    const returnsAtMs = Math.min(stored.returnsAtMs ?? wallMs + waitMs, wallMs + STEADY_MS);
    return { ...stored, sinceMs, returnsAtMs };
  }
  const symptoms = [...each.symptoms, ...each.unconfirmed];
  if (symptoms.length === 0) return undefined;
  return each.isSettled || isUnfit(each.node) ? { symptoms, verdict, sinceMs } : stored;
}
