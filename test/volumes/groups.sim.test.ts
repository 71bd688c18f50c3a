import test from "ava";
import { makeResourceRequirements, makeResources } from "../../src/model/generated/types.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { grouped, mounting } from "../support/volumes.ts";
import { VolumeScene } from "./scene.ts";

const labels = grouped(["a", "b"]);

test.serial(
  "groups: volumes that are created at once get one home, also with homes off",
  async (t) => {
    const scene = await VolumeScene.up();
    await scene.setClusterLabels({});
    const { operator } = scene.cluster;

    await scene.do(() =>
      Promise.all(["a", "b"].map((name) => operator.declare(mounting(name, [name], { labels })))),
    );
    await scene.create("both", ["a", "b"], { labels, replicas: 2 });

    const home = scene.hostOf("a");
    t.deepEqual([scene.hostOf("b"), ...scene.hostsOf("both")], [home, home, home]);
  },
);

test.serial(
  "groups: a reader that starts first chooses a node that suits the later services",
  async (t) => {
    const scene = await VolumeScene.up();
    const reader = { replicas: 2, mount: { readonly: true } };

    await scene.create("web", ["a"], { ...reader, labels: grouped(["a"], ["node.hostname==w3"]) });
    await scene.create("odd", ["b"], { labels: grouped(["b"], ["node.hostname==w9"]) });

    t.deepEqual(scene.hostsOf("web"), ["w3", "w3"]);
    t.regex(scene.waitOf("odd"), /constraints of all services that share it \(node.hostname==w9\)/);
  },
);

test.serial("groups: volumes that only a job joins move together", async (t) => {
  const scene = await VolumeScene.up();
  const onW1 = { labels: grouped(["a", "b"], ["node.hostname==w1"]) };
  const job = { replicated: undefined, replicatedJob: { maxConcurrent: 1, totalCompletions: 0 } };
  const spec = { ...mounting("backup", ["a", "b"], onW1), ...job };
  await scene.do(() => scene.cluster.operator.call(ControlService.CreateService, { spec }));
  for (const name of ["a", "b"]) await scene.create(name, [name], onW1);

  t.is(await scene.move("a", "w2"), "");

  t.deepEqual([scene.hostOf("a"), scene.hostOf("b")], ["w2", "w2"]);
});

test.serial(
  "groups: pinned replicas get a home, wait for it, and start on imports that stay together",
  async (t) => {
    const scene = await VolumeScene.up();
    const { operator } = scene.cluster;
    const w2 = scene.idOf("w2");
    await scene.create("web", ["a", "b"], { replicas: 2, constraints: [`node.id==${w2}`] });
    await scene.do(() =>
      operator.alter("web", () => mounting("web", ["a", "b"], { replicas: 2, labels })),
    );
    await scene.create("worker", ["a"], { labels });
    t.like(await scene.volume("b"), { copies: [{ hostname: "w2", role: "home" }] });

    await scene.lose("w2");
    await scene.do(() => operator.removeNode(w2));
    t.regex(scene.waitOf("web"), /volume a was on w2, which was removed/);
    for (const name of ["a", "b"]) t.is(await scene.importVolume(name, "rows"), "");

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
    mounting("web", ["a"], { replicas: 2, labels: grouped(["a"], ["node.hostname==w1"]) }),
  ])
    await scene.do(() =>
      scene.cluster.operator.declare({ ...spec, task: { ...spec.task, resources } }),
    );

  t.regex(await scene.move("a", "w2"), /web cannot run on w2: insufficient resources/);
});
