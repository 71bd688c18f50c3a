import test from "ava";
import {
  Mount_Type,
  UpdateServiceRequest_Rollback,
  makeUpdateServiceRequest,
} from "../../../src/model/generated/types.ts";
import { FEATURES, RELEASE_FEATURES } from "../../../src/model/node/features.ts";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { grouped, mounting, withDirectory } from "../../support/volumes.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";

const PATH = "/srv/shop/data";
const LABEL = "skein.path.data";
const WEB = withDirectory(mounting("web", [], { replicas: 2 }), "data", PATH);

async function deployed(): Promise<VolumeScene> {
  const scene = await VolumeScene.up();
  scene.volumesOn("w2").setPath(PATH, "rows");
  await scene.labelNode("w2", { [LABEL]: PATH });
  await scene.do(() => scene.cluster.operator.declare(WEB));
  return scene;
}

test.serial("directories: a node label is the first home, and moves with the files", async (t) => {
  const scene = await deployed();
  await scene.create("db", ["db"], { labels: grouped(["data", "db"]) });
  t.deepEqual([scene.hostOf("db"), ...scene.hostsOf("web")], ["w2", "w2", "w2"]);
  t.like(await scene.volume("data"), { path: PATH, services: ["web"], problem: "" });
  t.regex(await scene.explain("web"), /Directory \/srv\/shop\/data is on w2/);

  t.is(await scene.move("data", "w3"), "");

  t.deepEqual(scene.hostsOf("web"), ["w3", "w3"]);
  t.is(scene.volumesOn("w3").paths.get(PATH), "rows");
  t.deepEqual([scene.labelsOf("w2"), scene.labelsOf("w3")], [{}, { [LABEL]: PATH }]);

  await scene.remove("web");
  t.is(await scene.removeVolume("data"), "");
  t.deepEqual([await scene.volume("data"), scene.labelsOf("w3")], [undefined, {}]);
});

test.serial(
  "directories: a target with files at the path is refused before anything stops",
  async (t) => {
    const scene = await deployed();
    scene.volumesOn("w1").setPath(PATH, "another project");
    const steps: string[] = [];

    t.regex(
      await scene.move("data", "w1", { onStep: (step) => void steps.push(step) }),
      /exists there/,
    );
    t.deepEqual(steps, []);
    t.is(await scene.move("data", undefined, { replace: true }), "");

    t.deepEqual(
      [scene.hostOf("web"), scene.volumesOn("w1").paths.get(PATH)],
      ["w3", "another project"],
    );
  },
);

test.serial(
  "directories: after the node's removal, tasks wait until restored files are chosen",
  async (t) => {
    const scene = await deployed();
    await scene.lose("w2");
    await scene.do(() => scene.cluster.operator.removeNode(scene.idOf("w2")));
    t.regex(scene.waitOf("web"), /was on w2, which was removed.*data is \/srv\/shop\/data/);

    scene.volumesOn("w1").setPath(PATH, "restored");
    await scene.setHome("data", "w1");

    t.deepEqual(scene.hostsOf("web"), ["w1", "w1"]);
  },
);

for (const way of ["forget", "import"]) {
  test.serial(
    `directories: a deleted one is not created again until ${way}, which keeps its node`,
    async (t) => {
      const scene = await deployed();
      scene.volumesOn("w2").setPath(PATH);
      await scene.remove("web");
      await scene.do(() => scene.cluster.operator.declare(WEB));
      t.regex(scene.waitOf("web"), /has vanished from w2/);

      await (way === "forget" ? scene.setHome("data") : scene.importVolume("data", "rows"));

      t.deepEqual(scene.hostsOf("web"), ["w2", "w2"]);
    },
  );
}

test.serial("directories: a task with the former path of a moved folder waits", async (t) => {
  const scene = await deployed();
  scene.volumesOn("w2").setPath("/new", "rows");
  await scene.labelNode("w2", { [LABEL]: "/new" });
  await scene.remove("web");
  await scene.do(() => scene.cluster.operator.declare(WEB));
  t.regex(scene.waitOf("web"), /is now at \/new/);

  await scene.do(() =>
    scene.cluster.operator.alter("web", () => withDirectory(mounting("web", []), "data", "/new")),
  );

  t.deepEqual(scene.hostsOf("web"), ["w2"]);
});

test.serial("directories: two projects that mount one path move together", async (t) => {
  const scene = await deployed();
  await scene.labelNode("w2", { [LABEL]: PATH, "skein.path.same": PATH });
  await scene.do(() =>
    scene.cluster.operator.declare(withDirectory(mounting("blog", []), "same", PATH)),
  );

  t.is(await scene.move("data", "w3"), "");

  t.deepEqual([scene.hostOf("web"), scene.hostOf("blog")], ["w3", "w3"]);
});

test.serial(
  "directories: a pinned service blocks a move, and never starts on the old copy",
  async (t) => {
    const scene = await deployed();
    const pinned = {
      constraints: [`node.id==${scene.idOf("w2")}`],
      mount: { type: Mount_Type.BIND },
    };
    await scene.create("old", [PATH], { ...pinned, replicas: 0 });
    t.regex(
      await scene.move("data", "w3"),
      /old mounts .* deploy it again with "skein up --force-recreate"/,
    );

    await scene.remove("web");
    t.regex(await scene.drain("w2"), /old mounts/);

    await scene.remove("old");
    t.is(await scene.move("data", "w3"), "");
    await scene.create("old", [PATH], pinned);

    t.deepEqual(scene.hostsOf("old"), []);
    t.regex(await scene.explain("old"), /volume data is superseded/);
  },
);

test.serial("directories: a label becomes a home once the last manager is upgraded", async (t) => {
  const scene = await VolumeScene.up(3);
  const machine = scene.cluster.machine("m3");
  machine.features = RELEASE_FEATURES.filter((each) => each !== FEATURES.dataGroups);
  machine.kill();
  await scene.recover("m3");
  await scene.labelNode("w2", { [LABEL]: PATH });
  t.is(await scene.volume("data"), undefined);

  machine.features = RELEASE_FEATURES;
  machine.kill();
  await scene.recover("m3");

  t.like(await scene.volume("data"), { path: PATH, copies: [{ hostname: "w2", role: "home" }] });
});

test.serial("directories: --replace does not displace the home of another project", async (t) => {
  const scene = await deployed();
  scene.volumesOn("w1").setPath(PATH, "posts");
  await scene.labelNode("w1", { "skein.path.blog": PATH });

  t.regex(await scene.move("data", "w1", { replace: true }), /on w1 is the home of blog/);
});

test.serial("directories: a rollback keeps the path of a moved folder", async (t) => {
  const scene = await deployed();
  const { operator } = scene.cluster;
  scene.volumesOn("w2").setPath("/new", "rows");
  await scene.labelNode("w2", { [LABEL]: "/new" });
  await scene.do(() =>
    operator.alter("web", () => withDirectory(mounting("web", []), "data", "/new")),
  );

  await scene.do(async () => {
    const { id: serviceId, meta, spec } = (await operator.find("web"))!;
    const rollback = UpdateServiceRequest_Rollback.PREVIOUS;
    await operator.call(
      ControlService.UpdateService,
      makeUpdateServiceRequest({ serviceId, serviceVersion: meta?.version, spec, rollback }),
    );
  });

  t.deepEqual(scene.hostsOf("web"), ["w2", "w2"]);
});

test.serial("directories: a superseded copy stays listed until its files are gone", async (t) => {
  const scene = await deployed();
  await scene.move("data", "w3");
  const remove = (): Promise<string> => scene.removeVolume("data", { onlySuperseded: true });

  t.regex(await remove(), /first delete or rename \/srv\/shop\/data on w2/);
  scene.volumesOn("w2").setPath(PATH);
  await scene.cluster.sim.advance(8000);

  t.is(await remove(), "");
  t.deepEqual(scene.hostsWith("data"), ["w3"]);
  t.is(await scene.move("data", "w2"), "");
});
