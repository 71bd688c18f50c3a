import test from "ava";
import { overviewIn, scopeOf } from "../../src/manager/board/deployer-views.ts";
import { incidentsOf } from "../../src/manager/replicated-store/records/incident-records.ts";
import { volumeView } from "../../src/manager/volumes/volume-records.ts";
import { explainNamed } from "../../src/model/board/explanations.ts";
import type { Overview } from "../../src/model/board/messages.ts";
import {
  NodeSpec_Availability,
  makeDisk,
  makeUsageTotal,
} from "../../src/model/generated/types.ts";
import { chatTopics } from "../../src/node/alerts/chat-topics.ts";
import { siteMetric } from "../../src/node/monitor/site-metrics.ts";
import { openCluster } from "../features/compose/cover/cover-scene.ts";
import { previewToken } from "../manager/access/preview-token.ts";
import { SharedCluster, plain } from "../manager/access/shared-cluster.ts";
import { boardOf, problemsOf, runStatus } from "./cluster-board.ts";
import { never } from "./scene.ts";

const GIB = 2 ** 30;
const CRASH = "--entrypoint sleep\t300\t3";
const site = (host: string, more: object = {}): object =>
  plain({ "x-skein": { route: `${host}:80`, probe: "off" }, ...more });

function overviewOf({ cluster }: SharedCluster): Promise<Overview> {
  return cluster.sim.finish(boardOf(cluster).overview(never));
}

test.serial("status: a crashing preview is a notice, except for its token", async (t) => {
  await using shop = await SharedCluster.up(1, { keepsHistory: true });
  const { cluster, scene } = shop;
  await scene.setClusterLabels({ "skein.proxy": "on" });
  const token = await previewToken(cluster);
  shop.write({ web: site("7.pr.example.org") });
  await shop.must(token, "up -p shop-pr-7");
  await shop.must(
    token,
    `service update -d ${CRASH} --update-failure-action continue shop-pr-7_web`,
  );
  await cluster.sim.advance(120_000);

  const overview = await overviewOf(shop);
  const { code, stdout } = await runStatus(cluster);

  t.is(code, 0, stdout);
  t.regex(stdout, /^Nothing is wrong[^]*7.pr.example.org +failing[^]*\nNote: shop-pr-7_web/);
  t.notRegex(stdout, /shop-pr-7 +running/);
  t.deepEqual(chatTopics(overview.summary), []);
  t.deepEqual(cluster.view(incidentsOf), []);
  t.deepEqual(cluster.view((tx) => siteMetric(tx, 10)).samples, []);
  const [explained] = explainNamed({ ...overview, volumes: [], timeline: [] }, "7.pr.example.org");
  t.true(explained!.Sentences.some((line) => line.startsWith(overview.summary.notices![0]!.title)));
  const own = overviewIn(
    cluster.view((tx) => scopeOf(tx, ["shop-pr-7"])),
    overview,
  ).summary;
  t.like(own, { headline: "7.pr.example.org is failing", problems: { length: 1 }, notices: [] });

  shop.write({ web: site("shop.example.org") });
  await shop.must("admin", "up");
  await shop.must("admin", `service update -d ${CRASH} --update-failure-action continue shop_web`);
  await cluster.sim.advance(120_000);

  const { summary } = await overviewOf(shop);
  t.is((await runStatus(cluster)).code, 3);
  t.is(summary.headline, "shop.example.org is failing");
  t.notRegex(JSON.stringify(chatTopics(summary)), /pr-7|7\.pr/);
});

test.serial("status: a preview's volume without a home is no problem", async (t) => {
  await using shop = await SharedCluster.up(3);
  shop.write({ db: plain({ volumes: ["db:/data"] }) }, { volumes: { db: {} } });
  await shop.scene.setClusterLabels({});
  const riskOf = async () =>
    (await problemsOf(shop.cluster)).find(({ key }) => key === "volume-risk");

  await shop.must(await previewToken(shop.cluster), "stack deploy -d -c compose.yaml shop-pr-1");
  t.is(await riskOf(), undefined);

  await shop.must("admin", "stack deploy -d -c compose.yaml shop");
  t.is((await riskOf())?.title, "1 service may restart without data");
});

test.serial("incidents: that of a dead host ends although a preview's data is there", async (t) => {
  await using shop = await SharedCluster.up(3, { keepsHistory: true });
  const { cluster, scene } = shop;
  await scene.setAvailability("m2", NodeSpec_Availability.ACTIVE);
  const deploy = { placement: { constraints: ["node.hostname==m2"] } };
  shop.write({ db: plain({ volumes: ["db:/data"], deploy }) }, { volumes: { db: {} } });
  await shop.must(await previewToken(cluster), "up -p shop-pr-1");
  await cluster.sim.advance(60_000);

  await scene.lose("m2");
  await cluster.sim.advance(90_000);

  t.deepEqual(
    cluster.view(incidentsOf).map(({ kind, outages, endMs }) => [kind, outages, endMs > 0]),
    [["host", [], true]],
  );
});

test.serial("status: a disk that pools fill names them, and its advice frees them", async (t) => {
  await using shop = await openCluster();
  const { cluster, scene } = shop;
  const token = await previewToken(cluster);
  const deploy = { placement: { constraints: ["node.hostname==m2"] } };
  const services = { db: plain({ volumes: ["db:/data"], deploy }) };
  shop.write(services, { volumes: { db: {} }, "x-skein": { history: "7d" } });
  await shop.must("admin", "up");
  await shop.must(token, "up -p shop-pr-1");
  // An admin's write stores what an earlier leader did.
  await shop.must("admin", "service update --history 7d shop-pr-1_db");
  const id = scene.idOf("m2");
  const diskProblem = async (poolBytes: number) => {
    await cluster.sim.advance(60_000);
    const byName = cluster.view((tx) => volumeView(tx).inventoryOf(id)!.pools);
    const pools = Object.entries(byName).map(([name, poolId]) => ({
      id: poolId,
      bytes: name === "shop_db" ? 2 * poolBytes : poolBytes,
    }));
    const items = [makeDisk({ use: "engine", path: "/docker", free: GIB, total: 20 * GIB, pools })];
    const { usage } = cluster.managerOf(cluster.leader!)!;
    usage.add(cluster.leader!.process!.clock.wallMs(), [makeUsageTotal({ id, disks: { items } })]);
    return (await problemsOf(cluster)).find(({ key }) => key === `disk/${id}`)!;
  };

  t.is((await diskProblem(GIB)).command, "docker system df");
  const { detail, command } = await diskProblem(4 * GIB);
  t.regex(detail, /Pools reserve 12 GiB: 8 GiB for shop_db, 4 GiB for shop-pr-1_db\./);
  t.is(command, "skein down -v -p shop-pr-1");

  await shop.must("admin", command!.slice("skein ".length), { project: "elsewhere", answer: "y" });

  const after = await diskProblem(4 * GIB);
  t.regex(after.detail, /Pools reserve 8 GiB: 8 GiB for shop_db\./);
  t.is(after.command, "skein volume ls");

  await shop.must(
    "admin",
    "service update --constraint-rm node.hostname==m2 --standby auto shop_db",
  );
  await cluster.sim.advance(60_000);
  await scene.lose("m2");
  await cluster.sim.advance(90_000);
  await scene.recover("m2");
  const old = await diskProblem(4 * GIB);
  t.regex(old.detail, /8 GiB for a copy of shop_db/);
  t.is(old.command, "skein volume rm --leftovers");
  await shop.must("admin", old.command!.slice("skein ".length), { answer: "y" });
  t.is((await diskProblem(4 * GIB)).command, "docker system df");
});
