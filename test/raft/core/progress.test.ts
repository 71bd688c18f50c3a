import test from "ava";
import * as fc from "fast-check";
import { Progress } from "../../../src/raft/core/progress.ts";
import { holds } from "../../support/properties.ts";

const LIMITS = { maxMessages: 2, maxBytes: 1000 };
const follower = (next: number): Progress => new Progress(next, LIMITS, { recentlyActive: true });

test("Progress: next stays above match for any sequence of events", async (t) => {
  const steps = fc.array(
    fc.tuple(
      fc.constantFrom("send", "ack", "reject", "probe", "snapshot", "sent", "failed", "unpause"),
      fc.nat({ max: 20 }),
      fc.nat({ max: 20 }),
    ),
    { maxLength: 60 },
  );
  await holds(
    t,
    fc.property(steps, (script) => {
      const progress = follower(5);
      for (const [event, a, b] of script) {
        drive(progress, event, a, b);
        if (progress.next <= progress.match) return false;
      }
      return true;
    }),
  );
});

function drive(progress: Progress, event: string, a: number, b: number): void {
  if (event === "send" && !progress.paused && progress.mayCarryEntries)
    progress.onAppendSent(1, 10, a);
  else if (event === "ack") {
    progress.acknowledge(a);
    if (progress.mode === "probe") progress.becomeReplicate();
  } else if (event === "reject") {
    if (progress.reject(a, b) && progress.mode === "replicate") progress.becomeProbe();
  } else if (event === "probe") progress.becomeProbe();
  else if (event === "snapshot") progress.becomeSnapshot(a);
  else if (event === "sent" || event === "failed") progress.snapshotDone(event);
  else if (event === "unpause") progress.unpause();
}

test("Progress: only a probe with entries pauses replication", (t) => {
  const progress = follower(5);
  progress.onAppendSent(0, 0, 1);
  t.false(progress.paused);
  progress.onAppendSent(3, 30, 1);
  t.true(progress.paused);
  t.is(progress.next, 5);
});

test("Progress: replication is optimistic up to the window", (t) => {
  const progress = follower(5);
  progress.acknowledge(4);
  progress.becomeReplicate();
  progress.onAppendSent(1, 10, 1);
  t.is(progress.next, 6);
  t.false(progress.paused);
  progress.onAppendSent(1, 10, 1);
  t.true(progress.paused);
  t.false(progress.mayCarryEntries);
  progress.acknowledge(5);
  t.false(progress.paused);
});

test("Progress: a rejection at or below the match index is ignored", (t) => {
  const progress = follower(5);
  progress.acknowledge(4);
  progress.becomeReplicate();
  t.false(progress.reject(4, 2));
  t.true(progress.reject(7, 2));
  t.is(progress.next, 5);
});

test("Progress: in probe mode, only a rejection of the current probe counts", (t) => {
  const progress = follower(9);
  t.false(progress.reject(5, 3));
  t.is(progress.next, 9);
  t.true(progress.reject(8, 3));
  t.is(progress.next, 4);
});

test("Progress: a sent snapshot leads to a paused probe after the snapshot index", (t) => {
  const progress = follower(3);
  progress.becomeSnapshot(10);
  t.true(progress.paused);
  progress.snapshotDone("sent");
  t.is(progress.mode, "probe");
  t.is(progress.next, 11);
  t.true(progress.paused);
});

test("Progress: a failed snapshot resets next to just after match", (t) => {
  const progress = follower(3);
  progress.becomeSnapshot(10);
  progress.snapshotDone("failed");
  t.is(progress.next, 1);
});

test("Progress: an unreported snapshot fails after the timeout", (t) => {
  const progress = follower(3);
  progress.becomeSnapshot(10);
  for (let tick = 0; tick < 4; tick++) progress.tickSnapshot(5);
  t.is(progress.mode, "snapshot");
  progress.tickSnapshot(5);
  t.is(progress.mode, "probe");
  t.is(progress.next, 1);
});

test("Progress: the commit index is resent after falling back to probing", (t) => {
  const progress = follower(9);
  progress.acknowledge(2);
  progress.becomeReplicate();
  progress.onAppendSent(2, 10, 4);
  t.false(progress.wouldLearnCommit(4));
  progress.becomeProbe();
  progress.acknowledge(4);
  progress.becomeReplicate();
  t.true(progress.wouldLearnCommit(4));
});
