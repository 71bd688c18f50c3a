import type { Incident, Service } from "../../../model/generated/types.ts";
import type { Maintenance } from "../../board/outages/maintenance.ts";
import type { ReadTx } from "../../store/store.ts";
import type { IncidentBook } from "./incident-book.ts";

/** Failures this close in time may have one cause. */
export const RELATED_MS = 60_000;

/** The input of one pass over the objects that have changed. */
export interface Review {
  readonly tx: ReadTx;
  readonly book: IncidentBook;
  readonly nowMs: number;
  readonly maintenanceOf: (service: Service) => Maintenance | undefined;
  readonly dependenciesOf: (service: Service) => readonly Service[];
  /** Returns the sites that need any of these services. */
  readonly sitesOf: (serviceIds: ReadonlySet<string>) => readonly string[];
  /** Returns the start of the time without a leader, if the node has not connected since. */
  readonly missingSinceMs: (nodeId: string) => number | undefined;
  /** Set early in a term, if the previous leader did not hand over. */
  readonly lostLeader?: { readonly nodeId: string; readonly atMs: number } | undefined;
}

export function isAboutHost({ kind }: Incident): boolean {
  return kind === "host" || kind === "sick-host";
}

/** True for an incident or outage that lasts, or has ended since then. */
export function reaches({ endMs }: { readonly endMs: number }, sinceMs: number): boolean {
  return endMs === 0 || endMs >= sinceMs;
}
