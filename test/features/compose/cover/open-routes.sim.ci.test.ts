import test from "ava";
import { protectionEffects } from "../../../../src/features/compose/core/up/effects.ts";
import { protectionOf } from "../../../../src/model/proxy/protection.ts";
import { SharedCluster, plain } from "../../../manager/access/shared-cluster.ts";

const web = (settings: object = {}): object =>
  plain({ "x-skein": { route: "shop.test:80", probe: "off", ...settings } });

function protectionAt({ cluster }: SharedCluster): string {
  return JSON.stringify(
    cluster.view((tx) => protectionOf(tx.services.byName("shop_web")!.spec, tx.secrets)),
  );
}

test.serial(
  "effects: an up that opens a site asks first, and a rollback keeps it closed",
  async (t) => {
    await using shop = await SharedCluster.up();
    for (const settings of [{}, { route_allow: "192.0.2.0/24" }]) {
      shop.write({ web: web(settings) });
      await shop.must("admin", "up");
    }

    shop.write({ web: web() });
    t.regex(
      (await shop.run("admin", "up", { answer: "n" })).text,
      /lets every address use the routes of web \(costs protection\)[^]*Nothing was changed/,
    );
    t.regex(await shop.must("admin", "rollback"), /web keeps its route's allowed addresses/);
    t.regex(protectionAt(shop), /192\.0\.2\.0/);
  },
);

test.serial(
  "rollback: a route keeps its newest password, unlike in service rollback",
  async (t) => {
    await using shop = await SharedCluster.up();
    shop.write({ web: web() });
    await shop.must("admin", "up");
    const guarded = { ...web({ route_auth: "users" }), secrets: ["users"] };
    for (const user of ["anna", "ben"]) {
      shop.writeFile("shop/users", `${user}:$2a$14$${"a".repeat(53)}\n`);
      shop.write(
        { web: { ...guarded, environment: { user } } },
        { secrets: { users: { file: "./users" } } },
      );
      await shop.must("admin", "up");
    }

    for (const env of [["user=anna"], []]) {
      t.regex(await shop.must("admin", "rollback"), /web keeps its route's password/);
      t.deepEqual(shop.container("shop_web")?.env, env);
      t.regex(protectionAt(shop), /"ben"/);
    }
    await shop.must(
      "admin",
      "service update --detach --label-add skein.route.allow=192.0.2.0/24 shop_web",
    );
    await shop.must("admin", "service rollback --detach shop_web");
    t.notRegex(protectionAt(shop), /192\.0\.2\.0/);
  },
);

test.serial("effects: a password's removal is one, unless the route goes with it", (t) => {
  const route = { "skein.route": "shop.test:80" };
  const before = { ...route, "skein.route.auth": "staff" };

  t.deepEqual(protectionEffects([{ key: "web", before, after: route }]), [
    { cost: "protection", text: "removes the password from the routes of web" },
  ]);
  t.deepEqual(protectionEffects([{ key: "web", before, after: {} }]), []);
});

test.serial("effects: an unset variable does not open a port on all addresses", async (t) => {
  await using shop = await SharedCluster.up();
  shop.write({ db: plain({ ports: ["${BIND}:5432:5432"] }) });
  shop.writeFile("shop/.env", "BIND=127.0.0.1");
  await shop.must("admin", "up");
  shop.writeFile("shop/.env", "");

  t.regex((await shop.run("admin", "up")).text, /would empty ports of db/);
});
