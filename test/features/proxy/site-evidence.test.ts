import test from "ava";
import {
  SiteEvidence,
  type ProbeResult,
} from "../../../src/features/proxy/core/checks/site-evidence.ts";
import { Tally } from "../../../src/features/proxy/core/plan/caddy-counting.ts";
import { makeSiteCheck, type SiteCheck, makeVisits } from "../../../src/model/generated/types.ts";

interface Story {
  readonly probe?: (second: number) => ProbeResult["kind"];
  /** Returns the number of answers, or that of failures as a negative one. */
  readonly visit?: (second: number) => number;
  readonly inherited?: SiteCheck;
}

/** Returns the changes of the verdict in 15 minutes, and the number of probes. */
function play({ probe = () => "answered", visit = () => 0, inherited }: Story) {
  const evidence = new SiteEvidence(0, inherited);
  const changes: string[] = [];
  let probes = 0;
  for (let second = 0; second < 900; second++) {
    const atMs = second * 1000;
    const count = visit(second);
    if (count !== 0)
      evidence.addVisits([
        makeVisits({ atMs, answers: Math.max(count, 0), failures: Math.max(-count, 0) }),
      ]);
    if (evidence.isProbeDue(atMs)) {
      const kind = probe(second);
      evidence.addProbe(atMs, kind === "failed" ? { kind, fault: "500" } : { kind });
      probes++;
    }
    const check = evidence.verdict(atMs);
    const state = !check ? "unchecked" : check.fault ? "failing" : "working";
    if (!changes.at(-1)?.startsWith(state)) changes.push(`${state} ${second}`);
  }
  return { changes: changes.join(", "), probes };
}

const failsIn =
  (from: number, to = Infinity) =>
  (second: number) =>
    second >= from && second < to ? "failed" : "answered";
const visits = (counts: Record<number, number>) => (second: number) => counts[second] ?? 0;
const LASTING = { 100: -1, 115: -1, 130: -1 };
const OF_VISITORS = makeSiteCheck({ fault: "errors", isFromVisitors: true });
const OF_PROBES = makeSiteCheck({ fault: "500" });

const STORIES: readonly (readonly [string, Story, string])[] = [
  [
    "a site without visitors fails and recovers",
    { probe: failsIn(101, 200) },
    "working 0, failing 130, working 200",
  ],
  ["one failed probe is no outage", { probe: failsIn(100, 102) }, "working 0"],
  ["new tasks get time to listen", { probe: failsIn(0, 15) }, "unchecked 0, working 16"],
  [
    "a visitor's failure and a probe's confirm each other",
    { probe: failsIn(110), visit: visits({ 110: -1 }) },
    "working 0, failing 110",
  ],
  [
    "a scanner's errors are no outage",
    { visit: visits({ 100: -8, 101: -8, 102: -8 }) },
    "working 0",
  ],
  [
    "a scanner's 404s end no outage",
    { probe: failsIn(0), visit: visits({ 100: 9, 101: 9, 102: 9 }) },
    "unchecked 0, failing 20",
  ],
  [
    "lasting failures outweigh good probes for ten minutes",
    { visit: visits(LASTING) },
    "working 0, failing 130, working 730",
  ],
  [
    "a visitor's success ends them",
    { visit: visits({ ...LASTING, 150: 1 }) },
    "working 0, failing 130, working 150",
  ],
  [
    "failures far apart do not add up",
    { visit: visits({ 10: -1, 400: -1, 800: -1 }) },
    "working 0",
  ],
  [
    "abandoned long polls between answers are no outage",
    { visit: (second) => (second % 20 ? -1 : 1) },
    "working 0",
  ],
  [
    "steady successes outweigh a broken probed page",
    { probe: failsIn(0), visit: () => 1 },
    "working 0",
  ],
  [
    "behind a password, the last visit counts, however old",
    { probe: () => "guarded", visit: visits({ 50: 1, ...LASTING }) },
    "unchecked 0, working 50, failing 130",
  ],
  [
    "a good probe ends no inherited failure of visitors",
    { inherited: OF_VISITORS, visit: visits({ 90: 1 }) },
    "failing 0, working 90",
  ],
  [
    "an unreachable proxy ends no outage",
    { inherited: OF_PROBES, probe: () => "unreached" },
    "failing 0",
  ],
];

for (const [title, story, expected] of STORIES)
  test(`site evidence: ${title}`, (t) => void t.is(play(story).changes, expected));

test("site evidence: visitors' answers replace the probes", (t) => {
  t.is(play({}).probes, 36);
  t.is(play({ visit: () => 1 }).probes, 1);
});

test("tally: an unanswered request fails, and neither a probe nor a refusal is an answer", (t) => {
  const count = (fields: object) =>
    new Tally(0)
      .count([JSON.stringify({ ts: 5, site: "a", duration: 0.1, app: null, ...fields })])
      .map(({ errors, visits: [first] }) => [errors, first?.answers ?? 0, first?.failures ?? 0]);

  for (const status of [0, 499]) {
    t.deepEqual(count({ status, duration: 12 }), [[1, 0, 1]]);
    t.deepEqual(count({ status }), [[0, 0, 0]]);
  }
  t.deepEqual(count({ status: 401 }), [[0, 0, 0]]);
  t.deepEqual(count({ status: 401, app: 0.1 }), [[0, 1, 0]]);
  t.deepEqual(count({ status: 500, probe: "yes" }), []);
});

test("tally: counts the requests that waited, and one that left meanwhile as failed", (t) => {
  const lines = [
    { status: 200, app: 0.1, waited: null },
    { status: 200, app: 0.1, waited: "27000", duration: 27.1 },
    { status: 200, app: 0.1, waited: "900", duration: 1 },
    { status: 503, waited: "0" },
    { status: 0, question: "enter", verdict: "", duration: 1 },
    { status: 0, question: "confirm", verdict: "" },
  ].map((each) => JSON.stringify({ ts: 5, site: "a", duration: 0.1, app: null, ...each }));

  t.like(new Tally(0).count(lines), [
    {
      ...{ requests: 6, errors: 2, waits: 4 },
      visits: [{ answers: 3, failures: 2, waits: 4, longestWaitMs: 27_000 }],
    },
  ]);
});
