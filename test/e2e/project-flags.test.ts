import { ProjectFolder } from "./projects/project-folder.ts";
import { IMAGE } from "./rig/engine-image.ts";
import { rigTests } from "./rig/guard.ts";
import { until } from "./rig/shell.ts";
import { Cluster } from "./skein/cluster.ts";

const rigTest = await rigTests();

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
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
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

rigTest("up -V: creates a service again although its stop outlasts the timeout", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const folder = await ProjectFolder.create(cluster.daemon(1), "shop");
  await folder.write("compose.yaml", project("/data"));
  await folder.run("skein up");

  // The start can outlast the timeout too.
  await folder.attempt("skein up -V --wait-timeout 1");

  t.regex(await folder.run("skein service ls"), /shop_db/);
});
