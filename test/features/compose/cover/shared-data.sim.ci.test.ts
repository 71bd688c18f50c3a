import test from "ava";
import { NodeSpec_Availability } from "../../../../src/model/generated/types.ts";
import { SharedCluster, plain } from "../../../manager/access/shared-cluster.ts";

const POSTGRES = "app.invalid/postgres:18";
const ROWS = { volumes: { rows: { name: "rows" } } };

async function refusal(
  ...[shop, ...command]: [SharedCluster, ...Parameters<SharedCluster["run"]>]
) {
  const { code, text } = await shop.run(...command);
  return code === 0 ? "accepted" : text;
}

for (const [kind, source] of [
  ["directory", "/srv/uploads"],
  ["volume", "rows"],
] as const) {
  test.serial(`shared data: two projects share a ${kind} of uploads with consent`, async (t) => {
    await using shop = await SharedCluster.up();
    await shop.scene.setAvailability("m1", NodeSpec_Availability.ACTIVE);
    shop.scene.volumesOn("m1").setPath("/srv/uploads", "photos");
    shop.write({ web: plain({ volumes: [`${source}:/uploads`] }) }, ROWS);
    await shop.must("admin", "up --yes -p blue");

    t.regex(await refusal(shop, "admin", "up -p green"), /blue_web, and both[^]*with --yes/);
    t.regex(await refusal(shop, "admin", "up -p green", { answer: "n" }), /Let green write/);
    t.regex(await shop.must("admin", "up --yes -p green"), /WARNING: .*data of service blue_web/);

    // Consent is needed only once.
    for (const line of ["down", "up"])
      for (const project of ["blue", "green"]) await shop.must("admin", `${line} -p ${project}`);
    t.is(shop.scene.hostOf("blue_web"), shop.scene.hostOf("green_web"));
  });
}

test.serial("shared data: --yes shares nothing that may be a database's", async (t) => {
  await using shop = await SharedCluster.up();
  const cases = [
    [{ image: POSTGRES }, "/dumps"],
    [{}, "/var/lib/app"],
    [{ environment: { PGDATA: "/pg/18" } }, "/pg"],
  ] as const;

  for (const [at, [more, target]] of cases.entries()) {
    const volumes = { rows: { name: `rows${at}` } };
    shop.write({ db: plain({ ...more, volumes: [`rows:${target}`] }) }, { volumes });
    await shop.must("admin", `up -p first${at}`);
    t.regex(await refusal(shop, "admin", "up --yes -p second"), /a second db could destroy it/);
  }
});

for (const [kind, more] of [
  ["a known database", { image: POSTGRES }],
  ["another program", {}],
] as const) {
  test.serial(`shared data: --yes takes the volume of ${kind} that is down`, async (t) => {
    await using shop = await SharedCluster.up();
    shop.write({ db: plain({ ...more, volumes: ["rows:/data"] }), web: plain() }, ROWS);
    await shop.must("admin", "up");
    const host = shop.scene.hostOf("shop_db");
    await shop.must("admin", "down");

    t.regex(await refusal(shop, "admin", "up -p store"), /project is down[^]*with --yes/);
    await shop.must("admin", "up --yes -p store");
    t.is(shop.scene.hostOf("store_db"), host);

    // A release without the database does not renew the claim.
    await shop.must("admin", "up web");
    for (const line of ["up --yes", "rollback --yes --to 1"])
      t.regex(await refusal(shop, "admin", line), /store_db, and a second \w+ could destroy it/);

    await shop.must("admin", "down -p store");
    t.regex(await refusal(shop, "admin", "up"), /store_db, whose project is down/);
    await shop.must("admin", "up -p store");

    await shop.must("admin", "down -p store");
    await shop.must("admin", "up --yes");
    t.regex(await refusal(shop, "admin", "up --yes -p store"), /shop_db, and a second db/);
  });
}

test.serial("shared data: a pipeline is refused after its volume was taken", async (t) => {
  await using shop = await SharedCluster.up();
  shop.write({ db: plain({ volumes: ["db:/data"] }) }, { volumes: { db: { name: "shop_db" } } });
  await shop.must("deployer", "up");
  await shop.must("deployer", "down");
  await shop.must("admin", "up --yes -p store");

  t.regex(await refusal(shop, "deployer", "up --yes"), /has the data of service store_db/);
});

test.serial("shared data: --yes gives a deployer no data of another project", async (t) => {
  await using shop = await SharedCluster.up();
  shop.write({ web: plain({ volumes: ["rows:/uploads"] }) }, ROWS);
  await shop.must("admin", "up -p store");

  t.regex(await refusal(shop, "deployer", "up --yes"), /volume:rows/);
  await shop.must("admin", "down -p store");
  t.regex(await refusal(shop, "deployer", "up --yes"), /volume:rows/);
  t.is(shop.container("shop_web"), undefined);
});
