import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { archiveOf, tagOf } from "../projects/debian-images.ts";
import { rigTests } from "../rig/guard.ts";
import { run } from "../rig/shell.ts";
import { HostsScene } from "./scene.ts";
import { LIST_NODES } from "./shop.ts";

const rigTest = await rigTests();

const PROJECT = `services:
  db:
    image: ${tagOf("postgres")}
    pull_policy: never
    restart: always
    environment: { POSTGRES_PASSWORD: shop, PGPASSWORD: shop, PGUSER: postgres }
    volumes: [db:/var/lib/postgresql/data]
    healthcheck: { test: [CMD, pg_isready, -h, 127.0.0.1], interval: 2s, start_period: 5m }
    x-skein: { standby: auto }
volumes:
  db:
`;
const RECOVER = "skein swarm recover --yes";
const MANAGERS = `${LIST_NODES} -f role=manager | cut -c -2 | xargs`;

const sql = (text: string): string => `skein compose exec -T db psql -h 127.0.0.1 -Atc '${text}'`;
const ORDERS = `${sql("select id from orders order by id")} | xargs`;

/** h1 is the home and the context's host, and h3 is the standby. */
async function deploy(scene: HostsScene): Promise<void> {
  await scene.addLoopDevices();
  const archive = await archiveOf("postgres");
  for (const system of scene.systems.filter(({ host }) => ["h1", "h3"].includes(host.name)))
    await run(["docker", "-H", `unix://${system.path("/run/docker.sock")}`, "load", "-i", archive]);
  await writeFile(join(scene.folder, "compose.yaml"), PROJECT);
  await scene.sh(`skein node add root@h1 root@h2 root@h3
    for node in h2 h3; do skein node update --availability pause $node; done
    skein up; ${sql("create table orders as select 1 as id")}
    skein node update --availability active h3`);
  await scene.untilPrinted("skein volume ls", /h1 .*h3 \(.* old\)/);
}

/** The worst case: the managers that were given up keep their quorum and the database, and return. */
async function loseHome(t: ExecutionContext, scene: HostsScene): Promise<void> {
  const { rig, laptop, systems } = scene;
  await rig.network.partition([
    ["h1", "h2"],
    ["h3", "h4", laptop.name],
  ]);
  await scene.untilPrinted("skein node ls 2>&1", /h1 and h2 do not answer.*skein swarm recover/);
  const unconfirmed = await scene.attempt("skein swarm recover");
  t.regex(unconfirmed.stderr, /that h1, h2 are off\? To confirm, add --yes/);
  await systems[0]!.sh(
    "docker exec $(docker ps -qf name=shop_db.1) psql -h 127.0.0.1 -c 'insert into orders values (2)'",
  );

  t.log(await scene.interrupt(RECOVER, "Becoming the only manager", "SIGKILL", 1500));
  const output = await scene.sh(RECOVER);
  t.log(output);

  t.regex(
    output,
    /h3 continues an interrupted[^]*h3 is now the home of shop_db[^]*node replace h1/,
  );
  t.regex(await scene.sh("cat ~/.docker/contexts/meta/*/meta.json"), /root@h3/);
  await scene.sh(sql("insert into orders values (3)"));
  t.is(await scene.sh(ORDERS), "1 3");
  await rig.network.partition([]);
  await scene.untilPrinted(LIST_NODES, /h1 Ready.*\nh2 Ready/);
  await scene.untilPrinted("skein volume inspect shop_db", /superseded/);
  await scene.untilPrinted("ssh root@h1 docker ps -qf name=shop_db.1 | wc -l", /^0/);
  t.is(await scene.sh(`${MANAGERS}; ${ORDERS}`), "h3\n1 3");
  t.regex((await scene.attempt(RECOVER)).stderr, /sees a leader/);
  t.regex(await scene.sh("skein node add root@h1 root@h2"), /3 nodes and 3 managers/);
}

async function keepHome(t: ExecutionContext, scene: HostsScene): Promise<void> {
  await scene.rig.network.cut("h1");
  await scene.systems[1]!.sh("systemctl stop skeind");
  await scene.untilPrinted("skein node ls 2>&1", /skein swarm recover/);
  t.regex((await scene.attempt(RECOVER)).stderr, /root@h2 is on, but its skeind does not answer/);
  await scene.systems[1]!.sh("systemctl mask skeind");

  t.log(await scene.sh(RECOVER));

  t.is(await scene.sh(ORDERS), "1 3");
  await scene.systems[1]!.sh("systemctl unmask skeind; systemctl start skeind");
  await scene.untilPrinted(LIST_NODES, /h2 Ready/);
  t.log(await scene.sh("skein node replace --yes h1 root@h4"));
  t.is(await scene.sh(MANAGERS), "h2 h3 h4");
}

rigTest(
  "swarm recover: Postgres survives two lost quorums, an interruption and returning managers",
  async (t) => {
    await using scene = await HostsScene.up({ count: 4 });
    await deploy(scene);
    t.regex((await scene.attempt(RECOVER)).stderr, /sees a leader[^]*Nothing was changed/);
    await loseHome(t, scene);
    await keepHome(t, scene);
  },
);
