import type { VolumeSummary } from "../../../src/model/generated/types.ts";
import { excessCosts, lostOrders, overlaps, spanOf } from "./costs.ts";
import { VOLUMES, uploadOf, type Evidence } from "./evidence.ts";
import { untruths } from "./truth.ts";
import { burdens, lostPoints } from "./upkeep.ts";

export interface Finding {
  readonly check: string;
  readonly text: string;
}

const CHECKS: Readonly<Record<string, (evidence: Evidence) => readonly string[]>> = {
  orders: silentLosses,
  uploads: missingUploads,
  truth: untruths,
  protection: missingProtection,
  upkeep: (evidence) => [...lostPoints(evidence), ...burdens(evidence.survey)],
  cost: excessCosts,
};

/** Applies the five checks and the event's allowance. */
export function judge(evidence: Evidence): readonly Finding[] {
  return Object.entries(CHECKS).flatMap(([check, find]) =>
    [...new Set(find(evidence))].map((text) => ({ check, text })),
  );
}

/** Returns the volumes that could not fail over with all writes from before `sinceMs`. */
export function unprotected(volumes: readonly VolumeSummary[], sinceMs: number): readonly string[] {
  return VOLUMES.filter((name) => {
    const standby = volumes.find((each) => each.name === name)?.standby;
    return standby?.mode !== "auto" || standby.copiedMs < sinceMs;
  });
}

function silentLosses(evidence: Evidence): readonly string[] {
  // Skein also reports a rewind, which must give up no more than the operator has ordered.
  const reported = evidence.survey.incidents
    .filter(({ Kind }) => Kind !== "maintenance")
    .flatMap(({ LostWrites }) => LostWrites)
    .filter(({ Volume }) => Volume === VOLUMES[0])
    .map(({ From, To }) => spanOf(From, To))
    .filter((loss) => overlaps(loss, evidence));
  const silent = lostOrders(evidence).filter(
    (order) => !reported.some((loss) => overlaps(loss, order)),
  );
  if (!silent[0]) return [];
  const since = new Date(silent[0].endMs).toISOString();
  return [
    `${silent.length} confirmed orders are missing without a report, the first from ${since}`,
  ];
}

function missingUploads({ stock: { rows, files } }: Evidence): readonly string[] {
  const broken = rows.filter(({ id, hasUpload }) => hasUpload && files[id] !== uploadOf(id));
  return broken[0] ? [`${broken.length} rows lack their upload, first ${broken[0].id}`] : [];
}

function missingProtection({ survey, servedMs, repairs, allowance }: Evidence): readonly string[] {
  return [
    ...unprotected(survey.volumes, servedMs).map((name) => `${name} has no current standby`),
    ...repairs.slice(allowance.repairs ?? 0).map((line) => `a human had to type "skein ${line}"`),
  ];
}
