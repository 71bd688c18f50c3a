import { SimRepositories } from "../../simulator/repositories.ts";
import type { MountingOptions } from "../../support/volumes.ts";
import { runLine } from "../volumes/command-line.ts";
import { VolumeScene } from "../volumes/scene.ts";

interface BackedUp extends Pick<VolumeScene, "cluster"> {
  readonly scene: VolumeScene;
  readonly skein: (line: string) => Promise<string>;
  readonly write: (text: string) => void;
  readonly contents: (host?: string) => string;
  readonly storage: SimRepositories;
}

/** Runs db on w1. Its volumes data and wal are backed up with "old", and now contain "new". */
export async function backedUp(options: MountingOptions = {}): Promise<BackedUp> {
  const scene = await VolumeScene.up();
  const { cluster } = scene;
  await scene.addCopy("data", "w1");
  await scene.create("db", ["data", "wal"], options);
  const skein = async (line: string): Promise<string> => {
    const output = await runLine(cluster, `skein ${line}`).catch(String);
    await cluster.sim.advance(10_000);
    return output;
  };
  const write = (text: string): void => {
    for (const name of ["data", "wal"]) scene.volumesOn("w1").write(name, text);
  };
  /** Lists the volumes of a host, by default that of db. */
  const contents = (host = scene.hostOf("db")): string =>
    scene
      .volumesOn(host)
      .names.map((name) => `${name.replace(/-.*/, "")}=${scene.volumesOn(host).get(name)?.data}`)
      .sort()
      .join(" ");
  await skein("backups enable /store --schedule off --keep last=9");
  write("old");
  await skein("backups run");
  write("new");
  return { scene, cluster, skein, write, contents, storage: SimRepositories.on(cluster.network) };
}
