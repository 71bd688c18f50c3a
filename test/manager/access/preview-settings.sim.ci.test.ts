import test from "ava";
import { volumeView } from "../../../src/manager/volumes/volume-records.ts";
import { ignoredInPreview } from "../../../src/model/access/rules/preview-settings.ts";
import * as T from "../../../src/model/generated/types.ts";
import { ControlService, ProjectsService } from "../../../src/wire/generated/services.ts";
import { openCluster, reportOf } from "../../features/compose/cover/cover-scene.ts";
import { PREVIEWER, lockRequest, serviceRequest } from "./hostile-previews.ts";
import { previewToken } from "./preview-token.ts";
import { IMAGES, plain, type SharedCluster } from "./shared-cluster.ts";

const UP = "up -p shop-pr-1";
const SETTINGS = { standby: "auto", history: "7d", pool_size: "5g", confirm: true };
const LABELS = { "skein.standby": "auto", "skein.history": "7d", "skein.pool-size": "5g" };

function write(shop: SharedCluster, top: object, more: object = {}, services: object = {}): void {
  const db = plain({ image: IMAGES.later, volumes: ["db:/data"], ...more });
  const web = plain({ "x-skein": { route: "1.pr.example.org:80", probe: "off" } });
  shop.write({ db, web, ...services }, { volumes: { db: {}, files: {} }, "x-skein": top });
}

function settingsOf({ cluster }: SharedCluster): readonly string[] {
  return cluster
    .view((tx) => tx.services.all())
    .flatMap(({ spec: { annotations } }) =>
      ignoredInPreview(annotations.labels).map(({ key }) => `${annotations.name} ${key}`),
    );
}

function pooledNames({ cluster }: SharedCluster): readonly string[] {
  return cluster.view((tx) =>
    tx.nodes.all().flatMap(({ id }) => Object.keys(volumeView(tx).inventoryOf(id)?.pools ?? {})),
  );
}

function stateOf({ cluster }: SharedCluster): unknown {
  return cluster.view((tx) => ({
    versions: tx.services.all().map(({ specVersion }) => specVersion),
    tasks: tx.tasks
      .all()
      .flatMap(({ id, status }) => (status.state === T.TaskState.RUNNING ? id : [])),
  }));
}

test.serial("preview: up ignores the protections, says so once, and stays unchanged", async (t) => {
  await using shop = await openCluster();
  const token = await previewToken(shop.cluster);
  write(shop, SETTINGS, { deploy: { labels: { "skein.history.size": "9g" } } });

  const first = await shop.must(token, UP);
  const before = stateOf(shop);
  const texts = [first, await shop.must(token, `${UP} --plan`), await shop.must(token, UP)];

  for (const text of texts) {
    t.deepEqual(text.match(/^.*(standby|pool|WARNING|point).*$/gm), [
      "shop-pr-1 is a preview, so it ignores standby, history, pool_size, confirm, history_size",
    ]);
  }
  t.deepEqual(stateOf(shop), before);
  const { risks, advice = [] } = await reportOf(shop);
  t.notRegex([...risks, ...advice].map(({ key }) => key).join(), /shop-pr-1/);
  t.deepEqual([settingsOf(shop), pooledNames(shop)], [[], []]);

  write(shop, SETTINGS, { environment: { VERSION: "2" } });
  await shop.must(token, UP);
  t.notRegex(await shop.must(token, "rollback -p shop-pr-1"), /standby|pool|WARNING/);
  t.deepEqual(shop.container("shop-pr-1_db")?.env, []);
});

test.serial("preview: the leader drops the protections that any client sends", async (t) => {
  await using shop = await openCluster();
  const token = await previewToken(shop.cluster);
  const lock = lockRequest("shop-pr-1");
  await shop.call(PREVIEWER, ProjectsService.Lock, lock);
  const pool = T.makePoolNeeds({ mode: "auto", volumes: ["shop-pr-1_db"] });
  const state = T.makeProjectState({ pending: [T.makePendingChange({ service: "db", pool })] });
  const record = T.makeUpdateProjectRequest({ name: lock.name, lockId: lock.lockId, state });
  await shop.call(PREVIEWER, ProjectsService.Update, record);
  const spec = serviceRequest("shop-pr-1", "db", { volume: "shop-pr-1_db" }).spec!;
  const annotations = { ...spec.annotations, labels: { ...spec.annotations.labels, ...LABELS } };

  await shop.call(PREVIEWER, ControlService.CreateService, {
    spec: { ...spec, annotations, replicated: { replicas: 1 } },
  });
  await shop.cluster.sim.advance(30_000);
  const text = await shop.must(token, "service update -d --standby manual shop-pr-1_db");
  await shop.cluster.sim.advance(30_000);

  t.regex(text, /a preview ignores skein.standby/);
  t.truthy(shop.scene.hostOf("shop-pr-1_db"));
  t.deepEqual([settingsOf(shop), pooledNames(shop)], [[], []]);
});

test.serial("preview: one from an earlier release keeps its pool until down -v", async (t) => {
  await using shop = await openCluster();
  const token = await previewToken(shop.cluster);
  write(shop, {});
  await shop.must(token, UP);
  // An admin's write stores what an earlier leader did.
  await shop.must("admin", "service update --standby auto shop-pr-1_db");
  await shop.must("admin", "service update --confirm shop-pr-1_web");
  write(shop, { standby: "auto", confirm: true });
  await shop.must(token, UP);
  const before = stateOf(shop);

  const text = await shop.must(token, UP);

  t.regex(text, /Its existing pools stay until "skein down -v -p shop-pr-1"/);
  t.deepEqual(stateOf(shop), before);

  write(
    shop,
    SETTINGS,
    { environment: { VERSION: "2" } },
    { files: plain({ volumes: ["files:/f"] }) },
  );
  await shop.must(token, UP);
  await shop.cluster.sim.advance(60_000);
  t.deepEqual(settingsOf(shop).toSorted(), [
    "shop-pr-1_db skein.standby",
    "shop-pr-1_web skein.confirm",
  ]);
  t.deepEqual(pooledNames(shop), ["shop-pr-1_db"]);

  await shop.must(token, "down -p shop-pr-1");
  await shop.must(token, UP);
  await shop.cluster.sim.advance(60_000);
  t.deepEqual([settingsOf(shop), pooledNames(shop)], [[], ["shop-pr-1_db"]]);

  await shop.must(token, "down -v --yes -p shop-pr-1");
  await shop.must(token, UP);
  await shop.cluster.sim.advance(60_000);
  t.deepEqual([settingsOf(shop), pooledNames(shop)], [[], []]);
});

test.serial("preview: down -v after down finds nothing only the second time", async (t) => {
  await using shop = await openCluster();
  write(shop, {});
  await shop.must(await previewToken(shop.cluster), UP);
  await shop.must("admin", "down -p shop-pr-1");
  const removeData = (): Promise<string> => shop.must("admin", "down -v --yes -p shop-pr-1");

  const text = await removeData();

  t.regex(text, /Removing volume shop-pr-1_db/);
  t.notRegex(text, /Nothing found/);
  t.regex(await removeData(), /Nothing found/);
});
