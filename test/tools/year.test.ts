import test from "ava";
import {
  makeHistoryStatus,
  makeVolumeCopy,
  makeVolumeSize,
} from "../../src/model/generated/types.ts";
import { falseAlarms, openAlerts } from "../e2e/year/alerts.ts";
import { judge } from "../e2e/year/checks.ts";
import { costsOf, excessFailures } from "../e2e/year/costs.ts";
import { EVENTS, busyEventsNamed, scheduleOf } from "../e2e/year/events/list.ts";
import { SITES, type Evidence, type Visit } from "../e2e/year/evidence.ts";
import { tableOf } from "../e2e/year/table.ts";
import { doomedPoints } from "../e2e/year/upkeep.ts";
import {
  ALERT,
  BUSY,
  DEPLOYMENT,
  FAILOVER,
  FULL_DISK,
  HOST,
  INCIDENT,
  LEFTOVER,
  ONE_WAIT,
  QUIET,
  SHORT,
  VISITS,
  WAITING,
  statusAt,
  stockWithout,
  surveyed,
  timeAt,
} from "./year-evidence.ts";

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
    "a busy site that fails more requests than began while it was away",
    {
      ...BUSY,
      visits: BUSY.visits.map((visit, id) =>
        id > 60 && id < 70 && id % 2 ? { ...visit, error: "500" } : visit,
      ),
    },
    /^cost: 4 requests failed/,
  ],
  [
    "a busy site that fails a request without being away",
    {
      ...QUIET,
      alerts: [],
      allowance: { failures: "as without waiting" },
      visits: VISITS.with(9, { ...VISITS[9]!, error: "500" }),
    },
    /^cost: 1 requests failed/,
  ],
  [
    "a preview with a standby",
    surveyed({
      volumes: [
        ...FAILOVER.survey.volumes,
        { ...FAILOVER.survey.volumes[0]!, name: "shop-pr-1_data" },
      ],
    }),
    /^upkeep: the preview's volume/,
  ],
  [
    "an alert of a preview",
    { alerts: [ALERT, { ...ALERT, key: "node-down/1", title: "shop-pr-1_db is down" }] },
    /^truth: a false alarm: shop-pr-1/,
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
  t.deepEqual(judge(BUSY), []);
});

test("year: on a busy site, pages may fail while none works, but the forms of that time may not", (t) => {
  const failing = (isFailed: (visit: Visit) => boolean): number => {
    const mixed = VISITS.map((visit) => ({ ...visit, isOrder: visit.id % 2 === 1 }));
    const visits = mixed.map((visit) => (isFailed(visit) ? { ...visit, error: "500" } : visit));
    return excessFailures(visits, BUSY.allowance, []).length;
  };

  t.is(
    failing(({ id, isOrder }) => id < 20 && !isOrder),
    0,
  );
  t.is(
    failing(({ id, isOrder }) => id < 20 && isOrder),
    10,
  );
});

test("year: on a busy site, a release or a reboot may fail no request, and no event any number", (t) => {
  const failuresOf = (names: readonly string[]): readonly unknown[] =>
    busyEventsNamed(names).map(([, { allowance }]) => allowance.failures);

  t.false(failuresOf(["release", "uploads-release", "reboot", "reboot-standby"]).some(Boolean));
  t.false(failuresOf(Object.keys(EVENTS)).includes("any"));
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

test("year: only points near their budget may be thinned out, but not the last release's", (t) => {
  const findingsWith = (bytes: number, keepsRelease: boolean): number => {
    const history = makeHistoryStatus({ bytes, budgetBytes: 100 });
    const volumes = FAILOVER.survey.volumes.map((each) => ({ ...each, history }));
    const points = FAILOVER.earlierPoints.filter(({ isRelease }) => isRelease === keepsRelease);
    return judge({ ...FAILOVER, ...surveyed({ volumes, points }) }).length;
  };

  t.deepEqual([findingsWith(50, true), findingsWith(51, true), findingsWith(51, false)], [1, 0, 1]);
});

test("year: a point to copy is promised while the budget has room for the data", (t) => {
  const points = FAILOVER.earlierPoints.map((each) => ({ ...each, isAwaited: true }));
  const doomedWith = (bytes: number): readonly boolean[] => {
    const history = makeHistoryStatus({ bytes: 40, budgetBytes: 100, awaited: 2 });
    const copies = [makeVolumeCopy({ role: "home", size: makeVolumeSize({ bytes }) })];
    const volumes = FAILOVER.survey.volumes.map((each) => ({ ...each, history, copies }));
    return doomedPoints({ ...FAILOVER.survey, volumes, points }).map(({ isRelease }) => isRelease);
  };

  t.deepEqual([doomedWith(45), doomedWith(46)], [[], [false]]);
});

test("year: one unlisted pool may stay, but only while points are copied", (t) => {
  const findingsWith = (awaited: number, idlePools: number): number => {
    const history = makeHistoryStatus({ awaited });
    const volumes = FAILOVER.survey.volumes.map((each) => ({ ...each, history }));
    const hosts = [{ ...HOST, idlePools }];
    return judge({ ...FAILOVER, ...surveyed({ volumes, hosts }) }).length;
  };

  t.deepEqual([findingsWith(0, 1), findingsWith(3, 1), findingsWith(3, 2)], [1, 0, 1]);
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

test("year: the alert of a drain is a false alarm unless that has lasted two minutes", (t) => {
  const absences = [{ host: "h3", isDrain: true as const, startMs: 0, endMs: 200_000 }];
  const post = { ...ALERT, key: "volume-drain/3", title: "The volumes of h3 are being moved" };
  const countAt = (atMs: number): number =>
    falseAlarms({ ...FAILOVER, absences, alerts: [{ ...post, atMs }] }).length;

  t.deepEqual([countAt(100_000), countAt(120_000)], [1, 0]);
});
