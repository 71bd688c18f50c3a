import type { IncidentJson } from "../../../src/api/json/incident-json.ts";
import type { VolumeSummary } from "../../../src/model/generated/types.ts";
import type { Post } from "../sick/chat.ts";

export const SITES = { web: "shop.internal", uploads: "uploads.internal" } as const;
export const PREVIEW_PREFIX = "shop-pr-";
export const VOLUMES = ["shop_data", "shop_files"] as const;

export interface Span {
  readonly startMs: number;
  readonly endMs: number;
}

export interface Visit extends Span {
  readonly id: number;
  readonly site: string;
  /** The host whose proxy got the request. */
  readonly host: string;
  readonly isOrder: boolean;
  /** The release that answered. */
  readonly version?: number;
  readonly error?: string;
}

/** The time in which an event keeps a host from serving. */
export interface Absence extends Span {
  readonly host: string;
  /** The host is up, but stops its proxy. */
  readonly isDrain?: true;
}

/** The most that an event may cost. It may cost nothing that is omitted. */
export interface Allowance {
  /** Requests may wait, but each visitor has a page within this time, if need be by reloading. */
  readonly outageSeconds?: number;
  /**
   * Early forms are the orders that were in flight when a host failed, or sent just after.
   * Held forms are those whose reply `confirm` was holding when their site stopped for an undo.
   * Without waiting, as many requests would fail as began while their site was away.
   */
  readonly failures?: "early forms" | "held forms" | "as without waiting" | "any";
  /** The writes of this time, if Skein reports their loss. An ordered undo needs no allowance. */
  readonly lossSeconds?: number;
  /** The kinds of problem that the event causes even if no visitor notices, as in their keys. */
  readonly alerts?: readonly string[];
  /** Each absence needs an alert, and an incident unless it is announced and no visitor notices. */
  readonly hostLoss?: "sudden" | "announced";
  readonly repairs?: number;
}

/** The result of `up`. Its span is the time after it in which the visitors tried the release. */
export interface Deployment extends Span {
  readonly site: string;
  readonly version: number;
  readonly code: number;
}

/** An answer of `skein status`. */
export interface Status extends Span {
  readonly code: number;
  readonly sites: readonly { readonly name: string; readonly state: string }[];
  readonly problems: readonly { readonly key: string; readonly title: string }[];
}

/** The application's data. */
export interface Stock {
  readonly rows: readonly { readonly id: number; readonly hasUpload: boolean }[];
  readonly files: Readonly<Record<string, string>>;
}

export interface ListedPoint {
  /** Rounded up to a second. */
  readonly atMs: number;
  readonly isRelease: boolean;
  /** Only a former pool has it. */
  readonly isAwaited?: boolean;
}

/** Read from the host itself, to check what Skein lists. */
export interface HostFacts {
  readonly name: string;
  readonly daemonMiB: number;
  /** Unchanged for five minutes. A former standby needs less time to hand over its points. */
  readonly idlePools: number;
  readonly volumes: readonly string[];
}

/** The cluster between two events. */
export interface Survey {
  readonly status: Status;
  readonly volumes: readonly VolumeSummary[];
  readonly points: readonly ListedPoint[];
  readonly incidents: readonly IncidentJson[];
  readonly hosts: readonly HostFacts[];
  /** Errors of the plans to move the data to each other host. */
  readonly refusals: readonly string[];
}

/** The observations of one step: an event and the recovery from it. */
export interface Evidence extends Span {
  readonly allowance: Allowance;
  /** When the sites were served again. A current standby is newer. */
  readonly servedMs: number;
  /** By their start, without those that an absence excuses. */
  readonly visits: readonly Visit[];
  readonly absences?: readonly Absence[];
  /** Those of the previous step. */
  readonly earlierVisits: readonly Visit[];
  /** By site: the release that must answer in the end. */
  readonly versions: Readonly<Record<string, number>>;
  /** Releases of other projects. */
  readonly previews: readonly number[];
  /** The confirmed orders of the whole run, except those that earlier steps have lost. */
  readonly orders: readonly Visit[];
  readonly stock: Stock;
  /** The times whose writes the operator has given up. */
  readonly undos: readonly Span[];
  readonly deployments: readonly Deployment[];
  readonly statuses: readonly Status[];
  readonly alerts: readonly Post[];
  /** Those of earlier steps that had not ended when this one began. Skein need not repeat them. */
  readonly openAlerts?: readonly Post[];
  /** Commands that were needed only because something stayed broken. */
  readonly repairs: readonly string[];
  readonly earlierPoints: readonly ListedPoint[];
  readonly survey: Survey;
}

export function uploadOf(id: number): string {
  return `The picture of order ${id}.`;
}
