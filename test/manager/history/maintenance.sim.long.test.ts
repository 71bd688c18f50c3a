// Load: busy
import test, { type ExecutionContext } from "ava";
import { incidentsOf } from "../../../src/manager/replicated-store/records/incident-records.ts";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { AlertsScene, CHAT } from "../../board/alerts-scene.ts";
import { boardOf } from "../../board/cluster-board.ts";
import { never } from "../../board/scene.ts";
import { SharedCluster, plain, killedAfter } from "../access/shared-cluster.ts";

const ROLLBACK = "rollback --data --yes --take-lock";
const { ACTIVE, DRAIN } = NodeSpec_Availability;

/** Its containers ignore their stop signal, so a restart takes longer than an alert waits. */
async function openShop(t: ExecutionContext, standby?: string, managers = 1) {
  const shop = await SharedCluster.up(managers, { keepsHistory: true });
  t.teardown(() => shop[Symbol.asyncDispose]());
  const { cluster, scene } = shop;
  for (const { engine } of cluster.machines) {
    const { fateOf } = engine;
    engine.fateOf = (task) => ({ ...fateOf(task), stubborn: true });
  }
  const alerts = AlertsScene.on(cluster, CHAT);
  const deploy = async (V: string, mode = standby): Promise<void> => {
    const db = plain({ volumes: ["db:/db"], ...(mode && { "x-skein": { standby: mode } }) });
    const web = plain({ environment: { V }, depends_on: ["db"], ports: ["8080:80"] });
    const cron = plain({ volumes: ["db:/db"], depends_on: ["db"] });
    shop.write({ db, web, cron }, { volumes: { db: {} } });
    await shop.must("admin", "up --yes");
    await cluster.sim.advance(15_000);
  };
  await deploy("1");
  const posts = (seconds = 5) => alerts.received(CHAT, seconds);
  return { shop, cluster, scene, deploy, posts, incidents: () => cluster.view(incidentsOf) };
}

test.serial(
  "maintenance: rollback --data is one incident with its lost writes, and no alert",
  async (t) => {
    const { shop, cluster, deploy, posts, incidents } = await openShop(t, "auto", 3);
    await deploy("2");

    await shop.must("deployer", "rollback --data --yes");
    await cluster.sim.finish(cluster.managerOf(cluster.leader!)!.transferLeadership());

    t.deepEqual(await posts(), []);
    const [incident, ...others] = incidents();
    const cause = "shop was rolled back to release 1, with its data";
    t.like(incident, { kind: "maintenance", cause, sites: ["shop_web:8080"] });
    const { outages, lostWrites, startMs, endMs } = incident!;
    t.deepEqual([others.length, outages.length, lostWrites.length], [0, 3, 1]);
    t.true(lostWrites[0]!.fromMs < startMs - 15_000 && lostWrites[0]!.toMs < endMs);

    await shop.must("admin", "volume restore -y shop_db --at 0s");
    await shop.must("admin", "stop");
    t.deepEqual(await posts(40), []);
    t.like(incidents().slice(1), [{ lostWrites: [{ volume: "shop_db" }] }]);
    t.regex(incidents().at(-1)!.cause, /^Volume shop_db was rewound to/);
  },
);

test.serial(
  "maintenance: a rollback that hangs is posted, and lasts until the leader has finished it",
  async (t) => {
    const { shop, deploy, posts, incidents } = await openShop(t, "auto");
    await deploy("2");
    const { engine } = shop.cluster.machine(shop.scene.hostOf("shop_db"));
    const stop = engine.stop.bind(engine);
    engine.stop = (taskId) => {
      stop(taskId);
      engine.pools.isHung = true;
    };

    await shop.run("admin", ROLLBACK, { onCall: killedAfter("/BeginCutover") });
    t.deepEqual(await posts(120), ["m1: The rollback of shop has not finished"]);
    t.like(incidents(), [{ endMs: 0 }]);

    engine.stop = stop;
    engine.pools.isHung = false;
    t.deepEqual(await posts(120), ["m1: Ended: The rollback of shop has not finished"]);
    t.deepEqual(
      incidents().map(({ startMs, endMs }) => endMs - startMs > 120_000),
      [true],
    );
  },
);

test.serial(
  "maintenance: a new standby and a brief move are neither posted nor recorded",
  async (t) => {
    const { scene, deploy, posts, incidents } = await openShop(t);

    await deploy("1", "auto");
    t.is(await scene.drain(scene.hostOf("shop_db")), "");

    t.deepEqual([await posts(), incidents()], [[], []]);
  },
);

test.serial(
  "maintenance: a drain is the cause of all its outages, but not of a later power cut",
  async (t) => {
    const { cluster, scene, posts, incidents } = await openShop(t);
    const first = scene.hostOf("shop_db");
    for (const { name, engine } of cluster.machines)
      if (name !== first) {
        const { fateOf } = engine;
        engine.fateOf = (task) => ({ ...fateOf(task), healthyAfterMs: 35_000 });
      }
    t.is(await scene.drain(first), "");
    t.deepEqual(await posts(40), []);

    // Without its volumes, the services wait until the operator acts.
    const second = scene.hostOf("shop_db");
    await scene.setAvailability(second, DRAIN);
    t.regex((await posts(40)).join(), /shop_db runs 0 of 1/);
    await scene.setAvailability(second, ACTIVE);
    await posts(60);
    await scene.lose(second);

    t.deepEqual(
      incidents().map(({ cause }) => cause),
      [`${first} was drained`, `${second} was drained`, `${second} stopped answering`],
    );
  },
);

test.serial(
  "deployer: its overview has a host's failure only if that affects its project",
  async (t) => {
    const { cluster, scene } = await openShop(t, "manual");
    const host = scene.hostOf("shop_db");
    await scene.lose(host);
    const board = boardOf(cluster);
    const factsOf = async (stack: string) => ({
      ...(await cluster.sim.finish(board.overview(never, [stack]))),
      ...(await cluster.sim.finish(board.volumes(never, [stack]))),
      timeline: board.timeline([stack]),
    });

    const own = await factsOf("shop");
    const other = await factsOf("blog");

    t.like(own, {
      summary: {
        headline: "shop_web:8080 is failing",
        problems: [{ title: `${host} is down`, procedures: undefined }],
      },
      volumes: [{ name: "shop_db" }],
      timeline: [{ kind: "incident" }, { kind: "release" }],
    });
    t.is(other.summary.headline, "Nothing is wrong");
    t.notRegex(JSON.stringify(other), /shop/);
  },
);
