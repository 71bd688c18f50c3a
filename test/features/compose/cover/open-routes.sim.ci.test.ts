import test from "ava";
import { protectionEffects } from "../../../../src/features/compose/core/up/effects.ts";
import { SharedCluster, plain } from "../../../manager/access/shared-cluster.ts";

const web = (settings: object = {}): object =>
  plain({ "x-skein": { route: "shop.test:80", probe: "off", ...settings } });

test.serial("effects: an up or a rollback that opens a site to everyone asks first", async (t) => {
  await using shop = await SharedCluster.up();
  for (const settings of [{}, { route_allow: "192.0.2.0/24" }]) {
    shop.write({ web: web(settings) });
    await shop.must("admin", "up");
  }

  shop.write({ web: web() });
  for (const line of ["up", "rollback"])
    t.regex(
      (await shop.run("admin", line, { answer: "n" })).text,
      /lets every address use the routes of web \(costs protection\)[^]*Nothing was changed/,
    );
});

test.serial("effects: a password's removal is one, unless the route goes with it", (t) => {
  const route = { "skein.route": "shop.test:80" };
  const before = { ...route, "skein.route.auth": "staff" };

  t.deepEqual(protectionEffects([{ key: "web", before, after: route }]), [
    { cost: "protection", text: "removes the password from the routes of web" },
  ]);
  t.deepEqual(protectionEffects([{ key: "web", before, after: {} }]), []);
});
