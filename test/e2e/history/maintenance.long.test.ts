import type { IncidentJson } from "../../../src/api/json/incident-json.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { addressOf } from "../rig/network.ts";
import { Chat } from "../sick/chat.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

/** The database ignores its stop signal, so each restart lasts longer than an alert waits. */
const compose = (version: number): string => `x-skein: { standby: auto }
services:
  db:
    image: ${IMAGE}
    command: [sh, -c, "date >> /data/rows; exec sleep 9999"]
    restart: always
    stop_grace_period: 7s
    volumes: ["data:/data"]
  web:
    image: ${IMAGE}
    command: [httpd, -f, -h, /]
    environment: { V: "${version}" }
    stop_signal: KILL
    ports: ["8080:80"]
    depends_on: [db]
volumes:
  data:
`;

rigTest(
  "maintenance: a new standby, a rollback and a drain post nothing, and name their cause",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3 });
    const [manager, chat] = [cluster.daemon(1), new Chat()];
    t.teardown(() => chat.close());
    await manager.must("alerts", "set", await chat.listen(addressOf(cluster.rig.slot, 254)));
    const folder = await ProjectFolder.create(manager, "shop");

    for (const version of [1, 2]) {
      await folder.write("compose.yaml", compose(version));
      await folder.run("skein up --yes");
    }
    await folder.run("skein rollback --data --yes");
    const home = await manager.must(
      "ps",
      "shop_db",
      "-f",
      "desired-state=running",
      "--format",
      "{{.Node}}",
    );
    await folder.run(`skein node update --availability drain --move-volumes ${home.trim()}`);

    t.log(await manager.must("incidents"));
    t.deepEqual(chat.posts.slice(1), []);
    const [first, ...others] = await manager.read<IncidentJson[]>("/skein/incidents");
    t.like(first, {
      Cause: "shop was rolled back to release 1, with its data",
      Sites: ["shop_web:8080"],
      LostWrites: [{ Volume: "shop_data" }],
    });
    for (const { Cause } of others) t.regex(Cause, /was drained$/);
  },
);
