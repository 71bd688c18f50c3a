import { ProjectFolder } from "./project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { publish } from "../rig/publish.ts";
import { startRegistry } from "../rig/registry.ts";
import { until } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";

const rigTest = await rigTests();
const sharedCluster = shareCluster({ hosts: 2 }, { managers: 1, nodes: 2 });

/** `sleep` ignores SIGTERM as process 1, so the task takes its whole grace period to stop. */
function project(volume: string): string {
  return `services:
  db:
    image: ${IMAGE}
    pull_policy: never
    entrypoint: [sleep, "999"]
    stop_grace_period: 3s
    volumes: [${volume}]
    deploy: { update_config: { monitor: 200ms }, placement: { constraints: [node.role==worker] } }
volumes: { data: {} }
`;
}

rigTest("down -v: deletes another host's volume only once the project has used it", async (t) => {
  const cluster = await sharedCluster();
  const folder = await ProjectFolder.create(cluster.daemon(1), "shop");
  const worker = cluster.rig.host(2);
  await folder.write("compose.yaml", project("data:/data"));
  await worker.docker("volume", "create", "shop_data");
  await until("the volume is listed", async () =>
    (await folder.run("skein volume ls")).includes("shop_data"),
  );

  await folder.run("skein down -v");
  t.regex(await worker.docker("volume", "ls"), /shop_data/);

  for (const command of ["up", "down", "down -v"]) await folder.run(`skein ${command}`);
  t.notRegex(await worker.docker("volume", "ls"), /shop_data/);
});

rigTest(
  "down -v: after down, deletes the project's volumes and record, and no other copy",
  async (t) => {
    const cluster = await sharedCluster();
    const folder = await ProjectFolder.create(cluster.daemon(1), "shop");
    const [manager, worker] = [cluster.rig.host(1), cluster.rig.host(2)];
    const image = `${await startRegistry(manager)}/db:1`;
    await publish(image, "1", ["/image"]);
    const text = project("data:/data, mine:/mine").replace("data: {}", "data: {}, mine: {}");
    await folder.write("compose.yaml", text.replace(IMAGE, image).replace("never", "missing"));
    const create = async (host: Host, name: string): Promise<void> => {
      await host.docker("volume", "create", name);
      await until("the volume is listed", async () =>
        (await folder.attempt(`skein volume inspect ${name}`)).stdout.includes(`"${host.name}"`),
      );
    };
    const after = async (...commands: readonly string[]): Promise<readonly string[]> => {
      for (const command of commands) await folder.run(`skein ${command}`);
      return Promise.all([manager, worker].map((host) => host.docker("volume", "ls", "-q")));
    };
    const records = (): Promise<unknown[]> => cluster.daemon(1).read("/skein/projects");
    await create(worker, "shop_mine");
    await folder.run("skein up");
    await create(manager, "shop_data");

    t.deepEqual(await after("down -p shop -v"), ["shop_data", "shop_mine"]);
    t.is((await records()).length, 1);

    t.deepEqual(await after("up", "down", "down -v", "down -v"), ["shop_data", ""]);
    t.deepEqual(await records(), []);
  },
);

rigTest("up -V: creates a service again although its stop outlasts the timeout", async (t) => {
  const cluster = await sharedCluster();
  const folder = await ProjectFolder.create(cluster.daemon(1), "shop");
  await folder.write("compose.yaml", project("/data"));
  await folder.run("skein up");

  // The start can outlast the timeout too.
  await folder.attempt("skein up -V --wait-timeout 1");

  t.regex(await folder.run("skein service ls"), /shop_db/);
});
