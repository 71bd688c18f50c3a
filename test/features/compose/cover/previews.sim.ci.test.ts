import test from "ava";
import { NodeSpec_Availability } from "../../../../src/model/generated/types.ts";
import { SharedCluster, plain } from "../../../manager/access/shared-cluster.ts";
import { LINE } from "./cover-scene.ts";

const REFUSED = /has the data of service shop_db/;
const PREVIEW = { project: "preview" };

test.serial("preview: a directory is refused, before and after its conversion", async (t) => {
  await using shop = await SharedCluster.up();
  await shop.scene.setAvailability("m1", NodeSpec_Availability.ACTIVE);
  shop.scene.volumesOn("m1").setPath("/srv/data", "rows");

  for (const top of [{}, LINE]) {
    shop.write({ db: plain({ volumes: ["/srv/data:/data"] }) }, top);
    await shop.must("admin", "up --yes");
    t.regex((await shop.run("admin", "up --yes -p pr-2")).text, REFUSED);
  }
});

test.serial("preview: an external volume can be shared, but not by two databases", async (t) => {
  await using shop = await SharedCluster.up();
  const web = plain({ volumes: ["files:/files"] });
  const db = plain({ image: "app.invalid/postgres:18", volumes: ["db:/var/lib/postgresql"] });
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
  await shop.must("admin", "up");
});
