import type { LogLine } from "../simulator/log.ts";
import type { Simulation } from "../simulator/simulation.ts";
import type { SimRun } from "./run.ts";

/** Counter names by log message. A line's `role` may follow the message. */
const COUNTERS: ReadonlyMap<string, string> = new Map([
  ["role changed: preCandidate", "elections: pre-vote started"],
  ["role changed: candidate", "elections: started"],
  ["elected leader", "elections: won"],
  ["candidate ignored: the leader is alive", "elections: candidate ignored"],
  ["lost contact with the quorum, stepping down", "elections: quorum lost"],
  ["log compacted", "snapshots: created"],
  ["snapshot sent", "snapshots: sent"],
  ["snapshot not sent", "snapshots: interrupted"],
  ["state restored from a snapshot", "restores: from the leader"],
  ["this member was removed from the swarm", "removals: accepted by the member"],
  ["waiting for the last manager to confirm the removal", "removals: waited for the last voter"],
  ["a newer cluster was forced: this manager stops", "removals: by a forced cluster"],
  ["torn write: one block", "torn writes: in one block"],
  ["torn write: several blocks", "torn writes: across blocks"],
]);

/** Counts the states that a run reaches. Counters start at 0, so that a report shows the gaps. */
export function countCoverage(sim: Simulation, run: SimRun): void {
  for (const name of COUNTERS.values()) run.count(name, 0);
  const count = ({ message, fields }: LogLine): void => {
    const name = COUNTERS.get(message) ?? COUNTERS.get(`${message}: ${String(fields.role)}`);
    if (name !== undefined) run.count(name);
  };
  sim.logBook.lines.forEach(count);
  sim.logBook.onLine(count);
}
