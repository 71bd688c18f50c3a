import test from "ava";
import {
  makeCreateSecretRequest,
  makePendingChange,
  makeProjectImage,
  makeProjectVolume,
  makeRelease,
  makeSecretSpec,
  makeCreateServiceRequest,
} from "../../../src/model/generated/types.ts";
import { RESULTS } from "../../../src/model/projects/releases.ts";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { IMAGES, SharedCluster, digest, plain, privileged } from "./shared-cluster.ts";
import { mounting } from "../../support/volumes.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";

const version = (V: number): object => ({ environment: { V: String(V) } });
const pin = (name: string, letter: string) =>
  makeProjectImage({ name, reference: name + digest(letter), replaces: [name + digest("a")] });

test.serial(
  "a deployer's record: does not change a privileged service, now or later",
  async (t) => {
    await using shop = await SharedCluster.up();
    shop.write({ agent: privileged() });
    await shop.must("admin", "up");
    const before = shop.cluster.view((tx) => tx.services.byName("shop_agent")!.spec);

    await shop.record({
      images: [pin(IMAGES.tool, "b"), pin(IMAGES.later, "b")],
      imageVolumes: { [IMAGES.tool + digest("a")]: "/usr/local/bin" },
      pending: [makePendingChange({ service: "agent", staleGeneration: "0" })],
      paths: { ".": JSON.stringify({ nodeId: shop.scene.idOf("w3") }) },
    });
    await shop.must("admin", "up");
    shop.write({ agent: privileged(), later: privileged({ image: IMAGES.later }) });
    await shop.must("admin", "up");

    t.deepEqual(
      shop.cluster.view((tx) => tx.services.byName("shop_agent")!.spec),
      before,
    );
    t.is(shop.container("shop_later")?.image, IMAGES.later + digest("a"));
  },
);

test.serial(
  "a deployer's pin: keeps its database's image through an admin's down and up",
  async (t) => {
    await using shop = await SharedCluster.up();
    const db = { volumes: ["data:/data"] };
    shop.write({ db: plain(db) }, { volumes: { data: {} } });
    await shop.record({ images: [pin(IMAGES.app, "b")] });
    await shop.must("deployer", "up");

    await shop.must("admin", "down");
    await shop.must("admin", "up");
    t.is(shop.container("shop_db")?.image, IMAGES.app + digest("b"));

    shop.write({ db: plain({ ...db, cap_add: ["SYS_ADMIN"] }) }, { volumes: { data: {} } });
    const refused = await shop.run("admin", "up");
    t.regex(refused.text, /does not keep the image \S+bbb, which the deployer local:socket/);
    t.deepEqual([refused.code, shop.container("shop_db")?.capabilityAdd], [1, []]);
    await shop.must("admin", "up --yes");
    t.is(shop.container("shop_db")?.image, IMAGES.app + digest("a"));
  },
);

test.serial("a deployer's record: does not steer an admin's rollback", async (t) => {
  await using shop = await SharedCluster.up();
  for (const each of [1, 2, 3]) {
    shop.write({ agent: privileged({ ...version(each), restart: "on-failure" }) });
    await shop.must("admin", "up");
  }
  const release = makeRelease({ result: RESULTS.failed, restored: 1 });
  for (let count = 0; count < 10; count++)
    await shop.record({ kinds: { agent: "script" } }, { release });
  await shop.record({}, { clear: true });
  await shop.record({ kinds: { agent: "script" } }, { release: { ...release, restored: 3 } });

  t.regex(
    (await shop.run("admin", "compose rollback")).text,
    /changes of the deployer token:ci.*--to 3 or --to 2/,
  );
  await shop.must("admin", "compose rollback --to 2");

  t.deepEqual(shop.container("shop_agent")?.env, ["V=2"]);
});

test.serial(
  "a deployer's record: does not make down -v delete another project's volume",
  async (t) => {
    await using shop = await SharedCluster.up();
    const names = ["bank_db", "shop_x_db"];
    for (const name of names) await shop.scene.addCopy(name, "w1");
    shop.write({ web: plain() });
    await shop.must("admin", "up");

    await shop.record({
      volumes: names.map((name) => makeProjectVolume({ name, service: "web" })),
    });
    await shop.must("admin", "down -v");

    t.deepEqual(shop.scene.volumesOn("w1").names, names);
  },
);

test.serial(
  "a deployer's secret: reaches a privileged service only with the admin's own data",
  async (t) => {
    await using shop = await SharedCluster.up();
    const secrets = { secrets: { key: { file: "key" } } };
    shop.writeFile("shop/key", "right");
    shop.write({ web: plain({ secrets: ["key"] }) }, secrets);
    await shop.must("deployer", "up");
    const given = shop.container("shop_web")?.secrets;
    shop.write(
      { web: plain({ secrets: ["key"] }), agent: privileged({ secrets: ["key"] }) },
      secrets,
    );
    await shop.must("admin", "up");
    t.deepEqual(shop.container("shop_web")?.secrets, given, "the same data restarts nothing");

    const { labels } = shop.cluster.view((tx) => tx.secrets.byName("shop_key")!.spec.annotations);
    const annotations = {
      name: "shop_copy",
      labels: { ...labels, "skein.stack.base": "shop_key" },
      indices: [],
    };
    const spec = makeSecretSpec({ annotations, data: Buffer.from("wrong") });
    await shop.call("deployer", ControlService.CreateSecret, makeCreateSecretRequest({ spec }));
    shop.write(
      { agent: privileged({ secrets: ["key"] }) },
      { secrets: { key: { external: true, name: "shop_copy" } } },
    );
    t.regex(
      (await shop.run("admin", "up")).text,
      /shop_copy was created by the deployer token:ci.* under another name$/m,
    );
    const outside = await shop.run(
      "admin",
      `service create --detach --secret shop_key ${IMAGES.tool}`,
    );
    t.regex(outside.text, /was created by the deployer token:ci/);
    shop.write({ agent: privileged({ secrets: ["key"] }) }, secrets);
    await shop.must("admin", "up");

    t.deepEqual(shop.secretsOf("shop_agent"), ["right"]);
  },
);

test.serial(
  "an admin's rollback: does not give a revoked share back to a deployer's service",
  async (t) => {
    await using shop = await SharedCluster.up();
    await shop.scene.setClusterLabels({ "skein.share.shop": "volume:bank_db" });
    await shop.scene.addCopy("bank_db", "w1");
    shop.write(
      { web: plain({ volumes: ["bank_db:/db"] }) },
      { volumes: { bank_db: { external: true } } },
    );
    await shop.must("deployer", "up");
    shop.write({ web: plain() });
    await shop.must("deployer", "up");
    await shop.scene.setClusterLabels({});

    t.regex(
      (await shop.run("admin", "compose rollback")).text,
      /may no longer deploy it.*volume:bank_db/,
    );

    t.regex((await shop.run("admin", "service rollback --detach shop_web")).text, /volume:bank_db/);
    t.deepEqual(shop.container("shop_web")?.mounts, []);
  },
);

test.serial(
  "a deployer's image: reaches no privileged service through an admin's stack deploy",
  async (t) => {
    await using shop = await SharedCluster.up();
    const deploy = "stack deploy --detach --resolve-image changed -c compose.yaml shop";
    const labels = { [STACK_LABEL]: "shop", "com.docker.stack.image": IMAGES.tool };
    for (const name of ["shop_agent", "shop_web"]) {
      const spec = mounting(name, [], { labels });
      const container = { ...spec.task.container!, image: IMAGES.tool + digest("b") };
      const request = makeCreateServiceRequest({
        spec: { ...spec, task: { ...spec.task, container } },
      });
      await shop.call("deployer", ControlService.CreateService, request);
    }
    const web = { image: IMAGES.tool };
    shop.write({ web, agent: { ...web, cap_add: ["SYS_ADMIN"] } });

    await shop.must("admin", deploy);
    t.is(shop.container("shop_agent")?.image, IMAGES.tool + digest("a"));
    t.is(shop.container("shop_web")?.image, IMAGES.tool + digest("b"));

    await shop.scene.remove("shop_agent");
    shop.write({ web: plain(web), later: privileged() });
    await shop.must("admin", "up");
    t.is(shop.container("shop_later")?.image, IMAGES.tool + digest("a"));
  },
);
