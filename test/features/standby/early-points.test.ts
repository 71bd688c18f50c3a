import test from "ava";
import { sortedPoints } from "../../../src/features/standby/core/points.ts";
import { expiredPoints, sparedPoints } from "../../../src/features/standby/core/retention.ts";
import { makeHistoryPolicy, makePoint } from "../../../src/model/generated/types.ts";

test("retention: early points displace no release's, and one that a release uses stays with it", (t) => {
  const releases = [2, 3, 4, 5, 6].map((release) => makePoint({ release, takenMs: release * 100 }));
  const used = makePoint({ release: 6, takenMs: 550, isEarly: true });
  const runs = [1, 2, 3, 4, 5, 6].map((at) =>
    makePoint({ release: 7, takenMs: 700 + at, isEarly: true }),
  );
  const points = sortedPoints([...releases, used, ...runs]);

  t.deepEqual(expiredPoints(points, makeHistoryPolicy({ keepMs: 1e9 }), 1e8), runs);
  t.deepEqual(sparedPoints(points), [releases.at(-1), used]);
});
