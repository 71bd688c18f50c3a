import type { SimCluster } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { Scene } from "./scene.ts";

const BYTES_PER_SECOND = 10e6;

export interface LargeScene {
  readonly scene: Scene;
  readonly cluster: SimCluster;
  readonly home: SimMachine;
  readonly standby: string;
  readonly third: string;
  /** The time at which the home began each. */
  readonly wholeCopies: readonly number[];
  /** Returns the greatest lag in that time. */
  readonly watchLag: (ms: number) => Promise<number>;
  /** On the standby and the third node. */
  readonly poolCounts: () => readonly number[];
}

/** A database whose whole copy takes this long. Its first copy is complete. */
export async function largeScene(seconds: number): Promise<LargeScene> {
  const scene = await Scene.up();
  const { cluster } = scene.volumes;
  const home = scene.machine(scene.home);
  const standby = (await scene.status()).hostname;
  const third = ["w1", "w2", "w3"].find((host) => host !== home.name && host !== standby)!;
  cluster.sim.sizes.set("data", seconds * BYTES_PER_SECOND, 10_000);
  home.engine.volumes.bytesPerSecond = BYTES_PER_SECOND;
  const wholeCopies: number[] = [];
  home.engine.pools.onSend = (base) => base ?? wholeCopies.push(cluster.sim.nowMs);
  const watchLag = async (ms: number): Promise<number> => {
    let lagMs = 0;
    for (const endMs = cluster.sim.nowMs + ms; cluster.sim.nowMs < endMs;) {
      await scene.advance(10_000);
      lagMs = Math.max(lagMs, cluster.sim.wallMs - (await scene.status()).copiedMs);
    }
    return lagMs;
  };
  const poolCounts = (): readonly number[] =>
    [standby, third].map((host) => scene.machine(host).engine.pools.byId.size);
  return { scene, cluster, home, standby, third, wholeCopies, watchLag, poolCounts };
}
