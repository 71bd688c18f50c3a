import test from "ava";
import { durationOf } from "../../../src/model/time.ts";
import { checkTasksStopped, clearTasks } from "../../../src/node/membership/leave.ts";
import { engineTask } from "../../conformance/engine-fixture.ts";
import { SimEngineHost } from "../../simulator/engine.ts";
import { Simulation } from "../../simulator/simulation.ts";

const NEVER = new AbortController().signal;
const HOUR_MS = 3_600_000;

/** A node with one task that ignores its stop signal. */
class LeaveScene {
  readonly sim = new Simulation(1);
  readonly host = new SimEngineHost(this.sim, "n1");
  readonly process = this.sim.process("n1");
  readonly engine = this.host.connect(this.process);

  async run(graceMs: number): Promise<void> {
    const task = engineTask({ command: ["stubborn"], stopGracePeriod: durationOf(graceMs) });
    await this.sim.finish(this.engine.prepare(task, NEVER));
    await this.sim.finish(this.engine.start(task, NEVER));
  }

  check(): Promise<void> {
    return this.sim.finish(checkTasksStopped(this.engine, this.process, NEVER));
  }
}

test("clearTasks: waits out a grace period of several minutes", async (t) => {
  const scene = new LeaveScene();
  await scene.run(600_000);

  await scene.sim.finish(clearTasks(scene.engine, scene.process, NEVER), HOUR_MS);

  t.true(scene.sim.nowMs > 60_000, "the simulated stop must be slow");
  t.false(scene.sim.logBook.lines.some(({ level }) => level === "warn"));
  t.deepEqual(scene.host.containers, []);
  await t.notThrowsAsync(scene.check());
});

test("checkTasksStopped: names a task that still runs", async (t) => {
  const scene = new LeaveScene();
  await scene.run(HOUR_MS);

  await t.throwsAsync(scene.check(), { message: /^task \w+ is still running$/ });
});

test("checkTasksStopped: fails while the engine is down", async (t) => {
  const scene = new LeaveScene();
  scene.host.setDown(true);

  await t.throwsAsync(scene.check(), { code: "unavailable" });
});
