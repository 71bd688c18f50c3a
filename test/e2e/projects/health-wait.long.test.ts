import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();

const sharedCluster = shareCluster({ hosts: [{ engine: "newer" }] }, { managers: 1, nodes: 1 });

const CHECK = { healthcheck: { test: "true", interval: "200ms" } };
const ROLLBACK = { deploy: { update_config: { failure_action: "rollback" } } };

async function project(name: string) {
  const folder = await ProjectFolder.create((await sharedCluster()).daemon(1), name);
  let version = 0;
  const write = (more: object): Promise<void> => {
    const environment = { V: String(++version) };
    const web = { image: IMAGE, init: true, command: "sleep 999", environment, ...more };
    return folder.write("compose.yaml", JSON.stringify({ services: { web } }));
  };
  /** Returns the state in which `up` leaves an update. */
  const update = async (more: object): Promise<string> => {
    await write(more);
    await folder.run("skein up");
    const format = "{{.UpdateStatus.State}}";
    return (await folder.run(`skein service inspect --format ${format} ${name}_web`)).trim();
  };
  await write(CHECK);
  await folder.run("skein up");
  return { folder, write, update };
}

rigTest(
  "up: with a health check, it returns before the leader's monitor period ends",
  async (t) => {
    const { folder, update } = await project("healthy");

    // On a slow machine, the period may end before the state is read. An `up` that waits never passes.
    const untilLeftUpdating = (more: object): Promise<void> =>
      until("up leaves an update in progress", async () => (await update(more)) === "updating");

    await untilLeftUpdating(CHECK);
    t.regex(await folder.run("docker ps -q --filter name=healthy_web"), /^\w+\n$/);

    await folder.write("Dockerfile", `FROM ${IMAGE}\nHEALTHCHECK --interval=200ms CMD true`);
    await untilLeftUpdating({ image: undefined, build: "." });
  },
);

rigTest("up: it waits without a check, for a monitor period, and for a rollback", async (t) => {
  const { folder, write, update } = await project("monitored");

  t.is(await update({}), "completed");
  t.is(await update({ ...CHECK, deploy: { update_config: { monitor: "3s" } } }), "completed");
  t.is(await update({ ...CHECK, ...ROLLBACK }), "completed");

  await write({ ...CHECK, ...ROLLBACK, command: "sh -c 'sleep 3; exit 1'" });
  const { code, stderr } = await folder.attempt("skein up");
  t.regex(stderr, /rolled back/);
  t.is(code, 1);
});

rigTest("up: a check that fails later rolls an update back, or replaces a lone task", async (t) => {
  const { folder, write, update } = await project("failing");
  const healthcheck = { test: "test ! -e /sick", interval: "500ms" };
  const containers = async (): Promise<string> =>
    (await folder.run("docker ps -q --filter name=failing_web")).trim();
  await update({ healthcheck, ...ROLLBACK });

  const first = await containers();
  await folder.run(`docker exec ${first} touch /sick`);
  await until("it is replaced", async () => !["", first].includes(await containers()));
  t.regex(await folder.run("skein service ps --no-trunc failing_web"), /unhealthy container/);

  const deploy = { update_config: { failure_action: "rollback", monitor: "60s" } };
  await write({ healthcheck, deploy, command: "sh -c 'sleep 5; touch /sick; exec sleep 999'" });
  t.regex((await folder.attempt("skein up")).stderr, /rolled back/);
});
