import { getEventListeners } from "node:events";
import type { ExecutionContext } from "ava";
import type { Clock } from "../../src/system/clock.ts";

/** A clock, and a function that advances it until `work` completes. */
export interface ClockUnderTest {
  readonly clock: Clock;
  readonly run: <T>(work: () => Promise<T>) => Promise<T>;
  /** How early a timer may fire. */
  readonly toleranceMs: number;
}

export type RegisterTest = (title: string, body: (t: ExecutionContext) => Promise<void>) => void;

const never = new AbortController().signal;
const YEAR_MS = 365 * 24 * 3_600_000;

/** Registers the tests that every `Clock` must pass. */
export function clockConformance(
  name: string,
  register: RegisterTest,
  underTest: () => ClockUnderTest,
): void {
  const check = (
    behaviour: string,
    body: (t: ExecutionContext, clock: Clock, toleranceMs: number) => Promise<void>,
  ): void => {
    register(`${name} clock: ${behaviour}`, async (t) => {
      const { clock, run, toleranceMs } = underTest();
      await run(() => body(t, clock, toleranceMs));
    });
  };

  check("sleep lasts at least the requested time", async (t, clock, toleranceMs) => {
    const [monotonic, wall] = [clock.monotonicMs(), clock.wallMs()];
    await clock.sleep(20, never);

    t.true(clock.monotonicMs() - monotonic >= 20 - toleranceMs);
    t.true(clock.wallMs() - wall >= 20 - toleranceMs - 1);
  });

  check("each timer fires exactly once, never synchronously", async (t, clock) => {
    const woken: number[] = [];
    for (const ms of [0, -5, 1, 30, 10]) clock.after(ms, () => woken.push(ms));
    t.deepEqual(woken, []);

    await until(clock, () => woken.length >= 5);
    await clock.sleep(40, never);
    t.deepEqual(
      woken.sort((a, b) => a - b),
      [-5, 0, 1, 10, 30],
    );
  });

  check("a cancelled timer never fires, and a late cancel is harmless", async (t, clock) => {
    let woken = 0;
    let unwanted = 0;
    const cancel = clock.after(5, () => unwanted++);
    const late = clock.after(5, () => woken++);
    cancel();
    cancel();

    await until(clock, () => woken > 0);
    late();
    await clock.sleep(20, never);
    t.deepEqual([woken, unwanted], [1, 0]);
  });

  check("a very long delay does not fire immediately", async (t, clock) => {
    let woken = false;
    const cancel = clock.after(YEAR_MS, () => (woken = true));
    const forever = clock.after(Infinity, () => (woken = true));

    await clock.sleep(20, never);
    t.false(woken);
    cancel();
    forever();
  });

  check("an abort ends a sleep immediately and removes its listener", async (t, clock) => {
    const controller = new AbortController();
    let hasExpired = false;
    // Due before either sleep could end by itself.
    const cancel = clock.after(59_000, () => (hasExpired = true));
    const sleeping = clock.sleep(60_000, controller.signal);
    clock.after(1, () => controller.abort());
    await sleeping;

    await clock.sleep(60_000, controller.signal);
    cancel();
    t.false(hasExpired);
    t.is(getEventListeners(controller.signal, "abort").length, 0);
  });

  check("a completed sleep removes its abort listener", async (t, clock) => {
    const controller = new AbortController();
    await clock.sleep(1, controller.signal);

    t.is(getEventListeners(controller.signal, "abort").length, 0);
  });
}

/** Polls, because a stalled machine may fire timers out of order. */
async function until(clock: Clock, condition: () => boolean): Promise<void> {
  for (let turn = 0; turn < 6_000 && !condition(); turn++) await clock.sleep(10, never);
}
