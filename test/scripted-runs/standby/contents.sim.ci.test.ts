import test from "ava";
import { runLine } from "../../features/volumes/command-line.ts";
import { RewindScene } from "./rewind-scene.ts";

test.serial(
  "contents: a move replaces a copy that differs, before the database starts on it",
  async (t) => {
    const scene = await RewindScene.up();
    const standby = await scene.standby();
    await scene.cluster.sim.advance(20_000);
    for (const { snapshots } of scene.cluster.machine(standby).engine.pools.byId.values())
      for (const name of snapshots.keys()) snapshots.set(name, { data: "WRONG", wal: "bad" });

    await runLine(scene.cluster, "skein volume move -d data");
    await scene.cluster.sim.advance(20_000);

    t.is(scene.home, standby);
    t.deepEqual(scene.starts, ["bad,bad"]);
  },
);
