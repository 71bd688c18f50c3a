import test from "ava";
import { leasesOf } from "../../../src/manager/replicated-store/records/lease-records.ts";
import { makeEndpointSpec, makePortConfig } from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { stopDaemon } from "../../simulator/shut-down.ts";
import { mounting } from "../../support/volumes.ts";
import { Shop } from "./shop.ts";

const STACK = { [STACK_LABEL]: "shop" };
const AUTO = { ...STACK, [LABELS.standby.key]: "auto" };

/** Returns a shop whose first, longer lease has run out. */
async function settledShop(managers = 3): Promise<Shop> {
  const shop = await Shop.up({ managers, workers: 2, checksHosts: true });
  await shop.cluster.sim.advance(25_000);
  return shop;
}

async function leaseSeconds({ cluster }: Shop): Promise<number> {
  await cluster.sim.advance(5000);
  return cluster.view((tx) => leasesOf(tx, "db"))[0]!.leaseMs / 1000;
}

function databaseTask({ home }: Shop): string | undefined {
  return home.engine.answering.find(({ task }) => task.serviceAnnotations.name === "db")?.task.id;
}

test.serial("short lease: the database runs on the standby 12 s after a power cut", async (t) => {
  const shop = await settledShop();
  const { cluster, home, standby, volumes } = shop;
  shop.open(200);
  await cluster.sim.advance(3000);

  home.losePower();
  await cluster.sim.advance(12_000);

  t.deepEqual(volumes.hostsOf("db"), [standby.name]);
  shop.orders.check();
});

test.serial("short lease: it needs confirm on every route, and no port beside data", async (t) => {
  const shop = await settledShop();
  const { cluster, volumes } = shop;
  const task = databaseTask(shop);
  t.is(await leaseSeconds(shop), 8);

  await volumes.create("api", [], { labels: { ...STACK, [LABELS.route.key]: "api.test:80" } });
  t.is(await leaseSeconds(shop), 20);
  await volumes.remove("api");
  t.is(await leaseSeconds(shop), 8);

  const endpoint = makeEndpointSpec({
    ports: [makePortConfig({ targetPort: 9000, publishMode: 1 })],
  });
  const files = { ...mounting("files", ["files"], { labels: STACK }), endpoint };
  await cluster.sim.finish(cluster.operator.declare(files));
  t.is(await leaseSeconds(shop), 20);
  t.is(databaseTask(shop), task);
});

test.serial("short lease: it needs three managers", async (t) => {
  t.is(await leaseSeconds(await settledShop(1)), 20);
});

test.serial("short lease: a patience of the cluster or the service wins", async (t) => {
  const shop = await settledShop();

  await shop.volumes.setClusterLabels({ [LABELS.proxy.key]: "on", [LABELS.patience.key]: "15s" });
  t.is(await leaseSeconds(shop), 15);
  await shop.volumes.setLabels("db", { ...AUTO, [LABELS.patience.key]: "30s" });
  t.is(await leaseSeconds(shop), 30);
});

test.serial("short lease: a lost leader and a restart of the daemon close no gate", async (t) => {
  const shop = await settledShop();
  const { cluster, home } = shop;
  const task = databaseTask(shop);
  const reopened: unknown[] = [];
  home.engine.watchdog.gates.reopenListeners.push(() => reopened.push(cluster.sim.nowMs));

  cluster.leader!.losePower();
  await cluster.sim.advance(20_000);
  await stopDaemon(cluster, home);
  await cluster.sim.advance(14_000);
  home.start();
  await cluster.sim.advance(20_000);

  t.deepEqual([databaseTask(shop), reopened], [task, []]);
});
