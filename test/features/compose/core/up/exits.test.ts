import test from "ava";
import {
  ExitWatch,
  hasEnded,
  type ServiceRun,
  type TaskRun,
} from "../../../../../src/features/compose/core/up/exits.ts";

function task(id: string, state: string, more: Partial<TaskRun> = {}): TaskRun {
  return {
    id,
    state,
    isLive: state === "running",
    isReplica: true,
    code: 0,
    changedMs: 0,
    ...more,
  };
}

function web(tasks: readonly TaskRun[], more: Partial<ServiceRun> = {}): ServiceRun {
  const modes = { isStopped: false, isScheduled: false, isAlwaysRestarted: false };
  return { key: "web", version: 1, tasks, ...modes, ...more };
}

test("ExitWatch: a crash of the former version counts only once the deployment has ended", (t) => {
  const watch = new ExitWatch([web([task("a", "running")])]);
  const crashed = [web([task("a", "failed", { code: 2 })])];

  t.deepEqual(watch.exits(crashed, false), []);
  t.deepEqual(watch.exits(crashed, true), [{ key: "web", code: 2 }]);
});

test("ExitWatch: omits earlier exits and replaced tasks, and puts the first exit first", (t) => {
  const old = task("old", "failed", { code: 9 });
  const watch = new ExitWatch([web([old, task("a", "running")])]);
  const tasks = [
    old,
    task("a", "shutdown", { code: 143, isReplica: false }),
    task("b", "failed", { code: 3, changedMs: 2 }),
    task("c", "complete", { changedMs: 1 }),
  ];
  const now = web(tasks, { version: 2 });

  t.deepEqual(
    watch.exits([now], true).map(({ code }) => code),
    [0, 3],
  );
  t.is(watch.codeOf(now), 3);
  t.is(watch.codeOf(web([old])), undefined);
});

test("hasEnded: false for a service that runs, or waits for a node, a restart or its schedule", (t) => {
  const finished = [task("a", "complete")];

  t.true(hasEnded(web(finished)));
  t.true(hasEnded(web([], { isStopped: true, isAlwaysRestarted: true })));
  t.false(hasEnded(web([task("a", "running")], { isStopped: true })));
  t.false(hasEnded(web([...finished, task("b", "shutdown")])));
  t.false(hasEnded(web(finished, { isAlwaysRestarted: true })));
  t.false(hasEnded(web(finished, { isScheduled: true })));
});
