import test from "ava";
import { Semaphore } from "../../../src/system/async/semaphore.ts";
import { Simulation } from "../../sim/simulation.ts";

const NEVER = new AbortController().signal;

/** A job that ends when told to, and notes when it began. */
function job(name: string, began: string[]): { run: () => Promise<void>; end: () => void } {
  let end = (): void => undefined;
  const ended = new Promise<void>((resolve) => (end = resolve));
  const run = (): Promise<void> => {
    began.push(name);
    return ended;
  };
  return { run, end };
}

test("Semaphore: runs no more jobs at once than it allows, in the order they came", async (t) => {
  const semaphore = new Semaphore(2);
  const began: string[] = [];
  const jobs = ["a", "b", "c", "d"].map((name) => job(name, began));

  const running = jobs.map(({ run }) => semaphore.run(NEVER, run));
  await Promise.resolve();
  t.deepEqual(began, ["a", "b"]);

  jobs[1]?.end();
  await running[1];
  await Promise.resolve();
  t.deepEqual(began, ["a", "b", "c"]);

  for (const { end } of jobs) end();
  await Promise.all(running);
  t.deepEqual(began, ["a", "b", "c", "d"]);
});

test("Semaphore: who gives up waiting neither runs nor keeps others from it", async (t) => {
  const semaphore = new Semaphore(1);
  const began: string[] = [];
  const [first, second, third] = [job("a", began), job("b", began), job("c", began)];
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

  t.deepEqual(began, ["a", "c"]);
});

test("Semaphore: a job that fails makes room", async (t) => {
  const semaphore = new Semaphore(1);

  await t.throwsAsync(
    semaphore.run(NEVER, () => Promise.reject(new Error("no"))),
    { message: "no" },
  );

  t.is(await semaphore.run(NEVER, () => Promise.resolve(7)), 7);
});

test.serial("Semaphore: so many begin at once, the others as these end, in order", async (t) => {
  const sim = new Simulation(1);
  const { clock } = sim.process("w");
  const permits = new Semaphore(2, { clock, holdMs: 1_000 });
  const begun: number[] = [];
  const all = Promise.all(
    [0, 1, 2, 3, 4].map((index) =>
      permits.run(NEVER, async () => {
        begun.push(index);
        await clock.sleep(100, NEVER);
      }),
    ),
  );

  await sim.advance(50);
  t.deepEqual(begun, [0, 1]);
  await sim.advance(100);
  t.deepEqual(begun, [0, 1, 2, 3]);
  await sim.finish(all);
  t.is(sim.pendingCount, 0);
});

test.serial("Semaphore: a work that takes long keeps nobody from beginning", async (t) => {
  const sim = new Simulation(1);
  const { clock } = sim.process("w");
  const permits = new Semaphore(1, { clock, holdMs: 1_000 });
  const slow = permits.run(NEVER, () => clock.sleep(60_000, NEVER));
  let begun = 0;
  const others = Promise.all([1, 2].map(() => permits.run(NEVER, async () => (begun += 1))));

  await sim.advance(900);
  t.is(begun, 0);
  await sim.finish(others, 200);
  t.is(begun, 2);

  // The slow one's end gives back nothing a second time.
  await sim.finish(slow, 70_000);
  let running = 0;
  let most = 0;
  const work = async (): Promise<void> => {
    most = Math.max(most, ++running);
    await clock.sleep(10, NEVER);
    running--;
  };
  await sim.finish(Promise.all([1, 2, 3].map(() => permits.run(NEVER, work))));
  t.is(most, 1);
});

test.serial("Semaphore: an abort while waiting ends the wait and holds no permit", async (t) => {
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
