import test from "ava";
import {
  CUTOVERS,
  withoutAdoptions,
} from "../../../../../src/manager/replicated-store/records/project-records.ts";
import {
  makeComposeAdoption,
  makeCutover,
  makeStoreSnapshot,
} from "../../../../../src/model/generated/types.ts";
import { ProjectsService } from "../../../../../src/wire/generated/services.ts";
import { boardOf } from "../../../../board/cluster-board.ts";
import { refuse } from "../../../../simulator/refuse.ts";
import { ADOPT, AdoptionScene, HAND_BACK, dying } from "./adoption-scene.ts";

const BROKEN = { web: { entrypoint: ["unstartable"] } };

function untilWebExists({ shop }: AdoptionScene): () => boolean {
  return () => shop.container("shop_web") !== undefined;
}

async function statusOf({ shop: { cluster } }: AdoptionScene): Promise<string> {
  return JSON.stringify(
    await cluster.sim.finish(boardOf(cluster).overview(new AbortController().signal)),
  );
}

test.serial(
  "adoption: the data moves in and back, and the last lines name the server's habits",
  async (t) => {
    await using scene = await AdoptionScene.open();

    const text = await scene.must(ADOPT);

    t.regex(text, /cron jobs.*"skein compose exec.*\n.*boot unit.*systemctl disable/);
    t.deepEqual([scene.runners, scene.compose.containers.size], [["skein"], 0]);
    t.notRegex(JSON.stringify(scene.cutover), /Config/);
    await scene.must(HAND_BACK);
    scene.composeUp();
    t.deepEqual([scene.runners, scene.violations], [["compose"], []]);
  },
);

test.serial(
  "adoption: a failed service brings Compose back, and the next attempt succeeds",
  async (t) => {
    await using scene = await AdoptionScene.open(BROKEN);

    const { code, text } = await scene.run(ADOPT);

    t.is(code, 1);
    t.regex(text, /keeps failing[^]*docker compose runs again, on the current data/);
    t.deepEqual(scene.runners, ["compose"]);
    t.deepEqual(
      scene.shop.cluster.view((tx) => tx.networks.byName("shop_default")),
      undefined,
    );
    scene.write();
    t.notRegex(await scene.must(ADOPT), /are unknown/);
    t.deepEqual([scene.runners, scene.violations], [["skein"], []]);
  },
);

for (const death of ["killed", "lost"] as const) {
  test.serial(`adoption: Compose runs again without a command after up is ${death}`, async (t) => {
    await using scene = await AdoptionScene.open();

    await scene.run(ADOPT, { onCall: dying(death, untilWebExists(scene)) });
    await scene.settle(death === "killed" ? 25_000 : 60_000);

    t.deepEqual([scene.runners, scene.violations], [["compose"], []]);
    t.regex((await scene.run("up")).text, /repeat the command with --adopt/);
  });
}

test.serial("adoption: a plain up waits for the way back, and then refuses", async (t) => {
  await using scene = await AdoptionScene.open();
  await scene.run(ADOPT, {
    onCall: dying("lost", () => scene.cutover?.phase === "stopping"),
  });
  t.regex(await statusOf(scene), /The adoption of shop has not finished/);

  const { isGranted } = await scene.shop.lock("admin", true);
  await scene.settle();

  t.false(isGranted);
  t.regex((await scene.run("up")).text, /repeat the command with --adopt/);
  t.deepEqual([scene.runners, scene.violations], [["compose"], []]);
});

test.serial("adoption: the first Ctrl-C waits until Compose runs", async (t) => {
  await using scene = await AdoptionScene.open();
  const interrupt = new AbortController();
  const isDue = untilWebExists(scene);

  const { code, text } = await scene.run(ADOPT, {
    interrupt: interrupt.signal,
    onCall: async () => {
      if (isDue()) interrupt.abort();
    },
  });

  t.regex(text, /Returning the project[^]*docker compose runs again/);
  t.deepEqual([code, scene.runners, scene.violations], [130, ["compose"], []]);
});

test.serial(
  "adoption: a container that cannot start again is a problem until it can",
  async (t) => {
    await using scene = await AdoptionScene.open(BROKEN);
    const { onStart } = scene.compose;
    scene.compose.onStart = () => refuse("port is already allocated");

    t.regex((await scene.run(ADOPT)).text, /m1: port is already allocated\n.*skein status/);
    t.regex(await statusOf(scene), /compose does not run yet.*port is already allocated/);
    t.false((await scene.shop.lock("admin")).isGranted);
    scene.compose.onStart = onStart;
    await scene.settle(20_000);

    t.deepEqual([scene.runners, scene.violations], [["compose"], []]);
    t.notRegex(await statusOf(scene), /adoption/);
  },
);

test.serial(
  "adoption: a deployer cannot store one, and no response has the containers' variables",
  async (t) => {
    await using scene = await AdoptionScene.open();
    const { shop } = scene;
    const adoption = makeComposeAdoption({ nodeId: shop.scene.idOf("m1") });
    await shop.lock("deployer");
    const begin = shop.call(
      "deployer",
      ProjectsService.BeginCutover,
      makeCutover({ name: "shop", adoption }),
      "shop deployer",
    );
    await t.throwsAsync(begin, { message: /an adoption needs the role admin/ });

    await scene.run(`${ADOPT} --take-lock`, {
      onCall: dying("lost", untilWebExists(scene)),
    });

    t.regex(JSON.stringify(scene.cutover), /Config/);
    t.notRegex(
      JSON.stringify(await shop.call("admin", ProjectsService.GetCutover, { name: "shop" })),
      /Config/,
    );
    const resources = shop.cluster.view((tx) => tx.resources.all());
    t.like(CUTOVERS.valuesIn(withoutAdoptions(makeStoreSnapshot({ resources })).resources), [
      { phase: "starting", adoption: undefined, steps: [] },
    ]);
  },
);
