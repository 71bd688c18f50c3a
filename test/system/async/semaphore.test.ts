import test from "ava";
import { Semaphore } from "../../../src/system/async/semaphore.ts";
import { Simulation } from "../../simulator/simulation.ts";

const NEVER = new AbortController().signal;

/** Creates a job that records its start and runs until `end` is called. */
function job(name: string, startOrder: string[]): { run: () => Promise<void>; end: () => void } {
  let end = (): void => undefined;
  const ended = new Promise<void>((resolve) => (end = resolve));
  const run = (): Promise<void> => {
    startOrder.push(name);
    return ended;
  };
  return { run, end };
}

test("Semaphore: limits concurrency and starts jobs in FIFO order", async (t) => {
  const semaphore = new Semaphore(2);
  const startOrder: string[] = [];
  const jobs = ["a", "b", "c", "d"].map((name) => job(name, startOrder));

  const running = jobs.map(({ run }) => semaphore.run(NEVER, run));
  await Promise.resolve();
  t.deepEqual(startOrder, ["a", "b"]);

  jobs[1]?.end();
  await running[1];
  await Promise.resolve();
  t.deepEqual(startOrder, ["a", "b", "c"]);

  for (const { end } of jobs) end();
  await Promise.all(running);
  t.deepEqual(startOrder, ["a", "b", "c", "d"]);
});

test("Semaphore: an aborted waiter does not run or block later waiters", async (t) => {
  const semaphore = new Semaphore(1);
  const startOrder: string[] = [];
  const [first, second, third] = [job("a", startOrder), job("b", startOrder), job("c", startOrder)];
  const controller = new AbortController();

  const running = [
    semaphore.run(NEVER, first.run),
    semaphore.run(controller.signal, second.run),
    semaphore.run(NEVER, third.run),
  ];
  controller.abort(new Error("enough"));
  await t.throwsAsync(running[1]!, { message: "enough" });
  first.end();
  third.end();
  await Promise.all([running[0], running[2]]);

  t.deepEqual(startOrder, ["a", "c"]);
});

test("Semaphore: a failed job releases its permit", async (t) => {
  const semaphore = new Semaphore(1);

  await t.throwsAsync(
    semaphore.run(NEVER, () => Promise.reject(new Error("no"))),
    { message: "no" },
  );

  t.is(await semaphore.run(NEVER, () => Promise.resolve(7)), 7);
});

test.serial(
  "Semaphore: expiring permits are released on completion and leave no timers",
  async (t) => {
    const sim = new Simulation(1);
    const { clock } = sim.process("w");
    const permits = new Semaphore(2, { clock, holdMs: 1_000 });
    const started: number[] = [];
    const all = Promise.all(
      [0, 1, 2, 3, 4].map((index) =>
        permits.run(NEVER, async () => {
          started.push(index);
          await clock.sleep(100, NEVER);
        }),
      ),
    );

    await sim.advance(50);
    t.deepEqual(started, [0, 1]);
    await sim.advance(100);
    t.deepEqual(started, [0, 1, 2, 3]);
    await sim.finish(all);
    t.is(sim.pendingCount, 0);
  },
);

test.serial(
  "Semaphore: with expiring permits, a slow operation does not block new ones",
  async (t) => {
    const sim = new Simulation(1);
    const { clock } = sim.process("w");
    const permits = new Semaphore(1, { clock, holdMs: 1_000 });
    const slow = permits.run(NEVER, () => clock.sleep(60_000, NEVER));
    let started = 0;
    const others = Promise.all([1, 2].map(() => permits.run(NEVER, async () => (started += 1))));

    await sim.advance(900);
    t.is(started, 0);
    await sim.finish(others, 200);
    t.is(started, 2);

    // The expired permit must not be released a second time.
    await sim.finish(slow, 70_000);
    let running = 0;
    let peak = 0;
    const work = async (): Promise<void> => {
      peak = Math.max(peak, ++running);
      await clock.sleep(10, NEVER);
      running--;
    };
    await sim.finish(Promise.all([1, 2, 3].map(() => permits.run(NEVER, work))));
    t.is(peak, 1);
  },
);

test.serial("Semaphore: an aborted waiter does not leak an expiring permit", async (t) => {
  const sim = new Simulation(1);
  const { clock } = sim.process("w");
  const permits = new Semaphore(1, { clock, holdMs: 1_000 });
  const first = permits.run(NEVER, () => clock.sleep(100, NEVER));
  const controller = new AbortController();
  const waiting = permits.run(controller.signal, async () => t.fail());
  controller.abort(new Error("cut short"));

  await t.throwsAsync(waiting, { message: "cut short" });
  await sim.finish(first);
  await sim.finish(permits.run(NEVER, async () => undefined));
});
