import test from "ava";
import { plain } from "../../../manager/access/shared-cluster.ts";
import { LINE, openCluster } from "./cover-scene.ts";

const globalWith = (volume: string) => plain({ volumes: [volume], deploy: { mode: "global" } });

for (const [title, settings] of Object.entries({ "no standby": {}, "a standby": LINE }))
  test.serial(`up: a global service shares a new volume, with ${title}`, async (t) => {
    await using shop = await openCluster();
    const services = {
      worker: globalWith("logs:/logs:ro"),
      db1: plain({}),
      web: plain({ volumes: ["logs:/logs"], depends_on: ["db1"] }),
    };
    shop.write(services, { ...settings, volumes: { logs: {} } });

    t.regex(await shop.must("admin", "up --yes"), /worker +waiting for web/);
    t.notRegex(await shop.must("admin", "up"), /worker +waiting/);
  });

test.serial("up: global services that share volumes never wait in a circle", async (t) => {
  await using shop = await openCluster();
  const services = {
    web: globalWith("aa:/data"),
    worker: globalWith("bb:/data"),
    db1: plain({ volumes: ["aa:/data"], depends_on: ["worker"] }),
    db2: plain({ volumes: ["bb:/data"], depends_on: ["web"] }),
  };
  shop.write(services, { volumes: { aa: {}, bb: {} } });

  t.regex((await shop.run("admin", "up --yes")).text, /skein volume choose shop_bb NODE/);
  await shop.must("admin", `volume choose shop_bb ${shop.scene.idOf("m1")}`);
  t.like(await shop.run("admin", "up --yes"), { code: 0 });
});
