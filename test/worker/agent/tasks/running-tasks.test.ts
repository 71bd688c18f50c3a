import test from "ava";
import { TaskState, makeAnnotations } from "../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { RunningTasks } from "../../../../src/worker/agent/tasks/running-tasks.ts";
import { SimEngineHost } from "../../../simulator/engine.ts";
import { Simulation } from "../../../simulator/simulation.ts";
import { task } from "../../../support/build.ts";

test.serial(
  "RunningTasks: under a leader without verdicts, an unhealthy task fails after 15 s",
  async (t) => {
    const sim = new Simulation(1);
    const [host, process] = [new SimEngineHost(sim, "n1"), sim.process("agent")];
    const serviceAnnotations = makeAnnotations({ labels: { [LABELS.composeService.key]: "web" } });
    const web = { ...task("t1", { state: TaskState.RUNNING }), serviceAnnotations };
    host.create(web);
    host.begin(web);
    host.setTrouble(web.id, "unhealthy");
    const { clock, log } = process;
    const engine = host.connect(process);
    const tasks = new RunningTasks({
      clock,
      log,
      engine,
      runners: new Map(),
      hasLeader: () => true,
    });

    const exit = tasks.wait(web, new AbortController().signal);
    await sim.advance(14_000);
    t.is(host.running.length, 1);
    await sim.advance(3000);
    t.is(host.running.length, 0);
    t.deepEqual(await exit, { exitCode: 0, error: "task: dockerexec: unhealthy container" });
  },
);
