import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { RestartScene } from "../skein/restarts.ts";

const rigTest = await rigTests();

rigTest("restarts: tasks are replaced only if their container or their node dies", async (t) => {
  await using scene = await RestartScene.up(2);
  await scene.restartWorker();

  const worker = scene.cluster.daemon(2);
  const [container = ""] = await scene.cluster.containersOn(worker, "web");
  const pid = Number(await worker.host.docker("inspect", "-f", "{{.State.Pid}}", container));
  if (!t.true(pid > 1)) return;
  await worker.host.killEngine();
  process.kill(pid, "SIGKILL");
  const errors = async (): Promise<readonly unknown[]> =>
    (await scene.tasks()).flatMap(({ Status }) => (Status.State === "failed" ? [Status.Err] : []));
  await until("the task fails while the engine is down", async () => (await errors()).length > 0);
  t.deepEqual(await errors(), ["the container exited while the engine was unreachable"]);

  await scene.killWorker();
});
