import test from "ava";
import { MAX_PREVIEWS } from "../../../src/manager/access/previews.ts";
import { featuresInUse } from "../../../src/manager/replicated-store/features-in-use.ts";
import { makeCreateTokenRequest } from "../../../src/model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../src/model/node/features.ts";
import {
  ControlService,
  ProjectsService,
  TokensService,
} from "../../../src/wire/generated/services.ts";
import { featuresOf } from "../../simulator/releases.ts";
import {
  PREVIEWER,
  REMAINS,
  addImage,
  lockRequest,
  production,
  serviceRequest,
} from "./hostile-previews.ts";
import { SharedCluster } from "./shared-cluster.ts";

const { CreateService } = ControlService;

test.serial("preview: anything that remains of an admin's stack keeps its name", async (t) => {
  await using shop = await production();

  for (const stack of REMAINS) {
    const message = new RegExp(`${stack} already has an? \\w+, and no pattern created it`);
    await t.throwsAsync(shop.call(PREVIEWER, CreateService, serviceRequest(stack, "new")), {
      message,
    });
    await t.throwsAsync(shop.call(PREVIEWER, ProjectsService.Lock, lockRequest(stack)), {
      message,
    });
  }
});

test.serial(
  "preview: it gets no copy of production's data, and down -v leaves no record",
  async (t) => {
    await using shop = await production();
    const { cluster, scene } = shop;
    const records = (): readonly string[] =>
      cluster.view((tx) =>
        tx.resources.all().flatMap(({ id }) => (id.includes("shop-pr-1") ? id : [])),
      );
    const request = serviceRequest("shop-pr-1", "db", { volume: "shop-pr-1_db_data" });
    const { service } = await shop.call(PREVIEWER, CreateService, request);
    await addImage(shop, "shop-pr-1/web");
    await scene.addCopy("shop-pr-1_db_data", "w1");
    await shop.call(PREVIEWER, ControlService.RemoveService, { serviceId: service!.id });
    await cluster.sim.advance(60_000);

    const copy = await shop.run("admin", "up -p shop-pr-1 --data-from shop --yes");
    t.regex(copy.text, /shop-pr-1 is a preview/);
    t.not(cluster.view(featuresInUse).filter((each) => each.includes("level 2")).length, 0);

    await shop.must("admin", "down -v -p shop-pr-1");
    await shop.must("admin", "volume rm --yes shop-pr-1_db_data");
    await cluster.sim.advance(60_000);
    t.deepEqual(records(), []);
  },
);

test.serial("preview: a token has a limited number", async (t) => {
  await using shop = await SharedCluster.up();
  const lock = (number: number) =>
    shop.call(PREVIEWER, ProjectsService.Lock, lockRequest(`shop-pr-${number}`));
  for (let number = 0; number < MAX_PREVIEWS; number++) await lock(number);

  await t.throwsAsync(lock(MAX_PREVIEWS), { message: /a token can have 100 previews/ });
  await t.notThrowsAsync(lock(0));
});

test.serial(
  "preview: neither a token nor a preview is created beside an earlier manager",
  async (t) => {
    await using shop = await SharedCluster.up(3);
    const { cluster } = shop;
    const machine = cluster.machine("m3");
    machine.features = featuresOf("0.5.0");
    machine.kill();
    machine.start();
    const isKnown = (): boolean =>
      cluster.leader !== undefined &&
      !cluster.view((tx) => hasFeature(tx.nodes.get(cluster.nodeIdOf(machine)), FEATURES.previews));
    await cluster.sim.runUntil(isKnown, 30_000, "the features of m3");

    const message = /cannot use tokens for previews: not supported by manager m3/;
    const token = makeCreateTokenRequest({
      name: "ci",
      role: "deployer",
      stacks: PREVIEWER.stacks,
      lifetimeMs: 1000,
    });
    await t.throwsAsync(shop.call("admin", TokensService.CreateWithPatterns, token), { message });
    await t.throwsAsync(shop.call(PREVIEWER, ProjectsService.Lock, lockRequest("shop-pr-1")), {
      message,
    });
  },
);
