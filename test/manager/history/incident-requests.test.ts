import test from "ava";
import { IncidentBook } from "../../../src/manager/history/core/incident-book.ts";
import { RequestCounts } from "../../../src/manager/history/core/incident-requests.ts";
import {
  makeIncident,
  makeSiteTraffic,
  makeVisits,
  type Visits,
} from "../../../src/model/generated/types.ts";

const traffic = (name: string, ...visits: Partial<Visits>[]) => [
  makeSiteTraffic({ name, visits: visits.map((each) => makeVisits(each)) }),
];
const requestsIn = (book: IncidentBook) => book.filter(() => true).map(({ requests }) => requests);

test("incident requests: each counts once, in the incident of its site and time", (t) => {
  const book = new IncidentBook([
    makeIncident({ id: "a", startMs: 100_000, endMs: 130_000, sites: ["shop"] }),
    makeIncident({ id: "b", startMs: 200_000, sites: ["shop"] }),
  ]);
  const counts = new RequestCounts();
  counts.add(traffic("blog", { atMs: 110_000, failures: 9 }));
  counts.add(traffic("shop", { atMs: 50_000, failures: 9 }, { atMs: 170_000, failures: 9 }));
  counts.add(traffic("shop", { atMs: 101_000, failures: 2 }, { atMs: 201_000, failures: 1 }));
  // It was released after the incident's end.
  counts.add(traffic("shop", { atMs: 150_000, waits: 5, longestWaitMs: 30_000 }));
  counts.add(traffic("shop", { atMs: 131_000, waits: 1, longestWaitMs: 2000 }));

  t.true(counts.assign(book, 210_000));
  t.false(counts.assign(book, 230_000));
  t.deepEqual(requestsIn(book), [
    { waits: 6, longestWaitMs: 30_000, failures: 2 },
    { waits: 0, longestWaitMs: 0, failures: 1 },
  ]);
});

test("incident requests: those that precede the record of their incident are not lost", (t) => {
  const book = new IncidentBook([]);
  const counts = new RequestCounts();
  counts.add(traffic("shop", { atMs: 101_000, failures: 2 }));
  t.false(counts.assign(book, 120_000));

  const { id } = book.open("maintenance", "shop", 100_000, "Volume db was moved")!;
  book.change(id, () => ({ sites: ["shop"] }));
  counts.assign(book, 140_000);

  t.like(requestsIn(book), [{ failures: 2 }]);
});
