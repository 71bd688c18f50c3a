import test from "ava";
import { errorCodeOf } from "../../../src/base/errors.ts";
import { STALL_TOLERANT, unlessAborted, withDeadline } from "../../../src/system/async/deadline.ts";
import { Simulation } from "../../simulator/simulation.ts";

const NEVER = new AbortController().signal;

test.serial("withDeadline: throws deadlineExceeded after the timeout", async (t) => {
  const sim = new Simulation(1);
  const { clock } = sim.process("w");
  const work = withDeadline(
    clock,
    1_000,
    NEVER,
    async (signal) => {
      await clock.sleep(1e9, signal);
      signal.throwIfAborted();
    },
    STALL_TOLERANT,
  );

  const error = await t.throwsAsync(sim.finish(work));

  t.is(errorCodeOf(error), "deadlineExceeded");
  t.is(sim.nowMs, 1_000);
  t.is(sim.pendingCount, 0);
});

test.serial("withDeadline: a sliced timeout survives a process stall", async (t) => {
  const sim = new Simulation(1);
  const process = sim.process("w");
  const work = withDeadline(
    process.clock,
    1_000,
    NEVER,
    async (signal) => {
      await process.clock.sleep(500, signal);
      signal.throwIfAborted();
      return "answer";
    },
    STALL_TOLERANT,
  );

  await sim.advance(300);
  process.pause();
  await sim.advance(60_000);
  process.resume();

  t.is(await sim.finish(work), "answer");
});

test.serial("withDeadline: propagates the parent's abort reason", async (t) => {
  const sim = new Simulation(1);
  const { clock } = sim.process("w");
  const controller = new AbortController();
  const work = withDeadline(
    clock,
    1_000,
    controller.signal,
    async (signal) => {
      await clock.sleep(1e9, signal);
      signal.throwIfAborted();
    },
    STALL_TOLERANT,
  );
  controller.abort(new Error("stopping"));

  await t.throwsAsync(sim.finish(work), { message: "stopping" });
});

test("unlessAborted: returns the result, or rejects as soon as the signal aborts", async (t) => {
  const controller = new AbortController();
  t.is(await unlessAborted(Promise.resolve(1), controller.signal), 1);
  const pending = unlessAborted(new Promise(() => undefined), controller.signal);
  controller.abort(new Error("aborted"));
  await t.throwsAsync(pending, { message: "aborted" });
});
