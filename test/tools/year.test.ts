import test from "ava";
import type { IncidentJson } from "../../src/api/json/incident-json.ts";
import {
  makeStandbyStatus,
  makeVolumeCopy,
  makeVolumeSummary,
} from "../../src/model/generated/types.ts";
import { isExcused, untilServing } from "../e2e/year/absences.ts";
import { openAlerts } from "../e2e/year/alerts.ts";
import { judge } from "../e2e/year/checks.ts";
import { costsOf } from "../e2e/year/costs.ts";
import { EVENTS, scheduleOf } from "../e2e/year/events/list.ts";
import {
  SITES,
  VOLUMES,
  uploadOf,
  type Evidence,
  type Status,
  type Survey,
  type Visit,
} from "../e2e/year/evidence.ts";
import { tableOf } from "../e2e/year/table.ts";

/** One order a second, for 100 s. */
const VISITS: readonly Visit[] = Array.from({ length: 100 }, (_, id) => ({
  id,
  site: SITES.web,
  host: "h1",
  isOrder: true,
  startMs: id * 1000,
  endMs: id * 1000 + 50,
  version: 1,
}));
const HOST = { name: "h1", daemonMiB: 200, idlePools: 0, volumes: VOLUMES };
const POINTS = [
  { atMs: 5000, isRelease: true },
  { atMs: 9000, isRelease: false },
];
const ALERT = { atMs: 25_000, key: "down/3", title: "h3 is down", text: "" };
const ABSENCE = { host: "h3", startMs: 18_500, endMs: 70_000 };
const DEPLOYMENT = { site: SITES.web, version: 1, code: 0, startMs: 70_000, endMs: 80_000 };
const INCIDENT: IncidentJson = {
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
const FAILOVER: Evidence = {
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
const QUIET = {
  ...surveyed({ incidents: [] }),
  visits: VISITS,
  stock: stockWithout(60),
  statuses: [],
};
/** The same failover with waiting: only the orders before second 23 fail. */
const WAITING: Evidence = {
  ...FAILOVER,
  allowance: { ...FAILOVER.allowance, failures: "early forms" },
  visits: FAILOVER.visits.map((visit, id) =>
    isAway(visit) && id >= 23 ? { ...VISITS[id]!, endMs: 60_000 } : visit,
  ),
};
const ONE_WAIT = { ...QUIET, visits: VISITS.with(20, { ...VISITS[20]!, endMs: 60_000 }) };
/** The visitors wait for 12 s. */
const SHORT: Evidence = {
  ...FAILOVER,
  ...QUIET,
  allowance: EVENTS["power-cut-confirm"]!.allowance,
  visits: VISITS.map((visit, id) => (id >= 20 && id < 32 ? { ...visit, endMs: 32_000 } : visit)),
  survey: FAILOVER.survey,
};
const FULL_DISK = { ...ALERT, key: "disk/1", title: "A disk is full" };
const LEFTOVER = { key: "failover/shop_data", title: "shop_data failed over from h3" };

const FAULTS: readonly (readonly [fault: string, change: Partial<Evidence>, finding: RegExp])[] = [
  ["a loss from before the reported one", { stock: stockWithout(14) }, /^orders: 1 confirmed/],
  ["an unreported loss", surveyed({ incidents: [{ ...INCIDENT, LostWrites: [] }] }), /^orders: 5 /],
  [
    "an undo that goes back too far",
    {
      ...surveyed({ incidents: [{ ...INCIDENT, Kind: "maintenance" }] }),
      undos: [{ startMs: 17_000, endMs: 60_000 }],
    },
    /^orders: 2 /,
  ],
  ["a missing upload", { stock: { ...FAILOVER.stock, files: {} } }, /^uploads: 1 rows/],
  ["an empty upload", { stock: { ...FAILOVER.stock, files: { 3: "" } } }, /^uploads: 1 rows/],
  [
    "a dead release that succeeds",
    { deployments: [{ ...DEPLOYMENT, version: 2 }] },
    /^truth: up exited with 0/,
  ],
  [
    "a live release that fails",
    { deployments: [{ ...DEPLOYMENT, code: 1 }] },
    /^truth: up exited with 1/,
  ],
  [
    "a dead site called working",
    { statuses: [statusAt(55, "working")] },
    /^truth: status found nothing/,
  ],
  ["a live site called failing", { statuses: [statusAt(95, "failing")] }, /^truth: status called/],
  [
    "an undo that exceeds its report",
    {
      ...surveyed({ incidents: [{ ...INCIDENT, Kind: "maintenance" }] }),
      stock: stockWithout(14),
      undos: [{ startMs: 0, endMs: 60_000 }],
    },
    /^orders: 1 /,
  ],
  ["a wrong release", { versions: { [SITES.web]: 2 } }, /^truth: .* version 1, not 2/],
  ["a preview that gets visitors", { previews: [1] }, /^truth: a preview/],
  [
    "a broken status",
    surveyed({ status: { ...statusAt(99, ""), code: 1, sites: [] } }),
    /^truth: status exited with 1/,
  ],
  ["a late alert", { alerts: [{ ...ALERT, atMs: 90_000 }] }, /^truth: no alert/],
  ["a missing alert", { alerts: [] }, /^truth: no alert/],
  ["a false alarm", { ...QUIET, absences: [] }, /^truth: a false alarm/],
  [
    "an alert of the wrong host",
    { alerts: [ALERT, { ...ALERT, key: "down/2", title: "h2 is down" }] },
    /^truth: a false alarm: h2/,
  ],
  [
    "an unrelated alert in an outage",
    { alerts: [ALERT, FULL_DISK] },
    /^truth: a false alarm: A disk/,
  ],
  [
    "an alert of a site that has long worked",
    { alerts: [ALERT, { ...ALERT, key: "errors/shop", atMs: 95_000 }] },
    /^truth: a false alarm: .*errors/,
  ],
  [
    "only an alert that does not explain the outage",
    { allowance: { ...FAILOVER.allowance, alerts: ["disk"] }, alerts: [FULL_DISK] },
    /^truth: no alert, but/,
  ],
  [
    "a short failover without an alert",
    { ...SHORT, alerts: [] },
    /^truth: no alert names the lost host h3/,
  ],
  [
    "a short failover without an incident",
    { ...SHORT, survey: QUIET.survey },
    /^truth: no incident names the lost host h3/,
  ],
  [
    "a reboot that interrupts a site without an incident",
    { ...SHORT, allowance: EVENTS["reboot"]!.allowance, survey: QUIET.survey },
    /^truth: no incident names/,
  ],
  [
    "an undo without a report",
    {
      ...QUIET,
      stock: stockWithout(20),
      undos: [{ startMs: 20_000, endMs: 60_000 }],
      orders: VISITS,
      allowance: { lossSeconds: 60 },
    },
    /^orders: 40 /,
  ],
  [
    "a standby that cannot take over",
    surveyed({
      volumes: FAILOVER.survey.volumes.map((each) => ({
        ...each,
        standby: { ...each.standby!, problem: "h2 lacks the memory" },
      })),
    }),
    /^protection: .* can take over/,
  ],
  [
    "an incident without its site",
    surveyed({ incidents: [{ ...INCIDENT, Sites: [] }] }),
    /^truth: no incident/,
  ],
  [
    "an invented incident",
    { ...QUIET, survey: FAILOVER.survey },
    /^truth: .* served every visitor/,
  ],
  ["a long wait without an incident", ONE_WAIT, /^truth: no incident, .* 40 s/],
  [
    "a long wait without an alert",
    { ...ONE_WAIT, survey: FAILOVER.survey, alerts: [] },
    /^truth: no alert, .* 40 s/,
  ],
  [
    "an incident that counts no waits",
    {
      ...WAITING,
      ...surveyed({
        incidents: [{ ...INCIDENT, Requests: { Waited: 0, LongestWaitMs: 0, Failed: 3 } }],
      }),
    },
    /^truth: visitors waited/,
  ],
  [
    "a site called working while its visitors wait",
    { ...WAITING, statuses: [statusAt(55, "working")] },
    /^truth: status found nothing/,
  ],
  ["an outdated standby", { servedMs: 95_000 }, /^protection: .* no current standby/],
  [
    "a repair",
    { repairs: ["skein rollback"] },
    /^protection: a human had to type "skein rollback"/,
  ],
  ["deleted points", surveyed({ points: [] }), /^upkeep: 2 of 2 points/],
  ["no points", { ...surveyed({ points: [] }), earlierPoints: [] }, /^upkeep: .* no recent point/],
  ["a large daemon", surveyed({ hosts: [{ ...HOST, daemonMiB: 900 }] }), /^upkeep: skeind on h1/],
  [
    "an unlisted pool",
    surveyed({ hosts: [{ ...HOST, idlePools: 1 }] }),
    /^upkeep: .* omits a pool/,
  ],
  [
    "an unlisted volume",
    surveyed({ hosts: [{ ...HOST, volumes: ["old"] }] }),
    /^upkeep: .* omits old/,
  ],
  [
    "a leftover in the way",
    surveyed({ refusals: ["h3 has a copy"] }),
    /^upkeep: a move is refused/,
  ],
  [
    "a leftover that counts as a problem",
    surveyed({ status: { ...statusAt(99, "working"), code: 2, problems: [LEFTOVER] } }),
    /^upkeep: a leftover fails status/,
  ],
  [
    "a long outage",
    { allowance: { ...FAILOVER.allowance, outageSeconds: 15 } },
    /^cost: a visitor waited 41 s/,
  ],
  [
    "one broken proxy",
    {
      ...QUIET,
      visits: VISITS.map((visit) =>
        visit.id % 2 ? { ...visit, host: "h2", error: "502" } : visit,
      ),
    },
    /^cost: a visitor waited 98 s/,
  ],
  [
    "an error where visitors may only wait",
    { ...WAITING, allowance: { outageSeconds: 60, lossSeconds: 30 } },
    /^cost: 3 requests failed/,
  ],
  [
    "a failed page in the first seconds",
    { ...WAITING, visits: WAITING.visits.with(21, { ...FAILOVER.visits[21]!, isOrder: false }) },
    /^cost: 1 requests failed, first a page/,
  ],
  [
    "a failed form after the first seconds, however late the host counts as down",
    {
      ...WAITING,
      ...surveyed({
        incidents: [{ ...INCIDENT, Steps: [{ Time: timeAt(40), Text: "Marked h3 as down" }] }],
      }),
      visits: WAITING.visits.with(24, FAILOVER.visits[24]!),
    },
    /^cost: 1 requests failed, first a form/,
  ],
  [
    "a large loss",
    { allowance: { ...FAILOVER.allowance, lossSeconds: 3 } },
    /^cost: 5 confirmed orders of 4 s/,
  ],
  ["a needless loss", { allowance: { outageSeconds: 60, failures: "any" } }, /^cost: 5 confirmed/],
];

test("year: a correct failover passes all checks", (t) => {
  t.deepEqual(judge(FAILOVER), []);
  t.deepEqual(judge(WAITING), []);
  t.deepEqual(judge(SHORT), []);
});

test("year: an alert that is still open need not be posted again", (t) => {
  const posts = [
    { ...ALERT, state: "open", atMs: -9000 },
    { ...FULL_DISK, state: "open", atMs: -8000 },
    { ...FULL_DISK, state: "ended", atMs: -7000 },
    { ...ALERT, state: "ended" },
  ];

  t.deepEqual(openAlerts(posts, 0), [posts[0]]);
  t.deepEqual(judge({ ...SHORT, alerts: [], openAlerts: openAlerts(posts, 0) }), []);
});

test("year: an absence excuses its host until that serves again, for at most a minute more", (t) => {
  const visits = VISITS.map((visit, id) => ({
    ...visit,
    host: "h3",
    site: id < 80 ? SITES.web : SITES.uploads,
  }));
  const absence = untilServing(ABSENCE, visits);
  const excused = visits.filter((visit) => isExcused(visit, [absence]));

  t.deepEqual([excused[0]?.id, excused.at(-1)?.id], [19, 80]);
  t.false(isExcused(VISITS[30]!, [absence]));
  t.is(untilServing(ABSENCE, []).endMs, 130_000);
});

test("year: a drain excuses only refused connections", (t) => {
  const excuses = (error: string): boolean =>
    isExcused({ ...VISITS[30]!, host: "h3", error }, [{ ...ABSENCE, isDrain: true }]);

  t.deepEqual(["connect ECONNREFUSED", "502", "socket hang up"].map(excuses), [true, false, false]);
});

for (const [fault, change, finding] of FAULTS)
  test(`year: with ${fault}, only the matching check fails`, (t) => {
    const findings = judge({ ...FAILOVER, ...change });

    t.true(findings.length > 0);
    for (const { check, text } of findings) t.regex(`${check}: ${text}`, finding);
  });

test("year: the table adds up the steps of each event", (t) => {
  const step = { event: "power-cut", costs: costsOf(FAILOVER), findings: [] };
  const table = tableOf([step, { ...step, findings: [{ check: "truth", text: "" }] }]);

  t.is(
    table.split("\n")[2]?.replace(/ +/g, " "),
    "| power-cut | 2 | 80 of 200 | 41 s | 10 | 0 | 2 | 0 | truth |",
  );
});

test("year: a seed repeats its events, and has every kind before it repeats one", (t) => {
  const names = Object.keys(EVENTS);
  const events = scheduleOf(7, names, names.length);

  t.deepEqual(scheduleOf(7, names, names.length), events);
  t.notDeepEqual(scheduleOf(8, names, names.length), events);
  t.deepEqual([...new Set(events)].toSorted(), names.toSorted());
});

function timeAt(second: number): string {
  return new Date(second * 1000).toISOString();
}

function isAway({ id }: Visit): boolean {
  return id >= 20 && id < 60;
}

function statusAt(second: number, state: string): Status {
  const code = state === "working" ? 0 : 3;
  const startMs = second * 1000;
  return { startMs, endMs: startMs + 500, code, sites: [{ name: SITES.web, state }], problems: [] };
}

/** Lacks the orders from `firstLost` until second 60. */
function stockWithout(firstLost: number): Evidence["stock"] {
  const kept = VISITS.filter(({ id }) => id < firstLost || id >= 60);
  return { rows: kept.map(({ id }) => ({ id, hasUpload: id === 3 })), files: { 3: uploadOf(3) } };
}

function surveyed(change: Partial<Survey>): Pick<Evidence, "survey"> {
  return { survey: { ...FAILOVER.survey, ...change } };
}
