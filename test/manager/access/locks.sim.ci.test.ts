import test from "ava";
import {
  makeRemoveServiceRequest,
  makeUpdateProjectRequest,
} from "../../../src/model/generated/types.ts";
import { ControlService, ProjectsService } from "../../../src/wire/generated/services.ts";
import { SharedCluster, plain } from "./shared-cluster.ts";

async function deployed(): Promise<SharedCluster> {
  const shop = await SharedCluster.up();
  shop.write({ web: plain({ environment: { V: "1" } }) });
  await shop.must("admin", "up");
  shop.write({ web: plain({ environment: { V: "2" } }) });
  return shop;
}

test.serial("--take-lock: an admin ends a deployer's turn, but not the reverse", async (t) => {
  await using shop = await deployed();
  await shop.lock("deployer");

  await shop.must("admin", "up --take-lock");

  t.deepEqual(shop.container("shop_web")?.env, ["V=2"]);
  const renewal = makeUpdateProjectRequest({ name: "shop", lockId: "deployer" });
  await t.throwsAsync(shop.call("deployer", ProjectsService.Update, renewal), {
    message: /lost the lock/,
  });
  await shop.lock("admin");
  t.regex((await shop.run("deployer", "up --take-lock")).text, /Take: this needs the role admin/);
});

test.serial("a taken lock: refuses the holder's next write, and any deployer's", async (t) => {
  await using shop = await deployed();
  const onCall = async (path: string): Promise<void> => {
    if (path === ControlService.UpdateService.path) await shop.lock("admin", true);
  };

  const { code, text } = await shop.run("admin", "up", { onCall });

  t.regex(text, /lost the lock of project shop/);
  t.deepEqual([code, shop.container("shop_web")?.env], [1, ["V=1"]]);
  const serviceId = shop.cluster.view((tx) => tx.services.byName("shop_web")!.id);
  await t.throwsAsync(
    shop.call("deployer", ControlService.RemoveService, makeRemoveServiceRequest({ serviceId })),
    {
      message: /anna has taken the lock/,
    },
  );
});

for (const [line, env] of [
  ["stack deploy --detach --resolve-image never -c compose.yaml shop", ["V=2"]],
  ["stack rm --detach shop", undefined],
] as const) {
  test.serial(`skein ${line}: waits for a project's lock`, async (t) => {
    await using shop = await deployed();
    shop.write({ web: { image: "app.invalid/app:1", environment: { V: "2" } } });
    await shop.lock("deployer");
    let attempts = 0;
    const onCall = async (path: string): Promise<void> => {
      if (path !== ProjectsService.Lock.path || ++attempts !== 3) return;
      t.deepEqual(shop.container("shop_web")?.env, ["V=1"]);
      await shop.record({});
    };

    t.regex(
      await shop.must("admin", line, { onCall }),
      /Waiting for 'skein compose up'.*\n.*--take-lock/,
    );

    t.deepEqual(shop.container("shop_web")?.env, env && [...env]);
  });
}

test.serial("--take-lock: works with every command that waits for the lock", async (t) => {
  await using shop = await deployed();
  for (const command of ["stop", "start", "restart", "pull", "build", "run --detach"]) {
    t.true((await shop.lock("deployer")).isGranted);

    await shop.run("admin", `compose ${command} --take-lock web`);

    const renewal = makeUpdateProjectRequest({ name: "shop", lockId: "deployer" });
    await t.throwsAsync(shop.call("deployer", ProjectsService.Update, renewal), {
      message: /lost the lock/,
    });
  }
});

test.serial("a taken lock: a deployer's plan gets only the advice to try again", async (t) => {
  await using shop = await deployed();
  await shop.lock("deployer");
  await shop.lock("admin", true);

  t.regex(
    (await shop.run("deployer", "up --plan")).text,
    /has taken the lock.*: try again later$/m,
  );
});
