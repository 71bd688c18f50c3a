import test from "ava";
import { ownCacheByBuild } from "../../../src/model/disks/build-cache.ts";

test("ownCacheByBuild: omits what another build has created or used, and what frees nothing", (t) => {
  const builds = [
    { startMs: 10, endMs: 20 },
    { startMs: 30, endMs: 40 },
  ];
  const records = [
    { id: "reused", createdMs: 11, usedMs: 35, isHeld: false },
    { id: "old", createdMs: 11, usedMs: 12, isHeld: false },
    { id: "created by the user", createdMs: 25, usedMs: 35, isHeld: false },
    { id: "used by the user", createdMs: 11, usedMs: 45, isHeld: false },
    { id: "layer of an image", createdMs: 11, usedMs: 12, isHeld: true },
  ];

  t.deepEqual(ownCacheByBuild(records, builds), [["old"], ["reused"]]);
});
