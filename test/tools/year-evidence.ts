// Made-up steps for the tests of the year's judge.

import type { IncidentJson } from "../../src/api/json/incident-json.ts";
import {
  makeStandbyStatus,
  makeVolumeCopy,
  makeVolumeSummary,
} from "../../src/model/generated/types.ts";
import { EVENTS, busyEventsNamed } from "../e2e/year/events/list.ts";
import {
  SITES,
  VOLUMES,
  uploadOf,
  type Evidence,
  type Status,
  type Survey,
  type Visit,
} from "../e2e/year/evidence.ts";

/** One order a second, for 100 s. */
export const VISITS: readonly Visit[] = Array.from({ length: 100 }, (_, id) => ({
  id,
  site: SITES.web,
  host: "h1",
  isOrder: true,
  startMs: id * 1000,
  endMs: id * 1000 + 50,
  version: 1,
}));
export const HOST = { name: "h1", daemonMiB: 200, idlePools: 0, volumes: VOLUMES };
const POINTS = [
  { atMs: 5000, isRelease: true },
  { atMs: 9000, isRelease: false },
];
export const ALERT = { atMs: 25_000, key: "down/3", title: "h3 is down", text: "" };
export const ABSENCE = { host: "h3", startMs: 18_500, endMs: 70_000 };
export const DEPLOYMENT = { site: SITES.web, version: 1, code: 0, startMs: 70_000, endMs: 80_000 };
export const INCIDENT: IncidentJson = {
  ID: "1",
  Kind: "host",
  Start: timeAt(20),
  End: timeAt(60),
  Cause: "h3 stopped answering",
  Sites: [SITES.web],
  Outages: [],
  Requests: { Waited: 37, LongestWaitMs: 37_000, Failed: 3 },
  Steps: [{ Time: timeAt(23), Text: "Marked h3 as down" }],
  LostWrites: [{ Volume: VOLUMES[0], From: timeAt(15), To: timeAt(60) }],
};

/** A correct failover: the site is away from second 20 to 60, and five orders are lost. */
export const FAILOVER: Evidence = {
  startMs: 0,
  endMs: 100_000,
  servedMs: 62_000,
  allowance: { outageSeconds: 60, failures: "any", lossSeconds: 30, alerts: ["standby"] },
  visits: VISITS.map((visit) => (isAway(visit) ? { ...visit, error: "502" } : visit)),
  absences: [ABSENCE],
  earlierVisits: [],
  versions: { [SITES.web]: 1 },
  previews: [],
  orders: VISITS.filter((visit) => !isAway(visit)),
  stock: stockWithout(15),
  undos: [],
  deployments: [DEPLOYMENT],
  statuses: [statusAt(25, "working"), statusAt(55, "failing"), statusAt(65, "failing")],
  alerts: [ALERT],
  repairs: [],
  earlierPoints: POINTS,
  survey: {
    status: statusAt(99, "working"),
    volumes: VOLUMES.map((name) =>
      makeVolumeSummary({
        name,
        copies: [makeVolumeCopy({ hostname: "h1", role: "home" })],
        standby: makeStandbyStatus({ hostname: "h2", mode: "auto", copiedMs: 90_000 }),
      }),
    ),
    points: POINTS,
    incidents: [INCIDENT],
    hosts: [HOST],
    refusals: [],
  },
};
export const QUIET = {
  ...surveyed({ incidents: [] }),
  visits: VISITS,
  stock: stockWithout(60),
  statuses: [],
};
/** The same failover with waiting: only the orders before second 23 fail. */
export const WAITING: Evidence = {
  ...FAILOVER,
  allowance: { ...FAILOVER.allowance, failures: "early forms" },
  visits: FAILOVER.visits.map((visit, id) =>
    isAway(visit) && id >= 23 ? { ...VISITS[id]!, endMs: 60_000 } : visit,
  ),
};
export const ONE_WAIT = { ...QUIET, visits: VISITS.with(20, { ...VISITS[20]!, endMs: 60_000 }) };
/** The visitors wait for 12 s. */
export const SHORT: Evidence = {
  ...FAILOVER,
  ...QUIET,
  allowance: EVENTS["power-cut-confirm"]!.allowance,
  visits: VISITS.map((visit, id) => (id >= 20 && id < 32 ? { ...visit, endMs: 32_000 } : visit)),
  survey: FAILOVER.survey,
};
/** All 40 requests fail that begin while the site is away. */
export const BUSY: Evidence = {
  ...FAILOVER,
  allowance: busyEventsNamed(["power-cut"])[0]![1].allowance,
};
export const FULL_DISK = { ...ALERT, key: "disk/1", title: "A disk is full" };
export const LEFTOVER = { key: "failover/shop_data", title: "shop_data failed over from h3" };

export function timeAt(second: number): string {
  return new Date(second * 1000).toISOString();
}

function isAway({ id }: Visit): boolean {
  return id >= 20 && id < 60;
}

export function statusAt(second: number, state: string): Status {
  const code = state === "working" ? 0 : 3;
  const startMs = second * 1000;
  return { startMs, endMs: startMs + 500, code, sites: [{ name: SITES.web, state }], problems: [] };
}

/** Lacks the orders from `firstLost` until second 60. */
export function stockWithout(firstLost: number): Evidence["stock"] {
  const kept = VISITS.filter(({ id }) => id < firstLost || id >= 60);
  return { rows: kept.map(({ id }) => ({ id, hasUpload: id === 3 })), files: { 3: uploadOf(3) } };
}

export function surveyed(change: Partial<Survey>): Pick<Evidence, "survey"> {
  return { survey: { ...FAILOVER.survey, ...change } };
}
