import test from "ava";
import { Bell } from "../../compat/raft/bell.ts";
import { Calls } from "../../compat/raft/calls.ts";
import { OneAtATime } from "../../compat/raft/one-at-a-time.ts";
import { withPatience } from "../../compat/worker/agent/patience.ts";
import { Permits } from "../../compat/worker/agent/permits.ts";
import { Gate } from "../../compat/worker/engine/gate.ts";
import { Waiters } from "../../compat/worker/network/waiters.ts";
import { BytePipe } from "../../compat/system/byte-pipe.ts";
import { LogQueue } from "../../compat/system/log-queue.ts";
import { makeLogMessage } from "../../src/model/generated/types.ts";
import { Simulation } from "../simulator/simulation.ts";

const NEVER = new AbortController().signal;

test.serial("compat: the released runners keep their arguments", async (t) => {
  const sim = new Simulation(1);
  const { clock } = sim.process("a");
  const work = async (): Promise<number> => 1;
  const calls = new Calls(clock);
  t.is(await new Gate(1).run(work, NEVER), 1);
  t.is(await new Permits(clock, { count: 1, holdMs: 10 }).run(NEVER, work), 1);
  t.is(await new OneAtATime().run(NEVER, work), 1);
  t.is(await withPatience(clock, 10, NEVER, work), 1);
  t.is(await calls.run(10, work), 1);
  calls.end();
  t.true(calls.ended);
});

test.serial("compat: Bell and Waiters wake their waiters", async (t) => {
  const sim = new Simulation(1);
  const { clock } = sim.process("a");
  const [bell, waiters] = [new Bell(), new Waiters()];
  const waits = [bell.wait(), waiters.wait(NEVER), waiters.waitFor(clock, 10, NEVER)];
  bell.ring();
  waiters.wakeAll();
  await t.notThrowsAsync(Promise.all(waits));
});

test("compat: BytePipe and LogQueue deliver their items", async (t) => {
  const [pipe, queue] = [new BytePipe(), new LogQueue()];
  await pipe.write(Uint8Array.of(1), NEVER);
  t.deepEqual((await pipe.read(NEVER).next()).value, Uint8Array.of(1));
  queue.push([makeLogMessage()]);
  t.deepEqual(await queue.take(NEVER), [makeLogMessage()]);
});
