import test from "ava";
import { boardOf } from "../../board/cluster-board.ts";
import { never } from "../../board/scene.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { VOLUMES, databaseSpec } from "./ledger.ts";
import { Scene } from "./scene.ts";

/** The data is on w1, and only w3 has the same architecture. */
async function mix(volumes: VolumeScene): Promise<void> {
  for (const host of ["w1", "w3"]) {
    volumes.cluster.machine(host).engine.architecture = "aarch64";
    await volumes.lose(host);
    await volumes.recover(host);
    await volumes.labelNode(host, { zone: "a" });
  }
  await volumes.addCopy("data", "w1");
}

test.serial(
  "architecture: a standby prefers the home's to another zone, or is a risk",
  async (t) => {
    const scene = await Scene.up(databaseSpec("auto"), mix);
    const { volumes } = scene;
    const { cluster } = volumes;
    const advice = async (): Promise<string | undefined> => {
      const report = await cluster.sim.finish(boardOf(cluster).risks(never));
      return [...report.risks, ...(report.advice ?? [])].find(
        ({ key }) => key === "architecture:data",
      )?.advice;
    };
    await scene.advance(60_000);
    t.is((await scene.status()).hostname, "w3");
    t.is(await advice(), undefined);

    await volumes.lose("w3");
    await scene.advance(10_000);
    const [, constraint = ""] = /"(.*)"/.exec((await advice()) ?? "") ?? [];
    t.is(constraint, "node.platform.arch==aarch64");

    await volumes.recover("w3");
    await volumes.do(() =>
      cluster.operator.alter("db", () => databaseSpec("auto", VOLUMES, [constraint])),
    );
    await scene.advance(60_000);
    t.is((await scene.status()).hostname, "w3");
    t.is(await advice(), undefined);
  },
);

test.serial(
  "architecture: a move without a target prefers the home's to an idle node",
  async (t) => {
    const volumes = await VolumeScene.up(1);
    await mix(volumes);
    await volumes.create("db", ["data"]);
    await volumes.create("web", [], { constraints: ["node.hostname==w3"] });

    await volumes.move("data", undefined);

    t.is(volumes.hostOf("db"), "w3");
  },
);
