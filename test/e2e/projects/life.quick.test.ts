import { ProjectFolder } from "./project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

/** `db` counts its starts in its volume, and `report` reads the count over the network. */
const PROJECT = `services:
  db:
    image: ${IMAGE}
    pull_policy: never
    init: true
    entrypoint: [sh, -c, "sleep 1; echo >>/data/starts; exec httpd -f -h /data"]
    healthcheck: { test: "wget -qO- 127.0.0.1/starts", interval: 300ms, start_period: 60s }
    volumes: [data:/data]
    deploy: { update_config: { monitor: 200ms } }
  report:
    image: ${IMAGE}
    pull_policy: never
    entrypoint: [sh, -c, "until wget -qO /starts db/starts; do sleep 1; done; wc -l /starts"]
    depends_on: { db: { condition: service_healthy } }
    deploy: { mode: replicated-job }
volumes: { data: {} }
`;

rigTest("project life: data outlasts a repeated up and down, but not down -v", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const folder = await ProjectFolder.create(cluster.daemon(1), "shop");
  await folder.write("compose.yaml", PROJECT);

  await folder.run("skein up");
  t.regex(await folder.run("skein compose logs report"), /\b1 \/starts/);

  for (const command of ["up", "down", "up"]) await folder.run(`skein ${command}`);
  t.regex(await folder.run("skein compose logs report"), /\b2 \/starts/);
  t.regex(await folder.run("skein volume ls"), /shop_data/);

  await folder.run("skein down -v");
  t.notRegex(await folder.run("skein volume ls"), /shop_data/);
});
