import test from "ava";
import { SteadyTime, lastSteadyMs } from "../../../src/features/standby/core/steady-time.ts";

const DAY_MS = 86_400_000;

test("steady time: a jump ahead counts once it has lasted a day", (t) => {
  const time = new SteadyTime(DAY_MS, 0);

  t.is(time.read(9 * DAY_MS, 0), DAY_MS);
  t.is(time.read(9.5 * DAY_MS, 0.5 * DAY_MS), 1.5 * DAY_MS);
  t.is(time.read(10 * DAY_MS, DAY_MS), 10 * DAY_MS);
});

test("steady time: after a correction, the next jump waits a day again", (t) => {
  const time = new SteadyTime(DAY_MS, 0);
  time.read(9 * DAY_MS, 0);

  t.is(time.read(2 * DAY_MS, DAY_MS), 2 * DAY_MS);
  t.is(time.read(9 * DAY_MS, DAY_MS), 2 * DAY_MS);
});

test("steady time: a start ignores the points that follow a recent jump", (t) => {
  const daysOf = (...days: number[]): number =>
    lastSteadyMs(days.map((each) => each * 86_400_000))! / 86_400_000;

  t.is(daysOf(1, 2, 10, 10.5), 2);
  t.is(daysOf(1, 2, 10, 10.5, 11.25), 11.25);
  t.is(daysOf(1, 1.5), 1.5);
  t.is(lastSteadyMs([]), undefined);
});
