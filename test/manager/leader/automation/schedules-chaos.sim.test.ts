import test from "ava";
import { Prng } from "../../../../src/base/prng.ts";
import { TaskState } from "../../../../src/model/generated/types.ts";
import { withImage } from "../../support/cluster.ts";
import { HOUR, JobScene, MINUTE } from "../../support/job-scene.ts";

const SEEDS = Number(process.env["SCHEDULE_SEEDS"] ?? 3);
const PERIOD_MS = 2 * MINUTE;
/** A leader notices a jump of its clock within 30 s. */
const NOTICE_MS = 35_000;
/** Shortly before Berlin's clocks go forward, and back. */
const TIMES = ["2027-03-28T00:45:10Z", "2027-10-31T00:45:10Z"];

/** Returns the scheduled times in whose window a leader has been working undisturbed. */
async function runFaults(scene: JobScene, prng: Prng, jumpsMs: number[]): Promise<number[]> {
  const { clock } = scene.process;
  const owed: number[] = [];
  for (let step = 0; step < 25; step++) {
    await prng.pick([
      async () => {
        await scene.depose();
        await scene.sim.advance(prng.pick([0, 3000, MINUTE, 7 * MINUTE]));
        clock.stepWall(prng.pick(jumpsMs));
        scene.lead();
      },
      async () => clock.stepWall(prng.pick(jumpsMs)),
      () => scene.edit(withImage(`app:${step}`)),
      async () => void (scene.exit = prng.pick([TaskState.COMPLETE, TaskState.FAILED])),
    ])();
    const fromMs = clock.wallMs();
    // Often, the next fault comes just as a run starts.
    const untilDueMs = PERIOD_MS - (fromMs % PERIOD_MS);
    await scene.sim.advance(
      prng.pick([untilDueMs + prng.pick([0, 1, 3, 8, 20]), 40_000, 3 * MINUTE]),
    );
    for (let ms = fromMs - (fromMs % PERIOD_MS); ms < clock.wallMs(); ms += PERIOD_MS) {
      const ledMs = Math.min(clock.wallMs(), ms + PERIOD_MS) - Math.max(ms, fromMs);
      if (ledMs > NOTICE_MS) owed.push(ms);
    }
  }
  return owed;
}

for (const [faults, jumpsMs] of [
  ["leader changes", [0]],
  ["clock jumps", [0, -900, 900, -5 * MINUTE, 5 * MINUTE, -HOUR, HOUR]],
] as const) {
  test.serial(`schedule under ${faults}: no time runs twice or is skipped`, async (t) => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const scene = new JobScene(seed, TIMES[seed % 2]);
      const createdMs = scene.process.clock.wallMs();
      const tasksByRun = new Map<number | undefined, string>();
      scene.store.onCommit(() => {
        for (const { id, jobIteration } of scene.jobTasks()) {
          const run = jobIteration?.index;
          if ((tasksByRun.get(run) ?? id) !== id) scene.violations.push(`run ${run} has two tasks`);
          tasksByRun.set(run, id);
        }
      });
      await scene.create({ "": "*/2 * * * *", ".timezone": "Europe/Berlin", ".overlap": "wait" });
      await scene.sim.advance(1000);
      const owed = await runFaults(scene, new Prng(seed), [...jumpsMs]);
      await scene.sim.advance(2000);

      const times = scene.starts.map(({ scheduledMs }) => scheduledMs);
      // A time from before the job existed is not owed.
      const skipped = owed.filter((ms) => ms > createdMs && !times.includes(ms));
      t.is(new Set(times).size, times.length, `seed ${seed}`);
      t.deepEqual([skipped, scene.violations], [[], []], `seed ${seed}`);
      t.true(tasksByRun.size >= times.length - 1 && times.length > 0, `seed ${seed}`);
    }
  });
}
