import test from "ava";
import { makeContainerSpec, type ServiceSpec } from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { grouped, mounting } from "../../support/volumes.ts";

const MEMBERS = ["shop_db1", "shop_db2", "shop_db3"];

/** Returns a service as `skein up` writes it, with a volume of the same name. */
function member(name: string, { image = "busybox", labels = {} } = {}): ServiceSpec {
  const [stack = "", key = ""] = name.split("_");
  const marks = { [STACK_LABEL]: stack, [LABELS.composeService.key]: key };
  const spec = mounting(name, [name], { labels: { ...marks, ...grouped([name]), ...labels } });
  const container = makeContainerSpec({ ...spec.task.container, image });
  return { ...spec, task: { ...spec.task, container } };
}

/** By load alone, new tasks avoid w1. */
async function unevenScene(): Promise<VolumeScene> {
  const scene = await VolumeScene.up();
  await scene.create("load", [], { replicas: 5, constraints: ["node.hostname==w1"] });
  return scene;
}

/** Creates the services at the same moment, and returns their hosts in sorted order. */
async function start(scene: VolumeScene, specs: readonly ServiceSpec[]): Promise<string> {
  await scene.do(() => Promise.all(specs.map((spec) => scene.cluster.operator.declare(spec))));
  return hostsOf(
    scene,
    specs.map(({ annotations }) => annotations.name),
  );
}

function hostsOf(scene: VolumeScene, names: readonly string[]): string {
  return names
    .map((name) => scene.hostOf(name))
    .sort()
    .join(" ");
}

for (const placement of ["spread", "binpack"]) {
  test.serial(`peers: members that start at once get three nodes under ${placement}`, async (t) => {
    const scene = await unevenScene();
    await scene.setClusterLabels({ [LABELS.placement.key]: placement });

    t.is(
      await start(
        scene,
        ["shop_a", "shop_b", "shop_c"].map((name) => member(name)),
      ),
      "w1 w2 w3",
    );
  });
}

const STRANGERS: Readonly<Record<string, (number: number) => ServiceSpec>> = {
  "plain services": (n) => mounting(`db${n}`, [`db${n}`]),
  "services of stack deploy": (n) =>
    mounting(`shop_db${n}`, [`db${n}`], { labels: { [STACK_LABEL]: "shop" } }),
  "services of different projects": (n) => member(`shop${n}_db`),
  "services with different images": (n) => member(`shop_db${n}`, { image: `image${n}` }),
  "services without data": (n) => ({ ...member(`shop_db${n}`), task: mounting("", []).task }),
};

for (const [title, specOf] of Object.entries(STRANGERS)) {
  test.serial(`peers: ${title} only even out the load`, async (t) => {
    const scene = await unevenScene();

    for (const number of [1, 2, 3]) t.not(await start(scene, [specOf(number)]), "w1");
  });
}

test.serial("peers: two roles of one image each get three nodes, in any order", async (t) => {
  const scene = await unevenScene();
  const names = ["db1", "watch1", "watch2", "db2", "db3", "watch3"].map((key) => `shop_${key}`);

  for (const name of names) await start(scene, [member(name)]);

  t.is(hostsOf(scene, MEMBERS), "w1 w2 w3");
  t.is(hostsOf(scene, ["shop_watch1", "shop_watch2", "shop_watch3"]), "w1 w2 w3");
});

test.serial("peers: a new member avoids the homes of members that do not run", async (t) => {
  const scene = await unevenScene();
  t.is(await start(scene, [member("shop_db1"), member("shop_db2")]), "w2 w3");
  await scene.remove("shop_db1");
  await scene.do(() =>
    scene.cluster.operator.alter("shop_db2", (spec) => ({ ...spec, replicated: { replicas: 0 } })),
  );

  t.is(await start(scene, [member("shop_db3")]), "w1");
});

test.serial("peers: a move without a target avoids the node of another member", async (t) => {
  const scene = await unevenScene();
  await start(scene, [member("shop_db1"), member("shop_db2")]);

  t.is(await scene.move("shop_db1", undefined), "");

  t.is(scene.hostOf("shop_db1"), "w1");
});

test.serial("peers: more members than nodes all run", async (t) => {
  const scene = await unevenScene();

  const hosts = await start(
    scene,
    [...MEMBERS, "shop_db4"].map((name) => member(name)),
  );

  t.regex(hosts, /^w1 w2 w[23] w3$/);
});
