import type { VolumeSummary } from "../../../src/model/generated/types.ts";
import { excessCosts, isWithin, lostOrders, reportedLosses } from "./costs.ts";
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
    return standby?.mode !== "auto" || standby.problem !== "" || standby.copiedMs < sinceMs;
  });
}

function silentLosses(evidence: Evidence): readonly string[] {
  const reported = reportedLosses(evidence, "failovers");
  const silent = lostOrders(evidence).filter((order) => !isWithin(reported, order));
  if (!silent[0]) return [];
  const since = new Date(silent[0].endMs).toISOString();
  return [
    `${silent.length} confirmed orders are missing without a report, the first from ${since}`,
  ];
}

export function missingUploads({ stock: { rows, files } }: Evidence): readonly string[] {
  const broken = rows.filter(({ id, hasUpload }) => hasUpload && files[id] !== uploadOf(id));
  return broken[0] ? [`${broken.length} rows lack their upload, first ${broken[0].id}`] : [];
}

function missingProtection({ survey, servedMs, repairs, allowance }: Evidence): readonly string[] {
  return [
    ...unprotected(survey.volumes, servedMs).map(
      (name) => `${name} has no current standby that can take over`,
    ),
    ...repairs.slice(allowance.repairs ?? 0).map((line) => `a human had to type "${line}"`),
  ];
}
