import test from "ava";
import { UpdateConfig_UpdateOrder } from "../../../../src/model/generated/types.ts";
import { SharedCluster, plain } from "../../../manager/access/shared-cluster.ts";

const NETWORKS = {
  networks: {
    default: {
      enable_ipv6: true,
      ipam: { config: [{ subnet: "172.30.0.0/27" }, { subnet: "fd00:30::/64" }] },
    },
  },
};

const at = (last: number, more: object = {}): object =>
  plain({ networks: { default: { ipv4_address: `172.30.0.${last}` } }, expose: ["80"], ...more });

function addressesOf({ cluster }: SharedCluster, key: string): readonly string[] {
  return cluster.view((tx) =>
    tx.services.byName(`shop_${key}`)!.endpoint!.virtualIps.map(({ addr }) => addr),
  );
}

test.serial(
  "fixed addresses: no task, node or other service gets one, also while it is unused",
  async (t) => {
    await using shop = await SharedCluster.up(3);
    const services = { a: plain({ scale: 2 }), b: at(2), c: at(3), d: at(14) };
    shop.write(services, NETWORKS);
    await shop.must("admin", "up");
    await shop.must("admin", "service rm shop_b");
    shop.cluster.leader!.kill();
    await shop.cluster.sim.advance(10_000);
    for (const machine of shop.cluster.machines) if (!machine.process) machine.start();
    await shop.cluster.sim.advance(20_000);

    for (let turn = 0; turn < 5; turn++) await shop.must("admin", "compose restart a");
    await shop.must("admin", "up");

    t.deepEqual(
      ["b", "c", "d"].map((key) => addressesOf(shop, key).at(-1)),
      ["172.30.0.2/27", "172.30.0.3/27", "172.30.0.14/27"],
    );
    const { update } = shop.cluster.view((tx) => tx.services.byName("shop_b")!.spec);
    t.not(update?.order, UpdateConfig_UpdateOrder.START_FIRST);
  },
);

test.serial(
  "fixed addresses: a later one replaces only the virtual IP of its family, unless it is in use",
  async (t) => {
    await using shop = await SharedCluster.up();
    shop.write({ a: plain(), b: plain() }, NETWORKS);
    await shop.must("admin", "up");
    const [ipv6] = addressesOf(shop, "b");
    const taken = Number(/(\d+)\/27/.exec(addressesOf(shop, "a").at(-1)!)![1]);

    shop.write({ a: plain(), b: at(taken) }, NETWORKS);
    t.regex(
      (await shop.run("admin", "up")).text,
      /belongs to service shop_a: .*deploy it with another fixed address/,
    );
    shop.write({ a: plain(), b: at(13) }, NETWORKS);
    await shop.must("admin", "up");

    t.deepEqual(addressesOf(shop, "b"), [ipv6, "172.30.0.13/27"]);
    await shop.must("admin", "down");
    shop.write({ a: plain(), b: at(taken) }, NETWORKS);
    await shop.must("admin", "up");
    t.is(addressesOf(shop, "b").at(-1), `172.30.0.${taken}/27`);
  },
);

test.serial(
  "fixed addresses: a service that cannot have one is refused before any change",
  async (t) => {
    await using shop = await SharedCluster.up();
    const cases: readonly (readonly [object, RegExp])[] = [
      [{ a: at(2, { scale: 2 }) }, /cannot have several replicas/],
      [{ a: at(2, { deploy: { mode: "global" } }) }, /cannot be global or a job/],
      [{ a: at(2, { deploy: { endpoint_mode: "dnsrr" } }) }, /cannot have endpoint_mode: dnsrr/],
      [{ a: at(2, { deploy: { endpoint_mode: "vip" } }) }, /cannot have endpoint_mode: vip/],
      [{ a: at(1) }, /belongs to its gateway/],
      [{ a: at(31) }, /172.30.0.31 is in no subnet/],
      [{ a: at(2), b: at(2) }, /belongs to service shop_a/],
    ];
    for (const [services, message] of cases) {
      shop.write(services, NETWORKS);
      t.regex((await shop.run("admin", "up")).text, message);
    }
    shop.write({ a: at(2) }, NETWORKS);
    t.regex((await shop.run("deployer", "up")).text, /a deployer cannot/);

    t.deepEqual(
      shop.cluster.view((tx) => tx.services.all()),
      [],
    );
    t.falsy(shop.cluster.view((tx) => tx.networks.byName("shop_default")));
  },
);

test.serial(
  "fixed addresses: NET_ADMIN gets a warning, and a project copy drops the address",
  async (t) => {
    await using shop = await SharedCluster.up();
    const client = plain({
      dns: ["172.30.0.2"],
      volumes: ["db:/db"],
      "x-skein": { history: "1d" },
    });
    const vpn = at(2, { cap_add: ["NET_ADMIN"] });
    shop.write({ vpn, client }, { ...NETWORKS, volumes: { db: {} } });
    t.regex(
      await shop.must("admin", "up"),
      /ipv4_address: works for its peers, but with NET_ADMIN/,
    );
    await shop.cluster.sim.advance(70_000);

    const text = await shop.must("admin", "up -p copy --data-from shop --yes");

    t.regex(
      text,
      /services.client.dns: names 172.30.0.2, but a project copy has no fixed addresses/,
    );
    t.false(
      shop.cluster.view(
        (tx) => "skein.address" in tx.services.byName("copy_vpn")!.spec.annotations.labels,
      ),
    );
  },
);

test.serial(
  "fixed addresses: a disabled profile keeps its own, and a rename takes it along",
  async (t) => {
    await using shop = await SharedCluster.up();
    const site = at(3, { "x-skein": { route: "shop.internal" } });
    const others = { tool: at(2, { profiles: ["tools"] }), a: plain() };
    shop.write({ ...others, web: site }, NETWORKS);
    await shop.must("admin", "up --enable-proxy");
    shop.write({ ...others, app: site }, NETWORKS);

    await shop.must("admin", "up --remove-orphans --profile tools");

    t.deepEqual(
      ["tool", "app"].map((key) => addressesOf(shop, key).at(-1)),
      ["172.30.0.2/27", "172.30.0.3/27"],
    );
  },
);
