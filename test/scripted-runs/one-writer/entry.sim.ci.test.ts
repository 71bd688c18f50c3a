import test from "ava";
import { ROUND_MS, startSite } from "./scene.ts";

test.serial(
  "a silent storage: does not delay the entry job after the loss of the leader",
  async (t) => {
    const failoverMs = async (hasBackups: boolean): Promise<number> => {
      const { sim, cluster, storage, dns } = await startSite({
        managers: 3,
        hasBackups,
        schedule: "off",
      });
      const [startMs, count] = [sim.nowMs, dns.length];
      storage.isSilent = true;
      cluster.leader!.losePower();
      await sim.runUntil(() => dns.length > count, ROUND_MS, "a run");
      return sim.nowMs - startMs;
    };

    t.true((await failoverMs(true)) < (await failoverMs(false)) + 1000);
  },
);

test.serial("a silent storage: delays the entry job by 30 s after a blackout", async (t) => {
  const { sim, cluster, storage, dns } = await startSite({ workers: 1, schedule: "off" });
  storage.isSilent = true;
  for (const machine of cluster.members) machine.losePower();

  cluster.machine("m1").start();
  await sim.advance(33_000);

  t.is(dns.at(-1), "203.0.113.1");
});
