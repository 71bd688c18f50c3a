import test from "ava";
import { makeCheckStackRequest, makeProjectImage } from "../../../src/model/generated/types.ts";
import { DeployersService } from "../../../src/wire/generated/services.ts";
import { mounting } from "../../support/volumes.ts";
import {
  IMAGES,
  SharedCluster,
  digest,
  plain,
  privileged,
} from "../../manager/access/shared-cluster.ts";

const [OF_REGISTRY, OF_DEPLOYER] = [IMAGES.tool + digest("a"), IMAGES.tool + digest("b")];
const SHARED = { volumes: { bank_db: { external: true } } };
const deploy = (resolve: string): string =>
  `stack deploy --detach --resolve-image ${resolve} -c compose.yaml shop`;
const web = (more: object = {}): object => plain({ image: IMAGES.tool, ...more });
const sharing = web({ volumes: ["bank_db:/db"] });

/** The deployer pins its own digest, and `role` deploys `web` with it. */
async function pinned(service: object, role: "admin" | "deployer" = "deployer") {
  const shop = await SharedCluster.up();
  await shop.scene.setClusterLabels({ "skein.share.shop": "volume:bank_db" });
  await shop.scene.addCopy("bank_db", "w1");
  await shop.record({ images: [makeProjectImage({ name: IMAGES.tool, reference: OF_DEPLOYER })] });
  shop.write({ web: service }, SHARED);
  await shop.must(role, "up");
  return shop;
}

for (const role of ["deployer", "admin"] as const) {
  test.serial(
    `a deployer's digest, first deployed by the ${role}: is not an admin's once its share is revoked`,
    async (t) => {
      await using shop = await pinned(sharing, role);
      await shop.must("admin", "up");
      t.is(shop.container("shop_web")?.image, OF_DEPLOYER);
      await shop.scene.setClusterLabels({});
      shop.write({ web: sharing, later: privileged() }, SHARED);

      await shop.must("admin", "up --no-deps later");
      t.is(shop.container("shop_later")?.image, OF_REGISTRY);

      t.regex((await shop.run("admin", "up")).text, /web .* does not keep the image \S+bbb/);
      await shop.must("admin", "up --yes");
      t.is(shop.container("shop_web")?.image, OF_REGISTRY);
    },
  );
}

for (const [resolve, image] of [
  ["changed", OF_REGISTRY],
  ["never", IMAGES.tool],
] as const) {
  test.serial(
    `stack deploy --resolve-image ${resolve}: drops a deployer's digest that it kept earlier`,
    async (t) => {
      await using shop = await pinned(web());
      await shop.must("admin", deploy(resolve));
      t.is(shop.container("shop_web")?.image, OF_DEPLOYER);
      t.regex(await shop.must("admin", deploy(resolve)), /shop_web is up to date/);
      shop.write({ web: privileged() });

      t.regex(await shop.must("admin", deploy(resolve)), /shop_web does not keep the image \S+bbb/);

      t.is(shop.container("shop_web")?.image, image);
      t.regex(await shop.must("admin", deploy(resolve)), /shop_web is up to date/);
    },
  );
}

test.serial("a deployer's digest: makes no repeated up change a service", async (t) => {
  await using shop = await pinned(web());
  shop.write({ web: web(), other: plain(), agent: privileged({ image: IMAGES.later }) });
  await shop.must("admin", "up");
  const onCall = (path: string): Promise<void> => {
    t.false(path.endsWith("UpdateService"));
    return Promise.resolve();
  };

  await shop.must("admin", "up", { onCall });
  await shop.must("deployer", "up web other", { onCall });
});

test.serial("an admin's rollback: gives no revoked share to a digest that it kept", async (t) => {
  await using shop = await pinned(sharing, "admin");
  shop.write({ web: web() });
  await shop.must("admin", "up");
  await shop.scene.setClusterLabels({});

  for (const line of ["compose rollback", "service rollback --detach shop_web"])
    t.regex((await shop.run("admin", line)).text, /a deployer chose the image.*volume:bank_db/);

  t.deepEqual(shop.container("shop_web")?.mounts, []);
});

test.serial("compose run: gives a deployer's digest no more rights than it has", async (t) => {
  await using shop = await pinned(web());
  await shop.scene.addCopy("bank_keys", "w1");
  const run = "compose run --detach --volume bank_keys:/keys --name job";

  t.regex((await shop.run("admin", `${run} web`)).text, /may have chosen the image of web/);
  t.is(shop.container("shop_job"), undefined);

  await shop.run("admin", `${run} --pull always web`);
  t.is(shop.container("shop_job")?.image, OF_REGISTRY);
});

test.serial("up: asks before a service with a directory loses a deployer's digest", async (t) => {
  await using shop = await pinned(web());
  const global = { deploy: { mode: "global", update_config: { monitor: "1s" } } };
  shop.write({ web: web({ ...global, volumes: ["/srv/data:/data"] }) });
  t.regex((await shop.run("admin", "up")).text, /does not keep the image \S+bbb/);

  shop.write({ web: web({ volumes: ["/run/app.sock:/app.sock", "/etc/hosts:/hosts:ro"] }) });
  await shop.must("admin", "up");
  t.is(shop.container("shop_web")?.image, OF_REGISTRY);
});

test.serial("up: reads the files once, although the leader reviews them", async (t) => {
  await using shop = await pinned(web());
  shop.writeFile("shop/key", "text");
  shop.write({ web: web({ secrets: ["key"] }) }, { secrets: { key: { file: "key" } } });
  const paths: string[] = [];

  await shop.must("admin", "up", { onRead: (path) => paths.push(path) });

  t.is(paths.filter((path) => path.endsWith("/key")).length, 1);
});

test.serial(
  "a review: covers at most 500 objects, so a larger project takes several",
  async (t) => {
    await using shop = await pinned(web());
    const services = Array.from({ length: 501 }, (_, at) => mounting(`shop_${at}`, []));
    await t.throwsAsync(
      shop.call("admin", DeployersService.Review, makeCheckStackRequest({ services })),
      { message: /at most 500 objects/ },
    );
    const networks = (prefix: string): string[] =>
      Array.from({ length: 260 }, (_, at) => `${prefix}${at}`);
    const [one, other] = [networks("a"), networks("b")];
    shop.write(
      { web: web({ networks: one }), agent: privileged({ image: IMAGES.later, networks: other }) },
      { networks: Object.fromEntries([...one, ...other].map((name) => [name, {}])) },
    );
    let reviews = 0;
    const onCall = (path: string): Promise<void> => {
      if (path === DeployersService.Review.path) reviews++;
      return Promise.resolve();
    };

    await shop.run("admin", "up --plan", { onCall });

    t.is(reviews, 4, "the deployed services, the whole project, and its halves");
  },
);
