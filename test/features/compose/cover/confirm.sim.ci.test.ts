import test from "ava";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { IMAGES, SharedCluster, plain } from "../../../manager/access/shared-cluster.ts";
import { featuresOf } from "../../../simulator/releases.ts";
import { reportOf } from "./cover-scene.ts";

const CONFIRM = { standby: "auto", confirm: true };
const db = (settings: object = {}): object =>
  plain({ image: IMAGES.later, volumes: ["db:/data"], "x-skein": settings });
const web = (settings: object = {}): object =>
  plain({ "x-skein": { route: "shop.test:80", probe: "off", ...settings } });

function write(shop: SharedCluster, top: object, services: object = {}): void {
  shop.write({ db: db(), web: web(), ...services }, { volumes: { db: {} }, "x-skein": top });
}

function confirming({ cluster }: SharedCluster): readonly string[] {
  return cluster
    .view((tx) => tx.services.all())
    .flatMap(({ spec: { annotations } }) =>
      LABELS.confirm.isSet(annotations.labels) ? annotations.name : [],
    );
}

test.serial("confirm: without a route or an automatic standby, nothing is deployed", async (t) => {
  await using shop = await SharedCluster.up();
  for (const [top, services, error] of [
    [{ confirm: true }, {}, /x-skein: confirm waits for a standby, but no data has standby: auto/],
    [{ standby: "manual" }, { web: web({ confirm: true }) }, /services.web: confirm waits for/],
    [CONFIRM, { db: db({ standby: "off" }) }, /no data has standby: auto/],
    [CONFIRM, { web: plain() }, /x-skein: .* no service has a route/],
    [{}, { db: db(CONFIRM) }, /services.db: .* move the key to the top-level x-skein/],
  ] as const) {
    write(shop, top, services);
    t.regex((await shop.run("admin", "up")).text, error);
  }
  const create = `service create --detach --name one --confirm`;
  t.regex((await shop.run("admin", `${create} ${IMAGES.app}`)).text, /has skein.route/);
  t.regex(
    (await shop.run("admin", `${create} --route a.test ${IMAGES.app}`)).text,
    /set skein.standby=auto too/,
  );
  t.is(
    shop.cluster.view((tx) => tx.services.size),
    0,
  );
});

test.serial("confirm: the key replaces no task, and its end is an effect", async (t) => {
  await using shop = await SharedCluster.up();
  const api = web({ route: "api.test:80", confirm: false });
  const taskIds = (): readonly string[] =>
    shop.cluster.view((tx) => tx.tasks.all().map(({ id }) => id));
  write(shop, { standby: "auto" }, { api });
  await shop.must("admin", "up");
  const before = taskIds();

  write(shop, CONFIRM, { api });
  await shop.must("admin", "up");
  t.deepEqual(confirming(shop), ["shop_web"]);
  t.deepEqual(taskIds(), before);

  write(shop, { standby: "auto" }, { api });
  t.regex(
    (await shop.run("admin", "up", { answer: "n" })).text,
    /no longer confirms the replies of web \(costs protection\)[^]*Nothing was changed/,
  );
  t.regex(await shop.must("admin", "rollback"), /web keeps its confirmed replies/);
  t.deepEqual(confirming(shop), ["shop_web"]);
});

test.serial("confirm: a deployer may set it", async (t) => {
  await using shop = await SharedCluster.up();
  await shop.must("admin", "swarm update --label-add skein.share.shop=route:shop.test");
  write(shop, CONFIRM);
  await shop.must("deployer", "up");
  t.deepEqual(confirming(shop), ["shop_web"]);
});

test.serial("confirm: an older manager or worker refuses the key before any change", async (t) => {
  await using shop = await SharedCluster.up(3);
  write(shop, CONFIRM);
  const leader = shop.cluster.leader;
  const follower = shop.cluster.machines.find(
    (each) => each !== leader && /^m[23]/.test(each.name),
  )!;
  for (const [machine, role] of [
    [shop.cluster.machine("w1"), "worker"],
    [follower, "manager"],
  ] as const) {
    machine.features = featuresOf("0.5.0");
    machine.kill();
    machine.start();
    await shop.cluster.sim.advance(20_000);

    t.regex(
      (await shop.run("admin", "up")).text,
      new RegExp(`cannot use confirmed replies: not supported by ${role} ${machine.name}`),
    );
  }
  t.is(
    shop.cluster.view((tx) => tx.services.size),
    0,
  );
});

test.serial(
  "confirm: up and risks name the gaps that the project has, and no others",
  async (t) => {
    await using shop = await SharedCluster.up();
    const gapsIn = async (): Promise<string | undefined> =>
      (await reportOf(shop)).advice?.find(({ key }) => key === "unconfirmed:shop")?.detail;
    write(shop, CONFIRM);

    const withoutProxy = await shop.must("admin", "up");
    t.regex(withoutProxy, /WARNING: confirm takes effect only once every proxy has its/);
    t.notRegex(withoutProxy, /confirmed reply|does not cover/);
    t.is(await gapsIn(), undefined);

    const tool = (more: object): object => plain({ image: IMAGES.tool, ...more });
    write(shop, CONFIRM, {
      db: { ...db(), command: ["postgres", "-c", "synchronous_commit=off"], ports: ["5432:5432"] },
      worker: plain(),
      queue: plain({
        image: IMAGES.later,
        command: ["redis-server"],
        volumes: ["/data"],
        "x-skein": { standby: "off" },
      }),
      api: tool({ "x-skein": { route: "api.test:80", probe: "off", confirm: false } }),
    });
    const gaps =
      "does not cover the background work of shop_worker; the routes of shop_api; the published ports of shop_db; " +
      "the data without standby: auto in /data; the memory of shop_db, which has synchronous_commit=off; " +
      "the memory of shop_queue, which has no log.";
    const text = await shop.must("admin", "up");
    t.true(text.includes(`confirm ${gaps}`), text);
    t.is(await gapsIn(), `It ${gaps}`);
  },
);

test.serial(
  "confirm: up promises it once the proxies have it, and risks notices its end",
  async (t) => {
    await using shop = await SharedCluster.up();
    write(shop, CONFIRM);

    t.regex(
      await shop.must("admin", "up --enable-proxy"),
      /with the writes of every confirmed reply/,
    );
    const { nodes } = await reportOf(shop);
    t.regex(nodes.flatMap(({ data }) => data)[0]!.text, /, except those of confirmed replies: /);

    await shop.must("admin", "service update --detach --label-rm skein.standby shop_db");
    const { risks, advice = [] } = await reportOf(shop);
    t.true(
      [...risks, ...advice].some(({ title }) => title === "confirm has no effect on shop_web"),
    );
  },
);
