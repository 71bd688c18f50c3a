// A service returns to an earlier spec, and the cluster still has ended tasks of that spec.

import test from "ava";
import { IMAGES, SharedCluster, plain } from "../../../../manager/access/shared-cluster.ts";
import { watchStarts } from "../../../../scripted-runs/standby/projects.ts";
import { fateByCommand } from "../../../../simulator/fate.ts";

/** A dependent that does not wait for such a service starts before it. */
const SLOW_RESTART = {
  entrypoint: ["stubborn"],
  stop_grace_period: "5s",
  deploy: { update_config: { order: "stop-first", monitor: "1s" } },
};

const version = (value: string): object => ({ environment: { VERSION: value } });

function failNextStart({ cluster }: SharedCluster): void {
  let failingId: string | undefined;
  for (const { engine } of cluster.machines) {
    engine.fateOf = (task) => {
      failingId ??= task.id;
      return task.id === failingId ? { startError: "out of memory" } : fateByCommand(task);
    };
  }
}

for (const command of ["up", "rollback"]) {
  test.serial(`earlier tasks: an old crash admits no dependent in ${command}`, async (t) => {
    await using shop = await SharedCluster.up();
    const write = (value: string): void =>
      shop.write({
        db: plain({ ...version(value), ...SLOW_RESTART }),
        web: plain({ ...version(value), depends_on: ["db"] }),
      });
    failNextStart(shop);
    write("old");
    await shop.must("admin", "up");
    write("new");
    await shop.must("admin", "up");
    const starts = watchStarts(shop.scene);

    write("old");
    await shop.must("admin", command);

    t.deepEqual(starts, ["shop_db", "shop_web"]);
  });
}

test.serial("earlier tasks: an old success does not hide that a script fails", async (t) => {
  await using shop = await SharedCluster.up();
  const up = (value: string) => {
    shop.write({ seed: { image: IMAGES.app, ...version(value), entrypoint: ["sleep", "500"] } });
    return shop.run("admin", "up");
  };
  t.deepEqual([(await up("old")).code, (await up("new")).code], [0, 0]);
  for (const { engine } of shop.cluster.machines)
    engine.fateOf = () => ({ runsMs: 500, exitCode: 3 });

  const { code, text } = await up("old");

  t.is(code, 1, text);
  t.regex(text, /exited with code 3/);
});
