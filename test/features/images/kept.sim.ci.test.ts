import test from "ava";
import {
  makeKeptImage,
  makeReplicatedJob,
  Mount_Type,
  makeMount,
  makeServiceImage,
  type ServiceSpec,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { FEATURES, RELEASE_FEATURES } from "../../../src/model/node/features.ts";
import { ImageCopiesService, KeptImagesService } from "../../../src/wire/generated/services.ts";
import { blobsOf } from "../../simulator/blobs.ts";
import { KeptScene, pinned, projectSpec } from "./kept-scene.ts";
import { imageOf } from "./scene.ts";

const DB = pinned("db");
const WEB = pinned("web");

test.serial(
  "kept images: the manager with the task copies once, and no service changes",
  async (t) => {
    const scene = await KeptScene.up();
    await scene.images.deploy("plain", WEB);
    await scene.deploy(projectSpec("shop_db", DB, "m2"));

    t.deepEqual(await scene.list(), ["shop_db: m1,m2,m3"]);
    t.deepEqual(
      scene.attempts.map(({ host }) => host),
      ["m2"],
    );
    t.deepEqual([await scene.images.list(), scene.risks()], [[], ""]);
    t.deepEqual(
      scene.cluster.view((tx) => tx.tasks.all().map(({ spec }) => spec.container?.image)),
      [WEB, DB],
    );
    t.regex(await scene.images.explain("shop_db"), /Its image is kept on m1, m2/);
  },
);

test.serial(
  "kept images: only the stack's own nodes find a copy, also without a quorum",
  async (t) => {
    const scene = await KeptScene.up();
    scene.isRefused = ({ needsProof }) => needsProof;
    await scene.deploy(projectSpec("shop_db", DB, "w1", "login"));
    await scene.deploy(projectSpec("blog_db", DB, "w2"));
    const shop = scene.idOf("shop_db");
    const blog = scene.idOf("blog_db");
    const forged = makeKeptImage({ ...scene.attempts[0]?.job.id, copy: imageOf("x").record });

    for (const id of [shop, blog, ""]) t.false(await scene.finds("w2", id, DB));
    await t.throwsAsync(scene.ask("w1", KeptImagesService.Record, forged));
    t.deepEqual(await scene.list(), ["blog_db: ", "shop_db: m1,m2,m3"]);
    for (const host of ["m1", "m2"]) scene.cluster.machine(host).losePower();
    t.true(await scene.finds("w1", shop, DB));
  },
);

test.serial("kept images: a failure on all managers is a risk until a new login", async (t) => {
  const scene = await KeptScene.up();
  scene.isRefused = ({ registryAuth }) => registryAuth !== "new";
  await scene.deploy(projectSpec("shop_db", DB, "m3", "expired"));
  t.is(scene.attempts.length, 3);
  t.regex(scene.risks(), /^image:shop_db .*m3 cannot copy it: access denied\.$/);

  await scene.images.do(
    scene.cluster.operator.alter("shop_db", () => projectSpec("shop_db", DB, "m3", "new")),
  );

  t.deepEqual([await scene.list(), scene.risks()], [["shop_db: m1,m2,m3"], ""]);
});

test.serial(
  "kept images: another manager continues if the leader dies while it copies",
  async (t) => {
    const scene = await KeptScene.up();
    scene.isRefused = (_job, host) => {
      if (host === "m1") scene.cluster.machine(host).losePower();
      return false;
    };
    await scene.deploy(projectSpec("shop_db", DB, "m1"));
    await scene.cluster.sim.advance(15_000);

    t.deepEqual(await scene.list(), ["shop_db: m2,m3"]);
  },
);

test.serial("kept images: at the limit, only an unused copy gives way", async (t) => {
  const scene = await KeptScene.up(1);
  await t.throwsAsync(scene.setLimit("much"), { message: /invalid size/ });
  await scene.setLimit("10k");
  await scene.deploy(projectSpec("shop_db", DB));
  await scene.deploy(projectSpec("shop_web", WEB));
  t.regex(scene.risks(), /^image:shop_web .*limit of 10 KiB.*--keep-images/);
  t.deepEqual(scene.images.blobCounts(), [2, 0, 0]);

  await scene.images.do(scene.cluster.operator.remove("shop_db"));
  await scene.cluster.sim.advance(40_000);
  t.deepEqual([await scene.list(), scene.images.blobCounts()], [["shop_web: m1"], [2, 0, 0]]);

  await scene.setLimit("0");
  t.deepEqual([await scene.list(), scene.images.blobCounts(), scene.risks()], [[], [0, 0, 0], ""]);
  await scene.setLimit("1m");
  t.deepEqual(await scene.list(), ["shop_web: m1"]);
});

test.serial(
  "kept images: a tag is copied again after a new task, and a digest is not",
  async (t) => {
    const scene = await KeptScene.up(1);
    await scene.deploy(projectSpec("shop_db", DB));
    await scene.deploy(projectSpec("shop_web", "web:1"));

    for (const name of ["shop_db", "shop_web"])
      await scene.images.do(scene.cluster.operator.renew(name));
    await scene.cluster.sim.advance(130_000);

    t.deepEqual(
      scene.attempts.map(({ job }) => job.id.source),
      [DB, "web:1", "web:1"],
    );
  },
);

test.serial("kept images: an older node and a single holder are risks", async (t) => {
  const scene = await KeptScene.up();
  const w1 = scene.cluster.machine("w1");
  w1.features = RELEASE_FEATURES.filter((each) => each !== FEATURES.keptImages);
  w1.kill();
  w1.start();
  for (const host of ["m2", "m3"]) blobsOf(scene.cluster.machine(host)).isFull = true;
  await scene.deploy(projectSpec("shop_db", DB));
  t.regex(scene.risks(), /w1 needs .*0\.5\.0.* to use the kept image/);

  await scene.cluster.sim.advance(60_000);
  t.regex(scene.risks(), /only m1 has the kept image/);
});

test.serial(
  "kept images: an entry job's nodes get its image ahead, but not the login",
  async (t) => {
    const scene = await KeptScene.up(1);
    const image = imageOf("dns:1");
    await scene.images.push("m1", image);
    const spec = projectSpec("dns", image.reference, "w1", "login");
    await scene.deploy({
      ...spec,
      annotations: { ...spec.annotations, labels: { [LABELS.runOn.key]: "entry" } },
      replicated: undefined,
      replicatedJob: makeReplicatedJob({ maxConcurrent: 1, totalCompletions: 1 }),
    });
    const nodeId = scene.cluster.nodeIdOf(scene.cluster.machine("w1"));
    const sync = async (host: string, errors: Record<string, string>) =>
      (await scene.ask(host, ImageCopiesService.Sync, { nodeId, errors })).images;

    t.deepEqual(
      [await sync("w2", { [image.reference]: "for another node" }), scene.risks()],
      [[], ""],
    );
    const [wanted] = await sync("w1", { [image.reference]: "no space" });
    t.like(wanted, { image: image.reference, registryAuth: "" });
    t.regex(scene.risks(), /^image:dns .*w1 cannot get the image: no space/);
    await sync("w1", {});
    t.is(scene.risks(), "");
  },
);

test.serial(
  "kept images: a move finds the running image with its login, also during an update",
  async (t) => {
    const scene = await KeptScene.up(1);
    const specOf = (image: string): ServiceSpec => {
      const spec = projectSpec("shop_db", image, "w1", "login");
      const mounts = [makeMount({ type: Mount_Type.VOLUME, source: "data", target: "/data" })];
      return { ...spec, task: { ...spec.task, container: { ...spec.task.container!, mounts } } };
    };
    await scene.deploy(specOf(DB));
    await scene.cluster.sim.finish(scene.cluster.operator.alter("shop_db", () => specOf(WEB)));
    const finds = async (host: string, registryAuth: string): Promise<boolean> => {
      const request = makeServiceImage({ image: DB, registryAuth });
      return (await scene.ask(host, ImageCopiesService.Find, request)).copy !== "";
    };

    t.deepEqual(
      [await finds("w1", "login"), await finds("w1", ""), await finds("w2", "login")],
      [true, false, false],
    );
  },
);
