import { dirname, join } from "node:path";
import { ProjectFolder } from "../projects/project-folder.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";

const rigTest = await rigTests();
await useRestic();
const sharedCluster = shareCluster({ hosts: 1 }, { managers: 1, nodes: 1 });

const FILE = `services:
  db:
    image: ${IMAGE}
    pull_policy: never
    init: true
    restart: always
    command: [sleep, "86400"]
    volumes: ["data:/data"]
volumes:
  data:
`;

rigTest(
  "retention: the data that down -v deleted can be restored after three more backups",
  async (t) => {
    const manager = (await sharedCluster()).daemon(1);
    const folder = await ProjectFolder.create(manager, "shop");
    const listIds = async (): Promise<readonly string[]> =>
      (await folder.run("skein backup ls --quiet shop_data")).match(/\w+/g) ?? [];
    await folder.write("compose.yaml", FILE);
    await folder.run("skein up");
    await folder.run("skein compose exec -T db touch /data/orders");
    const location = join(dirname(manager.host.directory), "store");
    await manager.must("backup", "enable", location, "--schedule=off", "--keep=last=1");
    await folder.run("skein backup run");
    const [deletedId = ""] = await listIds();

    await folder.run("skein down -v");
    await folder.run("skein up");
    for (let count = 0; count < 3; count++) await folder.run("skein backup run");

    t.is((await listIds()).length, 2, "the successor's own backups are pruned");
    await folder.run(`skein volume restore --yes --at ${deletedId} shop_data`);
    await until("db has its orders again", async () => {
      return (await folder.attempt("skein compose exec -T db ls /data/orders")).code === 0;
    });
  },
);
