import { Scene } from "./scene.ts";

const BYTES_PER_SECOND = 10e6;

/** A database whose whole copy takes this long. Its first copy is complete. */
export async function largeScene(seconds: number) {
  const scene = await Scene.up();
  const { cluster } = scene.volumes;
  const home = scene.machine(scene.home);
  const standby = (await scene.status()).hostname;
  const third = ["w1", "w2", "w3"].find((host) => host !== home.name && host !== standby)!;
  cluster.sim.sizes.set("data", seconds * BYTES_PER_SECOND, 10_000);
  home.engine.volumes.bytesPerSecond = BYTES_PER_SECOND;
  const wholeCopies: number[] = [];
  home.engine.pools.onSend = (base) => base ?? wholeCopies.push(cluster.sim.nowMs);
  /** Returns the greatest lag in that time. */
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
