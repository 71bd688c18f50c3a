import test from "ava";
import { BACKUP_SETTINGS } from "../../src/manager/volumes/backup-records.ts";
import type { Risk, RiskReport } from "../../src/model/board/risks.ts";
import {
  Mount_Type,
  makeBackupSettings,
  makeEndpointSpec,
  makePortConfig,
  PortConfig_PublishMode,
  type Node,
  type ServiceSpec,
} from "../../src/model/generated/types.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { webService } from "../manager/support/cluster.ts";
import { node } from "../support/build.ts";
import { mounting } from "../support/volumes.ts";
import { BoardScene, GIB, member, never, reserving } from "./scene.ts";

function reportOf(scene: BoardScene): Promise<RiskReport> {
  return scene.sim.finish(scene.board.risks(never));
}

async function riskOf(scene: BoardScene, key: string): Promise<Risk | undefined> {
  await scene.sim.advance(3000);
  return (await reportOf(scene)).risks.find((each) => each.key === key);
}

function threeManagers(first: Node = node("n1")): BoardScene {
  const scene = new BoardScene(1, [first, node("n2"), node("n3")]);
  scene.members.push(member("n2"), member("n3"));
  return scene;
}

function publishing(spec: ServiceSpec, port: number): ServiceSpec {
  const publishMode = PortConfig_PublishMode.HOST;
  const ports = [makePortConfig({ targetPort: port, publishedPort: port, publishMode })];
  return { ...spec, endpoint: makeEndpointSpec({ ports }) };
}

test.serial("risks: a database without a standby is a risk, but no problem", async (t) => {
  const scene = threeManagers();
  const spec = mounting("db", ["data"], { labels: { "skein.volumes": "home" } });
  await scene.createService(webService(1, { id: "db", spec }));

  t.like(await riskOf(scene, "standby:db"), { command: "skein service update --standby auto db" });
  t.like(await riskOf(scene, "backups"), { title: "Backups are off", isAccepted: false });
  t.deepEqual(await scene.problems(), []);
  const home = (await reportOf(scene)).nodes.find(({ id }) => id === scene.tasks("db")[0]!.nodeId);
  t.like(home, {
    services: [{ name: "db", effect: "away" }],
    data: [{ name: "data", copy: "none" }],
  });
});

test.serial("risks: a project's service is changed in its Compose file", async (t) => {
  const scene = threeManagers();
  const labels = { "com.docker.stack.namespace": "shop", [LABELS.composeService.key]: "web" };
  await scene.createService(
    webService(1, { spec: publishing(mounting("shop_web", [], { labels }), 80) }),
  );

  t.like(await riskOf(scene, "replicas:shop_web"), {
    advice:
      'To run a second replica, set "deploy: { replicas: 2 }" for web in the Compose file, and run:',
    command: "skein up",
  });
});

test.serial("risks: members of one database on one node are named", async (t) => {
  const scene = threeManagers();
  for (const id of ["db1", "db2"]) {
    const labels = {
      "com.docker.stack.namespace": "shop",
      [LABELS.composeService.key]: id,
      "skein.volumes": "home",
    };
    const spec = mounting(`shop_${id}`, [id], { labels, constraints: ["node.id==n2"] });
    await scene.createService(webService(1, { id, spec }));
  }

  t.like(await riskOf(scene, "peers:shop_db2"), {
    title: "shop_db1, shop_db2 share host-n2",
    command: "skein volume move db2",
  });
});

for (const [address, labels, isOpen] of [
  ["203.0.113.1", {}, true],
  ["203.0.113.1", { "skein.publish": "127.0.0.1" }, false],
  ["203.0.113.1", { "skein.publish": "203.0.113.0/24" }, true],
  ["10.0.0.1", {}, false],
] as const) {
  test.serial(
    `risks: a database's port at ${address} with ${JSON.stringify(labels)}`,
    async (t) => {
      const first = node("n1");
      const scene = threeManagers({ ...first, status: { ...first.status, addr: address } });
      const spec = publishing(mounting("db", [], { labels, constraints: ["node.id==n1"] }), 5432);
      await scene.createService(webService(1, { id: "db", spec }));

      t.is(
        (await riskOf(scene, "port:db"))?.command,
        isOpen
          ? "skein service update --publish-rm mode=host,target=5432,protocol=tcp db"
          : undefined,
      );
    },
  );
}

test.serial("risks: a written path without a home is data, and a socket is not", async (t) => {
  const scene = threeManagers();
  const spec = mounting("app", ["/srv/uploads", "/var/run/docker.sock"], {
    mount: { type: Mount_Type.BIND },
  });
  await scene.createService(webService(1, { id: "app", spec }));

  t.regex((await riskOf(scene, "files:app"))!.detail, /without the files in \/srv\/uploads, and/);
});

for (const [subject, clusterId, key] of [
  ["a restored copy that takes no backups", "original", "backups"],
  ["a directory for the backups of the only node", "cluster", "backup-location"],
] as const) {
  test.serial(`risks: ${subject} is named`, async (t) => {
    const scene = new BoardScene(1, [node("n1")]);
    const settings = makeBackupSettings({ location: "/backups", clusterId });
    await scene.sim.finish(scene.store.update((tx) => BACKUP_SETTINGS.put(tx, "", settings)));

    t.truthy(await riskOf(scene, key));
  });
}

test.serial("risks: a lack of room names the node, and what the closest one lacks", async (t) => {
  const scene = threeManagers();
  await scene.createService(webService(3, { spec: reserving(5 * GIB) }));

  t.regex(
    (await riskOf(scene, "room"))!.detail,
    /^Without host-n1, 1 task of web would wait\..*2 GiB/,
  );
  t.like((await reportOf(scene)).nodes[0], {
    hasRoom: false,
    services: [{ effect: "degraded", running: 2 }],
  });
});

test.serial("risks: a node that was added as a worker is not offered for promotion", async (t) => {
  const worker = node("n3", { labels: { [LABELS.mayManage.key]: "false" } });
  const scene = new BoardScene(1, [node("n1"), node("n2"), worker]);
  await scene.createService(webService(3));

  t.like(await riskOf(scene, "managers"), { command: "skein node add root@HOST" });
});

test.serial("risks: with one manager, its failure replaces nothing", async (t) => {
  const scene = new BoardScene(1, [node("n1"), node("n2"), node("n3")]);
  await scene.createService(webService(3));

  t.like(await riskOf(scene, "managers"), { command: "skein node promote host-n2 host-n3" });
  t.like((await reportOf(scene)).nodes, [
    {
      keepsQuorum: false,
      movedTasks: 0,
      services: [{ text: "runs 2 of 3 replicas, because there is no quorum" }],
    },
    { keepsQuorum: true, movedTasks: 1, services: [] },
  ]);
});

test.serial("risks: nodes that are down do not count as future managers", async (t) => {
  const scene = new BoardScene(1, [node("n1"), node("n2"), node("n3")]);
  await scene.createService(webService(1));
  for (const id of ["n2", "n3"]) await scene.killNode(id);

  t.like(await riskOf(scene, "managers"), { command: "skein node add root@HOST root@OTHER" });
});

test.serial("risks: a lost manager is a risk unless another may fail", async (t) => {
  const scene = new BoardScene(
    1,
    ["n1", "n2", "n3", "n4", "n5"].map((id) => node(id)),
  );
  scene.members.push(member("n2"), member("n3", { reachable: false }));
  await scene.createService(webService(1));

  t.like(await riskOf(scene, "unreachable-managers"), { command: "skein doctor" });

  await scene.killNode("n3");
  t.like(await riskOf(scene, "unreachable-managers"), {
    title: "Only 2 of 3 managers are reachable",
    command: "skein node replace host-n3 root@HOST",
  });

  scene.members.push(member("n4"), member("n5"));
  await scene.createService(webService(1, { id: "other" }));
  t.is(await riskOf(scene, "unreachable-managers"), undefined);
});

test.serial("risks: 50 nodes and 1,000 tasks are covered in short turns", async (t) => {
  const scene = new BoardScene(
    1,
    Array.from({ length: 50 }, (_, at) => node(`n${at + 1}`)),
  );
  for (let at = 0; at < 20; at++) await scene.createService(webService(50, { id: `s${at}` }));
  await scene.waitForRunning("s19", 50);
  const { clock } = scene.process;
  // On this clock, every step uses up its time slice.
  let [nowMs, turns] = [0, 0];
  const slow = Object.assign(Object.create(clock) as typeof clock, {
    wallMs: () => clock.wallMs(),
    monotonicMs: () => (nowMs += 10),
    after: (ms: number, work: () => void) => (turns++, clock.after(ms, work)),
  });
  const board = scene.openBoard(undefined, slow);

  const reports = await scene.sim.finish(Promise.all([board.risks(never), board.risks(never)]));

  t.is(reports[0].nodes.length, 50);
  t.is(reports[0], reports[1], "concurrent readers share the work");
  t.true(turns > 50, `${turns} turns`);
});

test.serial(
  "risks: a Redis with data and without a log is named, unless it is a cache",
  async (t) => {
    const scene = threeManagers();
    for (const [id, volumes, args] of [
      ["plain", ["a"], []],
      ["logged", ["b"], ["--appendonly", "yes"]],
      ["cache", ["c"], ["--appendonly", "no"]],
      ["bare", [], []],
    ] as const) {
      const { task, ...spec } = mounting(id, volumes);
      const container = { ...task.container!, image: "redis:7", args };
      await scene.createService(
        webService(1, { id, spec: { ...spec, task: { ...task, container } } }),
      );
    }

    const risk = await riskOf(scene, "unsaved:plain");

    t.regex(risk!.detail, /loses up to an hour of writes/);
    t.regex(risk!.advice, /config set appendonly yes.*"redis-server --appendonly yes"/);
    t.is((await reportOf(scene)).risks.filter(({ key }) => key.startsWith("unsaved")).length, 1);
  },
);
