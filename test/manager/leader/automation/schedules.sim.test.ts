import test from "ava";
import { JOB_HISTORIES } from "../../../../src/manager/replicated-store/records/job-histories.ts";
import {
  NodeRole,
  RestartPolicy_RestartCondition,
  TaskState,
  UpdateStatus_UpdateState,
  makeAnnotations,
  makeGlobalJob,
  makeReplicatedJob,
  makeReplicatedService,
  makeRestartPolicy,
} from "../../../../src/model/generated/types.ts";
import { jobMetrics } from "../../../../src/node/monitor/job-metrics.ts";
import { node } from "../../../support/build.ts";
import { webService, withImage } from "../../support/cluster.ts";
import { HOUR, JobScene, MINUTE, withSchedule } from "../../support/job-scene.ts";

const EVERY_MINUTE = { "": "* * * * *" };
const GLOBAL = { replicatedJob: undefined, globalJob: makeGlobalJob() };

async function titles(scene: JobScene): Promise<readonly string[]> {
  return (await scene.problems())
    .map(({ title }) => title)
    .filter((each) => each.includes("backup"));
}

test.serial("schedule: creating and editing start no run, and end the CLIs' wait", async (t) => {
  const scene = new JobScene();
  await scene.create({ "": "0 3 * * *", ".timezone": "Europe/Berlin" });
  await scene.edit(withImage("app:2"));
  await scene.edit((spec) => withSchedule(spec, { "": "0 12 * * *", ".timezone": "UTC" }));
  await scene.sim.advance(2 * MINUTE);

  t.deepEqual(scene.jobTasks(), []);
  t.is(scene.service(scene.id).updateStatus?.state, UpdateStatus_UpdateState.COMPLETED);
  t.regex(await scene.explain(), /next run is due at 2027-01-11 12:00:00 UTC.* has not run yet/);
});

test.serial("schedule: the last runs keep their tasks, and leave with the job", async (t) => {
  const scene = new JobScene();
  const replicatedJob = makeReplicatedJob({ totalCompletions: 2, maxConcurrent: 1 });
  await scene.create({ ...EVERY_MINUTE, ".history": "7" }, { replicatedJob });
  await scene.sim.advance(3 * MINUTE);
  scene.exit = TaskState.FAILED;
  await scene.sim.advance(6 * MINUTE);

  t.regex(scene.summary(), /^3 succeeded, 4 failed, .* 9 failed$/);
  const numbers = scene.jobTasks().map(({ jobIteration }) => jobIteration?.index);
  t.is(numbers.sort().join(""), "33445566778899");
  await scene.sim.finish(scene.store.update((tx) => tx.remove("service", scene.id)));
  await scene.sim.advance(2000);
  t.deepEqual([scene.jobTasks(), scene.store.view((tx) => JOB_HISTORIES.keys(tx))], [[], []]);
});

test.serial("schedule: the board counts an edit as a change, but not a run", async (t) => {
  const scene = new JobScene();
  await scene.create(EVERY_MINUTE);
  const viewer = scene.view();
  const ageMs = (): number => viewer.state.nowMs - viewer.state.services.get(scene.id)!.changedMs;
  await scene.sim.advance(3 * MINUTE);
  t.true(ageMs() > 2 * MINUTE);

  await scene.edit(withImage("app:2"));
  await scene.sim.advance(2000);
  t.true(ageMs() < MINUTE);
});

test.serial("schedule: a failed run is a problem until a later one succeeds", async (t) => {
  const scene = new JobScene();
  const failing = (): unknown => scene.store.view((tx) => jobMetrics(tx, 9)[0]?.samples[0]?.[1]);
  scene.exit = TaskState.FAILED;
  await scene.create(EVERY_MINUTE);
  await scene.sim.advance(2 * MINUTE);
  t.deepEqual([await titles(scene), failing()], [["A run of backup failed"], 1]);

  scene.exit = undefined;
  await scene.sim.advance(30_000);
  t.is(scene.summary(), "1 failed, 2 failed, 3 running");
  t.deepEqual(await titles(scene), ["A run of backup failed"]);
  await scene.finishTasks();
  t.deepEqual([await titles(scene), failing()], [[], 0]);
});

test.serial("schedule: each run gets the attempts of its restart policy", async (t) => {
  const scene = new JobScene();
  const restart = makeRestartPolicy({
    condition: RestartPolicy_RestartCondition.ANY,
    maxAttempts: 2,
  });
  const task = { ...webService(0).spec.task, restart };
  scene.exit = TaskState.FAILED;
  await scene.create(EVERY_MINUTE, { task });
  await scene.sim.advance(3 * MINUTE);

  t.deepEqual([scene.summary(), scene.jobTasks().length], ["1 failed, 2 failed, 3 failed", 9]);
});

for (const [overlap, during, after] of [
  ["skip", "1 running, skipped, skipped", "1 succeeded, skipped, skipped"],
  ["wait", "1 running, missed", "1 succeeded, missed, 2 succeeded"],
  ["replace", "1 replaced, 2 replaced, 3 running", "1 replaced, 2 replaced, 3 succeeded"],
] as const) {
  test.serial(`schedule: with overlap ${overlap}, two runs never overlap`, async (t) => {
    const scene = new JobScene();
    scene.exit = undefined;
    scene.agents.stepMs = 300;
    await scene.create({ ...EVERY_MINUTE, ".overlap": overlap });
    await scene.sim.advance(3 * MINUTE);
    t.is(scene.summary(), during);
    t.is((await titles(scene)).length, 1);
    await scene.finishTasks();
    await scene.sim.advance(3000);

    t.is(scene.summary(), after);
    t.is(Math.max(...scene.agents.history.map(({ running }) => running)), 1);
  });
}

test.serial("schedule: an edit leaves the run in progress, and applies to the next", async (t) => {
  const scene = new JobScene();
  scene.exit = undefined;
  await scene.create(EVERY_MINUTE);
  await scene.sim.advance(40_000);
  await scene.edit(withImage("app:2"));
  await scene.sim.advance(5000);
  await scene.finishTasks();
  await scene.sim.advance(MINUTE);

  t.is(scene.summary(), "1 succeeded, 2 succeeded");
  t.deepEqual(
    scene
      .jobTasks()
      .map(({ spec }) => spec.container?.image)
      .sort(),
    ["app:1", "app:2"],
  );
});

test.serial("schedule: a new leader catches up within the window, and only once", async (t) => {
  const scene = new JobScene();
  const outage = async (ms: number): Promise<void> => {
    await scene.depose();
    await scene.sim.advance(ms);
    scene.lead();
    await scene.sim.advance(2000);
  };
  await scene.create({ "": "0 * * * *", ".catch-up": "10m" });
  await outage(HOUR + 5 * MINUTE);
  await outage(HOUR + 10 * MINUTE);
  t.is(scene.summary(), "1 succeeded, missed");
  t.deepEqual(await titles(scene), ["backup missed a run"]);
  await outage(5 * HOUR - 10 * MINUTE);

  t.is(scene.startTimes(), "13:00 19:00");
  t.regex(await scene.explain(), /15:00:00 UTC was missed: .* all up to 2027-01-10 18:00:00 UTC/);
});

test.serial("schedule: a clock that was a year ahead costs no later run", async (t) => {
  const scene = new JobScene();
  await scene.create(EVERY_MINUTE);
  for (const stepMs of [0, 8765 * HOUR, -8765 * HOUR]) {
    scene.process.clock.stepWall(stepMs);
    await scene.sim.advance(2 * MINUTE);
  }

  t.regex(scene.startTimes(), /^12:01 12:02 .*17:04 12:0[45] .*12:06$/);
});

for (const [expression, time, expected] of [
  ["30 2 * * *", "2027-03-27T23:50:00Z", "01:00"],
  ["30 2 * * *", "2027-10-30T23:50:00Z", "00:30"],
  ["*/30 * * * *", "2027-10-30T23:50:00Z", "00:00 00:30 01:00 01:30 02:00"],
] as const) {
  test.serial(`schedule: "${expression}" when Berlin's clocks change after ${time}`, async (t) => {
    const scene = new JobScene(1, time);
    await scene.create({ "": expression, ".timezone": "Europe/Berlin" });
    for (let step = 0; step < 14; step++) {
      await scene.depose();
      await scene.sim.advance(10 * MINUTE);
      scene.lead();
      await scene.sim.advance(1000);
    }

    t.is(scene.startTimes(), expected);
  });
}

test.serial("schedule: a global job ends without a down node, and skips a new one", async (t) => {
  const scene = new JobScene();
  scene.exit = undefined;
  await scene.create({ "": "1 * * * *" }, GLOBAL);
  await scene.sim.advance(40_000);
  await scene.killNode("n2");
  await scene.finishTasks();
  await scene.sim.advance(2 * MINUTE);
  await scene.sim.finish(scene.store.update((tx) => tx.create("node", node("n3"))));
  await scene.reviveNode("n2");
  await scene.sim.advance(MINUTE);

  t.is(scene.summary(), "1 succeeded");
  t.deepEqual(
    scene
      .jobTasks()
      .map(({ nodeId }) => nodeId)
      .sort(),
    ["n1", "n2"],
  );
});

test.serial("schedule: a request runs once, and replaces a run only if asked to", async (t) => {
  const scene = new JobScene();
  scene.exit = undefined;
  await scene.create({ "": "off" });
  t.is(await scene.request(), 1);
  await scene.sim.advance(2000);
  await t.throwsAsync(scene.request(), { message: /run 1 of backup is still in progress/ });
  t.is(await scene.request(true), 2);
  await scene.sim.advance(2000);
  await scene.finishTasks();

  t.is(scene.summary(), "1 replaced, 2 succeeded");
});

test.serial("schedule: adding it keeps a job's run, and removing it runs the job", async (t) => {
  const scene = new JobScene();
  scene.exit = undefined;
  await scene.create({});
  await scene.sim.advance(2000);
  await scene.edit((spec) => withSchedule(spec, { "": "@daily" }));
  await scene.sim.advance(2000);
  await scene.finishTasks();
  t.is(scene.summary(), "0 succeeded");
  await scene.edit((spec) => ({ ...spec, annotations: makeAnnotations({ name: "backup" }) }));
  await scene.sim.advance(2000);

  t.deepEqual(scene.runs(), []);
  t.deepEqual(
    scene.jobTasks().map(({ jobIteration }) => jobIteration?.index),
    [1],
  );
});

test.serial("schedule: an invalid one that Docker stored runs nothing, and is shown", async (t) => {
  const scene = new JobScene();
  await scene.create(EVERY_MINUTE);
  await scene.updateService(scene.id, (spec) => withSchedule(spec, { "": "nightly" }));
  await scene.sim.advance(2 * MINUTE);

  t.deepEqual(scene.jobTasks(), []);
  t.deepEqual(await titles(scene), ["The schedule of backup is invalid"]);
});

test.serial("schedule: invalid labels and an older manager are refused", async (t) => {
  const scene = new JobScene();
  for (const [settings, message] of [
    [{ "": "61 * * * *" }, /skein.schedule=61 \* \* \* \*: invalid value for minute/],
    [{ "": "0 0 30 2 *" }, /no date matches it/],
    [{ "": "0 3 * *" }, /minute, hour, day, month and weekday/],
    [{ "": "@reboot" }, /@reboot is not supported/],
    [{ "": `${"1,".repeat(200)}1 * * * *` }, /skein.schedule=/],
    [{ ...EVERY_MINUTE, ".timezone": "Mars/Olympus" }, /timezone=Mars\/Olympus: .* time zone/],
    [{ ...EVERY_MINUTE, ".history": "0" }, /from 1 to 50/],
  ] as const) {
    await t.throwsAsync(scene.create(settings), { message });
  }
  const server = { replicatedJob: undefined, replicated: makeReplicatedService() };
  await t.throwsAsync(scene.create(EVERY_MINUTE, server), { message: /only a job can have it/ });
  await scene.setNode("n1", (each) => ({
    ...each,
    role: NodeRole.MANAGER,
    description: undefined,
  }));
  await t.throwsAsync(scene.create(EVERY_MINUTE), { message: /cannot use scheduled jobs/ });
});

test.serial("schedule: a rollback to a spec without one starts no run", async (t) => {
  for (const revision of [undefined, 1]) {
    const scene = new JobScene();
    await scene.create({});
    await scene.sim.advance(2000);
    await scene.edit((spec) => withSchedule(spec, EVERY_MINUTE));
    await scene.rollBack(revision);
    await scene.sim.advance(2 * MINUTE);

    t.is(scene.summary(), "0 succeeded");
    t.regex(await scene.explain(), /runs only on request/);
  }
});

test.serial("schedule: a run fails at its time limit, also under a new leader", async (t) => {
  const scene = new JobScene();
  scene.exit = undefined;
  await scene.create({ "": "off", ".timeout": "100s" });
  await scene.request();
  await scene.sim.advance(MINUTE);
  await scene.depose();
  scene.lead();
  await scene.sim.advance(38_000);
  t.is(scene.summary(), "1 running");
  await scene.sim.advance(4000);

  t.deepEqual(scene.running(scene.id), []);
  t.regex(await scene.explain(), /Run 1 failed: it reached its time limit of 1/);
  t.is((await titles(scene)).length, 1);
  await scene.request();
  await scene.finishTasks();
  t.is(scene.summary(), "1 failed, 2 succeeded");
});
