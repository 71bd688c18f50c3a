import { countOf, counterOn, counterTests, untilCounting } from "./counter.ts";

const sceneTest = await counterTests();
const PATH = "/run/only-on-the-home";

sceneTest(
  "the old home takes back a database that cannot start elsewhere",
  "auto",
  async (t, scene) => {
    const home = await scene.home("shop_data");
    await home.host.exec(["mkdir", PATH]);
    await scene.skein(
      `service update --mount-add type=bind,src=${PATH},dst=/extra,readonly shop_db`,
    );
    await scene.untilCopied("shop_data");
    const container = await counterOn(home);

    await scene.cut(home);
    await scene.untilVolume("shop_data", "has failed over", ({ failover }) => !!failover);
    const confirmed = Number(await home.host.docker("logs", "--tail", "1", container));
    await scene.heal(home);

    await scene.untilVolume(
      "shop_data",
      "is back",
      ({ copies }) => copies[0]?.hostname === home.name,
    );
    await scene.untilCopied("shop_data");
    t.true((await countOf(scene)) >= confirmed);
    await untilCounting(scene);
  },
);
