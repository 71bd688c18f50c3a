import test from "ava";
import type { Problem } from "../../src/model/board/messages.ts";
import { Notices } from "../../src/node/board/notices.ts";

const problem = (key: string): Problem => ({ key, tone: "failed", title: key, detail: "" });

/** Returns a function that keeps some problems open for a time, and lists what is sent. */
function watch(): (open: readonly Problem[], seconds: number, covers?: boolean) => string[] {
  const notices = new Notices();
  let nowMs = 0;
  return (open, seconds, covers = true) => {
    const sent: string[] = [];
    for (const endMs = nowMs + seconds * 1000; nowMs < endMs; nowMs += 1000) {
      notices.observe(open, () => covers, nowMs);
      const notice = notices.take(nowMs);
      if (!notice) continue;
      notices.confirm(notice, nowMs);
      sent.push(`${notice.problem.key} ${notice.lastedMs === undefined ? "open" : "ended"}`);
    }
    return sent;
  };
}

test("notices: a problem that returns soon after its end must then stay away longer", (t) => {
  const hold = watch();
  t.deepEqual(hold([problem("a")], 10), ["a open"]);
  t.deepEqual(hold([], 40), ["a ended"]);
  t.deepEqual(hold([problem("a")], 10), ["a open"]);
  t.deepEqual([...hold([], 200), ...hold([problem("a")], 10)], []);
  t.deepEqual(hold([], 310), ["a ended"]);
});

test("notices: a manager that stops leading does not call its problems ended", (t) => {
  const hold = watch();
  hold([problem("a")], 10);
  t.deepEqual([...hold([], 1, false), ...hold([], 400)], []);
});

test("notices: a problem has not ended while it is the consequence of another", (t) => {
  const hold = watch();
  hold([problem("quorum")], 10);
  const down = { ...problem("down"), consequences: [problem("quorum"), problem("db")] };
  t.deepEqual(hold([down], 100), ["down open"]);
  t.deepEqual(hold([], 100), ["quorum ended", "down ended"]);
});

test("notices: planned work is posted only if it lasts, or leaves the problem behind", (t) => {
  const hold = watch();
  const planned = (key: string): Problem[] => [{ ...problem(key), isPlanned: true }];
  t.deepEqual([...hold(planned("a"), 100), ...hold([problem("a")], 3), ...hold([], 60)], []);
  t.deepEqual(hold(planned("a"), 121), ["a open"]);
  t.deepEqual(hold(planned("b"), 60), ["a ended"]);
  t.deepEqual(hold([problem("b")], 6), ["b open"]);
});

test("notices: planned work neither repeats an open problem nor hides its end", (t) => {
  const hold = watch();
  const planned = [{ ...problem("a"), isPlanned: true }];
  hold([problem("a")], 10);
  t.deepEqual([...hold(planned, 60), ...hold([problem("a")], 10), ...hold(planned, 10)], []);
  t.deepEqual(hold([], 40), ["a ended"]);
});
