import test from "ava";
import { ADOPT, AdoptionScene, HAND_BACK, dying, stepCounter } from "./adoption-scene.ts";

for (const hasPool of [true, false]) {
  const data = hasPool ? "with a pool" : "without a pool";
  for (const death of ["killed", "lost"] as const) {
    test.serial(`adoption: ${data}, one side runs after up is ${death} at any step`, async (t) => {
      const results = new Set<string>();
      for (let step = 1, count = Infinity; step <= count; step++) {
        await using scene = await AdoptionScene.open({ hasPool });
        const next = stepCounter();
        count = 0;

        await scene.run(ADOPT, {
          onCall: dying(death, (path) => (count = next(path)) >= step),
        });
        await scene.settle();

        t.deepEqual(scene.violations, [], `step ${step}`);
        t.regex(scene.runners.join(), /^(compose|skein)$/, `step ${step}`);
        t.is(scene.cutover?.phase ?? "done", "done", `step ${step}`);
        results.add(
          `${scene.runners.join()}${scene.cutover?.adoption?.isReturning ? " again" : ""}`,
        );
        if (count >= step) count = Infinity;
      }
      t.deepEqual([...results].sort(), ["compose", "compose again", "skein"]);
    });
  }

  test.serial(
    `hand-back: ${data}, the data is current after the command is lost at any step`,
    async (t) => {
      const results = new Set<string>();
      for (let step = 1, count = Infinity; step <= count; step++) {
        await using scene = await AdoptionScene.open({ hasPool });
        await scene.must(ADOPT);
        await scene.settle(30_000);
        if (hasPool) await scene.shop.scene.move("shop_db", "m2");
        const next = stepCounter();
        count = 0;

        await scene.run(HAND_BACK, {
          onCall: dying("lost", (path) => (count = next(path)) >= step),
        });
        await scene.settle();

        results.add(scene.runners.join());
        if (scene.runners.length > 0) await scene.must(HAND_BACK);
        scene.composeUp();
        t.deepEqual([scene.runners, scene.violations], [["compose"], []], `step ${step}`);
        if (count >= step) count = Infinity;
      }
      t.deepEqual([...results].sort(), ["", "skein"]);
    },
  );
}

const PHASES = [
  ...["preparing", "stopping", "moving", "watching"].map((phase) => [phase, false] as const),
  ...["preparing", "stopping", "moving", "starting", "returning"].map(
    (phase) => [phase, true] as const,
  ),
];

for (const [phase, isReturning] of PHASES) {
  for (const [victim, awayMs] of [
    ["m1", 20_000],
    ["m1", 1_200_000],
    ["the leader", 20_000],
  ] as const) {
    const when = `${isReturning ? "the way back" : "it"} is ${phase}`;
    test.serial(
      `adoption: Compose returns after ${victim} loses power for ${awayMs} ms while ${when}`,
      async (t) => {
        await using scene = await AdoptionScene.open();
        const { cluster } = scene.shop;
        const leadElsewhere = async (): Promise<void> => {
          while (cluster.leader === cluster.machine("m1")) {
            await cluster.sim.finish(cluster.managerOf(cluster.leader)!.transferLeadership());
            await scene.settle(10_000);
          }
        };
        if (victim !== "m1") await leadElsewhere();
        let hasFailed = false;
        scene.when(
          (each) => each.phase === phase && each.adoption?.isReturning === isReturning,
          () => {
            const machine = victim === "m1" ? cluster.machine("m1") : cluster.leader!;
            hasFailed = true;
            cluster.sim.schedule(5, () => machine.losePower());
            cluster.sim.schedule(awayMs, () => machine.start());
          },
        );

        const isDead = (): boolean => hasFailed || scene.shop.container("shop_web") !== undefined;
        await scene.run(ADOPT, { onCall: dying("lost", isDead) });
        await scene.settle(awayMs + 240_000);

        t.deepEqual([hasFailed, scene.runners, scene.violations], [true, ["compose"], []]);
        t.is(scene.cutover?.phase, "done");
      },
    );
  }
}
