import { fateByCommand } from "../../../../simulator/fate.ts";
import { TERMINAL, service, type RecordedScene, type Stories } from "./recorded-scene.ts";

function write(scene: RecordedScene, web: string, more: object = {}): void {
  const route = { "x-skein": { route: "shop.test:80" } };
  const site = service({ entrypoint: web.split(" "), depends_on: Object.keys(more), ...route });
  scene.write({ web: site, ...more });
}

export const TRIAL_STORIES: Stories = {
  async trial(scene) {
    write(scene, "serve 0");
    await scene.record("a first release has none", "up --wait");
    write(scene, "serve 1");
    await scene.record("it continues", "up", TERMINAL);
    write(scene, "serve 2");
    await scene.record("it passes", "up --wait");
    write(scene, "serve 3");
    await scene.record("it is healthy at the timeout", "up --wait --wait-timeout 15");
  },

  async "trial-with-job"(scene) {
    const { cluster } = scene;
    const migrate = (ms: number): object => ({
      migrate: service({
        restart: "no",
        entrypoint: ["sleep", String(ms), "0"],
        deploy: { mode: "replicated-job" },
      }),
    });
    write(scene, "serve 0", migrate(100));
    await scene.prepare("up");
    let isBroken = false;
    const isMigrating = (): boolean =>
      cluster.machines.some(({ engine }) =>
        engine.running.some(({ task }) => task.serviceAnnotations.name === "shop_migrate"),
      );
    for (const { engine } of cluster.machines)
      engine.fateOf = (task) =>
        task.serviceAnnotations.name === "shop_web" && (isBroken || isMigrating())
          ? { server: { port: 80, afterMs: 0, status: 500 } }
          : fateByCommand(task);
    write(scene, "serve 0", migrate(45_000));
    await scene.record("the page fails only during the job", "up --wait");
    cluster.sim.schedule(2000, () => (isBroken = true));
    write(scene, "serve 0", migrate(3000));
    await scene.record("the job breaks the page", "up");
  },
};
