import test from "ava";
import { storageSpecOf } from "../../../../src/features/compose/cli/project/changed-sources.ts";
import { NodeSpec_Availability, makeProjectVolume } from "../../../../src/model/generated/types.ts";
import { SharedCluster, plain } from "../../../manager/access/shared-cluster.ts";
import { LINE } from "./cover-scene.ts";

const REFUSED = /has the data of service shop_db/;
const POSTGRES = "app.invalid/postgres:18";
const PREVIEW = { project: "preview" };

test.serial("preview: a directory is refused, before and after its conversion", async (t) => {
  await using shop = await SharedCluster.up();
  await shop.scene.setAvailability("m1", NodeSpec_Availability.ACTIVE);
  shop.scene.volumesOn("m1").setPath("/srv/data", "rows");

  for (const top of [{}, LINE]) {
    shop.write({ db: plain({ volumes: ["/srv/data:/data"] }) }, top);
    await shop.must("admin", "up --yes");
    t.regex((await shop.run("admin", "up --yes -p pr-2")).text, REFUSED);
    await shop.must("admin", "down");
    t.regex((await shop.run("admin", "up --yes -p pr-2")).text, REFUSED);
  }
});

test.serial("preview: an external volume can be shared, but not by two databases", async (t) => {
  await using shop = await SharedCluster.up();
  const web = plain({ volumes: ["files:/files"] });
  const db = plain({ image: POSTGRES, volumes: ["db:/var/lib/postgresql"] });
  shop.write({ web, db }, { volumes: { files: {}, db: {} } });
  await shop.must("admin", "up");
  const volumes = {
    files: { name: "shop_files", external: true },
    db: { name: "shop_db", external: true },
  };
  shop.write({ web, db }, { volumes }, PREVIEW.project);

  t.regex((await shop.run("admin", "up", PREVIEW)).text, REFUSED);
  await shop.must("admin", "up web", PREVIEW);

  // The owner's files declare no sharing.
  await shop.must("admin", "down");
  await shop.must("admin", "up web");
  await shop.must("admin", "up db", PREVIEW);
  t.regex((await shop.run("admin", "up")).text, /has the data of service preview_db/);
});

test.serial("preview: the same path on another host is other data", async (t) => {
  await using shop = await SharedCluster.up();
  await shop.scene.setAvailability("m1", NodeSpec_Availability.ACTIVE);
  shop.scene.volumesOn("m1").setPath("/srv/data", "rows");
  shop.write({ db: plain({ volumes: ["/srv/data:/data"] }) });
  await shop.must("admin", "up");
  const name = (await shop.must("admin", "volume ls -q")).trim();
  await shop.must("admin", `volume move ${name} w1`);
  // While m1 has the old copy, a new mount follows the moved directory.
  t.regex((await shop.run("admin", "up -p pr-2")).text, REFUSED);

  shop.scene.volumesOn("m1").setPath("/srv/data", undefined);
  await shop.cluster.sim.advance(60_000);
  await shop.must("admin", "up -p pr-2");

  t.deepEqual(
    ["shop_db", "pr-2_db"].map((each) => shop.scene.hostOf(each)),
    ["w1", "m1"],
  );
});

test.serial("preview: a project that is down keeps its volume until that is deleted", async (t) => {
  await using shop = await SharedCluster.up();
  shop.write({ db: plain({ volumes: ["db:/data"] }) }, { volumes: { db: { name: "shop_db" } } });
  await shop.must("deployer", "up");
  await shop.must("deployer", "down");

  t.regex((await shop.run("admin", "up -p pr-2")).text, /shop_db, whose project is down/);
  await shop.must("admin", "volume rm --yes shop_db");
  await shop.must("admin", "up -p pr-2");
  await shop.must("admin", "down -p pr-2");

  t.regex((await shop.run("admin", "up -p pr-3", { answer: "n" })).text, /Nothing was changed/);
  t.regex(await shop.must("admin", "up -p pr-3", { answer: "y" }), /Let pr-3 write the data of/);
});

test.serial("preview: a deployer's record neither permits nor blocks an admin's up", async (t) => {
  await using shop = await SharedCluster.up();
  shop.write({ db: plain({ volumes: ["db:/data"] }) }, { volumes: { db: { name: "shop_db" } } });
  const storage = storageSpecOf({
    ContainerSpec: { Mounts: [{ Type: "volume", Source: "shop_db", Target: "/data" }] },
  });
  await shop.record({
    volumes: [makeProjectVolume({ name: "shop_db" })],
    removed: [{ service: "db", storage, release: 1 }],
  });

  await shop.must("admin", "up -p live");

  t.regex((await shop.run("admin", "up")).text, /has the data of service live_db/);
});

test.serial("preview: a database is known by PGDATA, and also under another image", async (t) => {
  await using shop = await SharedCluster.up();
  const db = plain({ image: POSTGRES, volumes: ["db:/pg"], environment: { PGDATA: "/pg/18" } });
  shop.write({ db }, { volumes: { db: {} } });
  await shop.must("admin", "up");

  shop.write({ db }, { volumes: { db: { name: "shop_db", external: true } } }, PREVIEW.project);
  t.regex((await shop.run("admin", "up", PREVIEW)).text, REFUSED);
  const built = plain({ volumes: ["db:/pg"] });
  shop.write({ db: built }, { volumes: { db: { name: "shop_db" } } }, PREVIEW.project);
  t.regex((await shop.run("admin", "up", PREVIEW)).text, REFUSED);
});

test.serial("preview: of two databases that are deployed at once, one is refused", async (t) => {
  await using shop = await SharedCluster.up();
  const db = plain({ image: POSTGRES, volumes: ["db:/var/lib/postgresql"] });
  shop.write({ db }, { volumes: { db: { name: "data" } } });

  // By its first creation, `a` has passed its own check.
  let other: Promise<string> | undefined;
  const onCall = async (path: string): Promise<void> => {
    if (path.endsWith("/CreateService")) await (other ??= shop.must("admin", "up -p b"));
  };

  const { code, text } = await shop.run("admin", "up -p a", { onCall });

  t.is(code, 1, text);
  t.regex(text, /data has the data of service b_db, and a second database could destroy it/);
  t.deepEqual(
    shop.cluster.view((tx) => tx.services.all().map(({ spec }) => spec.annotations.name)),
    ["b_db"],
  );
});
