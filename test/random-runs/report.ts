import { messageOf } from "../../src/base/errors.ts";
import { replayOf, violationOf, type Outcome } from "./attempt.ts";
import type { Profile } from "./profiles.ts";
import type { SimRun } from "./run.ts";

export function formatRun(profile: Profile, run: SimRun): string {
  return [
    `profile      ${profile.name}`,
    `seed         ${run.seed}`,
    `faults drawn ${run.kinds.join(", ")}`,
    `steps        ${run.steps}`,
    `fingerprint  ${run.fingerprint}`,
    formatCounts(run.counts),
  ].join("\n");
}

export function formatCounts(counts: Readonly<Record<string, number>>): string {
  return Object.entries(counts)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, n]) => `${String(n).padStart(11)}  ${name}${n === 0 ? " (never reached)" : ""}`)
    .join("\n");
}

/** Formats the violation, the faults that led to it and the replay command. */
export function formatFailure(profile: Profile, { run, error }: Outcome, tail: boolean): string {
  return [
    `VIOLATION of seed ${run.seed}, profile ${profile.name}:`,
    `  ${violationOf(error)}`,
    `shortest failing run: ${run.steps} steps, omitting ${run.plan.omit?.join(", ") ?? "nothing"}`,
    ...run.events.map((event) => `  ${event}`),
    ...(tail ? ["end of the log:", messageOf(error).split("\n").slice(1).join("\n")] : []),
    `replay: ${replayOf(profile.name, run.plan)}`,
  ].join("\n");
}
