import test from "ava";
import { OperationalError } from "../../src/base/errors.ts";
import {
  makeContainerSpec,
  makeTask,
  makeTaskSpec,
  type Task,
} from "../../src/model/generated/types.ts";
import type { Engine } from "../../src/worker/engine/engine.ts";
import type { Programs } from "../conformance/engine-fixture.ts";
import { engineConformance } from "../conformance/engine.ts";
import { SimEngineHost } from "./engine.ts";
import { Simulation } from "./simulation.ts";

const NEVER = new AbortController().signal;

function task(id: string, ...command: string[]): Task {
  return makeTask({ id, spec: makeTaskSpec({ container: makeContainerSpec({ command }) }) });
}

async function run(engine: Engine, target: Task): Promise<void> {
  await engine.prepare(target, NEVER);
  await engine.start(target, NEVER);
}

/** Commands that `fateByCommand` interprets. */
const PROGRAMS: Programs = {
  endless: { command: ["serve"] },
  ignoringStop: { command: ["stubborn"] },
  exitingAfter: (ms, exitCode) => ({ command: ["sleep", String(ms), String(exitCode)] }),
  exitingFromEnv: { command: ["exit"] },
  printing: { command: ["talk"] },
  unstartable: { command: ["unstartable"] },
};

let underTest: Simulation;

engineConformance(
  "simulated",
  (title, body) => {
    test.serial(title, async (t) => {
      const sim = new Simulation(1);
      underTest = sim;
      await sim.finish(body(t));
    });
  },
  async () => {
    const sim = underTest;
    const host = new SimEngineHost(sim, "w1");
    return {
      programs: PROGRAMS,
      open: async () => host.connect(sim.process("w1")),
      sleep: (ms) => sim.process("clock").clock.sleep(ms, NEVER),
    };
  },
);

test.serial("engine: containers survive their agent, and the next one adopts them", async (t) => {
  const sim = new Simulation(1);
  const host = new SimEngineHost(sim, "w1");
  const first = sim.process("w1");
  await sim.finish(run(host.connect(first), task("a")));
  // The agent dies while this request is in flight.
  host
    .connect(first)
    .prepare(task("b"), NEVER)
    .catch(() => undefined);

  first.kill();
  await sim.advance(1000);
  const second = host.connect(sim.process("w1"));

  t.deepEqual(await sim.finish(second.list(NEVER)), [
    { taskId: "a", running: true },
    { taskId: "b", running: false },
  ]);
  const waiting = second.wait(task("a"), NEVER);
  await sim.finish(second.shutDown(task("a"), NEVER));
  t.deepEqual(await sim.finish(waiting), { exitCode: 0 });
});

test.serial("engine: a power loss stops the containers but does not remove them", async (t) => {
  const sim = new Simulation(1);
  const host = new SimEngineHost(sim, "w1");
  const engine = host.connect(sim.process("w1"));
  await sim.finish(run(engine, task("a")));

  host.losePower();

  t.like(await sim.finish(engine.wait(task("a"), NEVER)), { exitCode: 137 });
  t.deepEqual(host.running, []);
  t.is(host.containers.length, 1);
});

test.serial(
  "engine: requests fail while the engine is down, but a pending wait survives",
  async (t) => {
    const sim = new Simulation(1);
    const host = new SimEngineHost(sim, "w1");
    const engine = host.connect(sim.process("w1"));
    await sim.finish(run(engine, task("a", "sleep", "5000", "3")));
    const waiting = engine.wait(task("a"), NEVER);
    waiting.catch(() => undefined);

    host.setDown(true);
    const error = await t.throwsAsync(() => sim.finish(engine.list(NEVER)), {
      instanceOf: OperationalError,
    });
    await sim.advance(10_000);
    host.setDown(false);

    t.is(error.code, "unavailable");
    t.like(await sim.finish(waiting), { exitCode: 3 });
  },
);

test.serial("engine: concurrent changes to one task fail an assertion", async (t) => {
  const sim = new Simulation(1);
  const engine = new SimEngineHost(sim, "w1").connect(sim.process("w1"));

  const first = engine.prepare(task("a"), NEVER);
  await t.throwsAsync(engine.start(task("a"), NEVER), { message: /Two calls at once/ });
  await t.notThrowsAsync(sim.finish(first));
});

test.serial("engine: start waits for the health check, and an unhealthy task fails", async (t) => {
  const sim = new Simulation(1);
  const engine = new SimEngineHost(sim, "w1").connect(sim.process("w1"));
  const healthy = task("a", "healthy", "3000");
  await sim.finish(engine.prepare(healthy, NEVER));
  const beforeMs = sim.nowMs;
  await sim.finish(engine.start(healthy, NEVER));
  t.true(sim.nowMs - beforeMs >= 3_000);

  const unhealthy = task("b", "unhealthy", "2000", "5000");
  await t.throwsAsync(() => sim.finish(run(engine, unhealthy)), {
    message: "task: non-zero exit (137): unhealthy container",
  });
  const later = task("c", "unhealthy", "2000", "1000");
  await sim.finish(run(engine, later));
  t.like(await sim.finish(engine.wait(later, NEVER)), {
    error: "task: non-zero exit (137): unhealthy container",
  });
});
