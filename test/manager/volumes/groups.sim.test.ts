import test from "ava";
import {
  NodeSpec_Availability,
  makeResourceRequirements,
  makeResources,
} from "../../../src/model/generated/types.ts";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { grouped, mounting } from "../../support/volumes.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { LABELS } from "../../../src/model/labels/table.ts";

const labels = grouped(["db", "logs"]);

test.serial(
  "groups: volumes that are created at once get one home, also with homes off",
  async (t) => {
    const scene = await VolumeScene.up();
    await scene.setClusterLabels({});
    const { operator } = scene.cluster;

    await scene.do(() =>
      Promise.all(
        ["db", "logs"].map((name) => operator.declare(mounting(name, [name], { labels }))),
      ),
    );
    await scene.create("both", ["db", "logs"], { labels, replicas: 2 });

    const home = scene.hostOf("db");
    t.deepEqual([scene.hostOf("logs"), ...scene.hostsOf("both")], [home, home, home]);
  },
);

test.serial(
  "groups: a reader that starts first chooses a node that suits the later services",
  async (t) => {
    const scene = await VolumeScene.up();
    const reader = { replicas: 2, mount: { readonly: true } };

    await scene.create("web", ["db"], {
      ...reader,
      labels: grouped(["db"], ["node.hostname==w3"]),
    });
    await scene.create("odd", ["logs"], { labels: grouped(["logs"], ["node.hostname==w9"]) });

    t.deepEqual(scene.hostsOf("web"), ["w3", "w3"]);
    t.regex(scene.waitOf("odd"), /constraints of all services that share it \(node.hostname==w9\)/);
  },
);

test.serial("groups: volumes that only a job joins move together", async (t) => {
  const scene = await VolumeScene.up();
  const onW1 = { labels: grouped(["db", "logs"], ["node.hostname==w1"]) };
  const job = { replicated: undefined, replicatedJob: { maxConcurrent: 1, totalCompletions: 0 } };
  const spec = { ...mounting("backup", ["db", "logs"], onW1), ...job };
  await scene.do(() => scene.cluster.operator.call(ControlService.CreateService, { spec }));
  for (const name of ["db", "logs"]) await scene.create(name, [name], onW1);

  t.is(await scene.move("db", "w2"), "");

  t.deepEqual([scene.hostOf("db"), scene.hostOf("logs")], ["w2", "w2"]);
});

test.serial(
  "groups: pinned replicas get a home, wait for it, and start on imports that stay together",
  async (t) => {
    const scene = await VolumeScene.up();
    const { operator } = scene.cluster;
    const w2 = scene.idOf("w2");
    await scene.create("web", ["db", "logs"], { replicas: 2, constraints: [`node.id==${w2}`] });
    await scene.do(() =>
      operator.alter("web", () => mounting("web", ["db", "logs"], { replicas: 2, labels })),
    );
    await scene.create("worker", ["db"], { labels });
    t.like(await scene.volume("logs"), { copies: [{ hostname: "w2", role: "home" }] });

    await scene.lose("w2");
    await scene.do(() => operator.removeNode(w2));
    t.regex(scene.waitOf("web"), /volume db was on w2, which was removed/);
    for (const name of ["db", "logs"]) t.is(await scene.importVolume(name, "rows"), "");

    const home = scene.hostOf("worker");
    t.deepEqual(scene.hostsOf("web"), [home, home]);
  },
);

test.serial("groups: a move is refused unless the target has room for all replicas", async (t) => {
  const scene = await VolumeScene.up();
  const cpus = Number(
    scene.cluster.view((tx) => tx.nodes.all()[0]?.description?.resources?.nanoCpus),
  );
  const resources = makeResourceRequirements({
    reservations: makeResources({ nanoCpus: cpus / 2 }),
  });
  for (const spec of [
    mounting("other", [], { constraints: ["node.hostname==w2"] }),
    mounting("web", ["db"], { replicas: 2, labels: grouped(["db"], ["node.hostname==w1"]) }),
  ])
    await scene.do(() =>
      scene.cluster.operator.declare({ ...spec, task: { ...spec.task, resources } }),
    );

  t.regex(await scene.move("db", "w2"), /web cannot run on w2: insufficient resources/);
});

const ANCHOR = "shop_traefik-same-node";

async function anchored(data: readonly string[] = [], more = {}): Promise<VolumeScene> {
  const scene = await VolumeScene.up();
  const options = { labels: grouped([ANCHOR, ...data]), mount: { readonly: true } };
  await scene.create("proxy", [ANCHOR], options);
  await scene.create("web", [ANCHOR, ...data], {
    ...options,
    labels: { ...options.labels, ...more },
    replicas: 2,
  });
  return scene;
}

test.serial("groups: services without data leave a lost or drained node together", async (t) => {
  const scene = await anchored();
  const first = scene.hostOf("proxy");

  for (const leave of [
    (host: string) => scene.lose(host).then(() => scene.recover(host)),
    async () => t.is(await scene.move(ANCHOR, first), ""),
    (host: string) => scene.setAvailability(host, NodeSpec_Availability.DRAIN),
    (host: string) => scene.lose(host),
  ]) {
    const former = scene.hostOf("proxy");
    await leave(former);
    await scene.cluster.sim.advance(30_000);
    const host = scene.hostOf("proxy");
    t.not(host, former);
    t.deepEqual(scene.hostsOf("web"), [host, host]);
  }
});

test.serial("groups: a service that outlasts its node's outage follows the others", async (t) => {
  const scene = await anchored([], { [LABELS.patience.key]: "10m" });
  const former = scene.hostOf("proxy");

  await scene.lose(former);
  await scene.recover(former);

  const host = scene.hostOf("proxy");
  t.not(host, former);
  t.deepEqual(scene.hostsOf("web"), [host, host]);
});

test.serial("groups: Traefik waits with a service that has data", async (t) => {
  const scene = await anchored(["db"]);
  const host = scene.hostOf("proxy");

  await scene.lose(host);
  t.regex(scene.waitOf("proxy"), /volume db is on w\d, which is down/);
  await scene.recover(host);

  t.deepEqual([scene.hostOf("proxy"), ...scene.hostsOf("web")], [host, host, host]);
});

test.serial("groups: a rejected task's volume, which was never created, moves along", async (t) => {
  const scene = await VolumeScene.up();
  const onW1 = { labels: grouped(["db", "logs"], ["node.hostname==w1"]) };
  await scene.create("db", ["db"], onW1);
  const { engine } = scene.cluster.machine("w1");
  const { fateOf } = engine;
  engine.fateOf = (task) => ({ ...fateOf(task), prepareError: "No such image" });
  await scene.create("both", ["db", "logs"], onW1);
  t.deepEqual(scene.hostsWith("logs"), []);

  t.is(await scene.move("db", "w2"), "");

  t.deepEqual([scene.hostOf("db"), scene.hostOf("both")], ["w2", "w2"]);
});
