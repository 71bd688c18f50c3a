import { resolve as absolute } from "node:path";
import { makeHealthConfig } from "../../../src/model/generated/types.ts";
import { taskName } from "../../../src/model/task/task-name.ts";
import { durationOf } from "../../../src/model/time.ts";
import { engineTask } from "../../conformance/engine-fixture.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { newOwner, open } from "../rig/task-engine.ts";

const rigTest = await rigTests();
const NEVER = new AbortController().signal;

rigTest(
  "docker engine: a paused container keeps its task, and failed checks count after it",
  async (t) => {
    const rig = await Rig.up({ hosts: 1 });
    t.teardown(() => rig.down());
    const host = rig.host(1);
    const engine = open(host, newOwner());
    t.teardown(() => engine.close());
    const healthcheck = makeHealthConfig({ test: ["CMD", "true"], interval: durationOf(100) });
    // Without a stop signal, the engine resumes a container at any signal.
    const task = engineTask({
      image: IMAGE,
      command: ["sleep", "1000"],
      stopGracePeriod: durationOf(0),
      healthcheck,
      stopSignal: "SIGTERM",
    });
    await engine.prepare(task, NEVER);
    await engine.start(task, NEVER);
    await host.docker("pause", taskName(task));
    const ended = engine.wait(task, NEVER);

    // The event makes the daemon inspect the container, as a resync would.
    await host.docker("kill", "--signal", "WINCH", taskName(task));
    await new Promise((resolve) => setTimeout(resolve, 2000));
    t.is(await host.docker("inspect", "--format", "{{.State.Status}}", taskName(task)), "paused");

    await host.docker("unpause", taskName(task));
    await host.docker("kill", taskName(task));
    t.deepEqual(await ended, { exitCode: 137, error: "task: non-zero exit (137)" });

    const failing = engineTask({
      ...task.spec.container,
      healthcheck: {
        ...healthcheck,
        test: ["CMD-SHELL", "! test -e /failing"],
        interval: durationOf(1000),
        retries: 2,
      },
    });
    await engine.prepare(failing, NEVER);
    await engine.start(failing, NEVER);
    const failed = engine.wait(failing, NEVER);
    await host.docker("pause", taskName(failing));
    await host.docker("cp", absolute("LICENSE"), `${taskName(failing)}:/failing`);
    await host.docker("unpause", taskName(failing));
    t.regex((await failed).error ?? "", /unhealthy container/);
    const streak = await host.docker(
      "inspect",
      "--format",
      "{{.State.Health.FailingStreak}}",
      taskName(failing),
    );
    t.true(Number(streak) < 7, `after an unpause, ${streak} checks failed`);
  },
);
